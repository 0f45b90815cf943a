// story.h: explains a failed run in a few numbered steps, as a teacher would on
// a whiteboard. Failure reports and the trace viewer both show this story.
#pragma once

#include "judge/support/columns.h"
#include "trace/story_action.h"
#include "trace/story_steps.h"

#include <cstddef>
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

// Formats the story for a full report, with event numbers and debug output.
std::string FormatStory(const Story &story);

// Formats as many of the most important steps as fit in `max_lines` lines.
std::string FormatShortStory(const Story &story, size_t max_lines,
                             size_t columns = kColumns);

} // namespace judge
