// guarantees.h: checks a client history against the store's consistency
// guarantees, and distinguishes bugs from limitations of the protocol.
#pragma once

#include "consistency/history.h"
#include "simulator/node_host.h"

#include <map>
#include <set>

namespace judge
{

struct RunConditions {
    bool wiped = false; // a node has lost its disk
    // The index of the trace event after which a lab 4 store's replicas are
    // expected to agree.
    uint64_t converged_from = kNever;
    std::set<node_id> byzantine = {}; // the nodes that have ever lied
    // The replica to which a put was forwarded, by operation ID.
    std::map<int, node_id> forwarded_to = {};
};

// An anomaly that correct code can produce, because the run violates an
// assumption of the protocol.
struct Limitation {
    std::string cause;  // a short name for the assumption, such as "wipe"
    std::string reason; // the explanation, in full sentences
    Finding anomaly;
};

// Checks the strongest guarantee that applies to the given program, quorum
// sizes and conditions. A Broken verdict always indicates a bug.
Finding CheckGuarantees(const NodeSetup &setup, const History &history,
                        const RunConditions &conditions);

// Returns the first anomaly that the program would prevent if all of its
// assumptions held. Requires that CheckGuarantees found no bug.
std::optional<Limitation> FindLimitation(const NodeSetup &setup,
                                         const History &history,
                                         const RunConditions &conditions);

} // namespace judge
