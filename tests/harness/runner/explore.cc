#include "harness/runner/explore.h"

#include "harness/base/options.h"
#include "harness/base/violation.h"
#include "harness/cases/shrink.h"

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <fcntl.h>
#include <poll.h>
#include <sstream>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

namespace judge
{
namespace
{

constexpr int kReport = 3;            // the child's descriptor
constexpr int kHangMs = 20 * 1000;    // without a line, see Patience
constexpr int kHangCpuMs = 15 * 1000; // of the processor's time
constexpr size_t kLineMost = 4 << 20; // bytes
constexpr int kShrinkAttempts = 4000;
constexpr int kShrinkSeconds = 15;

void Say(const std::string &line)
{
    size_t sent = 0;

    while (sent < line.size()) {
        const ssize_t put =
            write(kReport, line.data() + sent, line.size() - sent);

        if (put > 0)
            sent += static_cast<size_t>(put);
        else if (errno != EINTR)
            _exit(1);
    }
}

// One run: what was violated, if anything, and the choices that were taken.
std::optional<Violation> RunOnce(TrialBody body, Choices choices,
                                 KnownEnds *ends, std::vector<uint64_t> *taken,
                                 uint64_t *events)
{
    Trial trial(nullptr, std::move(choices));
    std::optional<Violation> violation;

    trial.SkipKnownEnds(ends);
    try {
        body(trial);
    } catch (const Violation &broken) {
        violation = broken;
    } catch (const DuplicateState &) {
        // Another run goes on as this one would.
    }
    *taken = trial.TheChoices().Taken();
    *events += trial.Events();
    return violation;
}

[[noreturn]] void BecomeChild(pid_t judge, std::vector<char *> &argv,
                              int report)
{
    const int null = open("/dev/null", O_RDWR);
    const int lifted = fcntl(report, F_DUPFD, 10);

    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() == judge && null >= 0 && lifted >= 0 && dup2(null, 0) == 0 &&
        dup2(null, 1) == 1 && dup2(null, 2) == 2 &&
        dup2(lifted, kReport) == kReport) {
        syscall(SYS_close_range, 4u, ~0u, 0u);
        execv(argv[0], argv.data());
    }
    _exit(125);
}

// Whether a child that says nothing will never say anything. On a busy machine a long
// case may take minutes; only the processor's time tells.
class Patience
{
  public:
    explicit Patience(pid_t pid) : pid_(pid)
    {
    }
    void Heard()
    {
        heard_ms_ = last_ms_ = CpuMs();
    }
    // Asked after kHangMs of silence.
    bool IsOver()
    {
        const double before_ms = last_ms_;

        last_ms_ = CpuMs();
        return last_ms_ - before_ms < 1 || last_ms_ - heard_ms_ > kHangCpuMs;
    }

  private:
    double CpuMs() const
    {
        clockid_t clock;
        timespec time;

        if (clock_getcpuclockid(pid_, &clock) != 0 ||
            clock_gettime(clock, &time) != 0)
            return last_ms_; // it is over
        return static_cast<double>(time.tv_sec) * 1e3 +
               static_cast<double>(time.tv_nsec) / 1e6;
    }

    const pid_t pid_;
    double heard_ms_ = 0, last_ms_ = 0;
};

// Tells a person at a terminal how far the child is, once there is something to wait for.
class Progress
{
  public:
    explicit Progress(uint64_t cases)
        : cases_(cases), on_(cases > 1 && isatty(STDERR_FILENO) != 0)
    {
    }
    Progress(const Progress &) = delete;
    Progress &operator=(const Progress &) = delete;
    ~Progress()
    {
        if (told_)
            std::fprintf(stderr, "\r%*s\r", kColumns, "");
    }
    // The child begins a run of case `number`, perhaps not the first one of it.
    void At(uint64_t number)
    {
        const auto now = Clock::now();
        const bool again = number == number_;

        number_ = number;
        if (!on_ || now < next_)
            return;
        const std::string text = again ? "run " + std::to_string(number) +
                                             " is one: making it simpler ..."
                                       : "run " + std::to_string(number) +
                                             " of at most " +
                                             std::to_string(cases_) + " ...";
        std::fprintf(stderr, "\r  %-*s", kColumns - 2, text.c_str());
        told_ = true;
        next_ = now + std::chrono::milliseconds(200);
    }

  private:
    using Clock = std::chrono::steady_clock;
    static constexpr int kColumns = 60;

