#include "simulator/engine/clients.h"

#include "simulator/owned_message.h"
#include "simulator/requests.h"

#include <algorithm>
#include <cassert>

namespace judge::engine
{

// ---- Starting operations ----

void Clients::Add(const std::vector<ClientOperation> &operations)
{
    clients_.emplace_back().operations.assign(operations.begin(),
                                              operations.end());
}

void Clients::Start()
{
    for (size_t i = 0; i < clients_.size(); i++) {
        unfinished_ += clients_[i].operations.size();
        Schedule(static_cast<int>(i));
    }
}

void Clients::Schedule(int client)
{
    Client &state = clients_[client];

    if (state.operations.empty())
        return;
    if (setup_.order == Order::Chosen)
        queue_.MakeReady(EventKind::Next, 0, client, client, state.depth + 1);
    else
        queue_.At(std::max(queue_.Now() + state.operations[0].after_ms * kMs,
                           state.operations[0].not_before_ms * kMs),
                  EventKind::Next, 0, client);
}

std::optional<Event>
Clients::Next(int client, const std::function<bool(uint32_t node)> &is_up)
{
    Client &state = clients_[client];

    assert(!state.operations.empty());
    ClientOperation next = state.operations.front();

    if (next.requires_read && !state.read.contains(next.key)) {
        state.operations.pop_front();
        unfinished_--;
        Schedule(client);
        return std::nullopt;
    }
    for (uint32_t i = 0; i < (next.no_failover ? 1 : setup_.nodes); i++) {
        const uint32_t node = (next.node + i) % setup_.nodes;

        if (is_up(node)) {
            state.operations.pop_front();
            unfinished_--; // Invoke increments it again
            PutContext carried = {{}, next.context};
            const auto read = state.read.find(next.key);
            if (next.with_context && read != state.read.end())
                carried = {read->second, contexts_[read->second]};
            if (next.value_of)
                next.value = next.value_of(read != state.read.end()
                                               ? history_[read->second].values
                                               : std::vector<std::string>{});
            if (next.requires_read)
                state.read.erase(next.key);
            return Invoke(client, node, next.is_put, next.key, next.value,
                          carried);
        }
    }
    // None of the eligible nodes is up, so retry later.
    queue_.At(queue_.Now() + 10 * kMs, EventKind::Next, 0, client);
    return std::nullopt;
}

Event Clients::Invoke(int client, uint32_t node, bool is_put,
                      const std::string &key, const std::string &value,
                      const PutContext &carried, bool is_local)
{
    const int op = static_cast<int>(history_.size());
    const uint64_t request = NewRequestId(node);
    Operation operation = {};

    operation.id = op;
    operation.client = client;
    operation.is_put = is_put;
    operation.key = key;
    operation.value = value;
    operation.invoked = observers_.Trace().Next();
    operation.invoked_us = queue_.Now();
    operation.node = node + 1;
    operation.context_of = carried.get;
    operation.is_local = is_local;
    unfinished_++;
    if (client >= static_cast<int>(clients_.size()))
        clients_.resize(client + 1);
    history_.push_back(operation);
    contexts_.push_back(carried.context);
    if (!carried.get && !carried.context.empty())
        observers_.StopRecorder(); // a scenario cannot forge a context
    if (StepRecorder *recorder = observers_.Recorder())
        recorder->Invoke([this](int other) { return IsPending(other); });
    op_ids_.push_back(
        client < 0 ? MixSeed(0, op)
                   : MixSeed(client + 1, clients_[client].request_count++));
    assert(contexts_.size() == history_.size() &&
           op_ids_.size() == history_.size());
    observed_hash_ += MixSeed(op_ids_[op], completed_hash_);
    connections_[node].requests.emplace(request, op);
    TraceLog::Line line = observers_.Log("invoke", node);

    line.Number("op", op)
        .Signed("client", client)
        .Whole("do", is_put ? "put" : "get")
        .Text("key", key);
    if (is_put)
        line.Text("value", value);
    if (carried.get)
        line.Number("context_of", *carried.get);
    return {queue_.Now(), 0, EventKind::Next, node, request, 0};
}

// ---- Pending requests ----

static std::string LocalGetBytes(const std::string &key, uint64_t request)
{
    OwnedMessage get;

    get.kind = MESSAGE_ASK_VERSIONS;
    get.operation = request;
    get.key = key;
    return BytesOf(get);
}

std::string Clients::Encode(int op, uint64_t request) const
{
    const Operation &operation = history_[op];
    struct request req = {};

    if (operation.is_local)
        return LocalGetBytes(operation.key, request);
    req.kind = operation.is_put ? REQUEST_PUT : REQUEST_GET;
    req.key = Slice(operation.key);
    req.value = Slice(operation.value);
    req.context = Slice(contexts_[op]);
    return RequestBytes(req);
}

void Clients::Reply(uint32_t node, uint64_t request, const reply *decoded,
                    Moment at)
{
    Connections &state = connections_[node];
    const auto found = state.requests.find(request);

    if (found == state.requests.end()) {
        // See NewRequestId for how request IDs are assigned.
        const bool received =
            (request - 1) % setup_.nodes == node &&
            (request - 1) / setup_.nodes < state.request_count;

        observers_.Debug(node, IgnoredReplyText(request, received));
        return;
    }
    const int op = found->second;
    state.requests.erase(found);
    if (decoded == nullptr)
        observers_.Fail(
            "every reply is well formed",
            Format("node {} sent a reply that cannot be decoded", node + 1));
    const struct reply &reply = *decoded;
    std::string list;
    Operation &operation = history_[op];
    assert(operation.node == node + 1);
    assert(operation.returned == kNever); // an operation completes at most once
    assert(operation.invoked_us <= queue_.Now());
    operation.code = reply.code;
    if (reply.code == DYN_ETODO)
        t_.SawUnimplemented();
    // the number of the "return" event below
    operation.returned = observers_.Trace().Next() + 1;
    observed_hash_ += MixSeed(op_ids_[op], 0);
    completed_hash_ += op_ids_[op];
    operation.returned_us = queue_.Now();
    if (!operation.is_put && reply.code == DYN_OK)
        contexts_[op] = View(reply.context);
    for (size_t i = 0; i < reply.count; i++) {
        if (!operation.is_put)
            operation.values.emplace_back(View(reply.values[i]));
        if (observers_.Trace().On())
            list += (list.empty() ? "" : ",") +
                    JsonString(TraceBytes(View(reply.values[i])));
    }
    observers_.Log("reply", node)
        .Number("op", op)
        .Number("request", request)
        .Signed("code", reply.code)
        .Raw("values", "[" + list + "]");
    observers_.Log("return")
        .Number("op", op)
        .Signed("client", operation.client)
        .Signed("code", reply.code)
        .Raw("values", "[" + list + "]");
    if (operation.is_put && reply.count > 0)
        observers_.Fail("the reply to a put contains no values",
                        Format("node {} replied to a put with {} {}", node + 1,
                               reply.count,
                               reply.count == 1 ? "value" : "values"),
                        {op});
    observers_.Notify(&Monitor::OnReply, operation, View(reply.context));
    Finished(op, at);
}

void Clients::Abandon(uint32_t node, uint64_t request, Moment at)
{
    const int op = connections_[node].requests.extract(request).mapped();

    assert(history_[op].returned == kNever);
    observers_.Log("abandon").Number("op", op).Signed("client",
                                                      history_[op].client);
    observed_hash_ += MixSeed(op_ids_[op], 1);
    Finished(op, at);
}

void Clients::Finished(int op, Moment at)
{
    const int client = history_[op].client;

    assert(unfinished_ > 0);
    unfinished_--;
    if (setup_.on_finish)
        setup_.on_finish(op, at.time_us);
    if (client < 0)
        return;
    if (!history_[op].is_put && Succeeded(history_[op]))
        clients_[client].read[history_[op].key] = op;
    clients_[client].depth = at.depth;
    Schedule(client);
}

bool Clients::IsPending(int op) const
{
    for (const Connections &state : connections_)
        for (const auto &[request, operation] : state.requests)
            if (operation == op)
                return true;
    return false;
}

} // namespace judge::engine
