// fault_interpreter.cc: selects nodes, and tracks the active faults.
#include "scenario/fault_interpreter.h"

#include "judge/support/format.h"
#include "scenario/commands.h"

#include <algorithm>
#include <utility>

namespace judge
{

void FaultInterpreter::Apply(const NemesisLine &line, uint64_t round,
                             const std::function<uint32_t()> &any_node)
{
    using Who = NemesisNodes::Who;
    Action action{line, {}, {}};
    const auto select = [&](const NemesisNodes &group) {
        std::vector<uint32_t> nodes = group.listed;

        if (group.who == Who::Any)
            nodes.push_back(any_node());
        if (group.who == Who::Each)
            nodes.push_back(uint32_t(round % target_.NodeCount()) + 1);
        for (uint32_t node = 1; node <= target_.NodeCount(); node++) {
            const bool is_other = !std::ranges::contains(action.nodes, node);

            if (group.who == Who::All ||
                (group.who == Who::Others && is_other) ||
                (group.who == Who::Matching &&
                 MatchesSelector(target_.ValuesOf(node), group.selector)))
                nodes.push_back(node);
        }
        return nodes;
    };

    action.nodes = select(line.nodes);
    action.others = select(line.others);
    // The selected node may also be listed on the other side of the cut.
    if (line.nodes.who == Who::Matching || line.others.who == Who::Matching)
        for (const uint32_t node : action.nodes)
            std::erase(action.others, node);
    const bool is_unmatched =
        (line.nodes.who == Who::Matching && action.nodes.empty()) ||
        (line.others.who == Who::Matching && action.others.empty());

    // If `any` happens to pick a node on which the fault has no effect, do not
    // report an error.
    if ((!is_unmatched && Dispatch(action)) || line.nodes.who == Who::Any ||
        line.others.who == Who::Any)
        effective_.insert(&line);
    if (round + 1 != line.Rounds() || effective_.erase(&line) > 0)
        return;
    if (is_unmatched)
        problems_.push_back(
            {&line,
             "no node reports " +
                 QuoteWord((action.nodes.empty() ? line.nodes : line.others)
                               .selector)});
    else
        problems_.push_back(
            {&line, DescribeNoEffect(action), IsRedundant(action)});
}

bool FaultInterpreter::IsRedundant(const Action &action) const
{
    const auto has_state = [&](uint32_t node) {
        switch (action.line.command->id) {
        case CommandId::Crash:
            return !target_.IsUp(node);
        case CommandId::Pause:
            return target_.IsPaused(node);
        case CommandId::Restart:
        case CommandId::Resume:
            return target_.IsUp(node) && !target_.IsPaused(node);
        default:
            return false;
        }
    };

    return std::ranges::all_of(action.nodes, has_state);
}

bool FaultInterpreter::Dispatch(const Action &action)
{
    switch (action.line.command->id) {
#define FAULT(id, ...)                                                         \
    case CommandId::id:                                                        \
        return Apply##id(action);
#include "scenario/commands.def"
    default:
        throw std::logic_error("not a fault: " + action.line.text);
    }
}

std::string FaultInterpreter::DescribeNoEffect(const Action &action) const
{
    const std::string text = "nothing to " + action.line.command->names[0];
    const uint32_t node = action.nodes.at(0);

    if (action.line.Has("from") || action.line.Has("to"))
        return text + " between these nodes";
    return Format("{}: node {} is {}", text, node,
                  !target_.IsUp(node)      ? "down"
                  : target_.IsPaused(node) ? "paused"
                                           : "running");
}

void FaultInterpreter::Begin(Kind kind, const NemesisLine &line, uint32_t node,
                             DirectedLinks links)
{
    active_.push_back({next_id_++, kind, &line, node, std::move(links)});
    Update(active_.back());
    if (line.for_us && kind != Kind::ArmedCrash)
        target_.ScheduleEnd(active_.back(), *line.for_us);
}

void FaultInterpreter::End(uint64_t id)
{
    const auto found = std::ranges::find_if(
        active_, [id](const ActiveFault &fault) { return fault.id == id; });

    if (found == active_.end())
        return;
    const ActiveFault fault = *found;

    active_.erase(found);
    CheckTriggered(fault);
    Update(fault);
}

void FaultInterpreter::Update(const ActiveFault &changed)
{
    const uint32_t node = changed.node;
    const ActiveFault *const newest = Find(changed.kind, node);
    const bool active = newest != nullptr;
    const NemesisLine *const line = active ? newest->line : nullptr;
    SimulatedFaults *const simulator = target_.Simulated();

    switch (changed.kind) {
    case Kind::Down:
        if (active && target_.IsUp(node))
            target_.Crash(node);
        else if (!active && !target_.IsUp(node))
            target_.Restart(node);
        break;
    case Kind::Paused:
        if (active && target_.IsUp(node) && !target_.IsPaused(node))
            target_.Pause(node);
        else if (!active && target_.IsPaused(node))
            target_.Resume(node);
        break;
    case Kind::Cut: {
        const DirectedLinks cut = CutLinks();

        for (const auto &[from, to] : changed.links)
            target_.SetCut(from, to, cut.contains({from, to}));
        break;
    }
    case Kind::Slow:
        target_.Slow(node, active ? uint32_t(line->Number("by")) : 1);
        break;
    case Kind::Membership:
        ChangeMembership(*changed.line, node,
                         changed.line->Has("join") == active);
        break;
    case Kind::ArmedCrash:
        simulator->CrashAsSpecified(node, *changed.line);
        break;
    case Kind::Skewed:
        simulator->Skew(node, active ? line->Number("by") : 0);
        break;
    case Kind::FullDisk:
        simulator->SetFullDisk(node, active);
        break;
    case Kind::FailingSync:
        // Ending an older fault must not rearm one that has been triggered.
        if (!active || newest->id == changed.id)
            simulator->SetFailingSync(node, active);
        break;
    case Kind::Byzantine:
        simulator->SetLie(node, line);
        break;
    case Kind::RandomMessageFaults:
        simulator->SetRandomMessageFaults(line);
        break;
    case Kind::Strikes:
        simulator->SetStrikes(line);
        break;
    }
}

const ActiveFault *FaultInterpreter::Find(Kind kind, uint32_t node) const
{
    for (auto fault = active_.rbegin(); fault != active_.rend(); ++fault)
        if (fault->kind == kind && fault->node == node)
            return &*fault;
    return nullptr;
}

bool FaultInterpreter::IsPermanent(Kind kind, uint32_t node) const
{
    for (const ActiveFault &fault : active_)
        if (fault.kind == kind && fault.node == node && !fault.line->for_us)
            return true;
    return false;
}

void FaultInterpreter::Forget(Kind kind, uint32_t node)
{
    active_.remove_if([&](const ActiveFault &fault) {
        return fault.kind == kind && fault.node == node;
    });
}

DirectedLinks FaultInterpreter::CutLinks() const
{
    DirectedLinks links;

    for (const ActiveFault &fault : active_)
        links.insert(fault.links.begin(), fault.links.end());
    return links;
}

void FaultInterpreter::CheckTriggered(const ActiveFault &fault)
{
    if (target_.Simulated() != nullptr && target_.Simulated()->IsArmed(fault))
        problems_.push_back(
            {fault.line,
             Format("the fault never occurred, because node {} {}", fault.node,
                    fault.kind == Kind::ArmedCrash
                        ? "did not produce enough effects"
                        : "did not sync its disk")});
}

void FaultInterpreter::CheckTriggered()
{
    for (const ActiveFault &fault : active_)
        if (Find(fault.kind, fault.node) == &fault)
            CheckTriggered(fault);
}

std::vector<FaultInterpreter::Problem> FaultInterpreter::TakeProblems()
{
    return std::exchange(problems_, {});
}

void FaultInterpreter::Record(const std::string &fault,
                              std::optional<uint64_t> for_us)
{
    if (target_.Simulated() != nullptr)
        target_.Simulated()->Record(fault, for_us);
}

} // namespace judge
