#include "runner/workers.h"

#include "judge/calls/host_pool.h"
#include "judge/support/lab_file.h"
#include "judge/support/options.h"
#include "runner/cpu_affinity.h"
#include "runner/gtest_report.h"
#include "runner/output/verdict_printer.h"
#include "runner/previous_results.h"
#include "runner/runner.h"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <gtest/gtest.h>
#include <map>
#include <numeric>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace judge
{
namespace
{

constexpr long kSlowTestMs = 100;

struct Planned {
    TrialInfo info;
    TrialBody body;

    std::string Name() const
    {
        return std::string(info.suite) + "." + info.name;
    }

    long LastMs() const
    {
        return LastRun::Ms(Name());
    }

    bool IsSlow() const
    {
        return LastMs() > kSlowTestMs;
    }
};

struct Worker {
    pid_t pid;
    int verdicts; // read end of the worker's pipe
    std::string text = {};
    std::optional<size_t> at = {}; // index of the test that is running
};

bool planning = false;
std::vector<Planned> plan;

void SendToMainProcess(int to, const std::string &line)
{
    for (size_t sent = 0; sent < line.size();) {
        const ssize_t written =
            write(to, line.data() + sent, line.size() - sent);

        if (written > 0)
            sent += static_cast<size_t>(written);
        else if (errno != EINTR)
            _exit(3); // the main process has exited
    }
}

// A flag in shared memory that is set when a worker claims a test.
using Taken = std::atomic<bool>;

// Sorts the tests into the suggested order of work from lab.toml. The student
// is probably working on the first test that failed last time, so that test
// moves ahead of the slow tests that passed, unless the run goes step by step.
void SortPlan()
{
    std::ranges::stable_sort(plan, [](const Planned &a, const Planned &b) {
        return GradedAs(a.Name()).place < GradedAs(b.Name()).place;
    });
    const auto failed = [](const Planned &p) {
        return LastRun::Failed(p.Name());
    };
    const auto current = std::ranges::find_if(plan, failed);

    if (current != plan.end() && !StopsAtFirstFailingStep())
        std::stable_partition(plan.begin(), current + 1, [&](const Planned &p) {
            return !p.IsSlow() || failed(p);
        });
}

// Returns the order in which a worker tries to claim tests. One worker sets
// `longest_first`, so that the longest test does not start last. If the run
// goes step by step, this reorders only the tests within each step.
std::vector<size_t> Order(bool longest_first)
{
    std::vector<size_t> order(plan.size());

    std::ranges::iota(order, size_t{0});
    if (longest_first)
        std::ranges::stable_sort(order, [](size_t a, size_t b) {
            return plan[a].IsSlow() && plan[a].LastMs() > plan[b].LastMs();
        });
    if (StopsAtFirstFailingStep())
        std::ranges::stable_sort(order, [](size_t a, size_t b) {
            return GradedAs(plan[a].Name()).Stage() <
                   GradedAs(plan[b].Name()).Stage();
        });
    return order;
}

// Runs a failed test again in this process, and fills in its deferred report.
// If the failure does not recur, the minimal report remains.
void CompleteReport(Verdict *verdict)
{
    for (const Planned &test : plan) {
        if (!verdict->report_deferred || test.Name() != verdict->test)
            continue;
        const Verdict again = RunGradedTest(test.info, test.body);

        StopAllProcesses(); // a restarted worker must not inherit any hosts
        verdict->report_deferred = false;
        if (again.status == Status::Failed)
            verdict->report = again.report;
    }
}

// For each test, sends a line with its index, and later a line with its
// verdict.
[[noreturn]] void RunWorker(Taken *taken, const std::vector<size_t> &order,
                            int verdicts)
{
    // One mistake can fail dozens of tests, but few reports are printed.
    const Reporting reporting =
        IsReadByPerson() && !WantsGtestReport() && plan.size() > 1
            ? Reporting::Deferred
            : Reporting::Full;

    PinToOneCore();
    for (const size_t at : order) {
        if (taken[at].exchange(true))
            continue;
        SendToMainProcess(verdicts, Format("{}\n", at));
        const Verdict verdict =
            RunGradedTest(plan[at].info, plan[at].body, reporting);

        SendToMainProcess(verdicts, SerializeVerdict(verdict));
        if (verdict.Hung() && IsReadByPerson())
            break;
    }
    StopAllProcesses();
    _exit(testing::UnitTest::GetInstance()->ad_hoc_test_result().Failed() ? 3
                                                                          : 0);
}

Worker StartWorker(Taken *taken, const std::vector<size_t> &order)
{
    const pid_t judge = getpid();
    int ends[2];

    if (pipe2(ends, O_CLOEXEC) != 0)
        Infra("cannot create a pipe");
    const pid_t pid = fork();
    if (pid < 0)
        Infra("cannot start a worker process");
    if (pid == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (getppid() != judge)
            _exit(3);
        RunWorker(taken, order, ends[1]);
    }
    close(ends[1]);
    return {pid, ends[0]};
}

// Prints verdicts in the order of the plan.
class Printer
{
  public:
    void Take(size_t at, const Verdict &verdict)
    {
        waiting_.emplace(at, verdict);
        hung_ |= verdict.Hung() && IsReadByPerson();
        while (!blocked_ && waiting_.contains(printed_))
            PrintFirst();
        ShowProgress(printed_ + waiting_.size(), plan.size());
    }

    // Returns whether a hang or a failing step has ended the run. The hung
    // test's verdict may not have been printed yet.
    bool Stopped() const
    {
        return hung_ || blocked_;
    }

    // Prints the verdicts that are still queued behind unfinished tests. If the
    // run has stopped, the remaining tests are recorded as skipped.
    void Finish()
    {
        while (printed_ < plan.size())
            if (!blocked_ && waiting_.contains(printed_))
                PrintFirst();
            else if (Stopped())
                SkipFirst();
            else
                printed_++; // a worker died, which fails the run
    }

  private:
    void PrintFirst()
    {
        Verdict &verdict = waiting_.begin()->second;
        const bool is_new = LastRun::Update(verdict);
        const bool fails = !verdict.Succeeded() && !verdict.unimplemented;

        if (PrintsReportOf(verdict))
            CompleteReport(&verdict);
        RecordOrExit(verdict, is_new || fails || !TheOptions().changes);
        waiting_.erase(waiting_.begin());
        printed_++;
        blocked_ = printed_ < plan.size() && IsBlocked(plan[printed_].Name());
    }

    void SkipFirst()
    {
        LastRun::ForgetFailure(plan[printed_].Name());
        RecordSkipped(plan[printed_++].info);
    }

    bool hung_ = IsRunStopped();
    bool blocked_ = !plan.empty() && IsBlocked(plan[0].Name());
    size_t printed_ = 0;
    std::map<size_t, Verdict> waiting_; // keyed by position in the plan
};

// Reads and processes a worker's output. Returns false once the worker has
// closed its pipe.
bool ReadFromWorker(Worker *worker, Printer *printer)
{
    char buffer[65536];
    const ssize_t got = read(worker->verdicts, buffer, sizeof buffer);

    if (got < 0 && errno == EINTR)
        return true;
    if (got <= 0)
        return false;
    worker->text.append(buffer, static_cast<size_t>(got));
    for (size_t end; (end = worker->text.find('\n')) != std::string::npos;) {
        const std::string line = worker->text.substr(0, end);

        worker->text.erase(0, end + 1);
        if (worker->at)
            printer->Take(*std::exchange(worker->at, std::nullopt),
                          DeserializeVerdict(line));
        else
            worker->at = std::stoul(line);
    }
    return true;
}

// Reaps a worker and returns its wait status. If the worker died during a test,
// reports an infrastructure error for that test.
int ReapWorker(Worker *worker, Printer *printer)
{
    int status = 0;

    close(worker->verdicts);
    while (waitpid(worker->pid, &status, 0) < 0 && errno == EINTR)
        continue;
    if (worker->at) {
        Verdict verdict;

        verdict.test = plan[*worker->at].Name();
        verdict.SetInfraError(Fault::Kit,
                              "The judge could not run this test: its worker "
                              "process exited unexpectedly.\n");
        printer->Take(*worker->at, verdict);
    }
    return status;
}

} // namespace

bool DeferToWorkers(const TrialInfo &info, TrialBody body)
{
    if (planning)
        plan.push_back({info, body});
    return planning;
}

int RunInWorkers(size_t count)
{
    planning = true;
    int worst = RUN_ALL_TESTS();
    planning = false;
    SortPlan();
    void *shared =
        mmap(nullptr, plan.size() * sizeof(Taken) + 1, PROT_READ | PROT_WRITE,
             MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED)
        Infra("cannot allocate shared memory");
    // zero-filled, so all flags are false
    Taken *taken = static_cast<Taken *>(shared);
    Printer printer;
    std::vector<Worker> workers;
    // each worker crash consumes a test, which bounds the restarts
    size_t restarts = plan.size();

    std::fflush(stdout);
    for (size_t i = 0; i < std::min(count, plan.size()) && !printer.Stopped();
         i++)
        workers.push_back(StartWorker(taken, Order(i == 1)));
    while (!workers.empty() && !printer.Stopped()) {
        std::vector<pollfd> waiting;

        for (const Worker &worker : workers)
            waiting.push_back({worker.verdicts, POLLIN, 0});
        poll(waiting.data(), waiting.size(), -1);
        for (size_t i = workers.size(); i-- > 0;)
            if (waiting[i].revents != 0 &&
                !ReadFromWorker(&workers[i], &printer)) {
                const int status = ReapWorker(&workers[i], &printer);

                worst = std::max(worst, status);
                workers.erase(workers.begin() + static_cast<long>(i));
                if (WIFSIGNALED(status) && restarts-- > 0)
                    workers.push_back(StartWorker(taken, Order(false)));
            }
    }
    // Hosts, explorers and real nodes die with their worker.
    for (Worker &worker : workers) {
        kill(worker.pid, SIGKILL);
        worker.at.reset();
        ReapWorker(&worker, &printer);
    }
    printer.Finish();
    PinToOneCore();
    CompleteLastReport(CompleteReport);
    return worst;
}

} // namespace judge
