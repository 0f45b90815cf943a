#include "kit/conformance/direct_child.h"

#include "cluster/await.h"
#include "judge/support/printable.h"
#include "judge/support/violation.h"

#include <cerrno>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

namespace judge
{
namespace
{

constexpr size_t kMaxOutput = 1 << 20; // bytes

// Runs between fork and exec, so it must use only system calls.
[[noreturn]] void ExecChild(pid_t judge, char *const *argv, int output)
{
    const int null = open("/dev/null", O_RDONLY);

    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() == judge && null >= 0 && dup2(null, 0) == 0 &&
        dup2(output, 1) == 1 && dup2(output, 2) == 2) {
        syscall(SYS_close_range, 3u, ~0u, 0u);
        execv(argv[0], argv);
    }
    _exit(125);
}

// Reads the child's output until end of file, a timeout, or the size limit.
std::string ReadAll(int from)
{
    const auto timeout =
        std::chrono::duration_cast<std::chrono::milliseconds>(kDefaultTimeout);
    std::string text;
    char buffer[4096];

    while (text.size() < kMaxOutput) {
        pollfd waiting = {from, POLLIN, 0};
        const int ready = poll(&waiting, 1, static_cast<int>(timeout.count()));

        if (ready < 0 && errno == EINTR)
            continue;
        if (ready <= 0)
            return text + "\n(timed out waiting for more output)";
        const ssize_t got = read(from, buffer, sizeof buffer);
        if (got <= 0)
            break;
        text.append(buffer, static_cast<size_t>(got));
    }
    return text;
}

std::string ChildStatusText(int status)
{
    return WIFSIGNALED(status)
               ? "signal " + std::to_string(WTERMSIG(status))
               : "status " + std::to_string(WEXITSTATUS(status));
}

} // namespace

Transcript RunDirect(const Script &script, const std::string &program,
                     uint64_t seed)
{
    std::vector<std::string> words = {program, script.Name(),
                                      std::to_string(seed)};
    std::vector<char *> argv;
    Transcript transcript;
    int ends[2], status = 0;

    for (std::string &word : words)
        argv.push_back(word.data());
    argv.push_back(nullptr);
    if (pipe2(ends, O_CLOEXEC) != 0)
        throw InfraError(std::string("cannot create a pipe: ") +
                         std::strerror(errno));
    const pid_t judge = getpid();
    const pid_t pid = fork();
    if (pid == 0)
        ExecChild(judge, argv.data(), ends[1]);
    close(ends[1]);
    const std::string output = pid > 0 ? ReadAll(ends[0]) : "";
    close(ends[0]);
    if (pid < 0)
        throw InfraError(std::string("cannot fork: ") + std::strerror(errno));
    kill(pid, SIGKILL); // in case the child is still running
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
        continue;
    try {
        return Decode(output);
    } catch (const InfraError &) {
        transcript.error = program + " exited with " + ChildStatusText(status) +
                           "; it printed: " + Tail(Printable(output), 12);
    }
    return transcript;
}

} // namespace judge
