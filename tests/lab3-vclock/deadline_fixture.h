// deadline_fixture.h: checks of requests whose deciding reply arrives close to
// a retry or to the deadline.
#pragma once

#include "judge/api/graded_test.h"

namespace judge
{

// Runs the requests back to back at one node, so that a timer that outlives its
// request fires during the next one.
void ExpectDeadlinesKept(Trial &t);

} // namespace judge
