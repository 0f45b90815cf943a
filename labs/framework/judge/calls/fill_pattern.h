// fill_pattern.h: the bytes that fill uninitialised memory.
#pragma once

#include <string>

namespace judge
{

// Getter and setter for the byte that node hosts use to fill new allocations.
unsigned NodeHostFill();
void SetNodeHostFill(unsigned fill);

// Searches `text` for a number that matches the fill pattern for uninitialised
// heap or stack memory. Returns a one-line explanation of the first match, or
// "" if there is none.
std::string ExplainFillPattern(const std::string &text);

} // namespace judge
