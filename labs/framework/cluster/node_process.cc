#include "cluster/node_process.h"

#include "cluster/await.h"
#include "cluster/process_tree.h"
#include "cluster/workspace.h"
#include "judge/support/child_reaper.h"
#include "judge/support/json_text.h"
#include "judge/support/violation.h"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

namespace judge
{
namespace
{

constexpr size_t kLogTailBytes = 2000; // bytes of log in error messages
constexpr int kControlFd = 3; // the control channel's descriptor in the node

// Sets up the child process and execs the node, with the control channel as
// file descriptor 3. Other threads may have held locks at the time of the fork,
// so this function makes only system calls.
[[noreturn]] void ExecNode(pid_t parent, char *const *argv, int control,
                           int log)
{
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent)
        _exit(125);
    // Use a separate process group, so that Ctrl-C reaches only the parent,
    // which then stops the nodes.
    setpgid(0, 0);
    const int null = open("/dev/null", O_RDONLY);
    const int c = fcntl(control, F_DUPFD, 10), l = fcntl(log, F_DUPFD, 10),
              n = fcntl(null, F_DUPFD, 10);

    if (c >= 0 && l >= 0 && n >= 0 && dup2(n, 0) == 0 && dup2(l, 1) == 1 &&
        dup2(l, 2) == 2 && dup2(c, 3) == 3) {
        syscall(SYS_close_range, 4u, ~0u, 0u);
        execvp(argv[0], argv);
    }
    const char text[] = "cannot execute the node's program\n";
    const ssize_t written = write(2, text, sizeof text - 1);
    (void)written;
    _exit(127);
}

} // namespace

void NodeFailure::Throw() const
{
    if (fault != Fault::Student)
        throw InfraError(violation.seen, fault);
    throw Violation(violation);
}

void ReportFailureAndWait(const NodeFailure &failure)
{
    const Violation &violation = failure.violation;
    // Instantiating nlohmann::json as well would slow down the build.
    nlohmann::ordered_json report = {
        violation.kind, violation.expected, violation.seen,    failure.fault,
        nullptr,        violation.site,     violation.is_minor};

    if (const auto &where = violation.unimplemented)
        report[4] = {where->function, where->file, where->program};
    const std::string line = JsonText(report) + "\n";
    char ignored[256];

    fcntl(kControlFd, F_SETFL, 0); // switch to blocking mode
    for (size_t sent = 0; sent < line.size();) {
        const ssize_t written =
            write(kControlFd, &line[sent], line.size() - sent);

        if (written < 0 && errno != EINTR)
            break;
        sent += static_cast<size_t>(std::max<ssize_t>(written, 0));
    }
    for (ssize_t received = 1;
         received > 0 || (received < 0 && errno == EINTR);)
        received = read(kControlFd, ignored, sizeof ignored);
    _exit(1);
}

std::string DescribeExit(int status)
{
    // sigabbrev_np would need glibc 2.32.
    static const std::pair<int, const char *> names[] = {
        {SIGABRT, "ABRT"}, {SIGBUS, "BUS"},   {SIGFPE, "FPE"},
        {SIGHUP, "HUP"},   {SIGILL, "ILL"},   {SIGINT, "INT"},
        {SIGKILL, "KILL"}, {SIGPIPE, "PIPE"}, {SIGQUIT, "QUIT"},
        {SIGSEGV, "SEGV"}, {SIGSYS, "SYS"},   {SIGTERM, "TERM"},
        {SIGTRAP, "TRAP"}, {SIGXCPU, "XCPU"}, {SIGXFSZ, "XFSZ"}};

    if (!WIFSIGNALED(status))
        return Format("exited with status {}", WEXITSTATUS(status));
    for (const auto &[number, name] : names)
        if (number == WTERMSIG(status))
            return std::string("was killed by SIG") + name;
    return Format("was killed by signal {}", WTERMSIG(status));
}

NodeProcess::NodeProcess(std::vector<std::string> argv,
                         std::filesystem::path log, bool wrapped)
    : log_(std::move(log)), wrapped_(wrapped)
{
    std::vector<char *> pointers;
    int fds[2];

    argv.push_back("--control-fd=3");
    for (std::string &word : argv)
        pointers.push_back(word.data());
    pointers.push_back(nullptr);

    const int out = log_.empty()
                        ? fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0)
                        : open(log_.c_str(),
                               O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    if (out < 0)
        throw InfraError(Format("cannot open the log file {}: {}",
                                log_.string(), std::strerror(errno)));
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds) != 0) {
        close(out);
        throw InfraError(
            std::string("cannot create a control channel for a node: ") +
            std::strerror(errno));
    }
    const pid_t parent = getpid();
    pid_ = fork();
    if (pid_ == 0)
        ExecNode(parent, pointers.data(), fds[1], out);
    close(fds[1]);
    close(out);
    control_ = fds[0];
    if (pid_ < 0) {
        HangUp();
        throw InfraError(std::string("cannot fork a node process: ") +
                         std::strerror(errno));
    }
    RegisterChild(pid_);
}

NodeProcess::~NodeProcess()
{
    try {
        Kill();
    } catch (const InfraError &error) {
        std::fprintf(stderr, "judge: %s\n", error.what());
    }
    UnregisterChild(pid_);
    ReapOrphans();
}

