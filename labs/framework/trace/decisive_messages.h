// decisive_messages.h: selects the messages that explain a failure, without any
// knowledge of the program's protocol.
#pragma once

#include "trace/story_scope.h"

#include <set>

namespace judge
{

// Returns the "lose" and "copy" events, and the "send" events of delayed
// messages. Only the last few are returned. For a shrunk run, that is usually
// all of them, because it has only the faults that are needed for the failure.
std::set<size_t> NetworkFaults(const StoryScope &scope);

// Returns the "recv" events that help to explain the failure. They cover
// duplicated messages, delayed messages, the first message that overtook each
// delayed one, and the messages that determined an incorrect get result.
std::set<size_t> DecisiveDeliveries(const StoryScope &scope);

} // namespace judge
