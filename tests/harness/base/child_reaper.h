// child_reaper.h: reaps orphaned processes, without taking the exit status of our own children.
//
// The judge is a subreaper. When a sandbox or a node is killed, its descendants exit and become
// the judge's zombies. They count towards the sandbox user's process limit until they are reaped.
#pragma once

#include <sys/types.h>

namespace judge
{

// Between these calls, ReapOrphans leaves the child to whoever started it.
void RegisterChild(pid_t pid);
void UnregisterChild(pid_t pid);

// Reaps unregistered children that have exited. Does not block.
void ReapOrphans();

} // namespace judge
