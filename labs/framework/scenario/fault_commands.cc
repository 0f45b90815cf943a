// fault_commands.cc: one function for each FAULT row of commands.def.
#include "judge/support/contract.h"
#include "judge/support/format.h"
#include "scenario/fault_interpreter.h"

#include <utility>

namespace judge
{
namespace
{

// A script stops wiping a node once its disk number reaches this value, which
// is below the limits of the node programs.
constexpr uint32_t kMaxDisks = 200;

std::string WithNodes(std::string text, const std::vector<uint32_t> &nodes)
{
    for (const uint32_t node : nodes)
        text += Format(" {}", node);
    return text;
}

std::string DescribeRejectedChange(uint32_t who, bool joins,
                                   std::optional<int> code)
{
    const std::string name = WithNodes("node", {who});

    if (!code)
        return "no node is running; type 'heal'";
    if (code == DYN_EEXIST || code == DYN_ENOENT)
        return name + (joins ? " is already a member" : " is not a member");
    if (code == DYN_ERANGE)
        return name +
               " cannot leave, because fewer than N members would remain";
    return std::string("the node rejected the change with ") +
           dyn_error_name(*code);
}

} // namespace

// ---- Nodes ----

bool FaultInterpreter::ApplyCrash(const Action &action)
{
    const NemesisLine &line = action.line;
    const int64_t keep = line.Number("keep");
    bool applied = false;

    for (const uint32_t node : action.nodes) {
        if (target_.IsUp(node))
            Forget(Kind::Down, node); // in case it was restarted externally
        else if (line.for_us && Find(Kind::Down, node) == nullptr)
            // The node is down for another reason, so do not schedule a
            // restart.
            continue;
        if (!line.for_us && IsPermanent(Kind::Down, node))
            continue;
        Record(WithNodes("crash", {node}) +
                   (keep > 0 ? Format(" keep {}", keep) : ""),
               line.for_us);
        if (keep > 0 && target_.IsUp(node))
            target_.Simulated()->CrashAsSpecified(node, line);
        Forget(Kind::Paused, node);
        Begin(Kind::Down, line, node);
        applied = true;
    }
    return applied;
}

bool FaultInterpreter::ApplyCrashInHandler(const Action &action)
{
    bool applied = false;

    if (!action.line.Has("after"))
        return ApplyCrash(action);
    for (const uint32_t node : action.nodes)
        if (target_.IsUp(node)) {
            Forget(Kind::Down, node);
            Begin(Kind::ArmedCrash, action.line, node);
            applied = true;
        }
    return applied;
}

bool FaultInterpreter::ApplyRestart(const Action &action)
{
    bool applied = false;

    for (const uint32_t node : action.nodes)
        if (!target_.IsUp(node)) {
            Record(WithNodes("restart", {node}));
            Forget(Kind::Down, node);
            target_.Restart(node);
            applied = true;
        }
    return applied;
}

bool FaultInterpreter::ApplyPause(const Action &action)
{
    bool applied = false;

    for (const uint32_t node : action.nodes) {
        if (!target_.IsUp(node))
            continue;
        if (!target_.IsPaused(node))
            Forget(Kind::Paused, node); // in case it was restarted externally
        if (!action.line.for_us && IsPermanent(Kind::Paused, node))
            continue;
        Record(WithNodes("pause", {node}), action.line.for_us);
        Begin(Kind::Paused, action.line, node);
        applied = true;
    }
    return applied;
}

bool FaultInterpreter::ApplyResume(const Action &action)
{
    bool applied = false;

    for (const uint32_t node : action.nodes)
        if (target_.IsPaused(node)) {
            Record(WithNodes("resume", {node}));
            Forget(Kind::Paused, node);
            target_.Resume(node);
            applied = true;
        }
    return applied;
}

bool FaultInterpreter::ApplySkew(const Action &action)
{
    for (const uint32_t node : action.nodes)
        Begin(Kind::Skewed, action.line, node);
    return true;
}

bool FaultInterpreter::ApplyLie(const Action &action)
{
    for (const uint32_t node : action.nodes)
        Begin(Kind::Byzantine, action.line, node);
    return true;
}

// ---- Disks ----

bool FaultInterpreter::ApplyWipe(const Action &action)
{
    const NemesisLine &line = action.line;

    for (const uint32_t node : action.nodes) {
        if (target_.DiskOf(node) >= kMaxDisks) {
            problems_.push_back({&line, WithNodes("node", {node}) +
                                            " has been wiped too many times"});
            continue;
        }
        if (target_.IsUp(node) || !line.for_us)
            Forget(Kind::Down, node);
        Forget(Kind::Paused, node);
        Forget(Kind::FullDisk, node);
        Record(WithNodes("wipe", {node}), line.for_us);
        target_.Wipe(node);
        if (line.for_us)
            Begin(Kind::Down, line, node);
        else
            target_.Restart(node);
    }
    return true;
}

bool FaultInterpreter::ApplyFill(const Action &action)
{
    for (const uint32_t node : action.nodes) {
        Record(WithNodes("fill", {node}), action.line.for_us);
        Begin(Kind::FullDisk, action.line, node);
    }
    return true;
}

bool FaultInterpreter::ApplyFail(const Action &action)
{
    for (const uint32_t node : action.nodes) {
        const ActiveFault *const earlier = Find(Kind::FailingSync, node);

        if (earlier != nullptr && !target_.Simulated()->IsArmed(*earlier))
            Forget(Kind::FailingSync, node);
        Record(WithNodes("fail", {node}), action.line.for_us);
        Begin(Kind::FailingSync, action.line, node);
    }
    return true;
}

// ---- Network ----

DirectedLinks FaultInterpreter::LinksOf(const Action &action)
{
    DirectedLinks links;

    for (const uint32_t node : action.nodes)
        for (const uint32_t other : action.others) {
            if (node == other)
                continue;
            links.insert({node, other});
            if (!action.line.Has("to"))
                links.insert({other, node});
        }
    return links;
}

bool FaultInterpreter::ApplyCut(const Action &action)
{
    const DirectedLinks links = LinksOf(action);
    const NemesisLine &line = action.line;
    std::string others = WithNodes("", action.others);

    // A recorded line must not list a node on both sides.
    if (line.others.who == NemesisNodes::Who::All)
        others = " all";
    else if (others.empty())
        others = " others";
    else if (links.empty())
        return false;
    Record((line.nodes.who == NemesisNodes::Who::All
                ? "cut all"
                : WithNodes("cut", action.nodes)) +
               (line.Has("to") ? " to" : " from") + others,
           line.for_us);
    Begin(Kind::Cut, line, 0, links);
    return !links.empty();
}

bool FaultInterpreter::ApplyReconnect(const Action &action)
{
    const DirectedLinks cut = CutLinks();
    bool applied = false;

    for (const auto &[from, to] : LinksOf(action)) {
        if (!cut.contains({from, to}))
            continue;
        for (ActiveFault &fault : active_)
            fault.links.erase({from, to});
        Record(WithNodes("reconnect", {from}) + WithNodes(" to", {to}));
        target_.SetCut(from, to, false);
        applied = true;
    }
    return applied;
}

bool FaultInterpreter::ApplySlow(const Action &action)
{
    for (const uint32_t node : action.nodes)
        Begin(Kind::Slow, action.line, node);
    return true;
}

bool FaultInterpreter::ApplyRandomMessageFaults(const Action &action)
{
    Begin(Kind::RandomMessageFaults, action.line, 0);
    return true;
}

// ---- The whole cluster ----

bool FaultInterpreter::ApplyStrike(const Action &action)
{
    Begin(Kind::Strikes, action.line, 0);
    return true;
}

bool FaultInterpreter::ApplyHeal(const Action &)
{
    CheckTriggered();
    for (const ActiveFault &fault : std::exchange(active_, {})) {
        // `heal` does not undo membership changes, so keep them active until
        // their `for` duration expires.
        if (fault.kind == Kind::Membership)
            active_.push_back(fault);
        else if (fault.kind == Kind::Skewed || fault.kind == Kind::Strikes ||
                 fault.kind == Kind::RandomMessageFaults ||
                 fault.kind == Kind::Byzantine)
            Update(fault); // the target's Heal does not cover these
    }
    Record("heal");
    target_.Heal();
    return true;
}

bool FaultInterpreter::ApplyJoin(const Action &action)
{
    for (const uint32_t node : action.nodes) {
        const std::list<ActiveFault> before = active_;
        const size_t problems = problems_.size();

        Forget(Kind::Membership, node);
        Begin(Kind::Membership, action.line, node);
        if (problems_.size() > problems)
            active_ = before; // a rejected change must not be undone later
    }
    return true;
}

bool FaultInterpreter::ApplyLeave(const Action &action)
{
    // Update checks the line to distinguish a leave from a join.
    return ApplyJoin(action);
}

// Sends the request to the affected node or, if that node is not running, to
// the next running node.
void FaultInterpreter::ChangeMembership(const NemesisLine &line, uint32_t who,
                                        bool joins)
{
    const uint32_t count = target_.NodeCount();
    std::optional<int> code;

    Record(WithNodes(joins ? "join" : "leave", {who}));
    if (target_.Simulated() != nullptr &&
        target_.Simulated()->QueueMembershipChange(who, joins))
        return;
    for (uint32_t i = 0; i < count && !code; i++) {
        const uint32_t node = (who - 1 + i) % count + 1;

        if (target_.IsUp(node) && !target_.IsPaused(node))
            code = target_.ChangeMembership(node, who, joins);
    }
    if (code != DYN_OK)
        problems_.push_back({&line, DescribeRejectedChange(who, joins, code)});
}

} // namespace judge
