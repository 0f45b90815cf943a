// key_text.h: formats client keys for violation messages.
#pragma once

#include "simulator/trace_log.h"

namespace judge
{

// Returns "key NAME", with the name escaped as in a trace.
inline std::string KeyText(std::string_view key)
{
    return "key " + TraceBytes(key);
}

} // namespace judge
