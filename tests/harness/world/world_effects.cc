// world_effects.cc: applies the effects that a handler recorded. Outgoing
// messages are passed to world_network.cc.
#include "harness/trace/format.h"
#include "harness/world/trace_message.h"
#include "harness/world/world_state.h"

#include <algorithm>
#include <cassert>
#include <utility>

namespace judge
{

// Adds the output of student code to the trace, at the event that printed it.
void World::State::LogPrinted(uint32_t node)
{
    if (!trace.On())
        return;
    for (const std::string &text :
         PrintedNotes(nodes[node].host->TakePrinted()))
        Log("note", node).Whole("text", text);
}

// Fails the test if the simulator holds too much data for the nodes, as happens
// if time stops advancing or nodes never sync. The total is recomputed only
// occasionally.
void World::State::Weigh(size_t more)
{
    unweighed += more;
    if (unweighed < kKeptMost / 8)
        return;
    unweighed = 0;
    size_t kept = replied + queue.size() * sizeof(Event);
    for (const auto &sent : in_flight)
        kept += sent.second.bytes.size();
    for (const Node &node : nodes) {
        for (const auto &[key, value] : node.stored)
            kept += key.size() + value.size();
        for (const Undo &undo : node.undo)
            kept += undo.key.size() + undo.value.size();
    }
    if (kept > kKeptMost)
        Fail("a few operations store and send little",
             "more than " + std::to_string(kKeptMost >> 20) +
                 " MB are stored or on their way");
}

void World::State::Apply(uint32_t node, const Effects &effects)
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
            Self(w)->Put(key, value);
        },
        [](void *w, slice text) { Self(w)->Note(text); }};
    Node &it = nodes[node];
    size_t count = effects.count;
    bool dies = false;

    assert(it.host != nullptr && it.lie == Lie::None);
    LogPrinted(node);
    Weigh(WeightOf(effects));
    // If a write fails because the disk is full, none of the handler's effects
    // happen (env.h).
    if (it.full && std::any_of(effects.list, effects.list + effects.count,
                               [](const effect &e) {
                                   return e.kind == EFFECT_PUT ||
                                          e.kind == EFFECT_DELETE;
                               })) {
        EndBy(node, kFailedByFullDisk);
        return;
    }
    if (std::exchange(it.done_in, things) != things)
        it.done = 0;
    if (it.crash_armed && !calm)
        dies = CrashArmed(node, effects.count, &count);
    assert(count <= effects.count);
    current = node;
    if (effects_apply(effects.list, count, &it.unsynced, &actions, this) !=
        DYN_OK) {
        EndBy(node, kFailedBySync);
        return;
    }
    it.done += count;
    if (dies && it.host != nullptr) {
        const size_t kept = CrashNow(node);
        // A mostly idle node may crash after its planned restart time has
        // passed.
        const uint64_t restart =
            it.restart_at >= now ? it.restart_at : now + 5 * kMs;
        TellCrash(node, kept, restart);
        if (restart != kNever)
            At(restart, What::Restart, node, 0, it.life);
    }
}

int World::State::Sync()
{
    if (nodes[current].sync_fails)
        return DYN_EIO;
    nodes[current].undo.clear();
    Log("sync", current);
    return DYN_OK;
}

void World::State::Put(slice key, const slice *value)
{
    Node &it = nodes[current];
    Undo undo;

    writes++;
    undo.key = View(key);
    const auto found = it.stored.find(View(key));
    if (found != it.stored.end()) {
        undo.had = true;
        undo.value = found->second;
    }
    it.undo.push_back(std::move(undo));
    Mix(key);
    if (value != nullptr) {
        Mix(*value);
        if (found != it.stored.end())
            found->second = View(*value);
        else
            it.stored.emplace(View(key), View(*value));
        TraceLog::Line line = Log("put", current);
        if (trace.On())
            LogEntry(&line, View(key), View(*value));
    } else {
        it.stored.erase(std::string(View(key)));
        Log("delete", current).Text("key", View(key));
    }
}

void World::State::Note(slice text)
{
    Mix(EFFECT_NOTE); // distinguishes a note from an identical key
    Mix(text);
    Log("note", current).Whole("text", TraceBytes(View(text)));
}

void World::State::Timer(uint64_t timer, uint64_t after_ms, int kind,
                         uint64_t arg)
{
    Node &it = nodes[current];

    Mix(timer);
    Mix(after_ms);
    Mix(static_cast<uint64_t>(kind));
    Mix(arg);
    Log("timer", current)
        .Number("timer", timer)
        .Number("after_ms", after_ms)
        .Signed("kind", kind)
        .Number("arg", arg);
    if (it.timers.size() >= kTimersMost)
        Fail("a node has few timers at a time",
             "node " + std::to_string(it.id) +
                 " has set 10,000 timers that have not run yet");
    it.timers[timer] = {kind, arg};
    if (after_ms <= kTimerMsMost)
        At(now + after_ms * kMs, What::Fire, current, timer, it.life);
}

void World::State::Cancel(uint64_t timer)
{
    Mix(timer);
    if (nodes[current].timers.erase(timer) > 0)
        Log("cancel", current).Number("timer", timer);
}

void World::State::Reply(uint64_t request, slice bytes)
{
    Node &it = nodes[current];
    const auto found = it.requests.find(request);
    struct reply reply;

    Mix(request);
    Mix(bytes);
    replied += bytes.size;
    if (request == command && !said &&
        reply_decode(&reply, values.data(), bytes) == DYN_OK) {
        said = reply.code;
        if (reply.code == DYN_ETODO)
            t.SawUnimplemented();
        Log("note", current)
            .Whole("text", "answers " + std::string(CodeName(reply.code)));
    }
    if (found == it.requests.end())
        return; // a duplicate reply, or a request from before a crash
    const int op = found->second;
    it.requests.erase(found);
    if (reply_decode(&reply, values.data(), bytes) != DYN_OK)
        Fail("a reply is one of the contract",
             "node " + std::to_string(it.id) +
                 " sent a reply that cannot be read");
    std::string list;
    Operation &operation = history[op];
    assert(operation.node == it.id);
    assert(operation.returned == kNever); // an operation completes at most once
    assert(operation.invoked_us <= now);
    operation.code = reply.code;
    if (reply.code == DYN_ETODO)
        t.SawUnimplemented();
    // the number of the "return" event below
    operation.returned = trace.Next() + 1;
    seen += MixSeed(names[op], 0);
    answered += names[op];
    operation.returned_us = now;
    if (!operation.is_put && reply.code == DYN_OK)
        contexts[op] = View(reply.context);
    for (size_t i = 0; i < reply.count; i++) {
        if (!operation.is_put)
            operation.values.emplace_back(View(reply.values[i]));
        if (trace.On())
            list += (list.empty() ? "" : ",") +
                    JsonString(TraceBytes(View(reply.values[i])));
    }
    Log("reply", current)
        .Number("op", op)
        .Number("request", request)
        .Signed("code", reply.code)
        .Raw("values", "[" + list + "]");
    Log("return")
        .Number("op", op)
        .Signed("client", operation.client)
        .Signed("code", reply.code)
        .Raw("values", "[" + list + "]");
    if (operation.is_put && reply.count > 0)
        Fail("a put is answered without values",
             "node " + std::to_string(it.id) + " answers a put with " +
                 std::to_string(reply.count) +
                 (reply.count == 1 ? " value" : " values"),
             {op});
    Finished(op);
}

} // namespace judge
