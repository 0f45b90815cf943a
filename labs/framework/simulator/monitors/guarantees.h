// guarantees.h: checks a client history against the store's consistency
// guarantees.
#pragma once

#include "consistency/history.h"
#include "simulator/node_host.h"

namespace judge
{

struct RunConditions {
    bool wiped = false; // a node has lost its disk
    // The index of the trace event after which a lab 4 store's replicas are
    // expected to agree.
    uint64_t converged_from = kNever;
};

// Checks the strongest guarantee that applies to the given program, quorum
// sizes and conditions. Lost writes are reported even for plain vector clocks,
// which are known to lose concurrent puts through the same coordinator.
Finding CheckGuarantees(const NodeSetup &setup, const History &history,
                        const RunConditions &conditions);

} // namespace judge
