// regex.h: what a regular expression finds in a text.
#pragma once

#include <string>
#include <vector>

namespace judge
{

// What the first match of a POSIX extended regular expression is in a text, and then
// its groups, those that took no part as ""; nothing if there is no match.
// std::regex would cost a compiler three seconds in every file that has one.
std::vector<std::string> Match(const std::string &text, const char *expression);

} // namespace judge
