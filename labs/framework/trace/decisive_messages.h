// decisive_messages.h: selects the messages that explain a failure, without any
// knowledge of the program's protocol.
#pragma once

#include "trace/story_scope.h"

#include <set>

namespace judge
{

// Returns "lose" and "copy" events, and the "send" events of delayed messages.
// A shrunk run has only the few faults that its failure depends on. Of any
// other run, only the last few are returned.
std::set<size_t> NetworkFaults(const StoryScope &scope);

// Returns the "recv" events of duplicated and delayed messages, of those that
// overtook them, and of those that determined the result of a wrong get.
std::set<size_t> DecisiveDeliveries(const StoryScope &scope);

} // namespace judge
