// printable.h: makes untrusted output safe to show in a terminal.
#pragma once

#include <string>

namespace judge
{

// Escapes control characters and invalid UTF-8 as \xNN. Newlines and tabs are
// kept.
std::string Printable(const std::string &text);

// Returns at most `size` bytes of `text`, without splitting a character.
std::string Utf8Prefix(const std::string &text, size_t size);

// Returns the last `lines` lines, with a marker if earlier text was omitted.
std::string Tail(const std::string &text, int lines);

} // namespace judge
