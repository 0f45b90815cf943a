// stress.h: runs one simulated cluster with many seeds (make stress-LAB).
#pragma once

#include "judge/api/graded_test.h"

#include <string>

namespace judge
{

// Runs `body` in --jobs processes with --cases seeds (default 10,000), starting
// at --seed (default 1). The trials have no host, so the nodes must be linked
// into this process.
//
// Prints the progress, the first failing seed of each job, and a summary line
// that starts with `what`. Returns true if all runs passed.
bool RunSeeds(const std::string &what, TrialBody body);

// Formats a violation as "expected; seen".
std::string TextOf(const Violation &violation);

} // namespace judge
