// stored_hints.h: finds the hints and the generation in a lab 4 node's store,
// using the layout that handoff.h specifies.
#pragma once

#include "judge/support/contract.h"

#include <cstddef>
#include <map>
#include <string>

namespace judge
{

// Returns the store key of the hint for `owner` and `key`.
std::string HintStoreKey(node_id owner, const std::string &key);

// Returns the number of hints in a store.
size_t
CountHints(const std::map<std::string, std::string, std::less<>> &stored);

// Returns the number that is stored under NAME_KEY, or 0 if there is none.
uint64_t
StoredGeneration(const std::map<std::string, std::string, std::less<>> &stored);

} // namespace judge
