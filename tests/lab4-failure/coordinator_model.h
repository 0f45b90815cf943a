// coordinator_model.h: reference model for the changes to the coordinator that
// surroundings.h specifies.
#pragma once

#include "harness/api/graded_test.h"

namespace judge
{

// Runs a few gets and puts on a single node whose peers reply late, twice or
// never, so that the targets change during an operation. Checks the requests
// that the node sends, when it replies, and the hints that it keeps.
void ExpectCoordinatorMatchesModel(Trial &t);

// Makes the same checks in fixed scenarios, in which a fallback node replies
// before or after it is replaced or reassigned. `n` must be at least 2.
void ExpectQuorumsSurviveFailover(Trial &t, uint32_t n, uint32_t r, uint32_t w);

} // namespace judge
