// story.h: explains a failed run in a few numbered steps, as a teacher would on
// a whiteboard. Failure reports and the trace viewer both show this story.
#pragma once

#include "trace/story_action.h"
#include "trace/story_steps.h"

#include <string>
#include <vector>

namespace judge
{

struct Story {
    std::string rule;
    std::string sentence; // the violation, in terms of the steps
    std::string setting;  // such as "4 nodes, N=3, R=2, W=2, key x"
    std::vector<StoryStep> steps;
    std::optional<StoryAction> action = {};
};

// Returns the story of the first violation, or an empty story if there is none.
// `links` must come from LinkTraceWithRoles.
Story BuildStory(const Trace &trace, const TraceLinks &links);

} // namespace judge
