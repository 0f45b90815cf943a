// compiler_warnings.h: repeats the compiler's warnings next to the verdict.
//
// The compiler prints them only when it runs, and above all of the results.
#pragma once

#include <string>

namespace judge
{

// Returns a few lines about the warnings that build-host.sh saved next to
// `host`, or an empty string if there are none.
std::string SummarizeWarnings(const std::string &host);

} // namespace judge
