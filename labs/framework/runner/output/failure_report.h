// failure_report.h: builds the report that a student sees for a failed test.
// See failure_files.h for the accompanying files, and trace/story.h for
// the story of a cluster run.
#pragma once

#include "judge/api/graded_test.h"
#include "runner/output/failure_files.h"
#include "runner/output/outcome.h"
#include "runner/output/report_fields.h"

#include <cstdint>
#include <string>

namespace judge
{

struct FailureText {
    std::string full;
    std::string summary; // see failure_summary.h
    // A key that is equal for failures that probably come from the same bug.
    // Empty if the failure cannot be compared with others.
    std::string cause = {};
    std::string again = {}; // the command that repeats the failure
    ReportFields fields = {};
};

class FailureReport
{
  public:
    FailureReport(const TrialInfo &info, uint64_t seed);

    // Builds the full report for a failed case, and saves its files.
    // `shrink_steps` is the number of times that the case was shrunk.
    FailureText Text(uint64_t number, int shrink_steps,
                     const Outcome &outcome) const;
    // Builds a minimal report with only the "Seen" field, as a fallback in case
    // the full report cannot be generated.
    static FailureText Brief(const Outcome &outcome);
    // Builds the report for a search that found nothing in `runs` runs.
    FailureText NothingFound(uint64_t runs) const;

    // Returns the JSON members that identify this test and case in a trace's
    // header (Trial::Trace).
    std::string TraceHead(uint64_t number) const;

  private:
    // Each member is a line of the report, or empty if it does not apply.
    struct ReportCommands {
        std::string again, step, debug;
    };

    FailureText TextOfCalls(uint64_t number, int shrink_steps,
                            const Outcome &outcome) const;
    FailureText TextOfRun(uint64_t number, int shrink_steps,
                          const Outcome &outcome) const;
    // Return the violated rule, and the line that links to its handout section.
    std::string Rule(const Violation &violation) const;
    std::string Place(const Violation &violation) const;
    std::string Anchor(const std::string &rule = "") const;
    std::string Found(uint64_t number, int shrink_steps) const;
    std::string Faults(uint64_t number, int shrink_steps,
                       const Outcome &outcome) const;
    ReportCommands Commands(uint64_t number, const Outcome &outcome) const;
    std::string Command(const std::string &target, uint64_t number) const;

    const TrialInfo info_;
    const std::string name_;
    const uint64_t seed_;
    const FailureFiles files_;
};

} // namespace judge
