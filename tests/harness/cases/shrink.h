// shrink.h: makes a failing case simpler before anybody sees it.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

namespace judge
{

// Looks for the simplest list of choices that `fails`: shorter first, then
// smaller. Stops when nothing can be taken away, or after `attempts` tries.
// Returns the list, and how many simplifications led to it in *steps.
std::vector<uint64_t>
Shrink(std::vector<uint64_t> choices, int attempts, int *steps,
       const std::function<bool(std::vector<uint64_t> &)> &fails);

} // namespace judge
