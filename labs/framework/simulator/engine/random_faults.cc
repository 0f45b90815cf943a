// random_faults.cc: node and link faults, whether random or requested by a test
// or script.
#include "consistency/causal.h"
#include "simulator/engine/simulation.h"

#include <algorithm>
#include <cassert>

namespace judge::engine
{

void Simulation::Inject(Strike strike)
{
    switch (strike) {
    case Strike::Crash:
        return InjectCrash();
    case Strike::Cut:
        return InjectCut();
    case Strike::OneWayCut:
        return InjectOneWayCut();
    case Strike::Pause:
        return InjectPause();
    case Strike::SlowNode:
        return InjectSlowNode();
    case Strike::Skew:
        return InjectSkew();
    case Strike::FullDisk:
        return InjectFullDisk();
    case Strike::WriteError:
        return InjectWriteError();
    case Strike::Wipe:
        return InjectWipe();
    }
}

void Simulation::InjectCrash()
{
    const uint32_t node = AnyNode();

    if (nodes[node].IsUp())
        nodes.ArmRandomCrash(node, RandomEndTime() + 5 * kMs);
}

void Simulation::InjectCut() // Partitions the nodes into two random groups.
{
    std::vector<bool> side(setup.nodes);
    bool any = false;

    for (size_t i = 0; i < setup.nodes; i++) {
        side[i] = t.Choose(2) == 1;
        any |= side[i];
    }
    if (!any)
        side[AnyNode()] = true;
    std::vector<uint32_t> sides[2];
    for (uint32_t i = 0; i < setup.nodes; i++)
        sides[side[i]].push_back(i);
    const uint64_t until = RandomEndTime();
    CutApart(sides[1], sides[0], false, until);
}

void Simulation::InjectOneWayCut()
{
    const uint32_t from = AnyNode(), to = AnyNode();

    if (from != to)
        CutApart({from}, {to}, true, RandomEndTime());
}

void Simulation::CutApart(const std::vector<uint32_t> &a,
                          const std::vector<uint32_t> &b, bool one_way,
                          uint64_t until)
{
    Network::Links links;

    for (const uint32_t i : a)
        for (const uint32_t j : b) {
            if (i != j)
                links.emplace_back(i, j);
            if (i != j && !one_way)
                links.emplace_back(j, i);
        }
    std::sort(links.begin(), links.end());
    faults.Record("cut " + Ids(a) + (one_way ? " to " : " from ") +
                      (b.empty() ? "others" : Ids(b)),
                  until);
    network.CutUntil(std::move(links), until);
}

void Simulation::InjectPause()
{
    const uint32_t node = AnyNode();

    if (nodes[node].IsUp() && !nodes[node].paused)
        PauseUntil(node, RandomEndTime());
}

void Simulation::PauseUntil(uint32_t node, uint64_t until)
{
    faults.Record("pause " + Ids({node}), until);
    nodes.Pause(node);
    if (until != kNever)
        queue.At(until, EventKind::Resume, node, 0);
}

void Simulation::InjectSlowNode()
{
    const uint32_t node = AnyNode();

    nodes.Slow(node, nodes[node].processor.Slowdown() > 1 ? 1 : 10);
}

void Simulation::InjectSkew()
{
    const uint32_t node = AnyNode();
    const auto forward_ms = static_cast<int64_t>(t.Choose(2001));
    const int64_t ms = forward_ms - (t.Choose(2) ? 1000 : 0);

    faults.Record("skew " + Ids({node}) + " by " + std::to_string(ms));
    nodes.Skew(node, ms);
}

bool Simulation::IsSafeToWipe(uint32_t node) const
{
    std::vector<const Operation *> puts;
    std::vector<std::string> keys;
    std::vector<std::set<std::string>> equivalent_values;

    if (!setup.held || nodes[node].lie != ByzantineMode::None)
        return false;
    for (const Operation &operation : clients.Operations())
        if (operation.is_put &&
            (Succeeded(operation) || (operation.returned == kNever &&
                                      clients.IsPending(operation.id)))) {
            puts.push_back(&operation);
            keys.push_back(operation.key);
            equivalent_values.push_back(
                DescendantValues(clients.Operations(), operation));
        }
    // Any unsynced put or delete may or may not survive a crash, so check every
    // possible state of each disk.
    std::vector<bool> here(puts.size()), elsewhere(puts.size());
    for (uint32_t i = 0; i < setup.nodes; i++) {
        if (nodes[i].lie != ByzantineMode::None)
            continue;
        std::vector<bool> always(puts.size(), true);
        for (const Entries &disk : nodes[i].disk.AfterCrash()) {
            const auto held = setup.held(nodes.SetupOf(i), disk, keys);

            for (size_t put = 0; put < puts.size(); put++) {
                const bool holds = std::any_of(
                    held[put].begin(), held[put].end(),
                    [&](const std::string &value) {
                        return equivalent_values[put].count(value) > 0;
                    });
                if (i == node && holds)
                    here[put] = true;
                always[put] = always[put] && holds;
            }
        }
        for (size_t put = 0; i != node && put < puts.size(); put++)
            elsewhere[put] = elsewhere[put] || always[put];
    }
    for (size_t put = 0; put < puts.size(); put++)
        if (here[put] && !elsewhere[put])
            return false;
    return true;
}

void Simulation::InjectFullDisk()
{
    const uint32_t node = AnyNode();

    if (nodes[node].lie == ByzantineMode::None && !nodes[node].disk.IsFull())
        FillUntil(node, RandomEndTime());
}

void Simulation::FillUntil(uint32_t node, uint64_t until)
{
    faults.Record("fill " + Ids({node}), until);
    nodes.SetFullDisk(node, true);
    if (until != kNever)
        queue.At(until, EventKind::FreeDisk, node, 0);
}

void Simulation::InjectWriteError()
{
    const uint32_t node = AnyNode();

    if (nodes[node].lie == ByzantineMode::None)
        FailNextWrite(node);
}

void Simulation::FailNextWrite(uint32_t node)
{
    faults.Record("fail " + Ids({node}));
    nodes.SetFailingSync(node, true);
}

void Simulation::InjectWipe()
{
    const uint32_t node = AnyNode();

    if (wipes >= faults.MaxWipes() || !IsSafeToWipe(node))
        return;
    wipes++;
    WipeUntil(node, RandomEndTime());
}

void Simulation::WipeUntil(uint32_t node, uint64_t restart)
{
    faults.Record("wipe " + Ids({node}), restart);
    observers.StopRecorder(); // a scenario cannot leave a wiped node down
    nodes.Wipe(node);
    queue.At(restart, EventKind::Restart, node, 0, nodes[node].incarnation);
}

std::string Simulation::Ids(const std::vector<uint32_t> &indexes) const
{
    std::string text;

    for (const uint32_t node : indexes)
        text += (text.empty() ? "" : " ") + std::to_string(nodes[node].id);
    return text;
}

} // namespace judge::engine
