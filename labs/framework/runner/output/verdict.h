// verdict.h: the result of one graded test.
#pragma once

#include "judge/support/metric.h"
#include "judge/support/violation.h"
#include "runner/output/report_fields.h"
#include "runner/output/stub_finder.h"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace judge
{

enum class Status {
    Passed,
    Failed,
    Found,    // a search found a run that violates its rule
    NotFound, // a search found no such run
    InfraError,
};

struct StatusNames {
    const char *verdict; // "verdict" in the results
    const char *kind;    // "kind" in the results, unless there is a violation
    const char *mark;    // printed before the test's name
};

inline const StatusNames &NamesOf(Status status)
{
    static constexpr StatusNames kNames[] = {{"passed", "", "ok"},
                                             {"failed", "", "FAIL"},
                                             {"found", "", "found"},
                                             {"failed", "not found", "none"},
                                             {"infra-error", "infra", "????"}};

    return kNames[static_cast<int>(status)];
}

// Returns whether a violation means that a call did not return.
inline bool IsEndless(ViolationKind kind)
{
    return kind == ViolationKind::Hang || kind == ViolationKind::Flood;
}

struct Verdict {
    std::string test; // "Suite.Name"
    Status status = Status::Passed;
    std::optional<ViolationKind> kind;  // set for Failed and Found
    Fault fault = Fault::Student;       // meaningless if Succeeded()
    std::optional<ReportFields> report; // unset for Passed and InfraError
    std::string error;                  // the message of an InfraError
    std::string cause;                  // see CauseOf in failure_report.h
    std::string site;                   // see Violation
    Harm harm = Harm::None;
    // If a monitor stopped the test, `cause` is the broken rule. The grader
    // charges each rule once.
    bool stopped_by_monitor = false, passes_without_monitors = false;
    // See judge/calls/minor_errors.h. Only grading sets the second field.
    bool stopped_by_minor_error = false, passes_without_minor_errors = false;
    bool shrinkable = false; // shrinking was skipped because of --shrink-s=0
    // The failure has only a minimal report so far; see Reporting::Deferred.
    bool report_deferred = false;
    // Set if the test failed because it reached a stub.
    std::optional<Place> unimplemented;
    uint64_t seed = 0;
    // The failed cases that came from `seed`, rather than from the standard
    // seed. The grader checks that the reference solution passes them.
    std::set<uint64_t> drawn_cases;
    long ms = 0;
    uint64_t events = 0; // simulated events, summed over all runs
    std::string remark;  // an extra line for the terminal
    bool search = false; // the test is a search, which is worth no points
    std::string awaited; // see Trial::Await
    std::vector<Metric> measures;
    // True if the failing run was very long, injected random faults or ran in
    // real time. Such runs are harder to debug than directed tests.
    bool random_run = false;
    // The test did not run, because the run stopped. Only `test` is valid.
    bool skipped = false;

    bool Hung() const
    {
        return kind && IsEndless(*kind);
    }

    bool Succeeded() const
    {
        return status == Status::Passed || status == Status::Found;
    }

    // Returns the value of "kind" in the results.
    const char *KindText() const
    {
        return kind ? KindName(*kind) : NamesOf(status).kind;
    }

    // Returns the full report or the error message, or "" if there is neither.
    std::string Message() const;

    void SetInfraError(Fault party, const std::string &text)
    {
        status = Status::InfraError;
        kind.reset();
        harm = Harm::None;
        unimplemented.reset();
        fault = party;
        error = text;
        report.reset();
        cause.clear();
        site.clear();
    }
};

// Convert a verdict to and from one line of JSON, for other judge processes.
std::string SerializeVerdict(const Verdict &verdict);
Verdict DeserializeVerdict(const std::string &line);

} // namespace judge
