// conflict.h: shrinks a non-linearizable history to a small set of conflicting
// operations.
#pragma once

#include "check/order_search.h"

namespace judge
{

// Given `operations` for which FindOrder finds no valid order, returns the
// ascending indexes of a small subset that is still not linearizable, even if
// all other gets are dropped and all other puts have unknown outcomes. Stops
// shrinking after `max_steps` steps, so the subset may not be minimal.
std::vector<size_t>
FindConflict(const std::vector<RegisterOperation> &operations,
             uint64_t max_steps);

} // namespace judge
