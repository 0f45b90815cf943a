// verdict_printer.h: prints verdicts to the terminal, and passes them on to the
// results file.
//
// scripts/run-judges.sh controls the output with two environment variables:
//
// - If JUDGE_BRIEF is not empty, similar failures share one line, and the run
//   ends with the summary of one failure. Otherwise every test gets a line.
// - JUDGE_RUN names a folder that is shared by the judges of one run. Each
//   judge adds to the file `verdicts`, and writes the closing text for all
//   verdicts so far to `summary` instead of printing it. The file `stopped`
//   marks a hang.
#pragma once

#include "runner/output/verdict.h"

#include <string>
#include <vector>

namespace judge
{

// Opens the file named by --results, if any. Throws std::runtime_error.
void OpenReport();

// Counts a verdict, appends it to the results, and prints it if `shown` is
// true. Returns false if the output or the results cannot be written.
[[nodiscard]] bool Record(const Verdict &verdict, bool shown);

// Returns all verdicts so far, including those of earlier judges.
const std::vector<Verdict> &RecordedVerdicts();

// Returns whether Record would print this verdict's report.
bool PrintsReportOf(const Verdict &verdict);
// If the run will end with a failure whose report was deferred, passes that
// verdict to `complete`.
void CompleteLastReport(void (*complete)(Verdict *));

// Returns false if a program, such as the grader, needs a verdict and a report
// for every test. Any other run ends at its first hang.
bool IsReadByPerson();
// Returns true for a brief run on a terminal. If the handout has no steps, each
// part counts as one step.
bool StopsAtFirstFailingStep();
// Returns whether a recorded failure ends the run before the test `next`.
bool IsBlocked(const std::string &next);
// Returns whether a hang has ended the run, possibly in an earlier judge.
bool IsRunStopped();

// Updates the progress line of a brief run on a terminal.
void ShowProgress(size_t finished, size_t total);

// Prints the table of parts and points. Returns the judge's exit status.
int CloseReport();

} // namespace judge
