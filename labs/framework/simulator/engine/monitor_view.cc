// monitor_view.cc: the view of the cluster that protocol monitors get.
#include "simulator/engine/simulation.h"
#include "simulator/node_hosts/student_placement.h"

namespace judge::engine
{

NodeSetup Simulation::ConfigOf(node_id node) const
{
    return nodes.SetupOf(node - 1);
}

const Entries &Simulation::StoreOf(node_id node) const
{
    return nodes[node - 1].disk.Stored();
}

const std::vector<node_id> &Simulation::OwnersOf(std::string_view key)
{
    auto found = owners.find(key);

    if (found != owners.end())
        return found->second;
    if (!placement)
        placement = PlacementOf(nodes.SetupOf(0));
    const std::string owned_key(key);
    return owners[owned_key] = placement->Owners(owned_key, setup.n);
}

void Simulation::Break(const BrokenRule &broken)
{
    Violation violation = t.ViolationOf(broken.rule, broken.seen);
    BrokenRule shown = broken;

    shown.at = broken.at.value_or(LatestEvent());
    if (broken.demo && observers.Trace().On() &&
        (!broken.demo->needs_late_write ||
         !nodes.AppliedEffects().UnappliedPuts().empty()))
        Demonstrate(*broken.demo, &shown);
    observers.Mark(shown.rule, shown.seen, shown.ops,
                   IndexOf(setup, shown.node), {}, shown.at);
    violation.seen = shown.seen;
    violation.harm = broken.harm;
    violation.rule = broken.rule;
    throw violation;
}

} // namespace judge::engine
