// effects.cc: applies the effects that a handler recorded. Outgoing
// messages are passed to network.cc.
#include "simulator/engine/simulation.h"
#include "simulator/requests.h"
#include "simulator/tracing/trace_message.h"
#include "trace/format.h"

#include <algorithm>
#include <cassert>
#include <utility>

namespace judge::engine
{

// Adds any output printed by student code to the trace, as part of the current
// event.
void Simulation::LogPrinted(uint32_t node)
{
    if (!observers.Trace().On())
        return;
    for (const std::string &text :
         PrintedNotes(nodes[node].host->TakePrinted()))
        observers.Debug(node, text);
}

// Fails the test if the simulator holds too much data for the nodes, as happens
// if time stops advancing or nodes never sync. The total is recomputed only
// occasionally.
void Simulation::CheckMemoryLimit(size_t more)
{
    unchecked_bytes += more;
    if (unchecked_bytes < kMaxRetainedBytes / 8)
        return;
    unchecked_bytes = 0;
    size_t kept = reply_bytes + queue.Scheduled().size() * sizeof(Event);
    for (const auto &sent : network.Messages())
        kept += sent.second.bytes.size();
    for (const Node &node : nodes)
        kept += node.disk.Bytes();
    if (kept > kMaxRetainedBytes)
        observers.Fail("nodes store and send a bounded amount of data",
                       "more than " + std::to_string(kMaxRetainedBytes >> 20) +
                           " MB of data is stored or in flight");
}

void Simulation::Apply(uint32_t node, const Effects &effects)
{
    static const world_actions actions = {
        [](void *w) { return Self(w)->Sync(); },
        [](void *w, node_id to, slice message) { Self(w)->Send(to, message); },
        [](void *w, request_id request, slice reply) {
            Self(w)->Reply(request, reply);
        },
        [](void *w, timer_id timer, uint64_t after_ms, int kind, uint64_t arg) {
            Self(w)->Timer(timer, after_ms, kind, arg);
        },
        [](void *w, timer_id timer) { Self(w)->Cancel(timer); },
        [](void *w, slice key, const slice *value) {
            if (value != nullptr && !Self(w)->unapplied_puts.empty())
                Self(w)->unapplied_puts.pop_back();
            Self(w)->Put(key, value);
        },
        [](void *w, slice text) { Self(w)->Note(text); }};
    Node &state = nodes[node];
    const size_t total = CountWithoutNotes(effects);
    size_t count = total;
    bool dies = false;

    assert(state.host != nullptr && state.lie == ByzantineMode::None);
    LogQueueDelay(node);
    nodes[node].processor.Occupy(setup.handler_us);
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
    if (std::exchange(state.effects_step, queue.Steps()) != queue.Steps())
        state.effects_done = 0;
    if (state.crash_armed && !faults.IsHealing())
        dies = CrashArmed(node, total, &count);
    assert(count <= total);
    current = node;
    unapplied_puts.clear();
    for (size_t i = effects.count; observers.Trace().On() && i-- > 0;)
        if (effects.list[i].kind == EFFECT_PUT)
            unapplied_puts.emplace_back(View(effects.list[i].key));
    bool unsynced = state.disk.UnsyncedWrites() > 0;
    if (effects_apply(effects.list, FirstEffects(effects, count).count,
                      &unsynced, &actions, this) != DYN_OK) {
        CrashOnDiskError(node, kFailedBySync);
        return;
    }
    state.effects_done += count;
    if (StepRecorder *recorder = observers.Recorder())
        recorder->CountEffects(count);
    if (count == total)
        observers.Notify(&Monitor::OnHandlerEnd, state.id);
    if (dies && state.host != nullptr) {
        const size_t kept = CrashNow(node);
        // A mostly idle node may crash after its planned restart time has
        // passed.
        const uint64_t restart = state.restart_at >= queue.Now()
                                     ? state.restart_at
                                     : queue.Now() + 5 * kMs;
        if (StepRecorder *recorder = observers.Recorder())
            recorder->CrashInHandler();
        RecordCrash(node, kept, restart);
        if (restart != kNever)
            queue.At(restart, EventKind::Restart, node, 0, state.incarnation);
    }
}

int Simulation::Sync()
{
    if (!nodes[current].disk.Sync())
        return DYN_EIO;
    nodes[current].processor.Occupy(setup.sync_us);
    observers.Log("sync", current);
    return DYN_OK;
}

void Simulation::Put(slice key, const slice *value)
{
    Node &state = nodes[current];

    writes++;
    state.disk.Write(View(key), value);
    Mix(key);
    if (value != nullptr) {
        Mix(*value);
        TraceLog::Line line = observers.Log("put", current);
        if (observers.Trace().On())
            LogEntry(&line, View(key), View(*value));
    } else {
        observers.Log("delete", current).Text("key", View(key));
    }
    observers.Notify(&Monitor::OnWrite, state.id, View(key), value);
}

void Simulation::Note(slice text)
{
    observers.Debug(current, TraceNote(View(text)));
}

void Simulation::Timer(uint64_t timer, uint64_t after_ms, int kind,
                       uint64_t arg)
{
    Node &state = nodes[current];

    Mix(timer);
    Mix(after_ms);
    Mix(static_cast<uint64_t>(kind));
    Mix(arg);
    observers.Log("timer", current)
        .Number("timer", timer)
        .Number("after_ms", after_ms)
        .Signed("kind", kind)
        .Number("arg", arg);
    if (state.timers.size() >= kMaxTimers)
        observers.Fail("a node has at most 10,000 pending timers",
                       "node " + std::to_string(state.id) +
                           " set a timer while 10,000 others were pending");
    state.timers[timer] = {kind, arg};
    if (after_ms <= kMaxTimerMs)
        queue.At(queue.Now() + after_ms * kMs, EventKind::Fire, current, timer,
                 state.incarnation);
}

void Simulation::Cancel(uint64_t timer)
{
    Mix(timer);
    if (nodes[current].timers.erase(timer) > 0)
        observers.Log("cancel", current).Number("timer", timer);
}

void Simulation::Send(node_id to, slice message)
{
    if (to == kClientSender && ReplyToLocalGet(message))
        return;
    const auto target = IndexOf(to);
    const uint64_t number = network.NewNumber();

    Mix(to);
    Mix(message);
    {
        TraceLog::Line line = observers.Log("send", current);

        line.Number("to", to).Number("m", number);
        if (observers.Trace().On())
            LogMessage(&line, message);
    }
    if (!target)
        observers.Fail("messages are sent only to members of the cluster",
                       "node " + std::to_string(nodes[current].id) +
                           " sent a message to node " + std::to_string(to) +
                           ", which does not exist");
    struct message decoded;
    if (nodes[current].lie == ByzantineMode::None && observers.HasMonitors() &&
        message_decode(&decoded, message) == DYN_OK)
        observers.Notify(&Monitor::OnSend, nodes[current].id, to, decoded);
    if (setup.on_send)
        setup.on_send(current, *target, View(message));
    network.Transmit({current, *target, std::string(View(message)), number,
                      nodes[current].incarnation, cause},
                     nodes[current].EffectMoment(),
                     std::max(nodes[current].processor.Slowdown(),
                              nodes[*target].processor.Slowdown()));
}

void Simulation::Reply(uint64_t request, slice bytes)
{
    struct reply reply;
    const bool is_valid = reply_decode(&reply, values.data(), bytes) == DYN_OK;

    Mix(request);
    Mix(bytes);
    reply_bytes += bytes.size;
    if (!is_valid || !administrator.TakeReply(current, request, reply.code))
        clients.Reply(current, request, is_valid ? &reply : nullptr,
                      nodes[current].EffectMoment());
}

bool Simulation::ReplyToLocalGet(slice bytes)
{
    const std::map<uint64_t, int> &requests = clients.RequestsAt(current);
    message versions;

    if (message_decode(&versions, bytes) != DYN_OK ||
        requests.count(versions.operation) == 0 ||
        !clients.Operations()[requests.at(versions.operation)].is_local)
        return false;
    const reply found = {DYN_OK, &versions.versions, 1, {}};
    std::vector<uint8_t> encoded(reply_encode(&found, nullptr, 0));

    reply_encode(&found, encoded.data(), encoded.size());
    Reply(versions.operation, {encoded.data(), encoded.size()});
    return true;
}

} // namespace judge::engine
