// message_pattern.h: the patterns that select in-flight messages, as in "drop
// 2nd store from 1 to 3". Patterns do not depend on IDs that student code
// assigns.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace judge
{

// Returns the label of a message kind, with spaces replaced by hyphens, or
// "malformed" if the kind is unknown.
std::string KindWord(int kind);
std::vector<std::string> KindWords();

std::string OrdinalWord(size_t position); // "2nd"

// `position` is the message's 1-based index among the messages of the same kind
// on the same link.
std::string MessageDescription(size_t position, const std::string &kind,
                               uint32_t from, uint32_t to);

} // namespace judge