void NodeProcess::HangUp()
{
    if (control_ >= 0)
        close(control_);
    control_ = -1;
}

void NodeProcess::HandleLine(const std::string &line)
{
    const auto report = nlohmann::ordered_json::parse(line, nullptr, false);
    unsigned id, peer, client;

    if (report.is_array() && report.size() == 7) {
        failure_ = {{report[0], report[1], report[2]}, report[3]};
        failure_->violation.site = report[5];
        failure_->violation.is_minor = report[6];
        if (const auto &where = report[4]; !where.is_null())
            failure_->violation.unimplemented =
                Unimplemented{where[0], where[1], where[2]};
        return;
    }
    if (std::sscanf(line.c_str(), "node %u peer %u client %u", &id, &peer,
                    &client) != 3 ||
        peer == 0 || peer > UINT16_MAX || client == 0 || client > UINT16_MAX)
        throw InfraError("a node reported '" + line + "' instead of its ports");
    peer_port_ = static_cast<uint16_t>(peer);
    client_port_ = static_cast<uint16_t>(client);
}

void NodeProcess::ReadControl()
{
    char buffer[4096];
    ssize_t received;

    while ((received = recv(control_, buffer, sizeof buffer, MSG_DONTWAIT)) > 0)
        unread_.append(buffer, static_cast<size_t>(received));
    for (size_t end; (end = unread_.find('\n')) != std::string::npos;) {
        const std::string line = unread_.substr(0, end);

        unread_.erase(0, end + 1);
        HandleLine(line);
    }
}

const std::optional<NodeFailure> &NodeProcess::Failure()
{
    ReadControl();
    return failure_;
}

void NodeProcess::AwaitPorts()
{
    Await("a node reports its ports", [&] {
        if (Failure())
            failure_->Throw();
        if (client_port_ == 0 && Ended())
            throw InfraError(
                log_.empty() ? "the process " + DescribeExit(*status_) +
                                   "; see the error message above"
                             : "a node did not start: " + DescribeExitAndLog());
        return client_port_ != 0;
    });
}

void NodeProcess::SendLine(const std::string &line)
{
    if (control_ >= 0 &&
        send(control_, line.data(), line.size(), MSG_NOSIGNAL | MSG_DONTWAIT) <
            0 &&
        errno != EPIPE && errno != ECONNRESET)
        throw InfraError(
            std::string("cannot write to a node's control channel: ") +
            std::strerror(errno));
}

void NodeProcess::SendPeerAddress(node_id peer, uint16_t port)
{
    SendLine(Format("peer {} 127.0.0.1 {}\n", peer, port));
}

void NodeProcess::SendClock(uint64_t now_ms)
{
    SendLine(Format("clock {}\n", now_ms));
}

std::vector<pid_t> NodeProcess::Processes() const
{
    return wrapped_ ? ProcessTree(pid_) : std::vector<pid_t>{pid_};
}

void NodeProcess::Pause()
{
    for (const pid_t pid : Processes())
        kill(pid, SIGSTOP);
    Await("a node is paused", [&] {
        for (const pid_t pid : Processes())
            if (ProcessState(pid) != 'T')
                return Ended().has_value();
        return true;
    });
}

void NodeProcess::Resume()
{
    for (const pid_t pid : Processes())
        kill(pid, SIGCONT);
    Await("a node resumes", [&] {
        for (const pid_t pid : Processes())
            if (ProcessState(pid) == 'T')
                return false;
        return true;
    });
}

// We cannot reap the descendants of a wrapper, but we must wait for them to
// exit, because they hold the ports and the store.
void NodeProcess::Kill()
{
    if (pid_ > 0 && !Ended()) {
        const std::vector<pid_t> tree = Processes();

        for (const pid_t pid : tree)
            kill(pid, SIGKILL);
        int status = 0;
        while (waitpid(pid_, &status, 0) < 0 && errno == EINTR)
            continue;
        status_ = status;
        Await("a killed node exits", [&] {
            for (const pid_t pid : tree) {
                const char state = pid == pid_ ? char{0} : ProcessState(pid);

                if (state != 0 && state != 'Z' && state != 'X')
                    return false;
            }
            return true;
        });
    }
    HangUp();
}

int NodeProcess::Stop()
{
    SendLine("stop\n");
    Await("a node stops", [&] { return Ended().has_value(); });
    HangUp();
    return *status_;
}

std::optional<int> NodeProcess::Ended()
{
    int status = 0;

    if (!status_ && waitpid(pid_, &status, WNOHANG) == pid_)
        status_ = status;
    return status_;
}

std::string NodeProcess::DescribeExitAndLog()
{
    std::ostringstream text;
    std::ifstream file(log_);
    const auto status = Ended();

    if (!status)
        text << "still running";
    else if (WIFSIGNALED(*status))
        text << "signal " << WTERMSIG(*status);
    else
        text << "status " << WEXITSTATUS(*status);
    std::string log((std::istreambuf_iterator<char>(file)), {});
    if (log.size() > kLogTailBytes)
        log.erase(0, log.size() - kLogTailBytes);
    if (!log.empty())
        text << "; output: " << log;
    if (!log_.empty())
        text << Workspace::LowSpaceAdvice();
    return text.str();
}

} // namespace judge
