// cpu_affinity_test.cc: tests that concurrent judges are pinned to different
// cores.
#include "judge/support/format.h"
#include "runner/cpu_affinity.h"

#include <csignal>
#include <gtest/gtest.h>
#include <sched.h>
#include <string>
#include <sys/wait.h>
#include <unistd.h>
#include <vector>

namespace
{

// A child process that has called PinToOneCore and runs until it is killed.
struct PinnedChild {
    pid_t pid;
    cpu_set_t cores;
};

// Uses a unique socket name, to avoid conflicts with judges that are running at
// the same time.
PinnedChild StartPinnedChild()
{
    static const std::string name = judge::Format("test-{}", getpid());
    int fds[2];
    PinnedChild child = {};

    EXPECT_EQ(0, pipe(fds));
    child.pid = fork();
    if (child.pid == 0) {
        judge::PinToOneCore(name);
        close(fds[0]);
        cpu_set_t cores;
        sched_getaffinity(0, sizeof cores, &cores);
        if (write(fds[1], &cores, sizeof cores) == sizeof cores)
            pause();
        _exit(1);
    }
    close(fds[1]);
    EXPECT_EQ(ssize_t{sizeof child.cores},
              read(fds[0], &child.cores, sizeof child.cores));
    close(fds[0]);
    return child;
}

void KillPinnedChild(const PinnedChild &child)
{
    kill(child.pid, SIGKILL);
    waitpid(child.pid, nullptr, 0);
}

TEST(OneCore, IsDifferentForEachProcess)
{
    cpu_set_t all, taken, both;
    std::vector<PinnedChild> children;

    CPU_ZERO(&taken);
    ASSERT_EQ(0, sched_getaffinity(0, sizeof all, &all));
    for (int i = 0; i < CPU_COUNT(&all); i++) {
        children.push_back(StartPinnedChild());
        EXPECT_EQ(1, CPU_COUNT(&children.back().cores));
        CPU_AND(&both, &taken, &children.back().cores);
        EXPECT_EQ(0, CPU_COUNT(&both));
        CPU_OR(&taken, &taken, &children.back().cores);
    }
    // A judge that finds no free core may run on any core.
    const PinnedChild late = StartPinnedChild();
    EXPECT_TRUE(CPU_EQUAL(&all, &late.cores));
    KillPinnedChild(late);
    // A core becomes free again when the judge that claimed it exits.
    KillPinnedChild(children.back());
    const PinnedChild next = StartPinnedChild();
    EXPECT_TRUE(CPU_EQUAL(&children.back().cores, &next.cores));
    children.back() = next;
    for (const PinnedChild &child : children)
        KillPinnedChild(child);
}

} // namespace
