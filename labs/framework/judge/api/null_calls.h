// null_calls.h: checks that student functions reject NULL pointers.
#pragma once

#include "judge/api/graded_test.h"

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace judge
{

// A call with a NULL argument. It must return DYN_EINVAL or DYN_ERANGE, or 0 if
// the function returns a count or a fraction.
struct NullCall {
    enum Result { kCode, kCount, kFraction };

    // The text for the report must start with the function's name.
    NullCall(const char *shown, nlohmann::json::initializer_list_t sent,
             Result returns = kCode);

    std::string text, function;
    nlohmann::json arguments;
    Result result;
};

void ExpectNullsRefused(Trial &t, const std::vector<NullCall> &calls);

// Calls PREFIX_close(NULL), which must not crash.
void CloseNull(Trial &t, const std::string &prefix);

} // namespace judge
