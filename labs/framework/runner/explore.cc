#include "runner/explore.h"

#include "judge/cases/shrink.h"
#include "judge/support/child_reaper.h"
#include "judge/support/options.h"
#include "judge/support/violation.h"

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

// The explorer writes its reports to this descriptor.
constexpr int kExplorerReportFd = 3;
// Limits on the wall time and CPU time without output. See HangDetector. They
// can be low, because a suspected hang only ends the exploration.
constexpr int kHangMs = 5 * 1000;
constexpr int kHangCpuMs = 4 * 1000;
constexpr int kSuspectMs = 500; // of CPU time without output
constexpr size_t kMaxReportBytes = 4 << 20;
constexpr int kShrinkAttempts = 4000;

void ReportToJudge(const std::string &line)
{
    size_t sent = 0;

    while (sent < line.size()) {
        const ssize_t written =
            write(kExplorerReportFd, line.data() + sent, line.size() - sent);

        if (written > 0)
            sent += static_cast<size_t>(written);
        else if (errno != EINTR)
            _exit(1);
    }
}

// Runs one case and returns its violation, if any. Stores its choices and steps
// in *taken.
std::optional<Violation> RunOnce(TrialBody body, Choices choices,
                                 SeenEndStates *ends, SteppedCase *taken,
                                 uint64_t *events,
                                 uint64_t event_budget = UINT64_MAX)
{
    Trial trial(nullptr, std::move(choices));
    std::optional<Violation> violation;

    trial.SkipKnownEnds(ends);
    trial.SetEventBudget(event_budget);
    try {
        body(trial);
    } catch (const Violation &failure) {
        violation = failure;
    } catch (const DuplicateState &) {
        // Another run already covers the rest of this schedule.
    }
    *taken = {trial.TheChoices().Taken(), trial.StepStarts()};
    *events += trial.Events();
    return violation;
}

[[noreturn]] void ExecExplorer(pid_t judge, std::vector<char *> &argv,
                               int report)
{
    const int null = open("/dev/null", O_RDWR);
    const int lifted = fcntl(report, F_DUPFD, 10);

    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() == judge && null >= 0 && lifted >= 0 && dup2(null, 0) == 0 &&
        dup2(null, 1) == 1 && dup2(null, 2) == 2 &&
        dup2(lifted, kExplorerReportFd) == kExplorerReportFd) {
        syscall(SYS_close_range, 4u, ~0u, 0u);
        execv(argv[0], argv.data());
    }
    _exit(125);
}

// Kills an explorer and closes its pipe on destruction.
class ExplorerProcess
{
  public:
    ExplorerProcess(pid_t pid, int reports) : pid_(pid), reports_(reports)
    {
        RegisterChild(pid_);
    }
    ExplorerProcess(const ExplorerProcess &) = delete;
    ExplorerProcess &operator=(const ExplorerProcess &) = delete;
    ~ExplorerProcess()
    {
        close(reports_);
        if (pid_ > 0) {
            kill(pid_, SIGKILL);
            while (waitpid(pid_, nullptr, 0) < 0 && errno == EINTR)
                continue;
        }
        UnregisterChild(pid_);
    }

  private:
    const pid_t pid_; // negative if fork failed
    const int reports_;
};

// Decides whether a silent explorer has hung. A long case may take minutes on a
// busy machine, so the decision is based on CPU time rather than wall time.
class HangDetector
{
  public:
    explicit HangDetector(pid_t pid) : pid_(pid)
    {
    }
    void OutputReceived()
    {
        output_ms_ = last_ms_ = CpuMs();
    }
    bool IsSuspect() const
    {
        return CpuMs() - output_ms_ > kSuspectMs;
    }
    // Called after every kHangMs without output. Returns true if the explorer
    // is blocked or has used too much CPU time.
    bool HasHung()
    {
        const double before_ms = last_ms_;

        last_ms_ = CpuMs();
        return last_ms_ - before_ms < 1 || last_ms_ - output_ms_ > kHangCpuMs;
    }

