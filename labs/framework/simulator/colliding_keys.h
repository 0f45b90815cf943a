// colliding_keys.h: generates keys and values that a node confuses if it
// compares only their hashes, or only some of their bytes.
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

// Returns `count` different keys, starting with those of CollidingPairs. The
// others are pseudorandom, so with any hash function, about count^2 / (2 * M)
// pairs of them share a slot in a table of M slots. To use all of these pairs,
// a test must check every key, and not only one.
std::vector<std::string> CollidingKeys(size_t count);

} // namespace judge
