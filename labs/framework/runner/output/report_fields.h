// report_fields.h: the contents of a failure report, without any layout.
// failure_report.h builds them. full_report.h and failure_summary.h format
// them.
#pragma once

#include "judge/support/violation.h"
#include "trace/story.h"

#include <cstddef>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace judge
{

struct ReportedCall {
    size_t number = 0; // counted from 1 among all calls of the case
    std::string text;  // the call and its result
};

// Members that do not apply to a failure are empty.
struct ReportFields {
    ViolationKind kind = ViolationKind::Expectation;
    // True if the report has the story of a cluster run, not a list of calls.
    bool is_run = false;

    // The test's rule, or the coding rule that this kind of violation breaks.
    std::string rule;
    std::string link; // the section of the handout that explains the rule
    std::string expected, seen;
    bool expected_is_broken_rule = false;    // according to the trace
    bool expected_repeats_test_rule = false; // so only one needs to be shown
    bool is_from_monitor = false;
    std::vector<std::string> where; // see source_lines.h
    std::string printed;            // the end of the code's debug output
    std::string found;              // how the case was found and shrunk

    std::vector<ReportedCall> calls;
    size_t skipped_calls = 0; // relevant calls cut from the middle of the list
    bool omits_unrelated_calls = false;
    std::string calls_file; // lists all calls

    std::string event, hint, operations; // see FailureTimeline
    Story story;
    std::string faults; // as a fault script

    // The commands that repeat the failure, replay its faults, step through the
    // run, and start the debugger.
    std::string again, fault_replay, step, debug;
    std::string debug_hint; // where the debugger stops
    std::string picture;    // the URL of the trace's page, or why there is none
    std::string trace;      // set only if the results file includes it

    std::string error; // why the report is incomplete

    // Returns whether `expected` is a broken rule other than the test's own.
    bool BreaksOtherRule() const
    {
        return kind == ViolationKind::Expectation && expected_is_broken_rule &&
               !expected_repeats_test_rule;
    }

    // Returns whether `expected` would add nothing to `rule`.
    bool IsExpectedRedundant() const
    {
        return expected_is_broken_rule && expected_repeats_test_rule;
    }
};

// JSON conversions, for passing a report to another judge process. They keep
// only the members of the story that reports show.
void to_json(nlohmann::json &json, const ReportFields &fields);
void from_json(const nlohmann::json &json, ReportFields &fields);

} // namespace judge
