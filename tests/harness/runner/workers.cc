#include "harness/runner/workers.h"

#include "harness/base/lab_file.h"
#include "harness/base/options.h"
#include "harness/host/host_pool.h"
#include "harness/runner/cpu_affinity.h"
#include "harness/runner/previous_results.h"
#include "harness/runner/runner.h"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <gtest/gtest.h>
#include <map>
#include <nlohmann/json.hpp>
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

// Serializes a verdict as one line of JSON that starts with the test's index.
std::string SerializeVerdict(size_t at, const Verdict &v)
{
    nlohmann::json fields = {
        {"test", v.test},       {"status", v.status},   {"fault", v.fault},
        {"message", v.message}, {"summary", v.summary}, {"site", v.site},
        {"seed", v.seed},       {"ms", v.ms},           {"events", v.events},
        {"remark", v.remark},   {"search", v.search},   {"harm", v.harm}};

    if (v.kind)
        fields["kind"] = *v.kind;
    if (v.unimplemented)
        fields["stub"] = {v.unimplemented->function, v.unimplemented->file};
    for (const Metric &m : v.measures)
        fields["measures"].push_back({m.name, m.unit, m.value, m.best});
    return nlohmann::json::array({at, fields})
               .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) +
           "\n";
}

Verdict DeserializeVerdict(const nlohmann::json &fields)
{
    Verdict v;

    v.test = fields.at("test");
    v.status = fields.at("status");
    v.fault = fields.at("fault");
    v.message = fields.at("message");
    v.summary = fields.at("summary");
    v.site = fields.at("site");
    v.harm = fields.at("harm");
    v.seed = fields.at("seed");
    v.ms = fields.at("ms");
    v.events = fields.at("events");
    v.remark = fields.at("remark");
    v.search = fields.at("search");
    if (fields.contains("kind"))
        v.kind = fields.at("kind").get<ViolationKind>();
    if (fields.contains("stub"))
        v.unimplemented = Place{fields["stub"][0], fields["stub"][1]};
    for (const auto &m : fields.value("measures", nlohmann::json::array()))
        v.measures.push_back({m[0], m[1], m[2], m[3]});
    return v;
}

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

// Returns the order in which a worker tries to claim tests. The first `urgent`
// tests precede all others. Fast tests come next, in their original order,
// because they catch most bugs. Slow tests follow, shortest first.
//
// One worker sets `longest_first` to run the slow tests in reverse order, so
// that the longest test does not start last.
std::vector<size_t> Order(bool longest_first, size_t urgent)
{
    std::vector<size_t> order(plan.size());

    std::iota(order.begin(), order.end(), size_t{0});
    const auto others = order.begin() + static_cast<long>(urgent);
    const auto is_slow = [](size_t at) { return plan[at].IsSlow(); };
    const auto sooner = [&](size_t a, size_t b) {
        return is_slow(b) && plan[a].LastMs() < plan[b].LastMs();
    };

    std::stable_sort(order.begin(), others, sooner);
    std::stable_sort(others, order.end(), sooner);
    if (longest_first)
        std::reverse(std::find_if(others, order.end(), is_slow), order.end());
    return order;
}

