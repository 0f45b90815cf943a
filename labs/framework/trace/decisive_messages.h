// decisive_messages.h: selects the messages that explain a failure, without any
// knowledge of the program's protocol.
#pragma once

#include "trace/story_scope.h"

namespace judge
{

// Sets the scope's network faults, and adds the handlers of the messages that
// explain the failure. Does nothing for the kit's protocols, whose stories
// explain a failure in terms of the replies.
void AddDecisiveMessages(StoryScope *scope);

} // namespace judge
