// crash_diagnosis.h: from what a dead host left behind to what a student can use.
#pragma once

#include "harness/base/violation.h"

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

// What a host's end means. `status` is waitpid's, `out` and `err` are what it
// printed, of which nothing is believed beyond what it says of itself.
Violation DiagnoseEnd(int status, const std::string &out,
                      const std::string &err);

// The signal that ended a process, if it is one that code cannot bring upon itself:
// somebody sent it, or the kernel, when memory was short. Else nothing.
std::string SentFromOutside(int status);

// Throws an InfraError with Fault::External. The grader retries such a test,
// and blames the student's code only if the error keeps recurring.
[[noreturn]] void EndedFromOutside(const std::string &how);

// Whether a process that ended before it said a word ended for our reasons: the
// program or the sandbox before it could not be started.
bool NeverStarted(int status, const std::string &err);

// "ring_join at ring.c:120" for offsets in the host's program file.
// Gives nothing while it is switched off, as for failures nobody will read.
std::vector<std::string> Symbolize(const std::vector<std::string> &offsets);

void EnableSymbolizer(bool on);

} // namespace judge
