// disk.cc: disk faults (wipes, full disks and failed syncs).
#include "simulator/engine/simulation.h"

#include "consistency/causal.h"

#include <algorithm>
#include <cassert>
#include <set>

namespace judge::engine
{

NodeSetup Simulation::SetupOf(uint32_t node) const
{
    NodeSetup opened = NodeOf(setup, nodes[node].id);

    opened.is_peer = setup.uses_peers && node % 2 == 1;
    opened.disk = nodes[node].disk;
    return opened;
}

void Simulation::Wipe(uint32_t node)
{
    Node &state = nodes[node];
    std::vector<uint64_t> sent;

    if (state.host != nullptr)
        Die(node, 0);
    RecordNodeStep(StepRecorder::Kind::Handler, "wipe", node);
    SetFull(node, false);
    state.stored.clear();
    state.disk++;
    // The wiped node may have been the only one that knew of a membership
    // change.
    for (auto &member : joined)
        member.second.reset();
    state.wiped_at = trace.Next();
    Log("wipe", node);
    Notify(&Monitor::OnWipe, state.id);
    for (const auto &[number, message] : in_flight)
        if (message.from == node)
            sent.push_back(number);
    std::sort(sent.begin(), sent.end());
    for (const uint64_t number : sent)
        Lose({queue.Now(), 0, EventKind::Deliver, node, number, 0}, "wipe");
}

void Simulation::SetFull(uint32_t node, bool full)
{
    if (nodes[node].full != full)
        Log(full ? "full" : "room", node);
    nodes[node].full = full;
}

void Simulation::CrashOnDiskError(uint32_t node, const char *failure)
{
    assert(nodes[node].full || nodes[node].sync_fails);
    recorder.reset(); // disk errors are not recorded as steps
    nodes[node].sync_fails = false;
    Log("fail", node).Whole("what", failure);
    Die(node, 0);
    queue.At(queue.Now() + kDiskRestartMs * kMs, EventKind::Restart, node, 0,
             nodes[node].incarnation);
}

std::vector<Entries> Simulation::AfterCrash(uint32_t node) const
{
    const std::vector<Undo> &undo = nodes[node].undo;
    std::vector<Entries> states = {nodes[node].stored};

    for (auto last = undo.rbegin(); last != undo.rend(); ++last) {
        states.push_back(states.back());
        if (last->had)
            states.back()[last->key] = last->value;
        else
            states.back().erase(last->key);
    }
    return states;
}

bool Simulation::IsSafeToWipe(uint32_t node) const
{
    std::vector<const Operation *> puts;
    std::vector<std::string> keys;
    std::vector<std::set<std::string>> equivalent_values;

    if (!setup.held || nodes[node].lie != ByzantineMode::None)
        return false;
    for (const Operation &operation : history)
        if (operation.is_put &&
            (Succeeded(operation) ||
             (operation.returned == kNever && Pending(operation.id)))) {
            puts.push_back(&operation);
            keys.push_back(operation.key);
            equivalent_values.push_back(DescendantValues(history, operation));
        }
    // Any unsynced put or delete may or may not survive a crash, so check every
    // possible state of each disk.
    std::vector<bool> here(puts.size()), elsewhere(puts.size());
    for (uint32_t i = 0; i < nodes.size(); i++) {
        if (nodes[i].lie != ByzantineMode::None)
            continue;
        std::vector<bool> always(puts.size(), true);
        for (const Entries &disk : AfterCrash(i)) {
            const auto held = setup.held(SetupOf(i), disk, keys);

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

    if (nodes[node].lie == ByzantineMode::None && !nodes[node].full)
        FillUntil(node, RandomEndTime());
}

void Simulation::FillUntil(uint32_t node, uint64_t until)
{
    RecordFault("fill " + Ids({node}), until);
    SetFull(node, true);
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
    RecordFault("fail " + Ids({node}));
    nodes[node].sync_fails = true;
}

void Simulation::InjectWipe()
{
    const uint32_t node = AnyNode();

    if (wipes >= setup.faults.wipes || !IsSafeToWipe(node))
        return;
    wipes++;
    WipeUntil(node, RandomEndTime());
}

void Simulation::WipeUntil(uint32_t node, uint64_t restart)
{
    RecordFault("wipe " + Ids({node}), restart);
    recorder.reset(); // a scenario cannot leave a wiped node down
    Wipe(node);
    queue.At(restart, EventKind::Restart, node, 0, nodes[node].incarnation);
}

} // namespace judge::engine
