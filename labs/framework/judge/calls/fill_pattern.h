// fill_pattern.h: the bytes that fill uninitialised memory.
#pragma once

#include <string>

namespace judge
{

// Get and set the byte that fills newly allocated memory in the hosts that run
// cluster nodes.
unsigned NodeHostFill();
void SetNodeHostFill(unsigned fill);

// Returns a line that explains the first number in `text` that matches a fill
// pattern of new heap blocks or local variables, or "" if no number does.
std::string ExplainFillPattern(const std::string &text);

} // namespace judge
