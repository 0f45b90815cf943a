// story_action.h: chooses the action whose source line a failure report shows.
#pragma once

#include "judge/support/format.h"
#include "trace/story_steps.h"

#include <optional>
#include <string>
#include <vector>

namespace judge
{

// A handler call, and optionally one of its effects.
struct StoryAction {
    uint64_t node = 0;
    uint64_t handler = 0; // the number of the event that started the handler
    size_t step = 0;      // the step that shows the action, or 0 if none does
    std::string handler_text = {}; // such as: handled "stored"
    int effect_kind = 0;     // an enum effect_kind, or 0 if there is no effect
    size_t effect_index = 0; // among the handler's effects of that kind
    std::string effect_text = {}; // such as: sent "store"

    // Returns the start of a sentence about the action.
    std::string Subject() const
    {
        return Format("{}{} ",
                      step == 0 ? "Node " : Format("In step {}, node ", step),
                      node);
    }
};

// Returns the action that broke the rule. If that is unknown, returns the
// action that failed a check in a single-node test. Returns nullopt if neither
// can be identified from the trace.
std::optional<StoryAction> ActionToLocate(const StoryScope &scope,
                                          const std::vector<StoryStep> &steps);

} // namespace judge
