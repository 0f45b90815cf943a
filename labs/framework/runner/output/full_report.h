// full_report.h: formats the full report of a failure. See failure_summary.h
// for the short version.
#pragma once

#include "runner/output/report_fields.h"
#include "runner/output/report_layout.h"

#include <string>
#include <vector>

namespace judge
{

FormattedReport FormatReport(const ReportFields &fields);

// Returns a call's lines in a list of calls.
std::string FormatCall(const ReportedCall &call);

// Joins the clauses of ReportFields::where into a sentence, or returns "".
std::string WhereSentence(const std::vector<std::string> &clauses);

} // namespace judge
