// failure_summary.h: formats the one-screen failure summary that is printed at
// the end of a test run.
#pragma once

#include "trace/story.h"

#include <cstddef>
#include <string>
#include <vector>

namespace judge
{

// Reserves six lines of a 24-line terminal for the test name, the totals, the
// "Next:" line and make's error message.
constexpr size_t kSummaryLines = 18;

// Empty members are omitted.
struct FailureSummary {
    std::string seen, expected = {}, rule = {}, hint = {};
    // A failure has either a story, or a list of formatted calls.
    Story story = {};
    std::vector<std::string> calls = {};
    std::string commands = {}; // formatted lines, which are never truncated
    std::string optional_command = {};
    std::vector<std::string> where = {}; // see source_lines.h
    size_t columns = kColumns;
};

// Joins the clauses of a "Where" field into a sentence, or returns "".
std::string WhereSentence(const std::vector<std::string> &clauses);

// Returns at most kSummaryLines lines, starting with the "Seen" field.
std::string FormatSummary(const FailureSummary &summary);

} // namespace judge
