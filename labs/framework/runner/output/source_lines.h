// source_lines.h: finds the lines of the student's code for a report's "Where"
// field.
//
// Once the verdict is known, the recorded calls to one node are replayed in a
// new host, which reports the call stacks of one handler (host/call_sites.h).
// The host is untrusted, so the result is only displayed. If the replay fails,
// the field is omitted.
#pragma once

#include "judge/calls/session.h"
#include "trace/story_action.h"

#include <string>
#include <vector>

namespace judge
{

// Both functions return one clause per stack frame, such as {"Node 1 replied in
// finish (a.c:9)", "called from begin (a.c:20)"}, or none if no line is known.

// Locates an action of a simulated node. `calls` is the run's recording.
std::vector<std::string> LocateAction(const StoryAction &action,
                                      const std::string &calls);

// Locates the session's last step, if that step ran a node's handler.
std::vector<std::string> LocateLastStep(const Session &session);

} // namespace judge
