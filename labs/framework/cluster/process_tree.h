// process_tree.h: inspects a process and its descendants through /proc.
#pragma once

#include <sys/types.h>
#include <vector>

namespace judge
{

// Returns `root` and its descendants, with children before their parents.
// Zombies are omitted.
std::vector<pid_t> ProcessTree(pid_t root);

// Returns the total CPU time used by the processes in ProcessTree(root).
double ProcessTreeCpuSeconds(pid_t root);

// Returns the state letter from /proc/PID/stat, or 0 if there is no such
// process.
char ProcessState(pid_t pid);

} // namespace judge
