// regex.h: a small wrapper around POSIX regular expressions.
#pragma once

#include <string>
#include <vector>

namespace judge
{

// Searches `text` for a POSIX extended regular expression. Returns the first
// match followed by its capture groups, with "" for unmatched groups, or an
// empty vector if there is no match.
//
// std::regex is avoided because it adds three seconds of compile time to every
// file that uses it.
std::vector<std::string> Match(const std::string &text, const char *expression);

} // namespace judge