    const uint64_t cases_;
    const bool on_;
    bool told_ = false;
    uint64_t number_ = UINT64_MAX;
    Clock::time_point next_ = Clock::now() + std::chrono::seconds(1);
};

// "found NUMBER SIMPLIFIED CHOICE ..."
std::optional<Found> ReadFound(const std::string &line)
{
    std::istringstream in(line);
    std::string word;
    Found found;
    uint64_t choice;

    in >> word >> found.number >> found.simplified;
    if (word != "found" || !in)
        return std::nullopt;
    while (in >> choice)
        found.choices.push_back(choice);
    return found;
}

} // namespace

std::optional<Found> ExploreDirectly(const std::string &test, uint64_t first,
                                     uint64_t cases)
{
    const Options &options = TheOptions();
    std::vector<std::string> words = {options.direct,
                                      "--explore",
                                      "--gtest_filter=" + test,
                                      "--lab=" + options.lab,
                                      "--seed=" + std::to_string(options.seed),
                                      "--first=" + std::to_string(first),
                                      "--cases=" + std::to_string(cases),
                                      "--nemesis=" + options.nemesis,
                                      "--host=none"};
    std::vector<char *> argv;
    std::optional<Found> found;
    std::optional<uint64_t> at;
    std::string text;
    int ends[2];
    bool done = false;

    if (options.direct.empty() || pipe2(ends, O_CLOEXEC) != 0)
        return std::nullopt;
    for (std::string &word : words)
        argv.push_back(word.data());
    argv.push_back(nullptr);
    const pid_t judge = getpid();
    const pid_t pid = fork();
    if (pid == 0)
        BecomeChild(judge, argv, ends[1]);
    close(ends[1]);
    Patience patience(pid);
    Progress progress(cases);
    while (pid > 0) {
        pollfd waiting = {ends[0], POLLIN, 0};
        char buffer[65536];

        const int ready = poll(&waiting, 1, kHangMs);
        if (ready < 0 && errno == EINTR)
            continue;
        if (ready == 0 && !patience.IsOver())
            continue;
        if (ready <= 0)
            break; // it hangs, in the case that it named last
        patience.Heard();
        const ssize_t got = read(ends[0], buffer, sizeof buffer);
        if (got <= 0 || text.size() > kLineMost)
            break;
        text.append(buffer, static_cast<size_t>(got));
        for (size_t end; (end = text.find('\n')) != std::string::npos;) {
            const std::string line = text.substr(0, end);

            text.erase(0, end + 1);
            if (line.rfind("at ", 0) == 0) {
                at = std::strtoull(line.c_str() + 3, nullptr, 10);
                progress.At(*at);
            } else if (line.rfind("found ", 0) == 0) {
                found = ReadFound(line);
            } else if (line.rfind("none ", 0) == 0) {
                done = true;
            }
        }
    }
    close(ends[0]);
    if (pid > 0) {
        kill(pid, SIGKILL);
        while (waitpid(pid, nullptr, 0) < 0 && errno == EINTR)
            continue;
    }
    // It died or hung: in isolation we shall see why.
    if (!found && !done && at)
        found = Found{*at, {}, 0};
    return found;
}

std::string TraceHere(TrialBody body, Choices choices, const std::string &head)
{
    Trial trial(nullptr, std::move(choices));

    trial.Trace(head);
    try {
        body(trial);
    } catch (const Violation &) {
        // It stands on the trace.
    }
    return trial.TheTrace();
}

void ExploreHere(TrialBody body, Cases *cases)
{
    std::vector<uint64_t> taken;
    uint64_t events = 0;
    KnownEnds ends;

    while (cases->Next()) {
        Say("at " + std::to_string(cases->Number()) + "\n");
        const auto broken =
            RunOnce(body, cases->TheChoices(), &ends, &taken, &events);
        if (!broken)
            continue;
        int steps = 0;
        const auto patience = std::chrono::steady_clock::now() +
                              std::chrono::seconds(kShrinkSeconds);
        const std::vector<uint64_t> best =
            Shrink(taken, kShrinkAttempts, &steps,
                   [&](std::vector<uint64_t> &candidate) {
                       if (std::chrono::steady_clock::now() > patience)
                           return false;
                       Say("at " + std::to_string(cases->Number()) + "\n");
                       const auto again = RunOnce(body, Choices(candidate),
                                                  nullptr, &candidate, &events);

                       return again && again->kind == broken->kind &&
                              again->expected == broken->expected;
                   });
        std::string line = "found " + std::to_string(cases->Number()) + " " +
                           std::to_string(steps);
        for (const uint64_t choice : best)
            line += " " + std::to_string(choice);
        Say(line + "\n");
        return;
    }
    Say("none " + std::to_string(events) + "\n");
}

} // namespace judge
