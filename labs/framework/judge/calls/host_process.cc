#include "judge/calls/host_process.h"

#include "host/markers.h"
#include "judge/calls/allocation_stacks.h"
#include "judge/calls/crash_diagnosis.h"
#include "judge/calls/hang_replay.h"
#include "judge/calls/minor_errors.h"
#include "judge/support/options.h"
#include "judge/support/printable.h"
#include "judge/support/violation.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <msgpuck.h>
#include <optional>
#include <poll.h>
#include <unistd.h>

namespace judge
{
namespace
{

using Clock = std::chrono::steady_clock;

constexpr int kPollMs = 50, kFastPathMs = 5;
// The maximum size of a reply, in bytes. It must hold the largest list of
// effects that a handler may record (labs/framework/env/effects.h).
constexpr size_t kFrameMax = 36u << 20;

struct Pipe {
    int read = -1, write = -1;
};

Pipe MakePipe()
{
    int ends[2];

    if (pipe2(ends, O_CLOEXEC) != 0)
        Infra("cannot create a pipe");
    return {ends[0], ends[1]};
}

void Close(int *fd)
{
    if (*fd >= 0)
        close(*fd);
    *fd = -1;
}

// Returns the CPU time limit for one call, in seconds. Code that hangs in one
// test usually hangs in many, so the limit is lowered after two hangs. The
// initial limit is generous because correct code has needed 3 seconds on a
// slow, busy machine.
double CpuLimit(int hangs)
{
    return hangs < 2 ? 6 : 2;
}

int hangs_seen = 0;
std::string last_timeout; // the limit that the latest hang exceeded

// Returns the amount of output, in megabytes, after which a call is assumed to
// be in an infinite loop. A loop that prints short lines reaches the CPU time
// limit first. Once the code has shown such a loop, later calls are stopped
// much sooner.
size_t EndlessOutputMb(bool loop_seen)
{
    return loop_seen ? 4 : 512;
}

bool flood_seen = false;

// A call that uses more CPU time than this counts as slow. Most calls take
// about a millisecond.
constexpr double kSlowS = 0.2;
double slowest_call_s = 0; // among the calls that returned

} // namespace

HostProcess::HostProcess(const HostLimits &limits) : limits_(limits)
{
    const Options &options = TheOptions();
    std::vector<std::string> argv = options.wrap;

    argv.push_back(limits_.program.empty() ? options.host : limits_.program);
    argv.push_back(Format("--heap-mb={}", limits.heap_mb));
    argv.push_back(Format("--fill={}", limits.fill));
    server_ = ForkServer::Get(argv, limits.place);

    // Make a write to a dead host fail with EPIPE instead of raising SIGPIPE.
    signal(SIGPIPE, SIG_IGN);
    // Use a pipe in each direction, because a message over a socket pair costs
    // twice as much.
    Pipe calls = MakePipe(), replies = MakePipe(), out = MakePipe(),
         err = MakePipe();
    index_ = server_->Fork({calls.read, replies.write, out.write, err.write});
    close(calls.read);
    close(replies.write);
    close(out.write);
    close(err.write);
    calls_ = calls.write;
    replies_ = replies.read;
    out_ = out.read;
    err_ = err.read;
    for (int fd : {calls_, replies_, out_, err_})
        fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) | O_NONBLOCK);
}

// The host exits when its channel is closed.
HostProcess::~HostProcess()
{
    Close(&calls_);
    Close(&replies_);
    Close(&out_);
    Close(&err_);
}

// Reads all pending stdout and stderr data. The number of reads is bounded,
// because a hostile host could keep printing between calls.
void HostProcess::DrainOutput()
{
    constexpr int kMaxReads = 64;

    for (const auto &[fd, text] :
         {std::pair(&out_, &stdout_), std::pair(&err_, &stderr_)})
        for (int i = 0; i < kMaxReads && *fd >= 0 && ReadOutput(fd, text); i++)
            continue;
}

std::string HostProcess::Printed()
{
    DrainOutput();
    return Printable(stdout_ + stderr_);
}

void HostProcess::ForgetPrinted()
{
    DrainOutput();
    stdout_.clear();
    stderr_.clear();
}

void HostProcess::Kill(ViolationKind kind, const std::string &seen)
{
    server_->Kill();
    throw Violation{kind, "", seen};
}

// Reads once from `fd` and appends the data to `text`, which keeps only the
// most recent output. Closes the descriptor at end of file or on error. Returns
// false if no data was available.
bool HostProcess::ReadOutput(int *fd, std::string *text)
{
    char buffer[65536];
    const ssize_t got = read(*fd, buffer, sizeof buffer);
    // The limit must leave room for a sanitizer's report.
    const size_t kept = size_t(std::max(limits_.output_kb, 32)) * 1024;

    if (got <= 0) {
        if (got == 0 || (errno != EAGAIN && errno != EINTR))
            Close(fd);
        return false;
    }
    printed_in_call_ += static_cast<size_t>(got);
    text->append(buffer, static_cast<size_t>(got));
    if (text->size() > 2 * kept)
        text->erase(0, text->size() - kept);
    return true;
}

