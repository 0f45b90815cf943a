// clients.h: the simulated clients, their pending requests, and the history of
// their operations.
//
// A request travels as a Next event, whose `node` is the coordinator and whose
// `id` is the request ID. The caller passes this event to the node.
#pragma once

#include "consistency/history.h"
#include "simulator/engine/event_queue.h"
#include "simulator/engine/observers.h"
#include "simulator/workload.h"

#include <deque>
#include <map>

namespace judge::engine
{

// The sender of the "versions?" messages that implement local gets.
constexpr node_id kClientSender = UINT32_MAX;

// The context that a put carries, and the get that returned it, if any.
struct PutContext {
    std::optional<int> get;
    std::string context;
};

class Clients
{
  public:
    Clients(Trial &t, const Setup &setup, EventQueue &queue,
            Observers &observers)
        : t_(t), setup_(setup), queue_(queue), observers_(observers),
          connections_(setup.nodes)
    {
    }

    // ---- Starting operations ----

    // Adds a client that runs these operations in order once Start is called.
    void Add(const std::vector<ClientOperation> &operations);
    void Start();
    // Starts a client's next operation, and returns its request. Returns
    // nullopt if the operation is skipped, or has to wait for a node.
    std::optional<Event> Next(int client,
                              const std::function<bool(uint32_t node)> &is_up);
    // Starts an operation, and returns its request. `client` is negative for
    // the test's own operations.
    Event Invoke(int client, uint32_t node, bool is_put, const std::string &key,
                 const std::string &value, const PutContext &carried = {},
                 bool is_local = false);
    // The request ID is unique, and depends only on this node's request count.
    uint64_t NewRequestId(uint32_t node)
    {
        return connections_[node].request_count++ * setup_.nodes + node + 1;
    }

    // ---- Pending requests ----

    // Maps the ID of each pending request to its operation, oldest first.
    const std::map<uint64_t, int> &RequestsAt(uint32_t node) const
    {
        return connections_[node].requests;
    }
    // Encodes a request. A local get is encoded as a "versions?" message.
    std::string Encode(int op, uint64_t request) const;
    // Completes a request's operation. `decoded` is null if the reply is
    // malformed.
    void Reply(uint32_t node, uint64_t request, const reply *decoded,
               Moment at);
    // Ends an operation whose connection was lost. Its outcome remains unknown.
    void Abandon(uint32_t node, uint64_t request, Moment at);
    // Drops a node's requests without ending their operations.
    void Forget(uint32_t node)
    {
        connections_[node].requests.clear();
    }
    bool IsPending(int op) const;
    // Returns the number of unfinished operations, including those that have
    // not started yet.
    size_t Unfinished() const
    {
        return unfinished_;
    }

    // ---- Results ----

    const History &Operations() const
    {
        return history_;
    }
    // Returns the context that a get returned or a put carried.
    const std::string &ContextOf(int op) const
    {
        return contexts_[op];
    }

    // ---- Order::Chosen ----

    // An operation's stable ID is derived from its client and its position in
    // that client's sequence.
    uint64_t StableId(int op) const
    {
        return op_ids_[op];
    }
    uint64_t DepthOf(int op) const
    {
        return history_[op].client < 0
                   ? 0
                   : clients_[history_[op].client].depth + 1;
    }
    uint64_t ObservedHash() const
    {
        return observed_hash_;
    }

  private:
    struct Client {
        std::deque<ClientOperation> operations; // not yet started
        std::map<std::string, int> read; // last successful get of each key
        uint64_t request_count = 0;
        uint64_t depth = 0; // depth of the event that ended its last operation
    };
    // The client requests that have been sent to one node.
    struct Connections {
        std::map<uint64_t, int> requests;
        uint64_t request_count = 0;
    };

    void Schedule(int client);
    void Finished(int op, Moment at);

    Trial &t_;
    const Setup &setup_;
    EventQueue &queue_;
    Observers &observers_;
    std::vector<Client> clients_;
    std::vector<Connections> connections_; // by node
    size_t unfinished_ = 0;
    History history_;
    std::vector<std::string> contexts_; // by operation
    std::vector<uint64_t> op_ids_;      // by operation
    // Hashes of the clients' observations and of the completed operations. They
    // are sums, so they do not depend on the order of concurrent events.
    uint64_t observed_hash_ = 0, completed_hash_ = 0;
};

} // namespace judge::engine
