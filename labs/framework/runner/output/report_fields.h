// report_fields.h: the contents of a failure report as data, for programs that
// lay out their own excerpts (checkoff_questions/failure_summary.py).
#pragma once

#include <string>
#include <vector>

namespace judge
{

// Fields that the report omits are empty. Source lines, debug output and the
// marker of the wrong step are excluded, because they would answer a check-off.
struct ReportFields {
    std::string rule; // the broken rule, which may not be the test's own
    std::string expected, event, seen, again;
    std::vector<std::string> calls; // each call with its result
    std::string setting;
    std::vector<std::string> story; // numbered steps
};

// Returns a JSON object with the last calls and steps. Truncates long strings.
std::string ReportFieldsJson(const ReportFields &fields);

} // namespace judge
