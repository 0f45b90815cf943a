// contract_checks.h: checks for the conventions that every student function
// must follow: error handling (err.h), encoding and decoding.
#pragma once

#include "judge/api/graded_test.h"

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// Returns the name of an error code, such as "DYN_EINVAL", for use as the
// result of a step.
std::string CodeText(int code);

// Checks that `function` set its output arguments if it succeeded.
void ExpectUntouched(Trial &t, int code, bool untouched,
                     const std::string &function);

// Like ExpectUntouched, for a function with two output arguments. `untouched`
// is the number of output arguments that were not modified.
void ExpectBothUntouched(Trial &t, int code, uint64_t untouched,
                         const std::string &function);

// Parses the host's reply [code, created] for a function that creates an
// object, and returns the code. `result` names the output argument, such as
// "*ring".
int ParseCreateReply(Trial &t, const nlohmann::json &reply,
                     const std::string &function, const std::string &result);

// The text to print before and after a number, such as {"node ", ""}.
struct Unit {
    std::string before, after;
};

// Parses the host's reply [code, number, untouched] for a function with one
// numeric result, records the result with its `unit`, and returns the code.
// *number is 0 if the function did not set its result.
int OneNumber(Trial &t, const nlohmann::json &reply,
              const std::string &function, uint64_t *number,
              const Unit &unit = {});
// Like OneNumber, for a function whose result may not exist. Returns nullopt
// for DYN_ENOENT. Any other error fails the test.
std::optional<uint64_t> OneNumberIfAny(Trial &t, const nlohmann::json &reply,
                                       const std::string &function,
                                       const Unit &unit = {});

// Checks that `seen` equals `expected`, and reports the first difference if it
// does not.
void ExpectBytes(Trial &t, const std::string &seen, const std::string &expected,
                 const std::string &what);

// A corrupt encoding, with a description such as "with a count of 1".
struct CorruptEncoding {
    std::string what, bytes;
};

// Checks that `decode` returns DYN_ECORRUPT for every entry of `damaged`, for
// every proper prefix of the valid encoding `bytes`, and for `bytes` followed
// by extra data.
void ExpectCorruptionRejected(Trial &t, const std::string &bytes,
                              const std::vector<CorruptEncoding> &damaged,
                              int (*decode)(Trial &t,
                                            const std::string &bytes));

// Applies up to three random mutations to an encoding that consists of a
// `head`-byte header and items of `each` bytes. A mutation flips a bit, deletes
// or inserts bytes, or swaps the first two items.
std::string MutateEncoding(Trial &t, std::string bytes, size_t head,
                           size_t each);
// Overwrites up to three bytes with random values.
std::string Overwritten(Trial &t, std::string bytes);

// Fails each allocation of `call` in turn, and returns once it has succeeded.
// A failed call must return DYN_ENOMEM, and `unchanged` then verifies the
// state. The test body may run several times (allocation_passes.h).
void ExpectHandlesAllocationFailures(Trial &t, const std::string &what,
                                     const std::function<int()> &call,
                                     const std::function<void()> &unchanged);

// Like ExpectHandlesAllocationFailures, for a read-only call. `result` formats
// the result of the most recent call.
//
// The call may succeed despite a failed allocation. In that case, its result
// must match what the same call returns with enough memory. No model is used
// for the comparison, so that unrelated bugs do not cost points in this test.
void ExpectQueryHandlesAllocationFailures(
    Trial &t, const std::string &what, const std::function<int()> &call,
    const std::function<void()> &unchanged,
    const std::function<std::string()> &result);

} // namespace judge
