// stress.h: one world, run with many seeds (make stress-LAB).
#pragma once

#include "harness/api/graded_test.h"

#include <string>

namespace judge
{

// Runs `body`, a whole world, with --cases seeds (10,000) from --seed (1) on, on all cores.
// Each run is a trial without a host, for nodes that live in this process. Prints the
// progress, the first failure of each core with its seed, and the speed, in a line that
// begins with `what`. Returns whether all runs passed.
bool RunSeeds(const std::string &what, TrialBody body);

// "rule; what was seen instead".
std::string TextOf(const Violation &violation);

} // namespace judge
