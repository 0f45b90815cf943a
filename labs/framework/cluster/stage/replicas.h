// replicas.h: inspects the data on the nodes of a stage, regardless of how a
// solution lays out its store.
#pragma once

#include "cluster/stage/stage.h"

#include <string>
#include <vector>

namespace judge
{

// One node's copy of a key.
struct KeyCopy {
    // A representation for comparing copies. Empty if the node has no copy.
    std::string encoded;
    std::string text; // the versions, in trace notation
    std::vector<std::string> values;
    bool is_unknown = false; // the replica did not reply to the query
};

struct StoredHint {
    node_id owner = 0;
    std::string key;
    KeyCopy replica;
};

// Returns false if the program has its own protocol. In that case, the tools
// cannot locate or query a key's replicas, and can show only the raw store
// entries (see RawEntriesAt).
bool CanInspectReplicas(Stage &stage);

// Returns the printable keys and values of a node's first few store entries
// whose key ends with `suffix`.
std::vector<std::pair<std::string, std::string>>
RawEntriesAt(Stage &stage, node_id node, const std::string &suffix = "");

// Returns the copies of `keys` in a node's store, excluding hints. From lab 2
// on, this opens a temporary instance of the node on `stored` and queries that
// instance, so the running node is not disturbed.
std::vector<KeyCopy> ReplicasIn(NodeSetup setup, Entries stored,
                                const std::vector<std::string> &keys);
std::vector<KeyCopy> ReplicasAt(Stage &stage, node_id node,
                                const std::vector<std::string> &keys);

std::vector<StoredHint> HintsAt(Stage &stage, node_id node);

// Returns a list of nodes, such as "suspects", from a running node's status
// (labs/lab4-failure/node_status.h).
std::vector<node_id> StatusList(Stage &stage, node_id node,
                                const std::string &name);

// Returns the membership as seen by the first running node in `live`. If `live`
// is empty, all nodes are considered.
std::vector<node_id> MembersOf(Stage &stage,
                               const std::vector<node_id> &live = {});

// Returns the first N nodes of the key's preference list, as specified in
// ring.h. If the membership can change, the view of the first running node is
// used.
std::vector<node_id> OwnersOf(Stage &stage, const std::string &key);

struct ReplicaDifference {
    std::optional<std::string> key;
    std::string text;
};

// Finds an undelivered hint, or a key on which two owners disagree. Both fields
// are empty if there is neither. If `live` is not empty, the hints and views of
// all other nodes are ignored.
ReplicaDifference FindDifference(Stage &stage,
                                 const std::vector<std::string> &keys,
                                 const std::vector<node_id> &live = {});
// Returns only the description of that difference.
std::string Divergence(Stage &stage, const std::vector<std::string> &keys,
                       const std::vector<node_id> &live = {});

// Throws a Violation if a running lab 4 node uses a coordinator.c that supports
// only lab 3.
void CheckCoordinator(Stage &stage, node_id node);

// Throws a Violation if the cluster has weights that the program ignores.
void CheckWeights(NodeSetup setup);

// Formats a list of nodes, such as "2 3 4".
std::string NodeList(const std::vector<node_id> &nodes);

} // namespace judge
