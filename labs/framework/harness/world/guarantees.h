// guarantees.h: checks a client history against what a cluster promises.
#pragma once

#include "check/history.h"
#include "harness/world/node_host.h"

namespace judge
{

struct RunConditions {
    bool wiped = false; // a node has lost its disk
    // The position from which the replicas of a lab 4 store have converged.
    uint64_t converged_from = kNever;
};

// Applies the strongest checker that the program, its quorum sizes and the
// conditions allow. Plain vector clocks are held to the same rule as dotted
// ones, although they can lose concurrent puts at one coordinator.
Finding CheckGuarantees(const NodeSetup &setup, const History &history,
                        const RunConditions &conditions);

} // namespace judge
