// gtest_report.h: the XML or JSON report that GTEST_OUTPUT or --gtest_output
// requests.
//
// GoogleTest does not see the verdicts of workers or of earlier judges. Its
// report is therefore held back while the tests run, and is written in a second
// pass that only replays the recorded verdicts.
#pragma once

#include "runner/output/verdict.h"

#include <string>

namespace judge
{

// Prevents GoogleTest from writing a report until WriteGtestReport is called.
void HoldGtestReport();

// Returns whether a report was requested.
bool WantsGtestReport();

// Writes the report, if one was requested. It covers the selected tests and
// those of the run's earlier judges.
void WriteGtestReport();

// If WriteGtestReport is running, passes the test's verdict to GoogleTest and
// returns true. In that case, the caller must not run the test.
bool ReplayVerdict(const std::string &test);

// Returns whether GoogleTest should count a verdict as a failure. A side trip
// that the student has not implemented does not count.
bool CountsAsFailure(const Verdict &verdict);

} // namespace judge
