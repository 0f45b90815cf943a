// verdict_printer.h: prints verdicts to the terminal, and writes them as JSON
// Lines for the grader.
#pragma once

#include "judge/output/verdict.h"

#include <string>

namespace judge
{

// Opens the file named by --results, if any. Throws std::runtime_error.
void OpenReport();

// Counts a verdict, appends it to the results, and prints it if `shown` is
// true. Returns false if the output or the results cannot be written.
[[nodiscard]] bool Record(const Verdict &verdict, bool shown);

// Prints the table of parts and points. Returns the judge's exit status.
int CloseReport();

} // namespace judge
