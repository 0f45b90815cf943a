// node_store.h: reads a real node's store directly from disk, without involving
// the node.
#pragma once

#include "consistency/convergence.h"

#include <cstddef>
#include <filesystem>

namespace judge
{

// Returns all entries in a node's store folder as of the last sync, or no
// entries if the store has not been created yet. The node may be running or
// down, and is not affected. Throws an InfraError if the data is not a valid
// LMDB database, or if an entry is damaged.
Content ReadStore(const std::filesystem::path &folder);

// Returns the keys and encoded sibling sets that a lab 4 node stores as a
// replica, excluding hints. The store layout is up to the implementation
// (coordinator.h), so this function works only for the reference solution.
Content ReplicaEntriesIn(const Content &store);

} // namespace judge