  private:
    double CpuMs() const
    {
        clockid_t clock;
        timespec time;

        if (clock_getcpuclockid(pid_, &clock) != 0 ||
            clock_gettime(clock, &time) != 0)
            return last_ms_; // the process has exited
        return static_cast<double>(time.tv_sec) * 1e3 +
               static_cast<double>(time.tv_nsec) / 1e6;
    }

    const pid_t pid_;
    double output_ms_ = 0, last_ms_ = 0;
};

// Shows the explorer's progress if stderr is a terminal and the search takes
// more than a second.
class Progress
{
  public:
    explicit Progress(uint64_t cases)
        : cases_(cases), enabled_(cases > 1 && isatty(STDERR_FILENO) != 0)
    {
    }
    Progress(const Progress &) = delete;
    Progress &operator=(const Progress &) = delete;
    ~Progress()
    {
        if (shown_)
            std::fprintf(stderr, "\r%*s\r", kColumns, "");
    }
    // Called when the explorer starts a run of case `number`. A repeated number
    // means that the case is being shrunk.
    void At(uint64_t number)
    {
        const auto now = Clock::now();
        const bool again = number == number_;

        number_ = number;
        if (!enabled_ || now < next_)
            return;
        const std::string text =
            again ? Format("run {} failed; shrinking it ...", number)
                  : Format("run {} of at most {} ...", number, cases_);
        std::fprintf(stderr, "\r  %-*s", kColumns - 2, text.c_str());
        shown_ = true;
        next_ = now + std::chrono::milliseconds(200);
    }

  private:
    using Clock = std::chrono::steady_clock;
    static constexpr int kColumns = 60;

    const uint64_t cases_;
    const bool enabled_;
    bool shown_ = false;
    uint64_t number_ = UINT64_MAX;
    Clock::time_point next_ = Clock::now() + std::chrono::seconds(1);
};

// Parses a line of the form "found NUMBER SHRINK_STEPS SHRINK_MS CHOICE ...".
std::optional<ExplorerFailure> ReadFound(const std::string &line)
{
    std::istringstream in(line);
    std::string word;
    ExplorerFailure found;
    uint32_t shrink_ms;
    uint64_t choice;

    in >> word >> found.number >> found.shrink_steps >> shrink_ms;
    if (word != "found" || !in)
        return std::nullopt;
    found.shrink_time = std::chrono::milliseconds(shrink_ms);
    while (in >> choice)
        found.choices.push_back(choice);
    return found;
}

} // namespace

