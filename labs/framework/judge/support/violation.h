// violation.h: the exceptions that end a test: Violation if the code under test
// broke a rule, and InfraError if the judge could not run the test.
#pragma once

#include "judge/support/format.h"
#include "judge/support/harm.h"

#include <cerrno>
#include <cstring>
#include <optional>
#include <stdexcept>
#include <string>

namespace judge
{

enum class ViolationKind {
    Expectation, // one of the test's own assertions failed
    Crash,
    Sanitizer,
    Leak,
    Hang,
    Exit,
    Flood,     // too much output
    Memory,    // too much memory
    Channel,   // interference with the channel between the host and the judge
    Forbidden, // a forbidden system call
    Nondeterminism,
};

// Returns the name used in results and traces.
inline const char *KindName(ViolationKind kind)
{
    constexpr const char *kNames[] = {
        "expectation", "crash",     "sanitizer",     "leak",
        "hang",        "exit",      "flood",         "memory",
        "channel",     "forbidden", "nondeterminism"};

    return kNames[static_cast<int>(kind)];
}

// Describes where student code returned DYN_ETODO. Unknown fields are empty.
struct Unimplemented {
    std::string function = {}; // may be a caller of the actual stub
    std::string file = {};
    // set if a program's open function returned DYN_ETODO
    std::string program = {};
};

struct Violation {
    ViolationKind kind = ViolationKind::Expectation;
    std::string expected; // empty if `seen` is self-explanatory
    std::string seen;
    // Set if the violation is due to a function that is not implemented yet.
    std::optional<Unimplemented> unimplemented = {};
    // The location of a sanitizer error, such as "take at coordinator.c:737".
    std::string site = {};
    Harm harm = Harm::None;
    // The rule of the monitor that stopped the run, if one did.
    std::string rule = {};
    // Set if the violation sums up a long run. No single call is at fault, so
    // the run is neither repeated for the report nor offered for debugging.
    bool is_summary = false;
    bool is_minor = false; // see judge/calls/minor_errors.h
};

// The party responsible for a test that did not pass.
enum class Fault {
    Student,
    External, // a host was killed externally, or lacked the resources to start
    Kit,      // any other infrastructure error
};

// Returns the name used in results.
inline const char *FaultName(Fault fault)
{
    constexpr const char *kNames[] = {"student", "external", "kit"};

    return kNames[static_cast<int>(fault)];
}

// The judge could not run the test, for example because it cannot fork or read
// a file. This is not reported as a failure of the student's code.
struct InfraError : std::runtime_error {
    explicit InfraError(const std::string &message, Fault cause = Fault::Kit)
        : std::runtime_error(message), fault(cause)
    {
    }

    Fault fault;
};

// Throws an InfraError with the description of errno appended to `what`.
[[noreturn]] inline void Infra(const std::string &what)
{
    const int error = errno;
    const char *advice = error == EAGAIN || error == ENOMEM
                             ? "; this machine is short of processes or "
                               "memory, so try again with JOBS=1"
                             : "";

    throw InfraError(what + ": " + std::strerror(error) + advice);
}

} // namespace judge
