// compiler_warnings.h: repeats the compiler's warnings next to the verdict.
//
// Otherwise they would appear only after a recompilation, and would scroll off
// the screen before the verdict.
#pragma once

#include <string>

namespace judge
{

// Returns a few lines about the warnings that build-host.sh saved next to
// `host`, or an empty string if there are none.
std::string SummarizeWarnings(const std::string &host);

} // namespace judge
