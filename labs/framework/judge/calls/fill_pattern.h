// fill_pattern.h: recognises values that were read from uninitialised memory.
#pragma once

#include <string>

namespace judge
{

// Returns a line that explains the first number in `text` that matches a fill
// pattern of new heap blocks or local variables, or "" if no number does.
std::string ExplainFillPattern(const std::string &text);

} // namespace judge
