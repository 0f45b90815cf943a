// interpreter_inspection.cc: implements the `show` and `settle` commands.
#include "cluster/stage/replicas.h"
#include "judge/support/columns.h"
#include "judge/support/encoding_text.h"
#include "launcher/interpreter/interpreter.h"
#include "launcher/interpreter/show.h"
#include "scenario/fault_interpreter.h"

#include <algorithm>

namespace judge
{
namespace
{

constexpr uint64_t kSettleTimeoutMs = 30'000, kSettleStepMs = 100;

// Returns the nodes that are neither stopped nor partitioned from all others.
std::vector<node_id> ReachableNodes(Stage &stage)
{
    const DirectedLinks cuts = stage.ScriptedFaults().CutLinks();
    std::vector<node_id> reachable;

    for (const node_id node : stage.Nodes()) {
        bool connected = cuts.empty();

        for (const node_id other : stage.Nodes())
            connected |= other != node && !cuts.contains({node, other});
        if (connected && stage.IsRunning(node))
            reachable.push_back(node);
    }
    return reachable;
}

// Throws a CommandError if a fault prevents the replicas from converging. A
// failed node is ignored if any node in `live` knows that it has left the
// cluster.
void CheckCanSettle(Stage &stage, const std::vector<node_id> &live)
{
    const std::string advice =
        "replicas cannot converge during a fault; type 'heal' first";

    for (const auto &[from, to] : stage.ScriptedFaults().CutLinks())
        if (std::ranges::contains(live, from) &&
            std::ranges::contains(live, to))
            throw CommandError(advice);
    for (const node_id node : stage.Nodes()) {
        const auto has_left = [&](node_id witness) {
            return !std::ranges::contains(StatusList(stage, witness, "members"),
                                          node);
        };

        // The nodes may not have applied a recent `leave` to their rings yet.
        const ActiveFault *const change =
            stage.ScriptedFaults().Find(ActiveFault::Kind::Membership, node);
        const bool is_leaving = change != nullptr &&
                                change->line->Has("leave") &&
                                !stage.IsRunning(node) && !live.empty();

        if (std::ranges::contains(live, node) || is_leaving ||
            std::ranges::any_of(live, has_left))
            continue;
        if (stage.SetupOf(node).gossip_ms == 0 || stage.IsRunning(node))
            throw CommandError(advice);
        throw CommandError(
            Format("{}, or 'leave {}' if the node has failed permanently",
                   advice, node));
    }
}

// Describes a live node that suspects another one or has not finished a
// membership change. Returns an empty string if there is no such node.
std::string UnsettledNode(Stage &stage, const std::vector<node_id> &live)
{
    for (const node_id node : live) {
        const std::string name = Format("node {}", node);

        for (const node_id suspect : StatusList(stage, node, "suspects"))
            if (std::ranges::contains(live, suspect))
                return Format("{} still suspects {}", name, suspect);
        if (!StatusList(stage, node, "rebalancing").empty())
            return name + " is still applying a membership change";
        for (const node_id member : StatusList(stage, node, "members"))
            if (!std::ranges::contains(live, member))
                return Format("{} still counts node {} as a member", name,
                              member);
        if (StatusList(stage, node, "members") !=
            StatusList(stage, live[0], "members"))
            return Format("{} and node {} disagree about the members", name,
                          live[0]);
    }
    return "";
}

} // namespace

std::string Interpreter::AwaitConvergence()
{
    const std::vector<node_id> live = ReachableNodes(stage_);
    const auto find_problem = [&] {
        for (const node_id node : live)
            if (!stage_.IsRunning(node))
                return Format("node {} is not running", node);
        const std::string problem = UnsettledNode(stage_, live);

        return problem.empty()
                   ? Divergence(stage_, {keys_.begin(), keys_.end()}, live)
                   : problem;
    };

    CheckCanSettle(stage_, live);
    for (uint64_t ms = 0; !find_problem().empty(); ms += kSettleStepMs) {
        if (ms >= kSettleTimeoutMs)
            return Format("after {} seconds, {}", ms / 1000, find_problem());
        Wait(kSettleStepMs * kMicrosPerMs);
    }
    return "";
}

void Interpreter::RunSettle(const NemesisLine &line)
{
    if (IsHeld())
        throw CommandError("replicas cannot converge while the network is "
                           "held; use 'release' or 'verify'");
    if (const std::string problem = AwaitConvergence(); !problem.empty())
        Fail(line.number, problem);
    else
        hooks_.print("all hints are delivered, and the replicas agree\n");
}

void Interpreter::RunShowKey(const NemesisLine &line)
{
    std::string hint;

    for (const node_id node : stage_.Nodes()) {
        const std::string number = std::to_string(node);

        if (FoldCase(line.key) == "n" + number && !keys_.contains(line.key)) {
            hooks_.print(ShowNode(stage_, node, {keys_.begin(), keys_.end()}));
            return;
        }
        if (line.key == number)
            hint = "This is the key " + number +
                   ". To see the node, type: show node " + number + "\n";
    }
    keys_.insert(line.key);
    hooks_.print(ShowKey(stage_, line.key) + hint);
}

void Interpreter::RunShowNode(const NemesisLine &line)
{
    hooks_.print(ShowNode(stage_, NodeAfter("node", line),
                          {keys_.begin(), keys_.end()}));
}

void Interpreter::RunShowCluster(const NemesisLine &)
{
    hooks_.print(ShowCluster(stage_));
}

void Interpreter::RunShowClient(const NemesisLine &line)
{
    const std::string &name = line.words[0];
    const auto client =
        clients_.find(name == "you" && !clients_.contains(name) ? "" : name);
    std::string text;

    if (client == clients_.end())
        throw CommandError("no client named " + QuoteWord(name) +
                           " has run a put or get");
    for (const auto &[key, get] : client->second.last_get)
        if (const std::string context = stage_.ContextOf(get); !context.empty())
            text += Format("{} context {}\n", Left(ScriptWord(key), 8),
                           ContextText(context).value_or(ShowHex(context)));
    hooks_.print(text.empty() ? "no get has returned a context yet\n" : text);
}

} // namespace judge
