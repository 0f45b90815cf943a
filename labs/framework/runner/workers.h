// workers.h: distributes tests across worker processes, one per core.
//
// GoogleTest is used only to select the tests. Each worker repeatedly claims
// the next unclaimed test and sends its verdict to the main process, which
// prints the verdicts in the suggested order of work, so that the most basic
// failure comes first.
//
// Workers shrink failures only if all reports are written to files. When a
// report has to be printed, the main process reruns the test.
//
// If a hang or a failing step ends the run, all workers are killed. The grader
// does not use workers.
#pragma once

#include "judge/api/graded_test.h"

namespace judge
{

// If RunInWorkers is currently collecting tests, queues this test and returns
// true. In that case, the caller must not run the test.
bool DeferToWorkers(const TrialInfo &info, TrialBody body);

// Replaces RUN_ALL_TESTS, running the tests in `count` worker processes.
// Returns nonzero if a worker failed, or if GoogleTest reported a failure
// outside a graded test.
int RunInWorkers(size_t count);

} // namespace judge