std::optional<ExplorerFailure>
RunExplorer(const std::string &test, uint64_t first, uint64_t cases,
            bool shrinks, const std::function<bool(uint64_t)> &hangs)
{
    const Options &options = TheOptions();
    std::vector<std::string> arguments = {options.direct,
                                          "--explore",
                                          "--gtest_filter=" + test,
                                          "--lab=" + options.lab,
                                          Format("--seed={}", options.seed),
                                          Format("--first={}", first),
                                          Format("--cases={}", cases),
                                          "--nemesis=" + options.nemesis,
                                          "--host=none"};
    std::vector<char *> argv;
    std::optional<ExplorerFailure> found;
    std::optional<uint64_t> at;
    std::string text;
    int ends[2];
    bool done = false, checked_in_hosts = false;
    int silent_ms = 0;

    if (options.direct.empty() || pipe2(ends, O_CLOEXEC) != 0)
        return std::nullopt;
    arguments.push_back(
        Format("--shrink-s={}", shrinks ? options.shrink_s : 0));
    for (std::string &word : arguments)
        argv.push_back(word.data());
    argv.push_back(nullptr);
    const pid_t judge = getpid();
    const pid_t pid = fork();
    if (pid == 0)
        ExecExplorer(judge, argv, ends[1]);
    close(ends[1]);
    const ExplorerProcess explorer(pid, ends[0]);
    HangDetector hang_detector(pid);
    Progress progress(cases);
    while (pid > 0) {
        pollfd waiting = {ends[0], POLLIN, 0};
        char buffer[65536];

        const int ready = poll(&waiting, 1, kSuspectMs);
        if (ready < 0 && errno == EINTR)
            continue;
        if (ready == 0 && at && !checked_in_hosts &&
            hang_detector.IsSuspect()) {
            checked_in_hosts = true;
            kill(pid, SIGSTOP);
            if (hangs(*at))
                break;
            kill(pid, SIGCONT);
        }
        silent_ms = ready == 0 ? (silent_ms + kSuspectMs) % kHangMs : 0;
        if (silent_ms > 0)
            continue;
        if (ready == 0 && !hang_detector.HasHung())
            continue;
        if (ready <= 0)
            break; // the explorer hung in the last case that it reported
        hang_detector.OutputReceived();
        const ssize_t got = read(ends[0], buffer, sizeof buffer);
        if (got <= 0 || text.size() > kMaxReportBytes)
            break;
        text.append(buffer, static_cast<size_t>(got));
        for (size_t end; (end = text.find('\n')) != std::string::npos;) {
            const std::string line = text.substr(0, end);

            text.erase(0, end + 1);
            if (line.starts_with("at ")) {
                at = std::strtoull(line.c_str() + 3, nullptr, 10);
                progress.At(*at);
            } else if (line.starts_with("found ")) {
                found = ReadFound(line);
            } else if (line.starts_with("none ")) {
                done = true;
            }
        }
    }
    // If the explorer crashed or hung, return the case that it was running.
    // Rerunning that case in isolated hosts will reveal the cause.
    if (!found && !done && at)
        found = ExplorerFailure{*at, {}, 0};
    return found;
}

std::string TraceInProcess(TrialBody body, Choices choices,
                           const std::string &head)
{
    Trial trial(nullptr, std::move(choices));

    trial.Trace(head);
    try {
        body(trial);
    } catch (const Violation &) {
        // The violation is already recorded in the trace.
    }
    return trial.TheTrace();
}

void ExploreInProcess(TrialBody body, Cases *cases)
{
    SteppedCase taken;
    uint64_t events = 0;
    SeenEndStates ends;

    while (cases->Next()) {
        ReportToJudge(Format("at {}\n", cases->Number()));
        const uint64_t earlier_events = events;
        const auto failure =
            RunOnce(body, cases->TheChoices(), &ends, &taken, &events);
        if (!failure)
            continue;
        const uint64_t budget = CandidateEventBudget(events - earlier_events);
        int steps = 0;
        const auto start = std::chrono::steady_clock::now();
        const auto elapsed = [start] {
            return std::chrono::duration_cast<std::chrono::milliseconds>(
                std::chrono::steady_clock::now() - start);
        };
        const int attempts = TheOptions().shrink_s == 0 ? 0 : kShrinkAttempts;
        const SteppedCase best =
            ShrinkCase(taken, attempts, &steps, [&](SteppedCase &candidate) {
                if (elapsed() > std::chrono::seconds(TheOptions().shrink_s))
                    return false;
                ReportToJudge(Format("at {}\n", cases->Number()));
                const auto again =
                    RunOnce(body, Choices(candidate.choices), nullptr,
                            &candidate, &events, budget);

                return again && again->kind == failure->kind &&
                       again->harm == failure->harm &&
                       again->expected == failure->expected;
            });
        std::string line =
            Format("found {} {} {}", cases->Number(), steps, elapsed().count());
        for (const uint64_t choice : best.choices)
            line += Format(" {}", choice);
        ReportToJudge(line + "\n");
        return;
    }
    ReportToJudge(Format("none {}\n", events));
}

} // namespace judge
