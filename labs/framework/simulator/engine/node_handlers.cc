// node_handlers.cc: runs a node's handler for each kind of event (nodes.h).
#include "simulator/engine/byzantine.h"
#include "simulator/engine/nodes.h"
#include "simulator/requests.h"
#include "trace/format.h"

extern "C" {
#include "wire/wire.h"
}

#include <algorithm>
#include <cassert>
#include <utility>

namespace judge::engine
{

void Nodes::Deliver(const Event &event)
{
    const InFlight *const found = network_.Find(event.id);
    Node &state = nodes_[event.node];

    if (found == nullptr)
        return;
    const InFlight &sent = *found;
    assert(sent.number == event.id && sent.to == event.node);
    assert(sent.incarnation <= nodes_[sent.from].incarnation);
    // Always record the delivery of a duplicate explicitly. A replay enqueues
    // duplicates later, which could reorder simultaneous events.
    network_.RecordStep(sent.original == sent.number
                            ? StepRecorder::Kind::Routine
                            : StepRecorder::Kind::Handler,
                        "deliver", sent);
    if (IsHandledAsByzantine(sent)) {
        const InFlight taken = network_.Receive(event.id);

        RecordNodeEvent(event.node, event.kind, taken.stable_id, event.depth);
        state.cause = taken.cause;
        HandleAsByzantine(taken);
        return;
    }
    if (!state.IsUp() ||
        (sent.from == sent.to && sent.incarnation != state.incarnation)) {
        network_.Lose(event.id, "down");
        return;
    }
    if (state.paused) {
        state.parked.push_back(event);
        return;
    }
    if (WaitForProcessor(event))
        return;
    const InFlight taken = network_.Receive(event.id);
    RecordNodeEvent(event.node, event.kind, taken.stable_id, event.depth);
    state.cause = taken.cause;
    latest_delivery_ = taken.original;
    Effects effects;
    int decoded = DYN_OK;
    handlers_++;
    Guarded(event.node, [&] {
        effects =
            state.host->Message(ClockMs(event.node), nodes_[taken.from].id,
                                Slice(taken.bytes), &decoded);
    });
    message received;
    if (observers_.HasMonitors() &&
        message_decode(&received, Slice(taken.bytes)) == DYN_OK)
        observers_.Notify(&Monitor::OnReceive, state.id, nodes_[taken.from].id,
                          received);
    Apply(event.node, effects);
}

bool Nodes::IsHandledAsByzantine(const InFlight &sent) const
{
    const Node &state = nodes_[sent.to];
    struct message message;

    if (state.lie != ByzantineMode::None)
        return true;
    return state.replica_lie != ByzantineMode::None && state.IsUp() &&
           !state.paused &&
           message_decode(&message, Slice(sent.bytes)) == DYN_OK &&
           (message.kind == MESSAGE_ASK_VERSION ||
            message.kind == MESSAGE_READ || message.kind == MESSAGE_STORE);
}

void Nodes::HandleAsByzantine(const InFlight &sent)
{
    Node &state = nodes_[sent.to];
    const bool has_program = state.lie == ByzantineMode::None;
    const auto forger = std::ranges::find_if(nodes_, [](const Node &n) {
        return n.lie == ByzantineMode::Forge ||
               n.replica_lie == ByzantineMode::Forge;
    });
    const std::optional<std::string> reply =
        ByzantineReply(has_program ? state.replica_lie : state.lie, sent,
                       forger == nodes_.end() ? 0 : forger->id,
                       has_program ? &state.first_versions : &state.disk);

    handlers_++;
    if (reply)
        effects_.SendFrom(sent.to, sent.from + 1, Slice(*reply));
}

void Nodes::Fire(const Event &event)
{
    Node &state = nodes_[event.node];

    assert(event.incarnation <= state.incarnation);
    if (!IsLiveTimer(event))
        return;
    observers_.RecordNodeStep(StepRecorder::Kind::Routine, "fire", event.node,
                              " now");
    if (state.paused) {
        state.parked.push_back(event);
        return;
    }
    if (WaitForProcessor(event))
        return;
    const SetTimer timer = state.timers.extract(event.id).mapped();
    RecordNodeEvent(event.node, event.kind, event.id, state.depth + 1);
    observers_.Log("fire", event.node)
        .Number("timer", event.id)
        .Signed("kind", timer.kind)
        .Number("arg", timer.arg);
    Effects effects;
    handlers_++;
    polls_ += state.poll_detector.IsPoll(
        queue_.Now() / kMs, clients_.RequestsAt(event.node).size());
    Guarded(event.node, [&] {
        effects = state.host->Timer(ClockMs(event.node), event.id, timer.kind,
                                    timer.arg);
    });
    observers_.Notify(&Monitor::OnTimer, state.id);
    Apply(event.node, effects);
}

bool Nodes::IsLiveTimer(const Event &event) const
{
    const Node &state = nodes_[event.node];

    return event.kind == EventKind::Fire && state.IsUp() &&
           state.incarnation == event.incarnation &&
           state.timers.contains(event.id);
}

int Nodes::Submit(const Event &request)
{
    const int op = clients_.RequestsAt(request.node).at(request.id);

    // A paused node queues the request, just as it would queue a message.
    if (nodes_[request.node].paused)
        nodes_[request.node].parked.push_back(request);
    else
        DeliverRequest(request);
    return op;
}

void Nodes::DeliverRequest(const Event &event)
{
    const uint32_t node = event.node;
    Node &state = nodes_[node];
    const auto found = clients_.RequestsAt(node).find(event.id);
    Effects effects;

    // The node may have crashed while the request was queued.
    if (found == clients_.RequestsAt(node).end() || !state.IsUp() ||
        WaitForProcessor(event))
        return;
    const auto [request, op] = *found;
    const std::string bytes = clients_.Encode(op, request);
    const bool is_local = clients_.Operations()[op].is_local;

    observers_.Log("request", node).Number("op", op).Number("request", request);
    RecordNodeEvent(node, EventKind::Next, clients_.StableId(op),
                    clients_.DepthOf(op));
    state.cause = op;
    handlers_++;
    Guarded(node, [&] {
        int decoded = DYN_OK;

        effects = is_local ? state.host->Message(ClockMs(node), kClientSender,
                                                 Slice(bytes), &decoded)
                           : state.host->Request(ClockMs(node), event.id,
                                                 Slice(bytes));
    });
    observers_.Notify(&Monitor::OnRequest, clients_.Operations()[op],
                      clients_.ContextOf(op));
    Apply(node, effects);
}

void Nodes::Serve(uint32_t node)
{
    const auto handle = [this](const Event &event) {
        if (event.kind == EventKind::Next)
            DeliverRequest(event);
        else if (event.kind == EventKind::Fire)
            Fire(event);
        else
            Deliver(event);
    };

    nodes_[node].processor.Serve(nodes_[node].paused, handle);
}

std::optional<int> Nodes::SendCommand(uint32_t node, node_id who,
                                      uint32_t weight)
{
    Node &state = nodes_[node];
    Effects effects;

    if (!state.IsUp() || state.paused)
        return std::nullopt;
    observers_.RecordNodeStep(StepRecorder::Kind::Handler, "admin", node,
                              Format(" member {} weight {}", who, weight));
    const uint64_t request = clients_.NewRequestId(node);
    administrator_.BeginRequest(node, request, who, weight);
    RecordNodeEvent(node, EventKind::Command, MixSeed(who, weight),
                    state.depth + 1);
    handlers_++;
    const std::string bytes = AdminCommandBytes(who, weight);
    Guarded(node, [&] {
        effects = state.host->Request(ClockMs(node), request, Slice(bytes));
    });
    observers_.Notify(&Monitor::OnCommand, state.id, who, weight);
    Apply(node, effects);
    administrator_.EndRequest(who, weight);
    return administrator_.Result();
}

// ---- Before and after every handler ----

bool Nodes::WaitForProcessor(const Event &event)
{
    Node &state = nodes_[event.node];

    if (!state.processor.IsBusy())
        return false;
    assert(setup_.order == Order::Timed);
    const bool is_full = state.processor.IsFull();

    if (is_full && event.kind == EventKind::Next)
        clients_.Abandon(event.node, event.id, state.EffectMoment());
    else if (is_full && event.kind == EventKind::Deliver &&
             network_.Find(event.id)->from != event.node)
        network_.Lose(event.id, "loss");
    else
        state.processor.Enqueue(event);
    return true;
}

void Nodes::RecordNodeEvent(uint32_t node, EventKind kind, uint64_t stable_id,
                            uint64_t depth)
{
    Node &state = nodes_[node];

    last_moment_ = t_.NextMoment();
    state.cause = -1;
    state.history_hash = MixSeed(
        state.history_hash, MixSeed(static_cast<uint64_t>(kind), stable_id));
    state.depth = std::max(state.depth + 1, depth);
}

void Nodes::Apply(uint32_t node, const Effects &effects)
{
    Node &state = nodes_[node];
    const size_t total = CountWithoutNotes(effects);
    size_t count = total;
    bool dies = false;

    assert(state.IsUp() && state.lie == ByzantineMode::None);
    LogQueueDelay(node);
    state.processor.Occupy(setup_.handler_us);
    LogPrinted(node);
    CheckMemoryLimit(EffectsFootprint(effects));
    // If a write fails because the disk is full, none of the handler's effects
    // happen (env.h).
    if (state.disk.IsFull() &&
        std::any_of(effects.list, effects.list + effects.count,
                    [](const effect &e) {
                        return e.kind == EFFECT_PUT || e.kind == EFFECT_DELETE;
                    })) {
        CrashOnDiskError(node, kFailedByFullDisk);
        return;
    }
    if (std::exchange(state.effects_step, queue_.Steps()) != queue_.Steps())
        state.effects_done = 0;
    if (state.crash.is_armed && !faults_.IsHealing())
        dies = CrashArmed(node, total, &count);
    assert(count <= total);
    if (!effects_.Apply(node, effects, count)) {
        CrashOnDiskError(node, kFailedBySync);
        return;
    }
    state.effects_done += count;
    if (StepRecorder *recorder = observers_.Recorder())
        recorder->CountEffects(count);
    if (count == total) {
        if (polls_values_)
            PollValues(node);
        observers_.Notify(&Monitor::OnHandlerEnd, state.id);
    }
    if (dies && state.IsUp()) {
        const size_t kept = CrashLosingWrites(node);
        // A mostly idle node may crash after its planned restart time has
        // passed.
        const uint64_t restart = state.crash.restart_at >= queue_.Now()
                                     ? state.crash.restart_at
                                     : queue_.Now() + 5 * kMs;
        if (StepRecorder *recorder = observers_.Recorder())
            recorder->CrashInHandler();
        faults_.Record(Format("crash {} after {}{}", node + 1,
                              state.effects_done,
                              kept > 0 ? Format(" keep {}", kept) : ""),
                       restart, true);
        if (restart != kNever)
            queue_.At(restart, EventKind::Restart, node, 0, state.incarnation);
    }
}

void Nodes::LogQueueDelay(uint32_t node)
{
    constexpr uint64_t kShortestLoggedMs = 5;
    const uint64_t waited_ms = nodes_[node].processor.WaitedUs() / kMs;

    if (waited_ms >= kShortestLoggedMs)
        observers_.Log("note", node)
            .Whole("text", Format("queued for {} ms", waited_ms));
}

// Adds any output printed by student code to the trace, as part of the current
// event.
void Nodes::LogPrinted(uint32_t node)
{
    if (!observers_.Trace().On())
        return;
    for (const std::string &text :
         PrintedNotes(nodes_[node].host->TakePrinted()))
        observers_.Debug(node, text);
}

void Nodes::CheckMemoryLimit(size_t more)
{
    unchecked_bytes_ += more;
    if (unchecked_bytes_ < kMaxRetainedBytes / 8)
        return;
    unchecked_bytes_ = 0;
    size_t kept =
        effects_.ReplyBytes() + queue_.Scheduled().size() * sizeof(Event);
    for (const auto &sent : network_.Messages())
        kept += sent.second.bytes.size();
    for (const Node &node : nodes_)
        kept += node.disk.Bytes();
    if (kept > kMaxRetainedBytes)
        observers_.Fail("nodes store and send a bounded amount of data",
                        Format("more than {} MB of data is stored or in flight",
                               kMaxRetainedBytes >> 20));
}

} // namespace judge::engine
