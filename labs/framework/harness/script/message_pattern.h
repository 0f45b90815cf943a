// message_pattern.h: the words that select messages in flight, as in "drop 2nd
// store from 1 to 3". They contain no numbers that student code chooses.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace judge
{

// Returns the label of a kind in message.def, with hyphens for spaces, or
// "malformed" if there is no such kind.
std::string KindWord(int kind);
std::vector<std::string> KindWords();

std::string OrdinalWord(size_t position); // "2nd"

// `position` counts the messages of this kind on this link, starting at 1.
std::string MessageDescription(size_t position, const std::string &kind,
                               uint32_t from, uint32_t to);

} // namespace judge
