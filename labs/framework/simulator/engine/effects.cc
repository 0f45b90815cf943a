#include "simulator/engine/effects.h"

#include "simulator/tracing/trace_message.h"

extern "C" {
#include "wire/wire.h"
}

#include <algorithm>

namespace judge::engine
{

EffectApplier::EffectApplier(const Setup &setup, EventQueue &queue,
                             Observers &observers, Network &network,
                             Clients &clients, Administrator &administrator,
                             std::vector<Node> &nodes)
    : setup_(setup), queue_(queue), observers_(observers), network_(network),
      clients_(clients), administrator_(administrator), nodes_(nodes),
      values_(REPLY_VALUES_MAX)
{
}

bool EffectApplier::Apply(uint32_t node, const Effects &effects, size_t count)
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
            if (value != nullptr && !Self(w)->unapplied_puts_.empty())
                Self(w)->unapplied_puts_.pop_back();
            Self(w)->Put(key, value);
        },
        [](void *w, slice text) { Self(w)->Note(text); }};

    current_ = node;
    unapplied_puts_.clear();
    for (size_t i = effects.count; observers_.Trace().On() && i-- > 0;)
        if (effects.list[i].kind == EFFECT_PUT)
            unapplied_puts_.emplace_back(View(effects.list[i].key));
    bool unsynced = nodes_[node].disk.UnsyncedWrites() > 0;
    return effects_apply(effects.list, FirstEffects(effects, count).count,
                         &unsynced, &actions, this) == DYN_OK;
}

int EffectApplier::Sync()
{
    if (!nodes_[current_].disk.Sync())
        return DYN_EIO;
    nodes_[current_].processor.Occupy(setup_.sync_us);
    observers_.Log("sync", current_);
    return DYN_OK;
}

void EffectApplier::Put(slice key, const slice *value)
{
    Node &state = nodes_[current_];

    writes_++;
    state.disk.Write(View(key), value);
    Mix(key);
    if (value != nullptr) {
        Mix(*value);
        TraceLog::Line line = observers_.Log("put", current_);
        if (observers_.Trace().On())
            LogEntry(&line, View(key), View(*value));
    } else {
        observers_.Log("delete", current_).Text("key", View(key));
    }
    observers_.Notify(&Monitor::OnWrite, state.id, View(key), value);
}

void EffectApplier::Note(slice text)
{
    observers_.Debug(current_, TraceNote(View(text)));
}

void EffectApplier::Timer(uint64_t timer, uint64_t after_ms, int kind,
                          uint64_t arg)
{
    Node &state = nodes_[current_];

    Mix(timer);
    Mix(after_ms);
    Mix(static_cast<uint64_t>(kind));
    Mix(arg);
    observers_.Log("timer", current_)
        .Number("timer", timer)
        .Number("after_ms", after_ms)
        .Signed("kind", kind)
        .Number("arg", arg);
    if (state.timers.size() >= kMaxTimers)
        observers_.Fail(
            "a node has at most 10,000 pending timers",
            Format("node {} set a timer while 10,000 others were pending",
                   state.id));
    state.timers[timer] = {kind, arg};
    if (after_ms <= kMaxTimerMs)
        queue_.At(queue_.Now() + after_ms * kMs, EventKind::Fire, current_,
                  timer, state.incarnation);
}

void EffectApplier::Cancel(uint64_t timer)
{
    Mix(timer);
    if (nodes_[current_].timers.erase(timer) > 0)
        observers_.Log("cancel", current_).Number("timer", timer);
}

void EffectApplier::Send(node_id to, slice message)
{
    if (to == kClientSender && ReplyToLocalGet(message))
        return;
    const Node &state = nodes_[current_];
    const auto target = IndexOf(setup_, to);
    const uint64_t number = network_.NewNumber();

    Mix(to);
    Mix(message);
    {
        TraceLog::Line line = observers_.Log("send", current_);

        line.Number("to", to).Number("m", number);
        if (observers_.Trace().On())
            LogMessage(&line, message);
    }
    if (!target)
        observers_.Fail(
            "messages are sent only to members of the cluster",
            Format("node {} sent a message to node {}, which does not exist",
                   state.id, to));
    struct message decoded;
    if (state.lie == ByzantineMode::None && observers_.HasMonitors() &&
        message_decode(&decoded, message) == DYN_OK)
        observers_.Notify(&Monitor::OnSend, state.id, to, decoded);
    if (setup_.on_send)
        setup_.on_send(current_, *target, View(message));
    network_.Transmit({current_, *target, std::string(View(message)), number,
                       state.incarnation, state.cause},
                      state.EffectMoment(),
                      std::max(state.processor.Slowdown(),
                               nodes_[*target].processor.Slowdown()));
}

void EffectApplier::Reply(uint64_t request, slice bytes)
{
    struct reply reply;
    const bool is_valid = reply_decode(&reply, values_.data(), bytes) == DYN_OK;

    Mix(request);
    Mix(bytes);
    reply_bytes_ += bytes.size;
    if (!is_valid || !administrator_.TakeReply(current_, request, reply.code))
        clients_.Reply(current_, request, is_valid ? &reply : nullptr,
                       nodes_[current_].EffectMoment());
}

bool EffectApplier::ReplyToLocalGet(slice bytes)
{
    const std::map<uint64_t, int> &requests = clients_.RequestsAt(current_);
    message versions;

    if (message_decode(&versions, bytes) != DYN_OK ||
        !requests.contains(versions.operation) ||
        !clients_.Operations()[requests.at(versions.operation)].is_local)
        return false;
    const reply found = {DYN_OK, &versions.versions, 1, {}};
    std::vector<uint8_t> encoded(reply_encode(&found, nullptr, 0));

    reply_encode(&found, encoded.data(), encoded.size());
    Reply(versions.operation, {encoded.data(), encoded.size()});
    return true;
}

} // namespace judge::engine
