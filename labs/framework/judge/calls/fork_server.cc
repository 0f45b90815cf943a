#include "judge/calls/fork_server.h"

#include "judge/calls/crash_diagnosis.h"
#include "judge/calls/shell_limits.h"
#include "judge/support/child_reaper.h"
#include "judge/support/printable.h"
#include "judge/support/violation.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <dirent.h>
#include <fcntl.h>
#include <fstream>
#include <map>
#include <poll.h>
#include <sstream>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace judge
{
namespace
{

constexpr size_t kMaxStderrBytes = 64u << 10;
constexpr ForkServer::Clock::time_point kNoWait{};
// How long to wait for the sandbox to exit after its fork server has died.
constexpr auto kSandboxExitTimeout = std::chrono::seconds(5);
constexpr auto kHostExitTimeout =
    std::chrono::seconds(2); // How long to wait for killed hosts to exit.

// Executes the fork server. Runs in the child after fork, and passes on only
// the three standard descriptors and the control socket.
[[noreturn]] void ExecForkServer(pid_t judge, char *const *argv, int control,
                                 int err)
{
    const int null = open("/dev/null", O_RDWR);
    // Duplicate the descriptors to higher numbers first, because they may
    // occupy the target numbers.
    const int c = fcntl(control, F_DUPFD, 10), e = fcntl(err, F_DUPFD, 10);

    // The fork server must not outlive the judge, even if the judge is killed.
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    // Do not let the environment override the sanitizer options that are
    // compiled into the host (labs/framework/host/main.c).
    for (const char *name : {"ASAN_OPTIONS", "UBSAN_OPTIONS", "LSAN_OPTIONS"})
        unsetenv(name);
    if (getppid() != judge)
        _exit(125);
    signal(SIGPIPE, SIG_DFL);
    if (null >= 0 && c >= 0 && e >= 0 && dup2(null, 0) == 0 &&
        dup2(null, 1) == 1 && dup2(e, 2) == 2 && dup2(c, 3) == 3) {
        syscall(SYS_close_range, 4u, ~0u, 0u);
        execvp(argv[0], argv);
    }
    const char text[] = "judge: cannot execute the host\n";
    ssize_t written = write(2, text, sizeof text - 1);
    (void)written;
    _exit(125);
}

struct Process {
    pid_t parent;
    char state;
    unsigned long user, system; // CPU time in clock ticks
    long pages;
};

std::map<pid_t, Process> AllProcesses()
{
    std::map<pid_t, Process> processes;
    DIR *directory = opendir("/proc");

    if (directory == nullptr)
        return processes;
    while (const dirent *entry = readdir(directory)) {
        const pid_t pid = std::atoi(entry->d_name);
        std::string line;

        if (pid <= 0 ||
            !std::getline(std::ifstream(Format("/proc/{}/stat", pid)), line))
            continue;
        const size_t end = line.rfind(')');
        Process p;
        if (end != std::string::npos &&
            std::sscanf(line.c_str() + end + 1,
                        " %c %d %*d %*d %*d %*d %*u %*u %*u %*u %*u %lu %lu "
                        "%*d %*d %*d %*d %*d %*d %*u %*u %ld",
                        &p.state, &p.parent, &p.user, &p.system, &p.pages) == 5)
            processes[pid] = p;
    }
    closedir(directory);
    return processes;
}

bool Descends(const std::map<pid_t, Process> &processes, pid_t pid, pid_t root)
{
    for (int depth = 0; depth < 64 && pid != root && pid > 1; depth++) {
        const auto process = processes.find(pid);

        pid = process == processes.end() ? 0 : process->second.parent;
    }
    return pid == root;
}

// Returns the PIDs of a process in each PID namespace, from the judge's
// namespace to the innermost one.
std::vector<pid_t> NamespacePids(pid_t pid)
{
    std::ifstream status(Format("/proc/{}/status", pid));
    std::vector<pid_t> pids;
    std::string line;

    while (std::getline(status, line))
        if (line.starts_with("NSpid:")) {
            std::istringstream words(line.substr(6));

            for (pid_t number; words >> number;)
                pids.push_back(number);
        }
    return pids;
}

// All fork servers, keyed by command line and HostLimits::place.
std::map<std::pair<std::vector<std::string>, unsigned>,
         std::shared_ptr<ForkServer>>
    fork_servers;

int MillisecondsUntil(ForkServer::Clock::time_point until)
{
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(
        until - ForkServer::Clock::now());

    return static_cast<int>(std::max<long long>(0, left.count()));
}

// Throws the appropriate error after the fork server has repeatedly failed to
// fork a host. The server's errno is untrusted, so the judge also tries to
// fork. If that succeeds, either the server's report is false or the server's
// user has reached the process limit.
[[noreturn]] void ThrowForkFailure()
{
    const pid_t pid = fork();

    if (pid == 0)
        _exit(0);
    if (pid < 0)
        Infra("cannot start a process");
    while (waitpid(pid, nullptr, 0) < 0 && errno == EINTR)
        continue;
    ThrowKilledExternally("the fork server could not fork it, although the "
                          "judge can still start processes");
}

} // namespace

std::shared_ptr<ForkServer>
ForkServer::Get(const std::vector<std::string> &argv, unsigned place)
{
    std::shared_ptr<ForkServer> &server = fork_servers[{argv, place}];

    // A forked child of the judge needs its own server, because it must not
    // share the control socket with its parent.
    if (server == nullptr || server->judge_ != getpid() || !server->IsAlive())
        server = std::make_shared<ForkServer>(argv);
    return server;
}

ForkServer::ForkServer(const std::vector<std::string> &argv) : judge_(getpid())
{
    std::vector<std::string> words = argv;
    std::vector<char *> pointers;
    int sockets[2], err[2];

    NormalizeShellLimits();
    for (std::string &word : words)
        pointers.push_back(word.data());
    pointers.push_back(nullptr);
    signal(SIGPIPE, SIG_IGN);
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sockets) != 0)
        Infra("cannot create a socket");
    if (pipe2(err, O_CLOEXEC | O_NONBLOCK) != 0) {
        const int error = errno;

        close(sockets[0]);
        close(sockets[1]);
        errno = error;
        Infra("cannot create a pipe");
    }
    pid_ = fork();
    if (pid_ == 0)
        ExecForkServer(judge_, pointers.data(), sockets[1], err[1]);
    const int error = errno;
    close(sockets[1]);
    close(err[1]);
    control_ = sockets[0];
    err_ = err[0];
    if (pid_ < 0) {
        close(control_);
        close(err_);
        errno = error;
        Infra("cannot start a process");
    }
    RegisterChild(pid_);
}

