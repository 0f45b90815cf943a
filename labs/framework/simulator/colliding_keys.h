// colliding_keys.h: generates keys and values that a node cannot tell apart if
// it compares only their hashes or only some of their bytes.
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace judge
{

// Returns pairs of different strings that have a long common prefix or suffix,
// or the same value under a common 32-bit hash function. Each string is a valid
// key, and occurs in only one pair.
std::vector<std::pair<std::string, std::string>> CollidingPairs();

// Returns `count` distinct keys, starting with the keys from CollidingPairs.
// The rest are pseudorandom, so with any hash function, about count^2 / (2 * M)
// pairs of them share a slot in a table of M slots. To benefit from all of
// these collisions, a test must check every key.
std::vector<std::string> CollidingKeys(size_t count);

} // namespace judge
