// format.h: strings of the trace format that both writers and readers depend on.
#pragma once

namespace judge
{

// The prefix of a note that contains a line printed by student code.
constexpr char kPrints[] = "prints: ";

} // namespace judge
