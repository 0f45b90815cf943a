// generator.h: generates random cases for simulated clusters (swarm testing).
//
// A case consists of a cluster and a list of steps, which are requests and
// faults. If every case used every feature, the features would cancel each
// other out: a backlog would never build up, and an outage would never last.
// Each case therefore first draws which features are on, and then their rates.
//
// A test states only what its cases may contain:
//
//     ExpectGuarantees(t, {.setup = setup,
//                          .faults = Everything(),
//                          .features = kSpareNodes | kSeveralKeys});
#pragma once

#include "simulator/test_helpers.h"

namespace judge
{

// The dimensions of a case, other than its kinds of fault.
enum Feature : uint32_t {
    // ---- The cluster ----
    kSpareNodes = 1 << 0,   // up to three more nodes
    kQuorums = 1 << 1,      // any N up to 7, with R + W > N
    kWeakQuorums = 1 << 2,  // like kQuorums, but with R + W <= N if possible
    kTimers = 1 << 3,       // other timeouts, intervals and numbers of tokens
    kClockOffsets = 1 << 4, // a clock that passes 2^31 or 2^32 ms
    kOldCounters = 1 << 5,  // counters near the limits of narrower types
    // ---- The workload ----
    kSeveralKeys = 1 << 6,
    kUnusualKeys = 1 << 7,   // colliding, reserved and binary keys
    kUnusualValues = 1 << 8, // large, empty and binary values
    kRepeatedValues = 1 << 9,
    kBursts = 1 << 10,       // many concurrent requests
    kForwarding = 1 << 11,   // puts at nodes that are not replicas of the key
    kCarelessPuts = 1 << 12, // puts with an old context, or with none
    // With plain vector clocks, lets several clients put a key through the same
    // coordinator. Correct code can then lose writes (coordinator.h).
    kSharedCoordinators = 1 << 13,
    // ---- Faults ----
    kLongOutages = 1 << 14, // outages of many timeouts, and permanent cuts
};
using Features = uint32_t;

constexpr Features kAnyCluster =
    kSpareNodes | kQuorums | kTimers | kClockOffsets | kOldCounters;
constexpr Features kAnyWorkload = kSeveralKeys | kUnusualKeys | kUnusualValues |
                                  kRepeatedValues | kBursts | kForwarding |
                                  kCarelessPuts;
// Every feature under which a program keeps its strongest guarantee.
constexpr Features kAllFeatures = kAnyCluster | kAnyWorkload | kLongOutages;

// The limits of a test's cases. The generator also respects the assumptions of
// the program. For example, each put follows a get if the program uses plain
// vector clocks.
struct Preset {
    // The smallest cluster. With f > 0, that many nodes are Byzantine.
    Setup setup;
    // The kinds of fault, and the maximum rates of message faults. With
    // `joins`, the nodes after Setup::first may join, and others may leave.
    Faults faults = {};
    Features features = 0; // each of these is on in some cases
    Features always = 0;   // these are on in all cases, until they are shrunk
    uint32_t steps = 24;   // in a large case; the first cases are smaller
};

struct RandomCase {
    // Adds the clients and commands to a new world that has this case's setup,
    // and runs it.
    void Run(World *world) const;
    // Checks the history against the strongest guarantee that the program gives
    // in this cluster. In a store with siblings whose quorums may be disjoint,
    // only the gets from position `converged` on must see every put.
    Finding Check(const History &history, uint64_t converged = kNever) const;

    Setup setup; // including the faults
    std::vector<std::vector<ClientOperation>> clients = {};
    std::vector<AdminCommand> commands = {};
    // If nonzero, a register's replicas start with this counter for `old_key`.
    uint64_t old_counter = 0;
    std::string old_key = {};
    // A node that is cut off until the end of the fault phase.
    std::optional<uint32_t> cut_off = {};
    bool may_wipe = false;
};

RandomCase DrawCase(Trial &t, const Preset &preset);

// Draws a case, runs it, and checks its history.
void ExpectGuarantees(Trial &t, const Preset &preset);

} // namespace judge
