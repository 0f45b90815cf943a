// failure_report.h: collects the fields of a failed test's report. See
// failure_files.h for the accompanying files, and trace/story.h for the story
// of a cluster run.
#pragma once

#include "judge/api/graded_test.h"
#include "runner/output/failure_files.h"
#include "runner/output/outcome.h"
#include "runner/output/report_fields.h"

#include <cstdint>
#include <string>

namespace judge
{

// Returns a key that is equal for failures that probably come from the same
// bug: the location of an error, the rule that a node broke, or the function
// whose result was wrong. It is empty if the failure cannot be compared.
std::string CauseOf(const Outcome &outcome);

class FailureReport
{
  public:
    FailureReport(const TrialInfo &info, uint64_t seed);

    // Builds the full report for a failed case, and saves its files.
    // `shrink_steps` is the number of times that the case was shrunk.
    ReportFields Full(uint64_t number, int shrink_steps,
                      const Outcome &outcome) const;
    // Builds a report that has only the "Seen" field.
    static ReportFields Minimal(const Outcome &outcome);
    // Builds the report for a search that found nothing in `runs` runs.
    ReportFields NothingFound(uint64_t runs) const;

    // Returns the JSON members that identify this test and case in a trace's
    // header (Trial::Trace).
    std::string TraceHead(uint64_t number) const;

  private:
    void AddCalls(const Outcome &outcome, ReportFields *fields) const;
    void AddRun(uint64_t number, int shrink_steps, const Outcome &outcome,
                ReportFields *fields) const;
    void AddFaults(uint64_t number, int shrink_steps, const Outcome &outcome,
                   ReportFields *fields) const;
    void AddCommands(uint64_t number, const Outcome &outcome,
                     ReportFields *fields) const;
    std::string Anchor(const std::string &rule = "") const;
    std::string Found(uint64_t number, int shrink_steps) const;
    std::string Command(const std::string &target, uint64_t number) const;

    const TrialInfo info_;
    const std::string name_;
    const uint64_t seed_;
    const FailureFiles files_;
};

} // namespace judge
