// figures_measure.h: measures, in virtual time, how a student's store behaves
// when nodes fail, and the cost of the subsequent repair.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace judge
{

// Each function throws std::runtime_error with an explanation if the operation
// being measured fails.

// ---- Repair: two replicas compare one range ----

struct Repair {
    uint64_t keys = 0, differ = 0;
    uint64_t bytes = 0; // encoded size of all messages
    // the part of `bytes` used by "tree?", "tree" and "sync" messages
    uint64_t trees = 0;
    uint64_t naive = 0; // the cost of sending every key and hash instead
    bool whole = true;  // true for complete nodes, false for merkle.h alone
};

// Measure repairs with 1, 10, 100 and 1,000 differing keys.
std::vector<Repair> RepairOfNodes(uint64_t keys);
std::vector<Repair> RepairOfTrees(uint64_t keys);

// ---- Outage: availability as seen by clients ----

// One period of failure. Outside these periods, the cluster is healthy.
struct OutagePeriod {
    uint64_t from_ms = 0, until_ms = 0;
    // The crashed nodes. If empty, the cluster is partitioned into two halves.
    std::vector<uint32_t> down;
};
const std::vector<OutagePeriod> &OutagePeriods();
extern const uint64_t kOutageMs; // duration of the whole experiment
extern const uint64_t kInTimeMs; // deadline for a timely reply

struct SecondStats {
    // number of operations, and how many succeeded within the deadline
    uint64_t asked = 0, in_time = 0;
    // number of successful gets, and how many of them were stale
    uint64_t gets = 0, stale = 0;
};

// Returns statistics for each second, covering the operations that started in
// that second.
std::vector<SecondStats> Outage(bool sloppy, uint64_t seed);

// ---- Scale: one node of a large cluster catches up ----

struct Recovery {
    uint64_t nodes = 0;
    uint64_t missed = 0; // number of keys to recover
    uint64_t ms = 0;     // time from restart until all keys have arrived
    uint64_t bytes = 0;  // bytes sent by all nodes during that time
    // the part of `bytes` that this node sent or received
    uint64_t own_bytes = 0;
};
struct Scale {
    Recovery hints; // recovery of the puts missed while down
    Recovery trees; // recovery of all keys after losing the disk
};
Scale ScaleOf(uint32_t nodes, uint64_t seed);

// ---- Gossip: a join spreads from one node to all nodes ----

struct GossipRun {
    uint64_t nodes = 0;
    uint64_t bytes = 0; // total size of all "view?" and "view" messages
    // The number of nodes that know about the join, sampled at the start and
    // then kSamplesPerRound times per round. The last sample includes all
    // nodes.
    std::vector<uint64_t> informed;
};
extern const uint64_t kSamplesPerRound;
GossipRun MeasureGossip(uint32_t nodes, uint64_t seed);

} // namespace judge
