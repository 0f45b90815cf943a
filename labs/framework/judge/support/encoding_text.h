// encoding_text.h: decodes the encodings that the labs' headers specify, for
// reports and traces.
//
// Each function returns nullopt if its input does not have the right structure.
// Other rules, such as the order of entries, are not checked, so that reports
// can show encodings that break them.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace judge
{

using DecodedText = std::optional<std::string>;

// Formats a clock (vclock.h) without its timestamps, as in "<1:2 3:1>".
DecodedText ClockText(std::string_view bytes);

// Formats the clock in a context (coordinator.h). The checksum is ignored.
DecodedText ContextText(std::string_view bytes);

// Formats a set encoded by siblings.h, as in "<1:2 3:1> a | <2:1> b", or by
// dvv.h, as in "(1, 2) a | (1, 3) b of <1:3>". Stores the set's values in
// *values, unless it is null.
DecodedText VersionSetText(std::string_view bytes,
                           std::vector<std::string> *values = nullptr);

// Like VersionSetText, but formats each value with `format`.
using ValueFormat = std::string (*)(std::string_view value);
DecodedText FormatVersionSet(std::string_view bytes, ValueFormat format,
                             std::vector<std::string> *values = nullptr);

// Formats a view (view.h), as in "[1 by 1: 1 joins, weight 1; 2 by 1: 1
// leaves]". Only the last `max_changes` changes are listed.
DecodedText ViewText(std::string_view bytes, size_t max_changes = 16);

// Formats the description of a subtree (merkle.h), as in "2 keys: x, y".
DecodedText SubtreeText(std::string_view bytes);

// Tries all of the encodings above.
DecodedText AnyEncodingText(std::string_view bytes);

// Formats the length and the first 64 bytes, as in "4 bytes 00000000".
std::string ShowHex(std::string_view bytes);

} // namespace judge
