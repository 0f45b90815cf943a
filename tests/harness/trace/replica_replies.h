// replica_replies.h: which replicas had answered an operation's coordinator when it replied
// to the client, and whether those were enough.
#pragma once

#include "harness/trace/causality.h"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

// The answers of one kind.
struct ReplicaAnswers {
    std::string label;   // "stored"
    std::string quorum;  // "R", "W"; "": the kind counts towards none
    uint64_t wanted = 0; // R, W, or how many more were needed; 0: not known
    std::vector<std::string> from; // "n1 (2.1)": which node, and the version
    // The last so many of `from` came when the coordinator was writing already.
    size_t late = 0;
    bool unasked = false; // no node was told to do what is missing
    // The versions alone, as counter and writer, of those of `from` that named one.
    std::vector<std::pair<uint64_t, uint64_t>> versions = {};
};

// None if the coordinator did not reply. An answer that was needed for success, and that no
// replica had given, is there with an empty `from`. Of a successful put "stored" stands
// first.
std::vector<ReplicaAnswers> ReplicaAnswersTo(const Trace &trace,
                                             const TraceLinks &links,
                                             const OperationLink &operation);

// "W=2", or "1 more should have held that version"; `wanted` is not 0.
std::string WantedWords(const ReplicaAnswers &answers);

// ": n1 (2.1), n2 (2.1), late: n3 (1.2)"; empty if no replica had answered.
std::string WhoAnswered(const ReplicaAnswers &answers);

// All of them in words: "stored" from 2 nodes (W=2): n1, n2. Empty if the coordinator did not
// reply, or not because of a message.
std::string ReplicaAnswerWords(const Trace &trace, const TraceLinks &links,
                               const OperationLink &operation);

} // namespace judge
