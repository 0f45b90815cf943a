// quorum_sizes.h: uses a trace (labs/framework/trace/schema.md) to check that a
// put completes only after W replicas have stored it, and a get only after R
// replicas have replied.
//
// A register that violates this rule appears to work until a crash or partition
// occurs at just the wrong moment. This checker detects the bug in any
// operation that completes too early.
#pragma once

#include "consistency/history.h"
#include "trace/reader.h"

#include <map>
#include <set>

namespace judge
{

struct QuorumSetting {
    uint64_t r = 0, w = 0; // 0 selects the value in the trace's first line
    // The replicas of each key, with keys escaped as in the trace. Only
    // replicas count towards a quorum. If a key is not listed, every node
    // counts.
    std::map<std::string, std::set<uint64_t>> replicas;
    // Byzantine nodes, whose "stored" replies may be false.
    std::set<uint64_t> liars;
};

// Checks every operation to which a coordinator replies with DYN_OK.
//
// For a put, the coordinator must have sent the key and value in a "store"
// message after the request arrived, and W nodes must hold that message's
// version or a higher one. The following nodes count:
// - A node whose "stored", "version" or "value" message with such a version has
//   reached the coordinator. Between learning of the version and sending the
//   message, the node must have written to its store and synced. A node learns
//   of a version by receiving it, or by creating it for a put that it
//   coordinates.
// - The coordinator, if it has written to its store and synced since it learned
//   of the version.
// If the value was never sent, any "store" of the key since the request may
// stand in for it. Otherwise, only the coordinator can count.
//
// A get requires R nodes. A node counts if it sent a "value" or "version"
// message for the key after the request arrived, and the coordinator has
// received that message. The coordinator also counts, since it may have read
// its local store.
//
// The check therefore does not depend on how a program numbers its operations,
// lays out its store, sends messages to itself, retries, or shares replies
// between gets of the same key.
//
// Limitations:
// - Stored data is opaque to the checker, so any write counts, even a write of
//   the node's own counter. Tests with crashes reveal whether a "stored" reply
//   was true.
// - A get's result and its write-back are checked by Linearizable, not here.
// - The checker does not verify that a put first read R replicas' versions.
// - If one node coordinates two concurrent puts of the same key and value,
//   replies for one put may be counted towards the other.
// - Traces truncate values to 60 bytes, so values that differ only after that
//   are indistinguishable.
// - The trace must start at the beginning of the run.
//
// The verdict is Undecided if R or W is unknown.
Finding QuorumSizes(const Trace &trace, const QuorumSetting &setting = {});

} // namespace judge
