// replicas.h: what the nodes of a stage hold, independently of how a solution lays out its store.
#pragma once

#include "harness/scenario/stage.h"

#include <string>
#include <vector>

namespace judge
{

// One node's copy of a key.
struct KeyCopy {
    std::string encoded; // equal for equal copies; empty if the node has none
    std::string text;    // the versions, in the notation of traces
    std::vector<std::string> values;
};

struct StoredHint {
    node_id owner = 0;
    std::string key;
    KeyCopy replica;
};

// The copies of `keys` in a node's store, without its hints. From lab 2 on, a second instance of
// the node is opened on `stored` and queried, so the node itself is not disturbed.
std::vector<KeyCopy> ReplicasIn(NodeSetup setup, Entries stored,
                                const std::vector<std::string> &keys);
std::vector<KeyCopy> ReplicasAt(Stage &stage, node_id node,
                                const std::vector<std::string> &keys);

std::vector<StoredHint> HintsAt(Stage &stage, node_id node);

// A list of nodes from a running node's status, such as "suspects"
// (labs/lab4-failure/failure.h).
std::vector<node_id> StatusList(Stage &stage, node_id node,
                                const std::string &name);

// The first N nodes of the key's preference list, by the rule of ring.h. If membership can
// change, the first running node supplies the members.
std::vector<node_id> OwnersOf(Stage &stage, const std::string &key);

// Describes an undelivered hint, or two owners that disagree on one of the keys. Empty if there
// is neither.
std::string Divergence(Stage &stage, const std::vector<std::string> &keys);

// Throws a Violation if a running node of lab 4 has the unextended coordinator.c of lab 3.
void CheckCoordinator(Stage &stage, node_id node);

// "2 3 4"
std::string NodeList(const std::vector<node_id> &nodes);

} // namespace judge
