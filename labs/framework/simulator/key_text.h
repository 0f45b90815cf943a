// key_text.h: names a client's key in the text of a violation.
#pragma once

#include "simulator/trace_log.h"

namespace judge
{

// Returns "key NAME", with the name escaped as in a trace. The story of a
// failure follows the first key that its text names in this form.
inline std::string KeyText(std::string_view key)
{
    return "key " + TraceBytes(key);
}

} // namespace judge
