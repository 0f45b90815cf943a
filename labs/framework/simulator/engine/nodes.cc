// nodes.cc: starting, crashing and pausing nodes.
#include "simulator/engine/nodes.h"

#include "simulator/node_hosts/call_recorder.h"
#include "simulator/node_hosts/open_failure.h"
#include "trace/format.h"

#include <algorithm>
#include <cassert>
#include <utility>

namespace judge::engine
{

Nodes::Nodes(Trial &t, const Setup &setup, EventQueue &queue,
             Observers &observers, FaultSchedule &faults, Network &network,
             Clients &clients, Administrator &administrator)
    : t_(t), setup_(setup), queue_(queue), observers_(observers),
      faults_(faults), network_(network), clients_(clients),
      administrator_(administrator),
      effects_(setup, queue, observers, network, clients, administrator, nodes_)
{
    nodes_.reserve(setup.nodes);
    for (uint32_t i = 0; i < setup.nodes; i++) {
        nodes_.emplace_back(i, queue);
        if (setup.liars.contains(i))
            nodes_[i].lie = setup.liars.at(i);
    }
}

NodeSetup Nodes::SetupOf(uint32_t node) const
{
    NodeSetup opened = NodeOf(setup_, nodes_[node].id);

    opened.is_peer = setup_.uses_peers && node % 2 == 1;
    opened.disk = nodes_[node].disk.Number();
    return opened;
}

uint64_t Nodes::SkewedTimeMs(uint32_t node) const
{
    const int64_t local_ms =
        static_cast<int64_t>(queue_.Now() / kMs) + nodes_[node].skew_ms + 1000;

    return static_cast<uint64_t>(std::max<int64_t>(local_ms, 0));
}

uint64_t Nodes::ClockMs(uint32_t node)
{
    Node &state = nodes_[node];

    state.clock_ms = std::max(state.clock_ms, SkewedTimeMs(node));
    return state.clock_ms;
}

// ---- Starting and crashing ----

void Nodes::Start(uint32_t node)
{
    Node &state = nodes_[node];
    Effects effects;
    int code = DYN_OK;

    assert(!state.IsUp());
    state.incarnation++;
    RecordNodeEvent(node, EventKind::Restart, state.incarnation, 0);
    state.timers.clear();
    clients_.Forget(node);
    if (state.lie != ByzantineMode::None)
        return;
    state.host = MakeNode();
    const NodeSetup opened = SetupOf(node);
    // Each incarnation of each node gets a different seed, even if all choices
    // are 0.
    const uint64_t choice = observers_.IsInDemo() ? 0 : t_.Choose(1u << 30);
    const uint64_t seed =
        MixSeed(choice, uint64_t{state.id} << 32 | state.incarnation);
    if (StepRecorder *recorder = observers_.Recorder())
        recorder->Start(state.id, state.incarnation, choice);
    CallRecorder::TraceNextNode(observers_.Trace());
    Guarded(
        node,
        [&] {
            code = state.host->Open(opened, ClockMs(node), seed,
                                    state.disk.Stored(), &effects);
        },
        false);
    observers_.Log("open", node).Signed("code", code);
    handlers_++;
    if (code != DYN_OK) {
        LogPrinted(node);
        if (code == DYN_ETODO)
            t_.SawUnimplemented(UnimplementedInOpen(opened, effects));
        observers_.Fail(
            "open returns DYN_OK (0)",
            DescribeOpenFailure(opened, code, effects,
                                Format("open on node {}", state.id)));
    }
    observers_.Notify(&Monitor::OnOpen, state.id);
    Apply(node, effects);
}

void Nodes::Crash(uint32_t node, size_t unsynced_kept)
{
    Node &state = nodes_[node];

    assert(state.IsUp());
    if (StepRecorder *recorder = observers_.Recorder())
        recorder->Crash(state.id, unsynced_kept);
    const size_t lost = state.disk.Crash(unsynced_kept);
    // The number of lost writes is part of the node's state.
    state.history_hash = MixSeed(state.history_hash, MixSeed(lost, 2));
    state.host.reset();
    state.values.clear();
    state.crash.is_armed = false;
    state.crash.after.reset();
    state.paused = false;
    std::vector<Event> waiting = std::exchange(state.parked, {});
    for (const Event &event : state.processor.Reset())
        waiting.push_back(event);
    for (const Event &event : waiting)
        if (event.kind == EventKind::Deliver)
            network_.Lose(event.id, "down");
    state.crashed_at = observers_.Trace().Next();
    observers_.Log("crash", node).Number("lost", lost);
    observers_.Notify(&Monitor::OnCrash, state.id);
    while (!clients_.RequestsAt(node).empty())
        clients_.Abandon(node, clients_.RequestsAt(node).begin()->first,
                         state.EffectMoment());
    state.timers.clear();
}

size_t Nodes::CrashLosingWrites(uint32_t node)
{
    Node &state = nodes_[node];

    if (!state.IsUp())
        return 0;
    const size_t kept =
        state.crash.after
            ? std::min(state.crash.keep, state.disk.UnsyncedWrites())
            : state.disk.UnsyncedWrites() -
                  t_.Choose(state.disk.UnsyncedWrites() + 1);
    Crash(node, kept);
    return kept;
}

void Nodes::ArmRandomCrash(uint32_t node, uint64_t restart)
{
    ArmedCrash &crash = nodes_[node].crash;

    crash.restart_at =
        crash.is_armed ? std::min(crash.restart_at, restart) : restart;
    crash.is_armed = true;
}

bool Nodes::CrashArmed(uint32_t node, size_t effects, size_t *count)
{
    std::optional<uint64_t> &after = nodes_[node].crash.after;

    if (!after) {
        // Crash at a random point, possibly before the first effect or after
        // the last.
        *count = effects - t_.Choose(effects + 1);
        return true;
    }
    if (*after > effects) {
        *after -= effects;
        return false;
    }
    *count = *after;
    return true;
}

void Nodes::CrashOnDiskError(uint32_t node, const char *failure)
{
    constexpr uint64_t kDiskRestartMs = 100;

    assert(nodes_[node].disk.IsFull() || nodes_[node].disk.HasFailingSync());
    observers_.StopRecorder(); // disk errors are not recorded as steps
    nodes_[node].disk.SetFailingSync(false);
    observers_.Log("fail", node).Whole("what", failure);
    Crash(node, 0);
    queue_.At(queue_.Now() + kDiskRestartMs * kMs, EventKind::Restart, node, 0,
              nodes_[node].incarnation);
}

void Nodes::Wipe(uint32_t node)
{
    Node &state = nodes_[node];

    if (state.IsUp())
        Crash(node, 0);
    observers_.RecordNodeStep(StepRecorder::Kind::Handler, "wipe", node);
    SetFullDisk(node, false);
    state.disk.Wipe();
    // The wiped node may have been the only one that knew of a membership
    // change.
    administrator_.ForgetOutcomes();
    state.wiped_at = observers_.Trace().Next();
    observers_.Log("wipe", node);
    observers_.Notify(&Monitor::OnWipe, state.id);
    network_.LoseAllFrom(node, "wipe");
}

void Nodes::Close()
{
    for (uint32_t i = 0; i < nodes_.size(); i++)
        if (nodes_[i].IsUp()) {
            Guarded(i, [&] { nodes_[i].host->Close(); }, false);
            nodes_[i].host.reset();
        }
}

// ---- Other faults ----

void Nodes::Pause(uint32_t node)
{
    nodes_[node].paused = true;
    observers_.RecordNodeStep(StepRecorder::Kind::Action, "pause", node);
    observers_.Log("pause", node);
    observers_.Notify(&Monitor::OnClockFault, nodes_[node].id);
}

void Nodes::Resume(uint32_t node)
{
    Node &state = nodes_[node];
    std::vector<Event> parked;

    if (!state.paused)
        return;
    state.paused = false;
    observers_.RecordNodeStep(StepRecorder::Kind::Handler, "resume", node);
    observers_.Log("resume", node);
    observers_.Notify(&Monitor::OnClockFault, nodes_[node].id);
    parked.swap(state.parked);
    state.processor.ScheduleServe();
    for (const Event &event : parked) {
        if (event.kind == EventKind::Next)
            DeliverRequest(event);
        else
            queue_.At(queue_.Now(), event.kind, event.node, event.id,
                      event.incarnation);
    }
}

void Nodes::Slow(uint32_t node, uint32_t factor)
{
    faults_.Record(Format("slow {} by {}", node + 1, factor));
    nodes_[node].processor.SetSlowdown(factor);
    observers_.RecordNodeStep(StepRecorder::Kind::Action, "slow", node,
                              Format(" by {}", factor));
    observers_.Log("slow", node).Number("factor", factor);
}

void Nodes::Skew(uint32_t node, int64_t ms)
{
    nodes_[node].skew_ms = ms;
    observers_.RecordNodeStep(StepRecorder::Kind::Action, "skew", node,
                              Format(" by {}", ms));
    observers_.Log("skew", node).Signed("ms", ms);
    observers_.Notify(&Monitor::OnClockFault, nodes_[node].id);
}

void Nodes::SetFullDisk(uint32_t node, bool full)
{
    if (nodes_[node].disk.IsFull() != full)
        observers_.Log(full ? "full" : "room", node);
    nodes_[node].disk.SetFull(full);
}

void Nodes::SetReplicaLie(uint32_t node, ByzantineMode mode)
{
    const bool is_honest = mode == ByzantineMode::None;

    if (nodes_[node].replica_lie == mode)
        return;
    nodes_[node].replica_lie = mode;
    nodes_[node].first_versions.Wipe();
    observers_.Log("note", node)
        .Whole("text", is_honest ? kStopsLying : kStartsLying);
    // The monitors would blame the node's program for the false replies.
    observers_.SetMonitors({});
}

void Nodes::Heal()
{
    for (uint32_t i = 0; i < nodes_.size(); i++)
        for (uint32_t j = 0; j < nodes_.size(); j++)
            network_.SetCut(i, j, false);
    for (uint32_t i = 0; i < nodes_.size(); i++) {
        nodes_[i].crash.is_armed = false;
        if (nodes_[i].processor.Slowdown() > 1) {
            observers_.RecordNodeStep(StepRecorder::Kind::Action, "slow", i,
                                      " by 1");
            observers_.Log("slow", i).Number("factor", 1);
        }
        nodes_[i].processor.SetSlowdown(1);
        nodes_[i].disk.SetFailingSync(false);
        SetFullDisk(i, false);
        if (nodes_[i].lie == ByzantineMode::None && !nodes_[i].IsUp())
            Start(i);
        Resume(i);
    }
}

} // namespace judge::engine
