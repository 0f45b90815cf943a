#include "judge/support/child_reaper.h"

#include <set>
#include <sys/wait.h>

namespace judge
{
namespace
{

// Never destroyed, because destructors of other globals unregister children.
std::set<pid_t> &registered_children = *new std::set<pid_t>;

} // namespace

void RegisterChild(pid_t pid)
{
    registered_children.insert(pid);
}

void UnregisterChild(pid_t pid)
{
    registered_children.erase(pid);
}

void ReapOrphans()
{
    siginfo_t exited = {};

    while (waitid(P_ALL, 0, &exited, WEXITED | WNOHANG | WNOWAIT) == 0 &&
           exited.si_pid > 0 && !registered_children.contains(exited.si_pid)) {
        waitpid(exited.si_pid, nullptr, 0);
        exited = {};
    }
}

} // namespace judge
