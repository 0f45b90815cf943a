// compiler_warnings.h: repeats the compiler's warnings next to the verdict.
//
// Otherwise they would appear only after a recompilation, and would scroll off
// the screen before the verdict.
#pragma once

#include <string>

namespace judge
{

struct WarningSummary {
    std::string lines; // the count, the file's path and the first few warnings
    std::string one_line; // the count and the first warning, without a newline
};

// Summarises the warnings that build-host.sh saved next to `host`. Both strings
// are empty if there are none.
WarningSummary SummarizeWarnings(const std::string &host);

} // namespace judge