[[noreturn]] void RunWorker(Taken *taken, const std::vector<size_t> &order,
                            int verdicts)
{
    PinToOneCore();
    for (const size_t at : order) {
        if (taken[at].exchange(true))
            continue;
        SendToMainProcess(verdicts, "[" + std::to_string(at) + "]\n");
        SendToMainProcess(
            verdicts,
            SerializeVerdict(at, RunGradedTest(plan[at].info, plan[at].body)));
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
        Infra("cannot fork a worker");
    if (pid == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (getppid() != judge)
            _exit(3);
        RunWorker(taken, order, ends[1]);
    }
    close(ends[1]);
    return {pid, ends[0]};
}

// Prints verdicts in test order, with two exceptions. The first `urgent` tests
// are printed as soon as they finish, and the first failure is printed without
// waiting for slow tests.
class Printer
{
  public:
    explicit Printer(size_t urgent) : urgent_(urgent), next_(urgent)
    {
        if (urgent > 0 && !terse_)
            std::printf("  Tests that failed last time:\n");
    }

    void Take(size_t at, const Verdict &verdict)
    {
        const bool is_new = LastRun::Update(verdict);

        ended_.emplace(at, Ended{verdict, is_new});
        if (at < urgent_) {
            Print(at);
            if (++urgent_printed_ == urgent_ && next_ < plan.size() && !terse_)
                std::printf("%s  Remaining tests:\n",
                            verdict.status == Status::Passed ? "\n" : "");
        }
        if (urgent_printed_ == urgent_)
            PrintOthers();
        std::fflush(stdout);
    }

    // Returns the number of failures that were not printed because they are
    // unchanged since the last run. Tests that reached a stub are not counted,
    // because the summary covers them.
    int UnchangedFailures() const
    {
        return unchanged_failures_;
    }

  private:
    static bool IsFailure(const Verdict &verdict)
    {
        return verdict.status != Status::Passed && !verdict.unimplemented;
    }

    void PrintOthers()
    {
        while (ended_.count(next_) > 0)
            Print(next_++);
        for (size_t at = next_; at < plan.size() && !failure_shown_; at++) {
            const bool ended = ended_.count(at) > 0;

            if (!ended && !plan[at].IsSlow())
                return;
            if (ended && IsFailure(ended_.at(at).verdict))
                Print(at);
        }
    }

    void Print(size_t at)
    {
        auto &[verdict, is_new, printed] = ended_.at(at);
        const bool shown = is_new || !TheOptions().changes;

        if (std::exchange(printed, true))
            return;
        RecordOrExit(verdict, shown);
        unchanged_failures_ += !shown && IsFailure(verdict);
        failure_shown_ |= shown && IsFailure(verdict);
    }

    struct Ended {
        Verdict verdict;
        bool is_new;
        bool printed = false;
    };

    const bool terse_ = TheOptions().quiet || TheOptions().changes;
    const size_t urgent_;
    size_t next_, urgent_printed_ = 0;
    int unchanged_failures_ = 0;
    bool failure_shown_ = false;
    std::map<size_t, Ended> ended_;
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
        const auto message = nlohmann::json::parse(worker->text.substr(0, end));

        worker->text.erase(0, end + 1);
        worker->at = message[0].get<size_t>();
        if (message.size() == 1)
            continue;
        printer->Take(*worker->at, DeserializeVerdict(message[1]));
        worker->at.reset();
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
    // Sort the tests into the suggested order of work from lab.toml.
    std::stable_sort(
        plan.begin(), plan.end(), [](const Planned &a, const Planned &b) {
            return GradedAs(a.Name()).place < GradedAs(b.Name()).place;
        });
    const auto others =
        std::stable_partition(plan.begin(), plan.end(), [](const Planned &p) {
            return LastRun::Failed(p.Name());
        });
    // If every test failed last time, none of them needs priority.
    const size_t urgent =
        others == plan.end() ? 0 : static_cast<size_t>(others - plan.begin());
    void *shared =
        mmap(nullptr, plan.size() * sizeof(Taken) + 1, PROT_READ | PROT_WRITE,
             MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED)
        Infra("cannot allocate shared memory");
    // zero-filled, so all flags are false
    Taken *taken = static_cast<Taken *>(shared);
    Printer printer(urgent);
    std::vector<Worker> workers;
    // each worker crash consumes a test, which bounds the restarts
    size_t restarts = plan.size();

    std::fflush(stdout);
    for (size_t i = 0; i < std::min(count, plan.size()); i++)
        workers.push_back(StartWorker(taken, Order(i == 1, urgent)));
    while (!workers.empty()) {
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
                    workers.push_back(StartWorker(taken, Order(false, urgent)));
            }
    }
    if (printer.UnchangedFailures() > 0 && !TheOptions().quiet)
        std::printf("  %d still failing.\n", printer.UnchangedFailures());
    return worst;
}

} // namespace judge
