#include "simulator/engine/monitor_view.h"

#include "simulator/node_hosts/student_placement.h"

namespace judge::engine
{

const std::vector<node_id> &MonitorView::OwnersOf(std::string_view key)
{
    auto found = owners_.find(key);

    if (found != owners_.end())
        return found->second;
    if (!placement_)
        placement_ = PlacementOf(nodes_.SetupOf(0));
    const std::string owned_key(key);
    return owners_[owned_key] = placement_->Owners(owned_key, setup_.n);
}

bool MonitorView::HasLastingFault() const
{
    for (const Node &node : nodes_.All())
        if (node.paused || node.processor.Slowdown() > 1 ||
            node.disk.IsFull() || nodes_.IsClockStopped(node.id - 1))
            return true;
    return network_.IsObstructed();
}

bool MonitorView::IsLinkHealthy(node_id a, node_id b) const
{
    for (const node_id id : {a, b})
        if (const Node &node = nodes_[id - 1];
            !node.IsUp() || node.paused || node.processor.Slowdown() > 1)
            return false;
    return network_.IsHealthy(a - 1, b - 1) && network_.IsHealthy(b - 1, a - 1);
}

void MonitorView::Break(const BrokenRule &broken)
{
    Violation violation = t_.ViolationOf(broken.rule, broken.seen);
    BrokenRule shown = broken;

    if (broken.blames_event)
        shown.at = broken.at.value_or(LatestEvent());
    if (broken.demo)
        demonstrator_.Run(*broken.demo, *this, &shown);
    observers_.Mark(shown.rule, shown.seen, shown.ops,
                    IndexOf(setup_, shown.node), {}, shown.at);
    violation.seen = shown.seen;
    violation.harm = broken.harm;
    violation.rule = broken.rule;
    throw violation;
}

} // namespace judge::engine
