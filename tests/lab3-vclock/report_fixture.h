// report_fixture.h: keeps the reports about large numbers and collections
// short.
#pragma once

#include "judge/api/graded_test.h"

#include <string>
#include <vector>

namespace judge
{

// Formats a number. A large one is shown relative to a nearby power of two, as
// in "2^63+5".
std::string ShowNumber(uint64_t number);

// Fails the test because two collections of formatted items differ. The report
// names the missing and the extra items.
[[noreturn]] void FailWithDifference(Trial &t, const std::string &what,
                                     const char *noun,
                                     const std::vector<std::string> &expected,
                                     const std::vector<std::string> &seen);

} // namespace judge
