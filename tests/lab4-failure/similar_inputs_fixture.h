// similar_inputs_fixture.h: keys, node IDs and sets that are distinct, but that
// a short hash, a small table or a partial comparison would confuse.
#pragma once

#include "judge/support/contract.h"

#include <map>
#include <string>
#include <vector>

namespace judge
{

// Returns 17 keys whose positions share their first five hex digits.
std::vector<std::string> KeysOfADeepSubtree();

// Returns `count` node IDs, at most 1,000. Many have the same low bits.
std::vector<node_id> SimilarNodeIds(size_t count);

// Returns the actor IDs of the first `count` generations of one node.
std::vector<node_id> RetiredActors(size_t count);

// Returns the successive encoded sets of a few keys. Each set supersedes the
// previous one, and differs from it only in the last counter of its clock, and
// in the dot with that counter.
std::map<std::string, std::vector<std::string>> SubtleUpdates();

} // namespace judge