void HostProcess::EnforceLimits(double *cpu_at_start)
{
    const ForkServer::Usage usage = server_->UsageOf(index_);
    const long limit = 2L * limits_.heap_mb + 512;

    // The host can be dead while a child process keeps its channel open.
    if (usage.is_zombie)
        ThrowExitDiagnosis();
    if (usage.resident_mb > limit)
        Kill(ViolationKind::Memory,
             Format("the process used more than {} MB of memory and was "
                    "killed. Check for an infinite loop that allocates memory, "
                    "or for deep recursion with large arrays.",
                    limit));
    if (printed_in_call_ >> 20 >= EndlessOutputMb(flood_seen))
        ThrowFlood();
    if (*cpu_at_start < 0)
        *cpu_at_start = usage.cpu_s;
    if (HangReplay::active && !last_timeout.empty() &&
        usage.cpu_s - *cpu_at_start > kSlowS + 2 * slowest_call_s)
        ThrowHang(last_timeout);
    if (usage.cpu_s - *cpu_at_start > CpuLimit(hangs_seen))
        ThrowHang(Format("{} seconds of CPU time",
                         static_cast<int>(CpuLimit(hangs_seen))));
}

// The output pipes normally reach end of file when the host exits. The deadline
// is needed because a grandchild may keep them open.
void HostProcess::ReadOutputUntilExit(Clock::time_point deadline)
{
    while ((out_ >= 0 || err_ >= 0) && Clock::now() < deadline) {
        pollfd fds[2] = {{out_, POLLIN, 0}, {err_, POLLIN, 0}};

        if (poll(fds, 2, 20) == 0 &&
            (!server_->IsAlive() || server_->UsageOf(index_).is_zombie))
            break;
        if (fds[0].revents != 0)
            ReadOutput(&out_, &stdout_);
        if (fds[1].revents != 0)
            ReadOutput(&err_, &stderr_);
    }
    // The host may have printed its report and exited since the last poll.
    DrainOutput();
}

// Interrupts the current call, and returns the functions that it was in.
// Returns "" if the judge may not signal the host, or the host does not react.
std::string HostProcess::StopAndDescribeStack()
{
    const pid_t pid = server_->UsageOf(index_).pid;

    if (pid <= 0 || kill(pid, HOST_STACK_SIGNAL) != 0)
        return "";
    ReadOutputUntilExit(Clock::now() + std::chrono::seconds(2));
    return DescribeStoppedStack(stderr_);
}

void HostProcess::ThrowFlood()
{
    const std::string printed = Printed();
    const std::string stack = StopAndDescribeStack();

    flood_seen = true;
    last_timeout.clear(); // a replay ends at the output limit instead
    Kill(ViolationKind::Flood,
         Format(
             "the code printed more than {} MB without returning\n{}Look for "
             "an infinite loop around the statement that printed this output:\n"
             "{}",
             printed_in_call_ >> 20, stack, Tail(printed, 8)));
}

void HostProcess::ThrowHang(const std::string &time)
{
    if (printed_in_call_ >> 20 > 0)
        ThrowFlood();
    const std::string printed = Printed();

    hangs_seen++;
    last_timeout = time;
    Kill(ViolationKind::Hang,
         "no reply after " + time + "\n" + StopAndDescribeStack() +
             (slowest_call_s > kSlowS
                  ? "Earlier calls were also slow, so the code may be correct "
                    "but is far too slow. Look for work that is repeated "
                    "unnecessarily.\n"
                  : "The call did not return. Look for a loop whose condition "
                    "never becomes false.\n") +
             (printed.empty() ? "" : "Output:\n" + Tail(printed, 12)));
}

// Handles the loss of the host. Collects its remaining output and its exit
// status, and throws the diagnosis.
void HostProcess::ThrowExitDiagnosis()
{
    auto deadline = Clock::now() + std::chrono::seconds(2);

    ReadOutputUntilExit(deadline);
    // An exiting process releases its memory before it closes its descriptors.
    // If the memory is gone, wait longer for the exit status, because the fork
    // server may be slow to report it on a busy machine.
    const ForkServer::Usage usage = server_->UsageOf(index_);
    if (usage.pid == 0 || usage.resident_mb == 0)
        deadline = Clock::now() + std::chrono::seconds(limits_.hang_s);
    std::optional<int> status;
    if (server_->IsAlive())
        status = server_->Wait(index_, deadline);
    if (status && !ExternalSignal(*status).empty())
        ThrowKilledExternally(ExternalSignal(*status));
    if (status)
        throw DiagnoseExit(*status, stdout_, stderr_);
    if (server_->IsAlive())
        Kill(ViolationKind::Channel,
             "the code closed the channel to the judge and kept running. "
             "Descriptors 0 to 4 belong to the host; do not close them or "
             "use them directly.");
    server_->ThrowExitDiagnosis(stdout_, stderr_);
}

