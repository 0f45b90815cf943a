// reported_values.h: the named values that a node reports about its state, such
// as its role. They are lines of its reply to "status?" (dynamo/message.def).
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace judge
{

// Pairs of a name and a value. The values are safe to print.
using ReportedValues = std::vector<std::pair<std::string, std::string>>;

// Returns the names of the values that a program reports.
std::vector<std::string> ReportedNames(const std::string &program);

// Extracts the values of ReportedNames from a reply with lines such as
// "role: leader". Omits missing and empty values, and truncates long ones.
ReportedValues ParseReportedValues(const std::string &program,
                                   const std::string &status);

// Returns an empty string if there is no such value.
std::string ValueNamed(const ReportedValues &values, const std::string &name);

// Returns whether the values satisfy a selector such as "role=leader". If a
// value is a list of words, the selector may name any one of them.
bool MatchesSelector(const ReportedValues &values, const std::string &selector);

// Explains why a selector can never match. Returns an empty string if it can.
std::string SelectorProblem(const std::string &program,
                            const std::string &selector);

// Formats the values as in "role=leader term=5".
std::string FormatValues(const ReportedValues &values);

} // namespace judge
