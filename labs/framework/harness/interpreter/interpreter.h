// interpreter.h: runs the lines of a script (fault_script.h) on a stage, and
// prints the results.
#pragma once

#include "harness/interpreter/background_load.h"
#include "harness/scenario/stage.h"
#include "harness/trace/violation_event.h"

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <random>
#include <set>

namespace judge
{

// Thrown for a line that cannot run, such as a put at a node that is down. The
// message explains how to fix the problem.
struct CommandError : std::runtime_error {
    using std::runtime_error::runtime_error;
};

// Throws a CommandError if a cluster with this configuration can never run the
// line.
void CheckLine(const NemesisLine &line, const NodeSetup &setup, bool simulated);

class Interpreter
{
  public:
    struct Hooks {
        std::function<void(const std::string &lines)> print;
        std::function<void()> on_tick; // may throw to interrupt a command
    };

    // `seed` determines which nodes `any` selects.
    Interpreter(Stage &stage, Hooks hooks, uint64_t seed);

    // Runs or schedules a line. Times in the line are relative to the current
    // time. Throws a CommandError if the line cannot run.
    void Run(const NemesisLine &line);

    // Advances time by up to one tick, and runs the actions that are due.
    void Tick();
    // Runs until nothing is scheduled and every operation has been reported.
    void Finish();

    // Returns the outcome of the latest operation in the syntax of `expect`.
    std::string LastOutcome() const;
    size_t FailedExpectations() const
    {
        return failed_expectations_;
    }

    // Returns the stage's trace, with client names and the first failed
    // expectation added.
    std::string Trace();

  private:
    struct Client {
        int number = 0;
        node_id node = 0;                    // the last coordinator used
        std::map<std::string, int> last_get; // operation ID by key
    };

    // Defined in interpreter.cc.
    void At(uint64_t time_us, std::function<void()> action);
    void Execute(const NemesisLine &line, uint64_t round);
    void Step(const NemesisLine &line);
    void Wait(uint64_t us);
    void Converge();
    void SetLoad(std::optional<uint32_t> rate);

    // Defined in interpreter_clients.cc.
    Client &ClientNamed(const std::string &name);
    node_id CoordinatorFor(const ScenarioStep &step);
    void StartOperation(const NemesisLine &line);
    void ReportFinished();
    void AwaitLast();
    std::string Describe(const Operation &operation);
    void Expect(const NemesisLine &line);

    // Defined in interpreter_faults.cc.
    std::vector<node_id> Select(const NemesisNodes &nodes, uint64_t round,
                                const std::vector<node_id> &first_side = {});
    void Fault(const NemesisLine &line, uint64_t round);
    void ApplyNodeFault(const NemesisLine &line, node_id node);
    void SetCuts(const std::vector<node_id> &from,
                 const std::vector<node_id> &to, bool one_way, bool cut);
    void ChangeMembership(node_id who, bool joins);

    Stage &stage_;
    const Hooks hooks_;
    std::mt19937_64 random_;
    std::deque<NemesisLine> lines_; // scheduled actions point into this deque
    std::multimap<uint64_t, std::function<void()>> schedule_; // by time
    std::map<std::string, Client> clients_;
    std::set<std::string> keys_; // the keys used so far
    // Maps each operation whose result has not been printed yet to its line.
    std::map<int, const NemesisLine *> unreported_;
    std::optional<int> last_op_;
    std::set<std::pair<node_id, node_id>> cuts_;
    std::unique_ptr<BackgroundLoad> load_;
    size_t failed_expectations_ = 0;
    std::optional<ViolationEvent> first_failure_;
};

// Returns whether the line needs a feature that only the simulator has.
bool NeedsSimulator(const NemesisLine &line);

} // namespace judge
