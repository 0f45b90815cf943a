// crash_diagnosis.h: turns the exit status and output of a dead host into a
// diagnosis for the student.
#pragma once

#include "judge/support/violation.h"

#include <string>
#include <vector>

namespace judge
{

// Prefixes of the lines that the sandbox (grader/sandbox/confine) writes to
// standard error, which is its only channel to the judge.
constexpr char kSandboxPrefix[] = "confine: ";
constexpr char kSandboxCannotRun[] = "confine: cannot run ";
constexpr char kSandboxLimit[] = "confine: stopped ";
constexpr char kSandboxMemoryLimit[] = "confine: stopped at more than ";

// Explains why a host exited. `status` comes from waitpid. `out` and `err` are
// the host's stdout and stderr, which are untrusted because student code can
// forge them.
Violation DiagnoseExit(int status, const std::string &out,
                       const std::string &err);

// Formats the student's frames in the stack trace that a host printed to `err`
// after HOST_STACK_SIGNAL. Returns "" if there is no such trace.
std::string DescribeStoppedStack(const std::string &err);

// Describes the signal that killed a process, if the signal must have come from
// another process or the OOM killer. Returns an empty string if student code
// could have raised the signal.
std::string ExternalSignal(int status);

// Throws an InfraError with Fault::External. The grader retries such a test,
// and blames the student's code only if the error keeps recurring.
[[noreturn]] void ThrowKilledExternally(const std::string &how);

// Returns true if a process exited without sending anything because the host or
// its sandbox could not be started. Such a failure is not the student's fault.
bool FailedToStart(int status, const std::string &err);

struct SourceFrame {
    std::string function, place; // such as "ring_join" and "ring.c:120"
    bool is_provided = false; // in a finished file that comes with the starter

    std::string Text() const
    {
        return function + " at " + place;
    }
    bool operator==(const SourceFrame &other) const
    {
        return Text() == other.Text();
    }
};

// Like Symbolize, but returns only the frames outside the kit's own code.
std::vector<SourceFrame> SourceFrames(const std::vector<std::string> &offsets);

// Converts offsets in the host executable to locations such as "ring_join at
// ring.c:120". Returns an empty list while the symbolizer is disabled, which
// saves time on failures that will not be reported.
std::vector<std::string> Symbolize(const std::vector<std::string> &offsets);

void EnableSymbolizer(bool on);

} // namespace judge
