// message_roles.h: tells apart messages that look alike, such as a put's
// "merge", its retransmission and a handoff of the same versions.
#pragma once

#include "harness/trace/causality.h"

namespace judge
{

// Fills in the members from `task` on in the links of all message events. The
// other links must be complete.
void LinkMessageRoles(const Trace &trace, TraceLinks *links);

// Formats an event's task and relation, as in "  [handoff, retransmission]".
// Returns an empty string if it has neither.
std::string RoleMark(const EventLink &link);

} // namespace judge
