// clients.cc: simulated clients, which send their operations to nodes.
#include "simulator/engine/simulation.h"
#include "simulator/owned_message.h"
#include "simulator/requests.h"

#include <cassert>

namespace judge::engine
{

static std::string LocalGetBytes(const std::string &key, uint64_t request)
{
    OwnedMessage get;

    get.kind = MESSAGE_ASK_VERSIONS;
    get.operation = request;
    get.key = key;
    return BytesOf(get);
}

bool Simulation::ReplyToLocalGet(slice bytes)
{
    const std::map<uint64_t, int> &requests = nodes[current].requests;
    message versions;

    if (message_decode(&versions, bytes) != DYN_OK ||
        requests.count(versions.operation) == 0 ||
        !history[requests.at(versions.operation)].is_local)
        return false;
    const reply found = {DYN_OK, &versions.versions, 1, {}};
    std::vector<uint8_t> encoded(reply_encode(&found, nullptr, 0));

    reply_encode(&found, encoded.data(), encoded.size());
    Reply(versions.operation, {encoded.data(), encoded.size()});
    return true;
}

void Simulation::Finished(int op)
{
    const int client = history[op].client;

    assert(unfinished > 0);
    unfinished--;
    if (setup.on_finish)
        setup.on_finish(op, nodes[history[op].node - 1].processor.FreeAt());
    if (client < 0 || static_cast<size_t>(client) >= clients.size())
        return;
    clients[client].pending = -1;
    if (!history[op].is_put && Succeeded(history[op]))
        clients[client].read[history[op].key] = op;
    clients[client].depth = nodes[history[op].node - 1].depth;
    Schedule(client);
}

void Simulation::Schedule(int client)
{
    ClientState &state = clients[client];

    if (state.operations.empty())
        return;
    if (setup.order == Order::Chosen)
        queue.MakeReady(EventKind::Next, 0, client, client, state.depth + 1);
    else
        queue.At(queue.Now() + state.operations.front().after_ms * kMs,
                 EventKind::Next, 0, client);
}

void Simulation::Abandon(int op)
{
    Operation &operation = history[op];

    assert(operation.returned == kNever);
    observers.Log("abandon").Number("op", op).Signed("client",
                                                     operation.client);
    observed_hash += MixSeed(op_ids[op], 1);
    Finished(op);
}

void Simulation::Next(int client)
{
    ClientState &state = clients[client];

    assert(!state.operations.empty());
    ClientOperation next = state.operations.front();

    if (next.requires_read && state.read.count(next.key) == 0) {
        state.operations.pop_front();
        unfinished--;
        Schedule(client);
        return;
    }
    for (uint32_t i = 0; i < (next.no_failover ? 1 : setup.nodes); i++) {
        const uint32_t node = (next.node + i) % setup.nodes;

        if (Serves(node)) {
            state.operations.pop_front();
            PutContext carried;
            const auto read = state.read.find(next.key);
            if (next.with_context && read != state.read.end())
                carried = {read->second, contexts[read->second]};
            if (next.value_of)
                next.value = next.value_of(read != state.read.end()
                                               ? history[read->second].values
                                               : std::vector<std::string>{});
            if (next.requires_read)
                state.read.erase(next.key);
            state.pending = StartOperation(client, node, next.is_put, next.key,
                                           next.value, carried);
            return;
        }
    }
    // None of the eligible nodes is up, so retry later.
    queue.At(queue.Now() + 10 * kMs, EventKind::Next, 0, client);
}

int Simulation::StartOperation(int client, uint32_t node, bool is_put,
                               const std::string &key, const std::string &value,
                               const PutContext &carried, bool is_local)
{
    Node &state = nodes[node];
    const int op = static_cast<int>(history.size());
    // The request ID is unique, and depends only on this node's request count.
    const uint64_t request = state.request_count++ * nodes.size() + node + 1;
    struct request req = {};
    Operation operation = {};

    operation.id = op;
    operation.client = client;
    operation.is_put = is_put;
    operation.key = key;
    operation.value = value;
    operation.invoked = observers.Trace().Next();
    operation.invoked_us = queue.Now();
    operation.node = state.id;
    operation.context_of = carried.get;
    operation.is_local = is_local;
    history.push_back(operation);
    contexts.push_back(carried.context);
    if (!carried.get && !carried.context.empty())
        observers.StopRecorder(); // a scenario cannot forge a context
    if (StepRecorder *recorder = observers.Recorder())
        recorder->Invoke([this](int other) { return Pending(other); });
    op_ids.push_back(
        client < 0 ? MixSeed(0, op)
                   : MixSeed(client + 1, clients[client].request_count++));
    assert(contexts.size() == history.size() &&
           op_ids.size() == history.size());
    observed_hash += MixSeed(op_ids[op], completed_hash);
    req.kind = is_put ? REQUEST_PUT : REQUEST_GET;
    req.key = Slice(key);
    req.value = Slice(value);
    req.context = Slice(carried.context);
    {
        TraceLog::Line line = observers.Log("invoke", node);

        line.Number("op", op)
            .Signed("client", client)
            .Whole("do", is_put ? "put" : "get")
            .Text("key", key);
        if (is_put)
            line.Text("value", value);
        if (carried.get)
            line.Number("context_of", *carried.get);
    }
    const std::string bytes =
        is_local ? LocalGetBytes(key, request) : RequestBytes(req);
    assert(state.requests.count(request) == 0 && request != command);
    state.requests.emplace(request, op);
    if (state.paused) {
        // The request is queued until the node resumes, just as a message would
        // be.
        state.parked.push_back(
            {queue.Now(), 0, EventKind::Next, node, request, 0});
        waiting_requests.emplace(request, bytes);
        return op;
    }
    DeliverRequest(node, request, op, bytes);
    return op;
}

void Simulation::DeliverRequest(uint32_t node, uint64_t request, int op,
                                const std::string &bytes)
{
    Node &state = nodes[node];
    Effects effects;

    assert(state.requests.count(request) == 1 &&
           state.requests.at(request) == op);
    if (WaitForProcessor({queue.Now(), 0, EventKind::Next, node, request, 0})) {
        if (state.requests.count(request) == 1) // not refused
            waiting_requests.emplace(request, bytes);
        return;
    }
    observers.Log("request", node).Number("op", op).Number("request", request);
    const int client = history[op].client;
    RecordNodeEvent(node, EventKind::Next, op_ids[op],
                    client < 0 ? state.depth : clients[client].depth + 1);
    cause = op;
    events++;
    Guarded(node, [&] {
        int decoded = DYN_OK;

        effects =
            history[op].is_local
                ? state.host->Message(ClockMs(node), kClientSender,
                                      Slice(bytes), &decoded)
                : state.host->Request(ClockMs(node), request, Slice(bytes));
    });
    observers.Notify(&Monitor::OnRequest, history[op], contexts[op]);
    Apply(node, effects);
}

void Simulation::DeliverWaitingRequest(const Event &event)
{
    const Node &state = nodes[event.node];
    const auto request = state.requests.find(event.id);
    const auto waiting = waiting_requests.extract(event.id);

    assert(!waiting.empty());
    if (request != state.requests.end() && state.host != nullptr)
        DeliverRequest(event.node, event.id, request->second, waiting.mapped());
}

} // namespace judge::engine
