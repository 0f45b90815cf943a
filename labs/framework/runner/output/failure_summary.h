// failure_summary.h: formats the one-screen failure summary that is printed at
// the end of a test run.
#pragma once

#include "judge/support/columns.h"
#include "runner/output/report_fields.h"

#include <cstddef>
#include <string>

namespace judge
{

// Reserves six lines of a 24-line terminal for the test name, the totals, the
// "Next:" line and make's error message.
constexpr size_t kSummaryLines = 18;

// Returns at most kSummaryLines lines, starting with the "Seen" field. Commands
// and the essential steps of a story are never omitted, even if the summary
// then exceeds that limit.
std::string FormatSummary(const ReportFields &fields,
                          size_t columns = kColumns);

// Returns the main part of the "Seen" field, for a one-line description.
std::string Gist(const ReportFields &fields, size_t columns);

} // namespace judge