ForkServer::~ForkServer()
{
    if (judge_ == getpid())
        Kill();
    close(control_);
    close(err_);
}

void ForkServer::Kill()
{
    if (pid_ <= 0)
        return;
    killed_ = !HasExited();
    kill(pid_, SIGKILL);
    while (waitpid(pid_, &status_, 0) < 0 && errno == EINTR)
        continue;
    UnregisterChild(pid_);
    pid_ = -1;
    ReapOrphans();
}

void ForkServer::KillServers()
{
    for (const auto &[key, server] : fork_servers)
        if (server->judge_ == getpid())
            server->Kill();
}

void ForkServer::KillAll()
{
    const auto deadline = Clock::now() + kHostExitTimeout;
    pid_t exited = 0;

    KillServers();
    // The kernel kills the hosts when their fork server exits, but it does so
    // asynchronously, so wait for them here.
    while (exited >= 0 && Clock::now() < deadline) {
        exited = waitpid(-1, nullptr, WNOHANG);
        if (exited == 0)
            usleep(1000);
    }
}

bool ForkServer::HasExited() const
{
    siginfo_t exited = {};

    return pid_ <= 0 || (waitid(P_PID, static_cast<id_t>(pid_), &exited,
                                WEXITED | WNOHANG | WNOWAIT) == 0 &&
                         exited.si_pid == pid_);
}

bool ForkServer::IsAlive() const
{
    return !closed_ && !HasExited();
}

size_t ForkServer::Fork(const std::array<int, 4> &fds)
{
    char kind = 'F';
    alignas(cmsghdr) char ancillary[CMSG_SPACE(sizeof fds)] = {};
    iovec part = {&kind, 1};
    msghdr message = {};

    // Drain the pending replies first. Otherwise the fork server could block on
    // a full socket buffer.
    while (fork_replies_.size() < forks_requested_ && ReadReply(kNoWait))
        continue;
    message.msg_iov = &part;
    message.msg_iovlen = 1;
    message.msg_control = ancillary;
    message.msg_controllen = sizeof ancillary;
    cmsghdr *head = CMSG_FIRSTHDR(&message);
    head->cmsg_level = SOL_SOCKET;
    head->cmsg_type = SCM_RIGHTS;
    head->cmsg_len = CMSG_LEN(sizeof fds);
    std::memcpy(CMSG_DATA(head), fds.data(), sizeof fds);
    while (sendmsg(control_, &message, MSG_NOSIGNAL) < 0 && errno == EINTR)
        continue;
    return forks_requested_++;
}

