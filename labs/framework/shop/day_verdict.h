// day_verdict.h: chooses the seeds of a sales day, and combines their
// scorecards into a test's verdict.
#pragma once

#include "judge/api/graded_test.h"

namespace judge
{

// Fails the test unless the shop meets the goal on the named day. The "full"
// day also reports the figures for the leaderboard.
void ExpectGoal(Trial &t, const std::string &name);

} // namespace judge
