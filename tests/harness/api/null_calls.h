// null_calls.h: calls with NULL pointers, which every function of the contracts refuses.
#pragma once

#include "harness/api/graded_test.h"

#include <nlohmann/json.hpp>
#include <vector>

namespace judge
{

// A call with a NULL pointer, to be refused with DYN_EINVAL or, where the result
// is a count, with 0.
struct NullCall {
    const char *text, *function;
    nlohmann::json arguments;
    bool count;
    bool real = false; // the count is a floating-point number
};

void ExpectNullsRefused(Trial &t, const std::vector<NullCall> &calls);

} // namespace judge