// Returns the next reply, and records it if it belongs to a Fork request.
// Returns nothing if the deadline `until` passes or the socket is closed.
std::optional<int> ForkServer::ReadReply(Clock::time_point until)
{
    for (;;) {
        pollfd readable = {control_, POLLIN, 0};
        int value;

        const int ready = poll(&readable, 1, MillisecondsUntil(until));
        if (ready < 0 && errno == EINTR)
            continue;
        if (ready <= 0)
            return {};
        const ssize_t size = recv(control_, &value, sizeof value, MSG_DONTWAIT);
        // If the server exits with unread requests, Linux reports a reset once,
        // before the replies that are still queued.
        if (size < 0 && errno == ECONNRESET)
            continue;
        if (size != sizeof value) {
            closed_ = true;
            return {};
        }
        // The sandbox (grader/sandbox/confine) first sends a 0 to report that
        // it has started.
        if (!std::exchange(started_, true) && value == 0)
            continue;
        if (fork_replies_.size() < forks_requested_)
            fork_replies_.push_back(value);
        return value;
    }
}

std::optional<int> ForkServer::PidOf(size_t host, Clock::time_point until)
{
    while (fork_replies_.size() <= host)
        if (!ReadReply(until))
            return {};
    return fork_replies_[host];
}

std::optional<int> ForkServer::Wait(size_t host, Clock::time_point until)
{
    const std::optional<int> pid = PidOf(host, until);
    char request[1 + sizeof(int)] = {'W'};

    if (!pid || (forks_requested_ > 0 && !PidOf(forks_requested_ - 1, until)))
        return {};
    if (*pid <= 0)
        ThrowForkFailure();
    std::memcpy(request + 1, &*pid, sizeof *pid);
    if (send(control_, request, sizeof request, MSG_NOSIGNAL) < 0)
        return {};
    const std::optional<int> status = ReadReply(until);
    if (!status)
        return {};
    if (*status < 0)
        throw Violation{
            ViolationKind::Channel, "",
            "a host process has disappeared, and its exit status is unknown. "
            "Student code must not start or terminate processes.\n"};
    return status;
}

ForkServer::Usage ForkServer::UsageOf(size_t host)
{
    const std::map<pid_t, Process> processes = AllProcesses();
    const std::optional<int> inner = PidOf(host, kNoWait);
    pid_t root = pid_;
    Usage usage;
    size_t deepest = 0;

    DrainStderr();
    // The fork server reports the host's PID in the server's namespace, so
    // search for the matching process. If none matches, measure the usage of
    // the server and all its descendants instead.
    for (const auto &[pid, process] : processes) {
        if (pid_ <= 0 || pid == pid_ || !Descends(processes, pid, pid_))
            continue;
        const std::vector<pid_t> pids = NamespacePids(pid);
        if (inner && pids.size() > deepest && pids.back() == *inner) {
            deepest = pids.size();
            root = usage.pid = pid;
            usage.is_zombie = process.state == 'Z' || process.state == 'X';
        }
    }
    for (const auto &[pid, process] : processes)
        if (root > 0 && Descends(processes, pid, root)) {
            usage.resident_mb +=
                process.pages * (sysconf(_SC_PAGESIZE) / 1024) / 1024;
            usage.cpu_s += static_cast<double>(process.user + process.system) /
                           static_cast<double>(sysconf(_SC_CLK_TCK));
        }
    return usage;
}

// Drains the stderr of the fork server and its sandbox, so that they never
// block on a full pipe.
void ForkServer::DrainStderr()
{
    char buffer[4096];
    ssize_t got;

    // Read at most one pipe buffer per call, because the output may never end.
    for (int i = 0; i < 16; i++)
        if ((got = read(err_, buffer, sizeof buffer)) <= 0)
            break;
        else if (stderr_.size() < kMaxStderrBytes)
            stderr_.append(buffer, static_cast<size_t>(got));
}

void ForkServer::ThrowExitDiagnosis(const std::string &output,
                                    std::string errors)
{
    const auto deadline = Clock::now() + kSandboxExitTimeout;

    while (fork_replies_.size() < forks_requested_ && ReadReply(kNoWait))
        continue;
    // The sandbox exits after the fork server does, and prints the reason.
    while (!HasExited() && Clock::now() < deadline) {
        DrainStderr();
        usleep(1000);
    }
    Kill();
    DrainStderr();
    errors += stderr_;
    if (!started_ && FailedToStart(status_, errors))
        throw InfraError("the host could not be started: " +
                         Tail(Printable(errors), 5));
    if (!killed_ && !errors.contains(kSandboxLimit) &&
        !ExternalSignal(status_).empty())
        ThrowKilledExternally(ExternalSignal(status_));
    // No host was forked, so none of the student's functions has run yet.
    if (fork_replies_.empty() &&
        (errors.contains(kSandboxCannotRun) ||
         errors.contains("ERROR: AddressSanitizer failed to ")))
        ThrowKilledExternally("it failed during startup (" +
                              Tail(Printable(errors), 2) + ")");
    throw DiagnoseExit(status_, output, errors);
}

} // namespace judge
