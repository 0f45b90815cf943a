#include "cluster/process_tree.h"

#include "judge/support/format.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>
#include <unistd.h>

namespace judge
{
namespace
{

struct Process {
    pid_t parent = 0;
    char state = 0;
    unsigned long user = 0, system = 0; // CPU time in clock ticks
};

bool Read(pid_t pid, Process *process)
{
    std::string line;
    std::getline(std::ifstream(Format("/proc/{}/stat", pid)), line);
    // The command name may contain any character, including ')'.
    const size_t end = line.rfind(')');

    return end != std::string::npos &&
           std::sscanf(line.c_str() + end + 1,
                       " %c %d %*d %*d %*d %*d %*u %*u %*u %*u %*u %lu %lu",
                       &process->state, &process->parent, &process->user,
                       &process->system) == 4;
}

bool IsAlive(const Process &process)
{
    return process.state != 'Z' && process.state != 'X';
}

} // namespace

char ProcessState(pid_t pid)
{
    Process process;

    return Read(pid, &process) ? process.state : 0;
}

std::vector<pid_t> ProcessTree(pid_t root)
{
    std::multimap<pid_t, pid_t> children;
    std::vector<pid_t> tree;
    std::error_code ignored;
    Process process;

    for (const auto &entry :
         std::filesystem::directory_iterator("/proc", ignored)) {
        const pid_t pid = std::atoi(entry.path().filename().c_str());

        if (pid > 0 && Read(pid, &process) && IsAlive(process))
            children.emplace(process.parent, pid);
    }
    if (Read(root, &process) && IsAlive(process))
        tree.push_back(root);
    for (size_t i = 0; i < tree.size(); i++) {
        const auto [first, last] = children.equal_range(tree[i]);

        for (auto at = first; at != last; ++at)
            tree.push_back(at->second);
    }
    std::ranges::reverse(tree);
    return tree;
}

double ProcessTreeCpuSeconds(pid_t root)
{
    unsigned long ticks = 0;
    Process process;

    for (const pid_t pid : ProcessTree(root))
        if (Read(pid, &process))
            ticks += process.user + process.system;
    return static_cast<double>(ticks) /
           static_cast<double>(sysconf(_SC_CLK_TCK));
}

} // namespace judge
