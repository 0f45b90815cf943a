// conflict.h: shrinks a non-linearizable history to a small set of conflicting
// operations.
#pragma once

#include "consistency/order_search.h"

namespace judge
{

// Shrinks `operations`, for which FindOrder must have found no valid order.
// Returns the indexes, in ascending order, of a small subset that remains
// non-linearizable even if all other gets are dropped and all other puts have
// unknown outcomes. Stops after `max_steps` steps, so the subset may not be
// minimal.
std::vector<size_t>
FindConflict(const std::vector<RegisterOperation> &operations,
             uint64_t max_steps);

} // namespace judge
