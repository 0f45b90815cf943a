// replica_replies.h: determines which replicas had replied to a coordinator
// when it completed an operation, and whether they formed a quorum.
#pragma once

#include "trace/causality.h"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

// The replies of one kind.
struct ReplicaReplies {
    std::string label;  // such as "stored"
    std::string quorum; // "R", "W", or empty if no quorum applies
    // R, W, or the number of replicas that a write-back still had to reach. 0
    // if unknown.
    uint64_t required = 0;
    // The sender and version of each reply, such as "n1 (2.1)".
    std::vector<std::string> from;
    // The number of entries at the end of `from` that arrived after the write
    // phase had begun.
    size_t late = 0;
    // True if the replies are missing because no request was sent.
    bool not_requested = false;
    // The versions in the replies that carried one, as (counter, writer) pairs.
    std::vector<std::pair<uint64_t, uint64_t>> versions = {};
};

// Returns the replies that the coordinator had received, grouped by kind, or an
// empty list if it never replied to the client. A kind that was required but
// never received is included with an empty `from`. For a successful put, the
// write quorum comes first.
std::vector<ReplicaReplies> ReplicaRepliesTo(const Trace &trace,
                                             const TraceLinks &links,
                                             const OperationLink &operation);

// Formats the requirement, such as "W=2" or "1 more replica must store the
// value". `required` must be non-zero.
std::string DescribeRequirement(const ReplicaReplies &replies);

// Formats the senders, as in ": n1 (2.1), n2 (2.1), late: n3 (1.2)". Returns an
// empty string if there are none.
std::string DescribeSenders(const ReplicaReplies &replies);

struct SummaryPiece {
    std::string text;
    bool too_few = false; // a count of zero, or one below R or W
};

// Summarises all replies, as in: "stored" from 2 nodes (W=2): n1, n2. Each
// count is a separate piece, so that the trace viewer can highlight it.
std::vector<SummaryPiece>
SummarizeReplicaReplies(const Trace &trace, const TraceLinks &links,
                        const OperationLink &operation);

// Returns that summary as one string, which is empty if there is nothing to
// report.
std::string DescribeReplicaReplies(const Trace &trace, const TraceLinks &links,
                                   const OperationLink &operation);

// Returns the counter and the writer of a message's version, if it has one.
std::optional<std::pair<uint64_t, uint64_t>>
ParsedVersion(const TraceEvent &send);

} // namespace judge
