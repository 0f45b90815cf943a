// nodes.cc: starting and crashing nodes.
#include "consistency/value_tracking.h"
#include "simulator/engine/simulation.h"
#include "simulator/node_hosts/call_recorder.h"
#include "simulator/node_hosts/open_failure.h"
#include "simulator/requests.h"

#include <algorithm>
#include <cassert>

namespace judge::engine
{

uint64_t Simulation::ClockMs(uint32_t node)
{
    Node &state = nodes[node];
    const int64_t local_ms =
        static_cast<int64_t>(queue.Now() / kMs) + state.skew_ms + 1000;

    state.clock_ms = std::max(
        state.clock_ms, static_cast<uint64_t>(std::max<int64_t>(local_ms, 0)));
    return state.clock_ms;
}

void Simulation::Start(uint32_t node)
{
    Node &state = nodes[node];
    Effects effects;
    int code = DYN_OK;

    assert(state.host == nullptr);
    state.incarnation++;
    RecordNodeEvent(node, EventKind::Restart, state.incarnation, 0);
    state.timers.clear();
    clients.Forget(node);
    if (state.lie != ByzantineMode::None)
        return;
    state.host = MakeNode();
    const NodeSetup opened = SetupOf(node);
    // Each incarnation of each node gets a different seed, even if all choices
    // are 0.
    const uint64_t choice = observers.IsInDemo() ? 0 : t.Choose(1u << 30);
    const uint64_t seed =
        MixSeed(choice, uint64_t{state.id} << 32 | state.incarnation);
    if (StepRecorder *recorder = observers.Recorder())
        recorder->Start(state.id, state.incarnation, choice);
    CallRecorder::TraceNextNode(observers.Trace());
    Guarded(
        node,
        [&] {
            code = state.host->Open(opened, ClockMs(node), seed,
                                    state.disk.Stored(), &effects);
        },
        false);
    observers.Log("open", node).Signed("code", code);
    events++;
    if (code != DYN_OK) {
        LogPrinted(node);
        if (code == DYN_ETODO)
            t.SawUnimplemented(UnimplementedInOpen(opened, effects));
        observers.Fail(
            "open returns DYN_OK (0)",
            DescribeOpenFailure(opened, code, effects,
                                "open on node " + std::to_string(state.id)));
    }
    observers.Notify(&Monitor::OnOpen, state.id);
    Apply(node, effects);
}

void Simulation::Die(uint32_t node, size_t unsynced_kept)
{
    Node &state = nodes[node];

    assert(state.host != nullptr);
    if (StepRecorder *recorder = observers.Recorder())
        recorder->Crash(state.id, unsynced_kept);
    const size_t lost = state.disk.Crash(unsynced_kept);
    // The number of lost writes is part of the node's state.
    state.history_hash = MixSeed(state.history_hash, MixSeed(lost, 2));
    state.host.reset();
    state.crash_armed = false;
    state.crash_after.reset();
    state.paused = false;
    std::vector<Event> waiting = std::exchange(state.parked, {});
    for (const Event &event : state.processor.Reset())
        waiting.push_back(event);
    for (const Event &event : waiting)
        if (event.kind == EventKind::Deliver)
            network.Lose(event.id, "down");
    state.crashed_at = observers.Trace().Next();
    observers.Log("crash", node).Number("lost", lost);
    observers.Notify(&Monitor::OnCrash, state.id);
    while (!clients.RequestsAt(node).empty())
        clients.Abandon(node, clients.RequestsAt(node).begin()->first,
                        state.EffectMoment());
    state.timers.clear();
}

size_t Simulation::CrashNow(uint32_t node)
{
    Node &state = nodes[node];

    if (state.host == nullptr)
        return 0;
    const size_t kept =
        state.crash_after
            ? std::min(state.crash_keep, state.disk.UnsyncedWrites())
            : state.disk.UnsyncedWrites() -
                  t.Choose(state.disk.UnsyncedWrites() + 1);
    Die(node, kept);
    return kept;
}

void Simulation::Expect(const Finding &finding, std::optional<uint32_t> node)
{
    if (finding.verdict == Finding::Verdict::Undecided)
        throw std::runtime_error("the checker could not reach a verdict: " +
                                 finding.text);
    // A stub that fails every put never loses a write, so the checkers alone
    // would not catch it.
    for (const Operation &op : Operations())
        if (op.code == DYN_ETODO) {
            const char *const rule = "every handler is implemented";

            if (StepRecorder *recorder = observers.Recorder())
                recorder->Fail(rule, false);
            observers.Fail(rule, DescribeOperation(op) + " returned DYN_ETODO",
                           {op.id});
        }
    if (finding.verdict == Finding::Verdict::Broken) {
        std::string text = finding.text;

        // Tracing is enabled only for runs that appear in a report.
        if (observers.Trace().On() && finding.at) {
            const std::string where =
                DescribeHolders(observers.Trace().Text(), finding);

            text += (where.empty() ? "" : ". ") + where;
        }
        if (StepRecorder *recorder = observers.Recorder()) {
            recorder->Fail(finding.rule, false);
            recorder->ExpectGuarantees();
        }
        t.Concerns(finding.key);
        observers.Mark(finding.rule, text, finding.operations, node,
                       finding.missing, finding.at, /*is_symptom=*/true);
        Violation violation = t.ViolationOf(finding.rule, text);
        violation.harm = HarmOf(finding);
        throw violation;
    }
}

NodeSetup Simulation::SetupOf(uint32_t node) const
{
    NodeSetup opened = NodeOf(setup, nodes[node].id);

    opened.is_peer = setup.uses_peers && node % 2 == 1;
    opened.disk = nodes[node].disk.Number();
    return opened;
}

void Simulation::Wipe(uint32_t node)
{
    Node &state = nodes[node];

    if (state.host != nullptr)
        Die(node, 0);
    observers.RecordNodeStep(StepRecorder::Kind::Handler, "wipe", node);
    SetFull(node, false);
    state.disk.Wipe();
    // The wiped node may have been the only one that knew of a membership
    // change.
    administrator.ForgetOutcomes();
    state.wiped_at = observers.Trace().Next();
    observers.Log("wipe", node);
    observers.Notify(&Monitor::OnWipe, state.id);
    network.LoseAllFrom(node, "wipe");
}

void Simulation::SetFull(uint32_t node, bool full)
{
    if (nodes[node].disk.IsFull() != full)
        observers.Log(full ? "full" : "room", node);
    nodes[node].disk.SetFull(full);
}

void Simulation::CrashOnDiskError(uint32_t node, const char *failure)
{
    assert(nodes[node].disk.IsFull() || nodes[node].disk.HasFailingSync());
    observers.StopRecorder(); // disk errors are not recorded as steps
    nodes[node].disk.SetFailingSync(false);
    observers.Log("fail", node).Whole("what", failure);
    Die(node, 0);
    queue.At(queue.Now() + kDiskRestartMs * kMs, EventKind::Restart, node, 0,
             nodes[node].incarnation);
}

bool Simulation::WaitForProcessor(const Event &event)
{
    Node &state = nodes[event.node];

    if (!state.processor.IsBusy())
        return false;
    assert(setup.order == Order::Timed);
    const bool is_full = state.processor.IsFull();

    if (is_full && event.kind == EventKind::Next)
        clients.Abandon(event.node, event.id, state.EffectMoment());
    else if (is_full && event.kind == EventKind::Deliver &&
             network.Find(event.id)->from != event.node)
        network.Lose(event.id, "loss");
    else
        state.processor.Enqueue(event);
    return true;
}

void Simulation::Serve(uint32_t node)
{
    nodes[node].processor.Serve(nodes[node].paused, [this](const Event &event) {
        if (event.kind == EventKind::Next)
            DeliverRequest(event);
        else if (event.kind == EventKind::Fire)
            Fire(event);
        else
            Deliver(event);
    });
}

void Simulation::LogQueueDelay(uint32_t node)
{
    constexpr uint64_t kShortestLoggedMs = 5;
    const uint64_t waited_ms = nodes[node].processor.WaitedUs() / kMs;

    if (waited_ms >= kShortestLoggedMs)
        observers.Log("note", node)
            .Whole("text", "queued for " + std::to_string(waited_ms) + " ms");
}

bool Simulation::CrashArmed(uint32_t node, size_t effects, size_t *count)
{
    std::optional<uint64_t> &after = nodes[node].crash_after;

    if (!after) {
        // Crash at a random point, possibly before the first effect or after
        // the last.
        *count = effects - t.Choose(effects + 1);
        return true;
    }
    if (*after > effects) {
        *after -= effects;
        return false;
    }
    *count = *after;
    return true;
}

void Simulation::RecordCrash(uint32_t node, size_t kept, uint64_t restart)
{
    faults.Record("crash " + Ids({node}) + " after " +
                      std::to_string(nodes[node].effects_done) +
                      (kept > 0 ? " keep " + std::to_string(kept) : ""),
                  restart, true);
}

void Simulation::Deliver(const Event &event)
{
    const InFlight *const found = network.Find(event.id);
    Node &state = nodes[event.node];

    if (found == nullptr)
        return;
    const InFlight &sent = *found;
    assert(sent.number == event.id && sent.to == event.node);
    assert(sent.incarnation <= nodes[sent.from].incarnation);
    // Always record the delivery of a duplicate explicitly. A replay enqueues
    // duplicates later, which could reorder simultaneous events.
    network.RecordStep(sent.original == sent.number
                           ? StepRecorder::Kind::Routine
                           : StepRecorder::Kind::Handler,
                       "deliver", sent);
    if (IsHandledAsByzantine(sent)) {
        const InFlight taken = network.Receive(event.id);

        RecordNodeEvent(event.node, event.kind, taken.stable_id, event.depth);
        cause = taken.cause;
        HandleAsByzantine(event.node, taken);
        return;
    }
    if (state.host == nullptr ||
        (sent.from == sent.to && sent.incarnation != state.incarnation)) {
        network.Lose(event.id, "down");
        return;
    }
    if (state.paused) {
        state.parked.push_back(event);
        return;
    }
    if (WaitForProcessor(event))
        return;
    const InFlight taken = network.Receive(event.id);
    RecordNodeEvent(event.node, event.kind, taken.stable_id, event.depth);
    cause = taken.cause;
    latest_delivery = taken.original;
    Effects effects;
    int decoded = DYN_OK;
    events++;
    Guarded(event.node, [&] {
        effects = state.host->Message(ClockMs(event.node), nodes[taken.from].id,
                                      Slice(taken.bytes), &decoded);
    });
    message received;
    if (observers.HasMonitors() &&
        message_decode(&received, Slice(taken.bytes)) == DYN_OK)
        observers.Notify(&Monitor::OnReceive, state.id, nodes[taken.from].id,
                         received);
    Apply(event.node, effects);
}

int Simulation::Submit(const Event &request)
{
    const int op = clients.RequestsAt(request.node).at(request.id);

    // A paused node queues the request, just as it would queue a message.
    if (nodes[request.node].paused)
        nodes[request.node].parked.push_back(request);
    else
        DeliverRequest(request);
    return op;
}

void Simulation::DeliverRequest(const Event &event)
{
    const uint32_t node = event.node;
    Node &state = nodes[node];
    const auto found = clients.RequestsAt(node).find(event.id);
    Effects effects;

    // The node may have crashed while the request was queued.
    if (found == clients.RequestsAt(node).end() || state.host == nullptr ||
        WaitForProcessor(event))
        return;
    const auto [request, op] = *found;
    const std::string bytes = clients.Encode(op, request);
    const bool is_local = clients.Operations()[op].is_local;

    observers.Log("request", node).Number("op", op).Number("request", request);
    RecordNodeEvent(node, EventKind::Next, clients.StableId(op),
                    clients.DepthOf(op));
    cause = op;
    events++;
    Guarded(node, [&] {
        int decoded = DYN_OK;

        effects = is_local ? state.host->Message(ClockMs(node), kClientSender,
                                                 Slice(bytes), &decoded)
                           : state.host->Request(ClockMs(node), event.id,
                                                 Slice(bytes));
    });
    observers.Notify(&Monitor::OnRequest, clients.Operations()[op],
                     clients.ContextOf(op));
    Apply(node, effects);
}

std::optional<int> Simulation::SendCommand(uint32_t node, node_id who,
                                           uint32_t weight)
{
    Node &state = nodes[node];
    Effects effects;

    if (state.host == nullptr || state.paused)
        return std::nullopt;
    observers.RecordNodeStep(StepRecorder::Kind::Handler, "admin", node,
                             " member " + std::to_string(who) + " weight " +
                                 std::to_string(weight));
    const uint64_t request = clients.NewRequestId(node);
    administrator.BeginRequest(node, request, who, weight);
    RecordNodeEvent(node, EventKind::Command, MixSeed(who, weight),
                    state.depth + 1);
    events++;
    const std::string bytes = AdminCommandBytes(who, weight);
    Guarded(node, [&] {
        effects = state.host->Request(ClockMs(node), request, Slice(bytes));
    });
    observers.Notify(&Monitor::OnCommand, state.id, who, weight);
    Apply(node, effects);
    administrator.EndRequest(who, weight);
    return administrator.Result();
}

} // namespace judge::engine
