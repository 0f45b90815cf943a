// workload.h: the operations that the clients and the administrator of a
// simulated cluster issue (world.h).
#pragma once

#include "judge/support/contract.h"

#include <functional>
#include <string>
#include <vector>

namespace judge
{

// One operation of a simulated client. Every put must write a unique value.
struct ClientOperation {
    bool is_put = false;
    std::string key, value;
    uint32_t node = 0;     // index of the node that the client tries first
    uint32_t after_ms = 0; // delay before the operation starts
    // The earliest start, measured from the start of the run.
    uint32_t not_before_ms = 0;
    // Whether a put carries the context of the client's last successful get of
    // the key, if there was one.
    bool with_context = false;
    // The bytes that a put carries as its context otherwise.
    std::string context = {};
    // If `node` is down, wait for it instead of trying another node.
    bool no_failover = false;
    // Skip this operation unless the client has read the key since it last
    // wrote the key.
    bool requires_read = false;
    // If set, this function computes the value to put, overriding `value`. It
    // is called when the put starts, with the values from the client's last
    // successful get of the key, or with an empty list if there was no such
    // get.
    std::function<std::string(const std::vector<std::string> &found)> value_of =
        {};

    // Each of these returns a copy with one of the fields above set.
    ClientOperation AfterMs(uint32_t ms) const;
    ClientOperation WithContext() const;
    ClientOperation WithoutFailover() const;
    ClientOperation OnlyAfterARead() const;
};

// These functions build a client operation. The client tries `node` first, and
// may fail over to another node.
ClientOperation PutVia(uint32_t node, const std::string &key,
                       const std::string &value);
ClientOperation GetVia(uint32_t node, const std::string &key);

// A join or leave command from an administrator (see gossip_ms in config.def).
struct AdminCommand {
    uint64_t after_ms = 0; // time since the start of the run
    // The index of the node that receives the command. If that node is down,
    // the command goes to the next node.
    uint32_t node = 0;
    node_id who = 0;     // the node that joins or leaves
    uint32_t weight = 1; // 0 means that the node leaves
    bool once = false;   // accept the first reply, even if it is an error
};

// Returns a unique value for a client to write: "a", "b", ..., "z", "a1" and so
// on.
std::string ValueName(uint64_t number);

} // namespace judge
