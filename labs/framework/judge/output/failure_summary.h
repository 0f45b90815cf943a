// failure_summary.h: fits a failure into the last screen of a lab's test run.
#pragma once

#include "trace/story.h"

#include <cstddef>
#include <string>
#include <vector>

namespace judge
{

// Leaves six of a terminal's 24 lines for the test's name, the counts, the
// Next: line and make's own message.
constexpr size_t kSummaryLines = 18;

// Empty members are omitted.
struct FailureSummary {
    std::string seen, expected = {}, rule = {}, hint = {};
    // A failure has either a story, or a list of formatted calls.
    Story story = {};
    std::vector<std::string> calls = {};
    std::string commands = {}; // formatted lines, which are never truncated
    std::string optional_command = {};
};

// Returns at most kSummaryLines lines, starting with the "Seen" field.
std::string FormatSummary(const FailureSummary &summary);

} // namespace judge
