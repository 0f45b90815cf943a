// clients.h: runs gets and puts against a real cluster, and records their
// history.
#pragma once

#include "cluster/real_cluster.h"
#include "cluster/resp_client.h"
#include "consistency/history.h"

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// All methods run in the caller's thread, so positions in the history are in
// real-time order. Each operation in flight has its own connection. Idle
// connections are reused.
class RealClients
{
  public:
    explicit RealClients(RealCluster *cluster);

    // Sends an operation to `operation.node`, which must be up, and returns the
    // operation's ID. The caller fills in the client, the key and, for a put,
    // the value. A put carries the context of the get `operation.context_of` if
    // that field is set, and `context` otherwise.
    int Invoke(Operation operation, const std::string &context = "");

    // Waits up to `ms` for a reply, then records all replies that have arrived.
    // An operation whose connection was closed is abandoned.
    void Poll(int ms);

    bool IsPending(int op) const;
    // Returns the error reply if the client port rejected the command before it
    // reached the program.
    std::optional<std::string> Rejection(int op) const;
    // Stops waiting for the reply. The outcome of the operation remains
    // unknown.
    void Abandon(int op);

    // Returns the hex-encoded context that a get returned, if any.
    std::string HexContextOf(int op) const
    {
        return contexts_.contains(op) ? contexts_.at(op) : "";
    }
    const History &Operations() const
    {
        return history_;
    }
    // Returns the history position that the next invocation or return will get.
    uint64_t NextPosition() const
    {
        return position_ + 1;
    }

  private:
    struct Connection {
        std::unique_ptr<RespClient> resp;
        uint64_t commands = 0;
    };

    Connection TakeConnection(node_id node);
    void Return(int op, const RespReply &reply);

    RealCluster *cluster_;
    History history_;
    uint64_t position_ = 0;
    // The hex-encoded context of each successful get, by operation ID.
    std::map<int, std::string> contexts_;
    std::map<int, std::string> rejections_;
    std::map<int, Connection> pending_;
    std::multimap<node_id, Connection> idle_;
};

// Returns the error code in a node's reply, such as DYN_EUNAVAILABLE for
// "UNAVAILABLE ...". Returns DYN_EINVAL if the client port rejected the
// command.
int ErrorCodeOf(const RespReply &reply);

} // namespace judge
