// results_file.h: writes verdicts as JSON Lines, for the grader.
//
// The line of a failed test has its full report twice: as "fields", a list of
// [name, label, text] (see report_layout.h), and as the plain text "message".
#pragma once

#include "runner/output/verdict.h"

namespace judge
{

// Opens the file named by --results, if any. Throws std::runtime_error.
void OpenResults();

// Appends a verdict to that file, if any, and flushes it. Returns false if the
// file cannot be written.
[[nodiscard]] bool WriteResult(const Verdict &verdict);

} // namespace judge
