// runner.h: runs a single graded test and produces its verdict.
#pragma once

#include "judge/api/graded_test.h"
#include "runner/output/verdict.h"

namespace judge
{

enum class Reporting {
    Full,
    // Failures are neither shrunk nor replayed. To show one, rerun its test.
    // Failures that are never shrunk, such as hangs, still get a full report.
    Deferred,
};

Verdict RunGradedTest(const TrialInfo &info, TrialBody body,
                      Reporting reporting = Reporting::Full);

// Runs the test's cases in this process, which must be an explorer (explore.h).
void RunAsExplorer(const TrialInfo &info, TrialBody body);

// Records a verdict (verdict_printer.h). If the verdict cannot be written,
// kills all child processes and exits with status 3.
void RecordOrExit(const Verdict &verdict, bool shown = true);

// Records that a test did not run, because the run has stopped.
void RecordSkipped(const TrialInfo &info);

} // namespace judge
