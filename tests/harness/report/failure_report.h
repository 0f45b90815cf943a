// failure_report.h: what a student reads of a failed test. The files beside it are
// failure_files.h's, and what happened in a cluster is failure_timeline.h's.
#pragma once

#include "harness/api/graded_test.h"
#include "harness/report/failure_files.h"
#include "harness/report/outcome.h"

#include <cstdint>
#include <string>

namespace judge
{

struct FailureText {
    std::string full;
    std::string
        summary; // only the expected and actual behaviour, and the trace's URL
};

class FailureReport
{
  public:
    FailureReport(const TrialInfo &info, uint64_t seed);

    // The whole text of a case that failed. Saves its files, too. `simplified`: how
    // many times the case was made simpler.
    FailureText Text(uint64_t number, int simplified,
                     const Outcome &outcome) const;
    // Only what was seen, where there may be no time for more.
    static FailureText Brief(const Violation &violation);
    // The text of a hunt that has found nothing in so many runs.
    FailureText NothingFound(uint64_t runs) const;

    // How a trace of this test begins.
    std::string TraceHead(uint64_t number) const;

  private:
    FailureText TextOfCalls(uint64_t number, int simplified,
                            const Outcome &outcome) const;
    FailureText TextOfRun(uint64_t number, int simplified,
                          const Outcome &outcome) const;
    // The rule that was broken, and where the handout has it.
    std::string Rule(const Violation &violation) const;
    std::string Place(const Violation &violation) const;
    std::string Anchor() const;
    std::string Found(uint64_t number, int simplified) const;
    std::string Faults(uint64_t number, int simplified,
                       const Outcome &outcome) const;
    std::string Commands(uint64_t number, const Outcome &outcome) const;
    std::string Command(const std::string &target, uint64_t number) const;

    const TrialInfo info_;
    const std::string name_;
    const uint64_t seed_;
    const FailureFiles files_;
};

} // namespace judge