// Writes as much of `out` as the pipe accepts, starting at offset `*sent`.
void HostProcess::Send(const std::vector<uint8_t> &out, size_t *sent)
{
    const ssize_t written =
        write(calls_, out.data() + *sent, out.size() - *sent);

    if (written > 0)
        *sent += static_cast<size_t>(written);
    else if (written < 0 && errno != EAGAIN && errno != EINTR)
        ThrowExitDiagnosis();
}

// Reads the available part of the reply. Returns true once it is complete.
bool HostProcess::Receive(std::vector<uint8_t> *in)
{
    uint8_t buffer[65536];
    const ssize_t got = read(replies_, buffer, sizeof buffer);
    uint32_t size;

    if (got > 0)
        in->insert(in->end(), buffer, buffer + got);
    else if (got == 0 || (errno != EAGAIN && errno != EINTR))
        ThrowExitDiagnosis();
    if (in->size() < sizeof size)
        return false;
    std::memcpy(&size, in->data(), sizeof size);
    if (size == 0 || size > kFrameMax)
        Kill(ViolationKind::Channel,
             Format("the host sent a malformed reply: its length field is {}. "
                    "Only the host may write to descriptor 4.",
                    size));
    in->reserve(sizeof size + size);
    if (in->size() > sizeof size + size)
        Kill(ViolationKind::Channel,
             "the host sent extra data after its reply. Only the host may "
             "write to descriptor 4.");
    return in->size() == sizeof size + size;
}

void HostProcess::Pump(const std::vector<uint8_t> &out,
                       std::vector<uint8_t> *in)
{
    // Each poll adds at most its timeout to `waited`. Otherwise the host would
    // be blamed for time during which the judge was not scheduled.
    constexpr std::chrono::milliseconds max_poll(kPollMs);
    Clock::duration waited(0);
    auto next_check = Clock::now() + std::chrono::milliseconds(100);
    double cpu_at_start = -1;
    size_t sent = 0;

    in->clear();
    printed_in_call_ = 0;
    Send(out, &sent);
    // Fast path: most replies arrive immediately, so wait briefly for the reply
    // before polling the host's output as well.
    pollfd reply = {replies_, POLLIN, 0};
    bool complete =
        sent == out.size() && poll(&reply, 1, kFastPathMs) > 0 && Receive(in);
    while (!complete) {
        const int sending = sent < out.size() ? calls_ : -1;
        pollfd fds[4] = {{replies_, POLLIN, 0},
                         {out_, POLLIN, 0},
                         {err_, POLLIN, 0},
                         {sending, POLLOUT, 0}};

        const auto poll_start = Clock::now();
        poll(fds, 4, kPollMs);
        waited +=
            std::min<Clock::duration>(Clock::now() - poll_start, max_poll);
        if (fds[1].revents != 0)
            ReadOutput(&out_, &stdout_);
        if (fds[2].revents != 0)
            ReadOutput(&err_, &stderr_);
        if (fds[3].revents != 0)
            Send(out, &sent);
        if (fds[0].revents != 0)
            complete = Receive(in);
        if (complete)
            break;
        // A grandchild may keep the channel open after the sandbox has exited.
        if (fds[0].revents == 0 && !server_->IsAlive())
            ThrowExitDiagnosis();
        if (Clock::now() > next_check) {
            EnforceLimits(&cpu_at_start);
            next_check = Clock::now() + std::chrono::milliseconds(100);
        }
        const bool timed_out = waited > std::chrono::seconds(limits_.hang_s);
        if (timed_out && !in->empty())
            Kill(ViolationKind::Channel,
                 "the host sent an incomplete reply. Only the host may write "
                 "to descriptor 4.");
        if (timed_out)
            ThrowHang(Format("{} seconds", limits_.hang_s));
    }
    if (cpu_at_start >= 0)
        slowest_call_s = std::max(
            slowest_call_s, server_->UsageOf(index_).cpu_s - cpu_at_start);
    in->erase(in->begin(), in->begin() + 4);
}

std::vector<uint8_t> HostProcess::Exchange(const std::vector<uint8_t> &frame)
{
    std::vector<uint8_t> out(4 + frame.size()), in;
    const uint32_t size = static_cast<uint32_t>(frame.size());

    std::memcpy(out.data(), &size, 4);
    std::ranges::copy(frame, out.begin() + 4);
    Pump(out, &in);
    return in;
}

void HostProcess::Configure(unsigned fill)
{
    if (fill == limits_.fill && records_stacks_ == record_allocation_stacks &&
        ignores_minor_errors_ == ignore_minor_errors)
        return;
    char frame[64];
    const size_t size =
        mp_format(frame, sizeof frame, "[[%s%u%u][%s%u]]", "heap_options", fill,
                  record_allocation_stacks ? 1 : 0, "ignore_recoverable",
                  ignore_minor_errors ? 1 : 0);

    (void)Exchange({frame, frame + size});
    limits_.fill = fill;
    records_stacks_ = record_allocation_stacks;
    ignores_minor_errors_ = ignore_minor_errors;
}

} // namespace judge
