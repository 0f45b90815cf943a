#include "launcher/interpreter/show.h"

#include "cluster/stage/replicas.h"
#include "judge/support/columns.h"
#include "scenario/fault_interpreter.h"

#include <algorithm>

namespace judge
{
namespace
{

std::string StateOf(const Stage &stage, node_id node)
{
    return !stage.IsUp(node) ? "down" : stage.IsPaused(node) ? "paused" : "up";
}

std::string NodeLabel(node_id node)
{
    return Format("node {}", node);
}

std::string ListOrNobody(const std::vector<node_id> &nodes)
{
    return nodes.empty() ? "nobody" : NodeList(nodes);
}

// Describes a node's state, membership and faults. A node is the first to learn
// that it has joined or left, so its own view of the members is preferred.
std::string FullStateOf(Stage &stage, node_id node)
{
    using Kind = ActiveFault::Kind;
    const FaultInterpreter &faults = stage.ScriptedFaults();
    const auto amount = [&](Kind kind) {
        const ActiveFault *const fault = faults.Find(kind, node);

        return fault != nullptr ? fault->line->Number("by") : 0;
    };
    std::string text = StateOf(stage, node);
    std::vector<node_id> witnesses = stage.Nodes(), unreachable;

    std::rotate(witnesses.begin(), witnesses.begin() + node - 1,
                witnesses.end());
    const bool is_member =
        std::ranges::contains(MembersOf(stage, witnesses), node);
    const ActiveFault *const change = faults.Find(Kind::Membership, node);

    if (change != nullptr && change->line->Has("leave") == is_member)
        text += is_member ? ", leaving" : ", joining";
    else if (!is_member)
        text = stage.IsRunning(node) ? "not a member" : text + ", not a member";
    if (const int64_t ms = amount(Kind::Slow); ms > 1)
        text += Format(", slow (messages take {} ms)", ms);
    if (const int64_t ms = amount(Kind::Skewed); ms != 0)
        text += Format(", clock skewed by {} ms", ms);
    if (faults.Find(Kind::Byzantine, node) != nullptr)
        text += ", lying";
    if (faults.Find(Kind::FullDisk, node) != nullptr)
        text += ", disk full";
    for (const auto &[from, to] : faults.CutLinks())
        if (from == node)
            unreachable.push_back(to);
    if (!unreachable.empty())
        text += ", cannot send to " + NodeList(unreachable);
    return text;
}

// Lists a node's raw entries whose store key ends with `suffix`.
std::string ShowEntries(Stage &stage, node_id node, const std::string &suffix,
                        const std::string &label)
{
    std::string text;

    for (const auto &[key, value] : RawEntriesAt(stage, node, suffix))
        text += label + key + " = " + value + "\n";
    return text;
}

} // namespace

std::string ShowKey(Stage &stage, const std::string &key)
{
    if (!CanInspectReplicas(stage)) {
        std::string entries;

        for (const node_id node : stage.Nodes())
            entries +=
                ShowEntries(stage, node, key, Left(NodeLabel(node), 8) + " ");
        return entries.empty() ? "no store has an entry whose key ends with " +
                                     ScriptWord(key) + "; try 'show node 1'\n"
                               : entries;
    }
    const std::vector<node_id> owners = OwnersOf(stage, key);
    std::vector<node_id> order = owners;
    std::string text = (owners.size() == 1 ? "owner: " : "preference list: ") +
                       NodeList(owners) + "\n";

    for (const node_id node : stage.Nodes())
        if (!std::ranges::contains(owners, node))
            order.push_back(node);
    for (const node_id node : order) {
        const KeyCopy replica = ReplicasAt(stage, node, {key})[0];
        const std::string label = Left(NodeLabel(node), 8) + " ";
        const std::string end = stage.IsRunning(node)
                                    ? "\n"
                                    : "   (" + StateOf(stage, node) + ")\n";

        if (!replica.values.empty())
            text += label + replica.text + end;
        else if (std::ranges::contains(owners, node))
            text += label + (replica.is_unknown ? "no reply" : "nothing") + end;
        for (const StoredHint &hint : HintsAt(stage, node))
            if (hint.key == key)
                text += label + "hint for " + NodeLabel(hint.owner) + ": " +
                        hint.replica.text + end;
    }
    return text;
}

std::string ShowNode(Stage &stage, node_id node,
                     const std::vector<std::string> &keys)
{
    const NodeSetup setup = stage.SetupOf(node);
    std::string copies,
        text = Format("{} is {}\n", NodeLabel(node), FullStateOf(stage, node));

    if (FactsOf(setup.program).is_declared)
        for (const auto &[name, value] : stage.ValuesOf(node))
            text += Format("{}: {}\n", name, value);
    if (!CanInspectReplicas(stage))
        return text + ShowEntries(stage, node, "", "");
    const std::vector<KeyCopy> replicas = ReplicasAt(stage, node, keys);

    for (size_t i = 0; i < keys.size(); i++)
        if (!replicas[i].values.empty())
            copies += Format("{} {}\n", Left(ScriptWord(keys[i]), 8),
                             replicas[i].text);
        else if (replicas[i].is_unknown)
            copies += Left(ScriptWord(keys[i]), 8) + " no reply\n";
    text += copies.empty() ? "it holds none of the keys used so far\n" : copies;
    for (const StoredHint &hint : HintsAt(stage, node))
        text += Format("{} hint for {}: {}\n", Left(ScriptWord(hint.key), 8),
                       NodeLabel(hint.owner), hint.replica.text);
    if (!Speaks(setup.program, PROTOCOL_DYNAMO) || !stage.IsRunning(node))
        return text;
    if (setup.gossip_ms > 0)
        text +=
            "members: " + NodeList(StatusList(stage, node, "members")) + "\n";
    return Format("{}suspects: {}\n", text,
                  ListOrNobody(StatusList(stage, node, "suspects")));
}

std::string ShowCluster(Stage &stage)
{
    std::string text;

    for (const node_id node : stage.Nodes())
        text += Format("{} {}\n", Left(NodeLabel(node), 8),
                       FullStateOf(stage, node));
    return text;
}

std::string ShowPutLocations(Stage &stage, const Operation &put)
{
    std::vector<node_id> holders;
    std::string hints, other;

    for (const node_id node : stage.Nodes()) {
        const KeyCopy copy = ReplicasAt(stage, node, {put.key})[0];

        if (std::ranges::contains(copy.values, put.value))
            holders.push_back(node);
        else if (other.empty() && !copy.values.empty())
            other = NodeLabel(node) + " holds " + copy.text;
        for (const StoredHint &hint : HintsAt(stage, node))
            if (hint.key == put.key &&
                std::ranges::contains(hint.replica.values, put.value))
                hints += Format("; {} holds a hint for {}", NodeLabel(node),
                                NodeLabel(hint.owner));
    }
    if (holders.empty() && hints.empty())
        return other.empty() ? "but no node holds the value"
                             : "but superseded: " + other;
    return (holders.empty()       ? "stored on no owner"
            : holders.size() == 1 ? "stored on node " + NodeList(holders)
                                  : "stored on nodes " + NodeList(holders)) +
           hints;
}

} // namespace judge
