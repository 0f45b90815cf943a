// coordinator_fixture.h: checks a coordinator against the guarantees of
// surroundings.h, with the test acting as all other nodes.
#pragma once

#include "judge/api/graded_test.h"

namespace judge
{

// Runs random operations while nodes fail and recover.
void ExpectCoordinatorFollowsTargets(Trial &t);

// Runs operations in which a fallback node is replaced or starts standing in
// for a different owner.
void ExpectQuorumsSurviveFailover(Trial &t, uint32_t n, uint32_t r, uint32_t w);

} // namespace judge
