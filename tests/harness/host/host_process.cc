#include "harness/host/host_process.h"

#include "harness/base/options.h"
#include "harness/base/printable.h"
#include "harness/base/violation.h"
#include "harness/host/crash_diagnosis.h"
#include "harness/host/timed_read.h"

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <optional>
#include <poll.h>
#include <unistd.h>

namespace judge
{
namespace
{

using Clock = std::chrono::steady_clock;

constexpr int kPollMs = 50;
constexpr size_t kFrameMax = 8u << 20; // maximum reply size in bytes

struct Pipe {
    int read = -1, write = -1;
};

Pipe MakePipe()
{
    int ends[2];

    if (pipe2(ends, O_CLOEXEC) != 0)
        Infra("no pipe can be had");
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

// A call that uses more CPU time than this counts as slow. Most calls take
// about a millisecond.
constexpr double kSlowS = 0.2;
bool slow_seen = false;

} // namespace

HostProcess::HostProcess(const HostLimits &limits) : limits_(limits)
{
    const Options &options = TheOptions();
    std::vector<std::string> words = options.wrap;

    words.push_back(limits_.program.empty() ? options.host : limits_.program);
    words.push_back("--heap-mb=" + std::to_string(limits.heap_mb));
    words.push_back("--fill=" + std::to_string(limits.fill));
    nursery_ = Nursery::Of(words, limits.place);

    // Make a write to a dead host fail with EPIPE instead of raising SIGPIPE.
    signal(SIGPIPE, SIG_IGN);
    // Use a pipe in each direction, because a message over a socket pair costs
    // twice as much.
    Pipe calls = MakePipe(), answers = MakePipe(), out = MakePipe(),
         err = MakePipe();
    number_ = nursery_->Fork({calls.read, answers.write, out.write, err.write});
    close(calls.read);
    close(answers.write);
    close(out.write);
    close(err.write);
    calls_ = calls.write;
    answers_ = answers.read;
    out_ = out.read;
    err_ = err.read;
    // The reply pipe stays in blocking mode (see timed_read.h).
    for (int fd : {calls_, out_, err_})
        fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) | O_NONBLOCK);
}

// The host exits when its channel is closed.
HostProcess::~HostProcess()
{
    Close(&calls_);
    Close(&answers_);
    Close(&out_);
    Close(&err_);
}

// Reads all pending stdout and stderr data, up to the output limit.
void HostProcess::Gather()
{
    const size_t most = static_cast<size_t>(limits_.output_kb) * 1024;

    for (const auto &[fd, text] :
         {std::pair(&out_, &printed_), std::pair(&err_, &complained_)})
        while (*fd >= 0 && text->size() <= most && Take(fd, text))
            continue;
}

std::string HostProcess::Printed()
{
    Gather();
    return Printable(printed_ + complained_);
}

void HostProcess::ForgetPrinted()
{
    Gather();
    printed_.clear();
    complained_.clear();
}

void HostProcess::Kill(ViolationKind kind, const std::string &seen)
{
    nursery_->End();
    throw Violation{kind, "", seen};
}

// Reads once from `fd` and appends the data to `text`. Closes the descriptor at
// end of file or on error. Returns false if no data was available.
bool HostProcess::Take(int *fd, std::string *text)
{
    char buffer[16384];
    const ssize_t got = read(*fd, buffer, sizeof buffer);

    if (got > 0)
        text->append(buffer, static_cast<size_t>(got));
    else if (got == 0 || (errno != EAGAIN && errno != EINTR))
        Close(fd);
    return got > 0;
}

void HostProcess::ReadOutput(int *fd, std::string *text)
{
    Take(fd, text);
    if (printed_.size() + complained_.size() >
        static_cast<size_t>(limits_.output_kb) * 1024)
        Kill(ViolationKind::Flood,
             "the code printed more than " + std::to_string(limits_.output_kb) +
                 " KB in one test and was stopped. Is there a print "
                 "in a loop that does not end?\n" +
                 Tail(Printed(), 8));
}

void HostProcess::Watch(double *cpu_at_start)
{
    const Nursery::Usage usage = nursery_->UsageOf(number_);
    const long limit = 2L * limits_.heap_mb + 512;

    // The host can be dead while a child process keeps its channel open.
    if (usage.is_over)
        Died();
    if (usage.resident_mb > limit)
        Kill(ViolationKind::Memory,
             "the process held more than " + std::to_string(limit) +
                 " MB of memory and was stopped. Does a loop that "
                 "allocates not end, or recursion that keeps arrays?");
    if (*cpu_at_start < 0)
        *cpu_at_start = usage.cpu_s;
    if (usage.cpu_s - *cpu_at_start > CpuLimit(hangs_seen))
        Hang(std::to_string(static_cast<int>(CpuLimit(hangs_seen))) +
             " seconds of processor time");
}

void HostProcess::Hang(const std::string &time)
{
    const std::string printed = Printed();

    hangs_seen++;
    Kill(ViolationKind::Hang,
         "no answer after " + time +
             (slow_seen
                  ? ". Earlier calls were slow as well, so the code is far "
                    "too slow, even if it is right. Look for work that is "
                    "done again and again."
                  : ": the last call does not return. Look for a loop whose "
                    "condition never becomes false.") +
             (printed.empty() ? "" : "\nIt printed:\n" + Tail(printed, 12)));
}

