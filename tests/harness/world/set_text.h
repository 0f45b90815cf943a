// set_text.h: sets of versions on a trace, in words.
#pragma once

#include "harness/base/contract.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace judge
{

// What siblings.h or dvv.h encodes: "<1:2 3:1> a | <2:1> b", or
// "(1, 2) a | (1, 3) b of <1:3>"; "none" for no bytes, and how many bytes where it
// is no such set.
std::string SetText(slice bytes);

// The same; nothing if it is no such set, is empty, or would take pages.
std::optional<std::string> SetWords(std::string_view bytes);

// The values of the versions in such a set; none if the bytes are not a set.
std::vector<std::string> SetValues(std::string_view bytes);

} // namespace judge
