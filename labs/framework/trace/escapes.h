// escapes.h: decodes the escaped keys and values in a trace.
#pragma once

#include <string>

namespace judge
{

// Reverses the \xNN escapes in a key or value of a trace.
std::string Unescaped(const std::string &text);

// Prepares text from a trace for display by decoding only the escapes that
// represent printable UTF-8 characters. Drops a character that was cut in half
// by truncation. viewer/model.js does the same for the page.
std::string Readable(const std::string &text);

} // namespace judge
