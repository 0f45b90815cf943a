// columns.h: pads and wraps text for a 100-column terminal.
#pragma once

#include <cstddef>
#include <string>

namespace judge
{

constexpr size_t kColumns = 100;
constexpr size_t kActorColumns = 10; // width of a timeline's actor column

// Returns the width of the user's terminal, limited to between 80 and kColumns.
// Returns kColumns if there is no terminal.
size_t TerminalColumns();

// Returns the display width of a UTF-8 string, counting one column per code
// point.
size_t Width(const std::string &text);

// Right- or left-align `text` by padding it with spaces to `width` columns.
// Wider text is returned unchanged.
std::string Right(const std::string &text, size_t width);
std::string Left(const std::string &text, size_t width);

// Truncates `text` to `width` columns, the last three of which become dots.
std::string Shortened(const std::string &text, size_t width);

// Returns the number of terminal lines that `text` takes, after wrapping.
size_t ScreenLines(const std::string &text, size_t columns = kColumns);

// Wraps `text` as a paragraph that starts with the prefix `first`. Continuation
// lines are indented by the width of the prefix.
std::string Paragraph(const std::string &first, std::string text,
                      size_t columns = kColumns);

// Further shortens each truncated key or value (trace/schema.md) in `text`.
std::string Abbreviated(std::string text);

} // namespace judge
