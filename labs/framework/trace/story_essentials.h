// story_essentials.h: selects the steps that a shortened story must keep.
#pragma once

#include "trace/story_steps.h"

#include <vector>

namespace judge
{

// Sets StoryStep::is_essential for the wrong step, the last step, the handlers
// in StoryScope::essential and the faults that the violation depends on.
void MarkEssentialSteps(const StoryScope &scope, std::vector<StoryStep> *steps);

} // namespace judge
