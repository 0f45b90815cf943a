// message_roles.h: tells apart messages that look alike, such as a put's
// "merge", its retransmission and a handoff of the same versions.
#pragma once

#include "trace/causality.h"

namespace judge
{

// Like LinkTrace, but also sets `task` and the later members of EventLink,
// which are used in event descriptions (event_text.h). Also sets the keys of
// background writes.
TraceLinks LinkTraceWithRoles(const Trace &trace);

} // namespace judge
