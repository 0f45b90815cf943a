// random_fault_run.h: injects random faults into a real cluster under load, and
// checks that no data is lost or corrupted.
#pragma once

#include "cluster/real_cluster.h"
#include "consistency/history.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace judge
{

struct ChaosSetup {
    RealSetup cluster; // requires R + W > N and on_disk
    int cycles = 200;  // each cycle has one or two fault actions
    uint64_t seed = 1;
    int clients = 8;
    size_t operations = 25; // operations to finish per cycle
    // Optional. Receives progress messages.
    std::function<void(const std::string &)> on_progress;
    // Optional. Called before each cycle and while waiting. If it returns true,
    // the run stops without checking the most recent cycles.
    std::function<bool()> should_abort;
    // Optional. Called after every tenth cycle. If it returns true, the run
    // finishes normally.
    std::function<bool()> should_finish;
};

// Returns `setup` adapted for lab 4. The cluster has seven nodes, five of which
// are initial members, and uses hinted handoff, anti-entropy and gossip.
RealSetup MakeLab4Setup(RealSetup setup);

struct ChaosResult {
    int cycles = 0, crashes = 0, cuts = 0, pauses = 0, faults = 0, wipes = 0,
        changes = 0; // joins and leaves
    size_t operations = 0, succeeded = 0, unknown = 0;
    Finding finding; // the first violation, if any
    // Lab 4 only: the longest time that the replicas took to converge.
    std::optional<long> max_convergence_ms;
    // The number of times that all keys were reread because a value was
    // missing.
    int rereads = 0;
    // Lab 4 only: each node's resource usage (resource_monitor.h).
    std::string resource_table;
    std::string trace; // set only if a traced run failed

    std::string Show() const;
};

// Runs random faults in epochs of ten cycles. At the end of each epoch, all
// faults are healed, every key is read through every node, and the epoch's
// history is checked. For a register, the history must be linearizable and
// acknowledged writes must survive. For a store with siblings, no value may be
// lost. Losses are detected from the clients' read contexts
// (consistency/causal.h).
//
// The seed determines the faults, but not their timing relative to the nodes,
// so a run cannot be reproduced exactly. Throws a Violation if a node exits
// unexpectedly, or fails a request after all faults are healed.
//
// For lab 4, the run also does the following:
// - After healing and before reading, it waits until all hints are delivered
//   and the replicas of every key used so far are identical.
// - At the start of an epoch, it may kill one node and later restart that node
//   with an empty disk. The replicas have just converged, so all of the node's
//   data exists elsewhere.
// - It makes at most one node join or leave per epoch.
// - It never kills the first node, so that resource leaks accumulate there.
// - It retries reads that miss a value, because a coordinator may still suspect
//   some of its peers.
// - At the end, it reads every key of the run and checks the whole history.
ChaosResult RunChaos(const ChaosSetup &setup);

} // namespace judge
