// child_reaper.h: reaps orphaned processes without consuming the exit status of
// the judge's own children.
//
// The judge is a subreaper. When a sandbox or a node is killed, its descendants
// exit and become zombie children of the judge. They count towards the sandbox
// user's process limit until they are reaped.
#pragma once

#include <sys/types.h>

namespace judge
{

// Registers a child so that ReapOrphans skips it. The code that started the
// child must wait for it.
void RegisterChild(pid_t pid);
void UnregisterChild(pid_t pid);

// Reaps unregistered children that have exited. Does not block.
void ReapOrphans();

} // namespace judge
