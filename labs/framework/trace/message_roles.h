// message_roles.h: tells apart messages that look alike, such as a put's
// "merge", its retransmission and a handoff of the same versions.
#pragma once

#include "trace/causality.h"

namespace judge
{

// Like LinkTrace, but also sets the members of EventLink from `task` on, which
// the descriptions of events (event_text.h) include, and the keys of background
// writes.
TraceLinks LinkTraceWithRoles(const Trace &trace);

} // namespace judge
