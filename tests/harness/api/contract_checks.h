// contract_checks.h: what every function of the contracts owes its caller: when it
// refuses (err.h), and when it writes or reads bytes.
#pragma once

#include "harness/api/graded_test.h"

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// "DYN_EINVAL", as an answer in the story.
std::string CodeText(int code);

// A function with results stores them if it succeeds, and only then.
void ExpectUntouched(Trial &t, int code, bool untouched,
                     const std::string &function);

// The same for a function with two results: how many of them are untouched.
void ExpectBothUntouched(Trial &t, int code, uint64_t untouched,
                         const std::string &function);

// Reads the answer [code, made, only_results] of a function that makes something and
// stores it in `result`, such as "*ring". Gives the code.
int OneThing(Trial &t, const nlohmann::json &answer,
             const std::string &function, const std::string &result,
             bool *only_results);

// Reads the answer [code, number, untouched] of a function with one result, and tells it
// with its `unit`: {"node ", ""}, {"", " us"}. Gives the code; *number is 0 where
// nothing was stored.
struct Unit {
    std::string before, after;
};
int OneNumber(Trial &t, const nlohmann::json &answer,
              const std::string &function, uint64_t *number,
              const Unit &unit = {});
// The same of a function that may have none to give: nullopt is DYN_ENOENT. Anything else
// it must not return.
std::optional<uint64_t> OneNumberIfAny(Trial &t, const nlohmann::json &answer,
                                       const std::string &function,
                                       const Unit &unit = {});

// The bytes are those of the contract.
void ExpectBytes(Trial &t, const std::string &seen, const std::string &expected,
                 const std::string &what);

// Bytes with a damage, and what it is: "whose count is 1".
struct Damage {
    std::string what, bytes;
};

// Bytes that are cut off anywhere, that others follow, and those that are given:
// `decode` must refuse each with DYN_ECORRUPT.
void ExpectDamageRefused(Trial &t, const std::string &bytes,
                         const std::vector<Damage> &damaged,
                         int (*decode)(Trial &t, const std::string &bytes));

// Up to three random changes of bytes that have `head` bytes and then items of `each`: a bit
// flipped, bytes cut out or inserted, the first two items swapped.
std::string Altered(Trial &t, std::string bytes, size_t head, size_t each);
// Up to three random bytes in place of others.
std::string Overwritten(Trial &t, std::string bytes);

// Makes a call that gives a code, and lets each of its allocations fail in turn,
// until it needs no more and succeeds. After each failure `unchanged` looks.
void FailEach(Trial &t, const std::string &what,
              const std::function<int()> &call,
              const std::function<void()> &unchanged);

// The same for a call that only asks; `result` says in words what the last one gave. A call
// may do without the memory. Then it must give what it gives with enough memory, so that
// other mistakes cost no points here.
void FailEachOfQuestion(Trial &t, const std::string &what,
                        const std::function<int()> &call,
                        const std::function<void()> &unchanged,
                        const std::function<std::string()> &result);

} // namespace judge