// Handles the loss of the host. Collects its remaining output and its exit
// status, and throws the diagnosis.
void HostProcess::Died()
{
    const auto deadline = Clock::now() + std::chrono::seconds(2);

    // The output pipes normally reach end of file when the host exits. Use a
    // deadline, because a grandchild may keep them open.
    while ((out_ >= 0 || err_ >= 0) && Clock::now() < deadline) {
        pollfd fds[2] = {{out_, POLLIN, 0}, {err_, POLLIN, 0}};

        if (poll(fds, 2, 20) == 0 &&
            (!nursery_->Lives() || nursery_->UsageOf(number_).is_over))
            break;
        if (fds[0].revents != 0)
            ReadOutput(&out_, &printed_);
        if (fds[1].revents != 0)
            ReadOutput(&err_, &complained_);
    }
    std::optional<int> status;
    if (nursery_->Lives())
        status = nursery_->Wait(number_, deadline);
    if (status && !SentFromOutside(*status).empty())
        EndedFromOutside(SentFromOutside(*status));
    if (status)
        throw DiagnoseEnd(*status, printed_, complained_);
    if (nursery_->Lives())
        Kill(ViolationKind::Channel,
             "the code closed the channel to the judge and went on. "
             "Descriptors 0 to 4 belong to the host; leave them alone.");
    nursery_->Died(printed_, complained_);
}

// Writes as much of `out` as the pipe accepts, starting at offset `*sent`.
void HostProcess::Send(const std::vector<uint8_t> &out, size_t *sent)
{
    const ssize_t put = write(calls_, out.data() + *sent, out.size() - *sent);

    if (put > 0)
        *sent += static_cast<size_t>(put);
    else if (put < 0 && errno != EAGAIN && errno != EINTR)
        Died();
}

// Reads the available part of the reply. Returns true once it is complete.
bool HostProcess::Receive(std::vector<uint8_t> *in)
{
    uint8_t buffer[65536];
    const ssize_t got = ReadBriefly(answers_, buffer, sizeof buffer);
    uint32_t size;

    if (got > 0)
        in->insert(in->end(), buffer, buffer + got);
    else if (got == 0 || (errno != EAGAIN && errno != EINTR))
        Died();
    if (in->size() < sizeof size)
        return false;
    std::memcpy(&size, in->data(), sizeof size);
    if (size == 0 || size > kFrameMax)
        Kill(ViolationKind::Channel,
             "the answer on the host's channel is not an answer: "
             "its length field says " +
                 std::to_string(size) +
                 ". Only the host writes to descriptor 4.");
    if (in->size() > sizeof size + size)
        Kill(ViolationKind::Channel,
             "more came on the host's channel than the answer. Only "
             "the host writes to descriptor 4.");
    return in->size() == sizeof size + size;
}

void HostProcess::Pump(const std::vector<uint8_t> &out,
                       std::vector<uint8_t> *in)
{
    // Each poll adds at most its timeout to `waited`. Otherwise the host would
    // be blamed for time during which the judge was not scheduled.
    constexpr std::chrono::milliseconds poll_most(kPollMs);
    Clock::duration waited(0);
    auto next_watch = Clock::now() + std::chrono::milliseconds(100);
    double cpu_at_start = -1;
    size_t sent = 0;

    in->clear();
    Send(out, &sent);
    // Fast path: most replies arrive immediately, so wait briefly for the reply
    // before polling the host's output as well.
    bool whole = sent == out.size() && Receive(in);
    while (!whole) {
        const int sending = sent < out.size() ? calls_ : -1;
        pollfd fds[4] = {{answers_, POLLIN, 0},
                         {out_, POLLIN, 0},
                         {err_, POLLIN, 0},
                         {sending, POLLOUT, 0}};

        const auto begun = Clock::now();
        poll(fds, 4, kPollMs);
        waited += std::min<Clock::duration>(Clock::now() - begun, poll_most);
        if (fds[1].revents != 0)
            ReadOutput(&out_, &printed_);
        if (fds[2].revents != 0)
            ReadOutput(&err_, &complained_);
        if (fds[3].revents != 0)
            Send(out, &sent);
        if (fds[0].revents != 0)
            whole = Receive(in);
        if (whole)
            break;
        // A grandchild may keep the channel open after the sandbox has exited.
        if (fds[0].revents == 0 && !nursery_->Lives())
            Died();
        if (Clock::now() > next_watch) {
            Watch(&cpu_at_start);
            next_watch = Clock::now() + std::chrono::milliseconds(100);
        }
        const bool over = waited > std::chrono::seconds(limits_.hang_s);
        if (over && !in->empty())
            Kill(ViolationKind::Channel,
                 "an answer on the host's channel stops in its "
                 "middle. Only the host writes to descriptor 4.");
        if (over)
            Hang(std::to_string(limits_.hang_s) + " seconds");
    }
    if (cpu_at_start >= 0 && !slow_seen)
        slow_seen = nursery_->UsageOf(number_).cpu_s - cpu_at_start > kSlowS;
    in->erase(in->begin(), in->begin() + 4);
}

std::vector<uint8_t> HostProcess::Exchange(const std::vector<uint8_t> &frame)
{
    std::vector<uint8_t> out(4), in;
    const uint32_t size = static_cast<uint32_t>(frame.size());

    std::memcpy(out.data(), &size, 4);
    out.insert(out.end(), frame.begin(), frame.end());
    Pump(out, &in);
    return in;
}

} // namespace judge
