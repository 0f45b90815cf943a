// escapes.h: decodes the escaped keys and values in a trace.
#pragma once

#include <string>

namespace judge
{

// Reverses the \xNN escapes in a key or value of a trace.
std::string Unescaped(const std::string &text);

// Prepares text from a trace for display, by reversing only the escapes that
// encode printable UTF-8 characters. Omits a character that truncation has
// split. viewer/model.js does the same for the page.
std::string Readable(const std::string &text);

} // namespace judge
