// runner.h: runs a single graded test and produces its verdict.
#pragma once

#include "judge/api/graded_test.h"
#include "judge/output/verdict.h"

namespace judge
{

Verdict RunGradedTest(const TrialInfo &info, TrialBody body);

// Runs the test's cases in this process, which must be an explorer (explore.h).
void RunAsExplorer(const TrialInfo &info, TrialBody body);

// Records a verdict (verdict_printer.h). If the verdict cannot be written,
// kills all child processes and exits with status 3.
void RecordOrExit(const Verdict &verdict, bool shown = true);

// Records that a test did not run, because another test hung.
void RecordSkipped(const TrialInfo &info);

} // namespace judge
