// worlds_model.h: simulation setups and checks shared by the tests of parts B
// and C.
#pragma once

#include "harness/world/owned_message.h"
#include "harness/world/test_helpers.h"

#include <string>
#include <vector>

namespace judge
{

// The parameters of a random client workload.
struct Load {
    int writers = 2, readers = 2;
    uint64_t operations = 5; // maximum per client
    uint64_t keys = 1;
    uint64_t pause_ms = 60; // exclusive upper bound on a client's think time
};

// Adds clients that put and get a few keys through randomly chosen nodes.
void AddClients(Trial &t, World *world, const Load &load);

// Runs a complete simulation and checks that its history is linearizable. The
// clients run either a random workload or the given operations.
void ExpectLinearizable(Trial &t, const Setup &setup, const Load &load = {});
void ExpectLinearizable(
    Trial &t, const Setup &setup,
    const std::vector<std::vector<ClientOperation>> &clients);

Setup RegisterOf(uint32_t nodes, uint32_t n, uint32_t r, uint32_t w);
Setup MaskingOf(uint32_t n, uint32_t quorum, uint32_t f);

// Returns an honest replica's reply to a request for a key that it has never
// stored.
OwnedMessage ReplyTo(const OwnedMessage &request);

// ---- Fault injection ----

// Starts a put that stalls in its write phase, and returns its operation ID.
// The coordinator completes the version query, but its "store" messages reach
// only the coordinator and the nodes in `reached`. The other links stay cut
// until the caller restores them.
//
// The order in which the coordinator contacts the replicas does not matter. The
// other nodes are paused until it has queried them all, and the links are cut
// only afterwards, so no reply is lost.
int StartStalledPut(World *world, const Setup &setup, uint32_t coordinator,
                    const std::string &key, const std::string &value,
                    const std::vector<uint32_t> &reached);
// Like StartStalledPut, for a get whose write-back reaches no other node.
int StartStalledGet(World *world, const Setup &setup, uint32_t coordinator,
                    const std::string &key);

// ---- Checks ----

// Checks that no put adopted a counter from a Byzantine node. Forged counters
// start at 1,000. The tests issue far fewer puts than that, which leaves
// headroom for implementations that skip a few counters. Call EnableTracing
// before the simulation starts.
void ExpectNoForgedCounters(World *world);

} // namespace judge
