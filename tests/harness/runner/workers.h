// workers.h: tests shared out to processes, one for each core.
//
// GoogleTest only says which tests are to run. Then each worker takes the next one that
// none has taken, and its verdict comes to the judge, which prints them in order. Tests
// that failed last time run first, and their verdicts are printed at once. Tests that were
// slow last time run last, and the first failure is printed without waiting for them.
#pragma once

#include "harness/api/graded_test.h"

namespace judge
{

// Whether GoogleTest is only asked which tests there are: then `body` is kept for later.
bool IsPlanned(const TrialInfo &info, TrialBody body);

// In place of RUN_ALL_TESTS, whose result it returns: all tests in so many processes.
int RunInWorkers(size_t count);

} // namespace judge
