// null_calls.h: checks that student functions reject NULL pointers.
#pragma once

#include "judge/api/graded_test.h"

#include <nlohmann/json.hpp>
#include <vector>

namespace judge
{

// A call with a NULL argument. It must return DYN_EINVAL or DYN_ERANGE, or 0 if
// the function returns a count.
struct NullCall {
    const char *text, *function;
    nlohmann::json arguments;
    bool count;
    bool real = false; // the count is a floating-point number
};

void ExpectNullsRefused(Trial &t, const std::vector<NullCall> &calls);

} // namespace judge
