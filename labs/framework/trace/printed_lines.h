// printed_lines.h: extracts the output of printf from a trace.
#pragma once

#include <string>

namespace judge
{

// Returns lines such as "node 2 prints: hello", escaped for a terminal.
// `events` contains complete lines of a trace.
std::string PrintedLines(const std::string &events);

} // namespace judge
