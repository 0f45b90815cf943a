// student_call.h: calls a student's function, and builds both the request for
// the host and the step of the failure report from one list of arguments.
#pragma once

#include "judge/api/graded_test.h"

#include <initializer_list>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>

namespace judge
{

struct CallArgument {
    // A number, which the report shows in decimal.
    CallArgument(uint64_t number);
    // Any other value, such as {Hex(seed), seed}.
    CallArgument(std::optional<std::string> shown, nlohmann::json sent);

    std::optional<std::string> text; // nullopt if the report omits it
    nlohmann::json value;
};

using CallArguments = std::initializer_list<CallArgument>;

// A key or a value, which the report formats with ShowValue.
CallArgument SliceArgument(const std::string &bytes);

// Requests a valid pointer for a parameter that other calls set to NULL, such
// as an output parameter. The report omits this argument.
extern const CallArgument kNotNull;

// Calls the function named at the start of `pattern`, and returns the host's
// reply, which is valid until the next call. The step's text is `pattern`, with
// each {} replaced by the next visible argument:
//
//     CallStudent(t, "ring_token(seed {}, node {}, index {})",
//                 {{Hex(seed), seed}, node, index});
//
// If the text does not follow the order of the arguments, or the host's call is
// a wrapper with another name, use Session::Call instead.
const nlohmann::json &CallStudent(Trial &t, std::string_view pattern,
                                  CallArguments arguments);

// These functions parse the reply [code] or [number], and record the value as
// the result of the last step.
int RecordCode(Trial &t, const nlohmann::json &reply);
uint64_t RecordNumber(Trial &t, const nlohmann::json &reply);

} // namespace judge
