// verdict_printer.h: verdicts: on the terminal, and as JSON Lines for the grader.
#pragma once

#include "harness/base/lab_file.h"
#include "harness/report/verdict.h"

#include <string>

namespace judge
{

// Whether the story tells of a function, or a program's open, that is not written yet.
bool SeesTodo(const std::string &story);

// Loads the lab and opens the results. Throws std::runtime_error.
void OpenReport();
const LabFile &TheLab();

// What lab.toml says of a test. One that is not in it has no points, and comes last.
const GradedTest &GradedAs(const std::string &test);

// Counts a verdict, and prints it if it is `shown`.
void Record(const Verdict &verdict, bool shown = true);

// Prints the table of parts and points. Returns the judge's exit status.
int CloseReport();

} // namespace judge
