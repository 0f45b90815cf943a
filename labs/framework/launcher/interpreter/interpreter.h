// interpreter.h: runs the lines of a script (fault_script.h) on a stage, and
// prints the results.
#pragma once

#include "cluster/stage/stage.h"
#include "launcher/interpreter/background_load.h"
#include "scenario/commands.h"
#include "simulator/monitors/guarantees.h"
#include "simulator/step_control.h"
#include "trace/violation_event.h"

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
// Checks all lines of a file. The error message names the file and the line.
void CheckScript(const Nemesis &script, const NodeSetup &setup, bool simulated);

// Returns an operation's result in the syntax of `expect`.
std::string OutcomeOf(const Operation &operation);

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
    // Echoes and runs the lines of a file, and then calls Finish.
    void RunScript(const Nemesis &script);

    // Advances time by up to `ms`, and runs the actions that are due.
    void Tick(uint64_t ms = kTickMs);
    // Runs until nothing is scheduled and every operation has been reported.
    void Finish();
    uint64_t NowUs() const
    {
        return stage_.NowUs();
    }

    const Operation &LastOperation() const;
    // Returns the outcome of the latest operation in the syntax of `expect`.
    std::string LastOutcome() const;
    // Returns the ID of the operation that `expect` would check, if any.
    std::optional<int> SelectedOperation() const
    {
        return last_op_;
    }
    // Returns whether `op` is the latest operation of its client, and therefore
    // the one that `finish CLIENT` refers to.
    bool IsLatestOfClient(int op) const;
    // Returns the line numbers of failed checks, and of commands that turned
    // out to have no effect.
    const std::vector<size_t> &FailedLines() const
    {
        return failed_lines_;
    }
    size_t FailedExpectations() const
    {
        return failed_lines_.size() +
               (reported_verdict_ == Finding::Verdict::Broken);
    }
    const std::optional<ViolationEvent> &FirstFailure() const
    {
        return first_failure_;
    }
    // Returns the number of steps that were skipped in `lenient` mode.
    size_t SkippedSteps() const
    {
        return skipped_steps_;
    }

    // Checks the clients' history against the lab's guarantees.
    const Finding &HistoryVerdict();
    // Returns the first anomaly so far that does not indicate a bug.
    const std::optional<Limitation> &ShownLimitation() const
    {
        return limitation_;
    }
    // Sets whether a broken guarantee fails the run.
    void SetChecking(bool checking)
    {
        checking_ = checking;
    }

    std::string ClientName(int number) const;
    std::vector<std::string> Keys() const
    {
        return {keys_.begin(), keys_.end()};
    }

    // Returns the stage's trace, with client names and the first failed
    // expectation added.
    std::string Trace();

  private:
    struct Client {
        int number = 0;
        node_id node = 0;                    // the last coordinator used
        std::map<std::string, int> last_get; // operation ID by key
        std::optional<int> last_op = {};
    };

#define STEP(id, ...) void Run##id(const NemesisLine &line);
#include "scenario/commands.def"

    // Defined in interpreter.cc.
    void At(uint64_t time_us, std::function<void()> action);
    void Schedule(const NemesisLine &line);
    void Execute(const NemesisLine &line, uint64_t round);
    void ExecuteOrSkip(const NemesisLine &line);
    // Returns the node that follows `keyword` in the line, or 0 if there is
    // none. Throws a CommandError unless a selector matches exactly one node.
    node_id NodeAfter(const std::string &keyword,
                      const NemesisLine &line) const;
    void RunFault(const NemesisLine &line, uint64_t round);
    // Returns the time at which RunDueActions must be called next, or kNever.
    uint64_t NextActionUs() const;
    void RunDueActions();
    void Wait(uint64_t us);
    // Waits for the messages that a put, get or fault has triggered.
    void FinishCommand();
    void Fail(size_t line_number, const std::string &text);
    void ReportFaultProblems();
    void ReportPrinted();

    // Defined in interpreter_clients.cc.
    Client &ClientNamed(const std::string &name);
    // Checkers and monitors know the clients only by number.
    std::string WithClientNames(std::string text) const;
    node_id CoordinatorFor(const NemesisLine &line);
    void RunOperation(const NemesisLine &line);
    uint64_t ClientTimeoutUs() const;
    bool IsFinished(int op) const;
    void AwaitLast();
    void Report(int op, const NemesisLine &line);
    void ReportFinished();
    std::string Describe(const Operation &operation);
    int OperationToCheck(const NemesisLine &line);
    std::string Expectation(const NemesisLine &line) const;
    void SetLoad(uint32_t rate);

    // Defined in interpreter_steps.cc.
    StepControl Steps() const;
    bool IsHeld() const;
    std::vector<uint64_t> SelectMessages(const NemesisLine &line) const;
    void FinishOperation(int op);
    void RequireIdle(const Client &client);

    // Defined in interpreter_inspection.cc. Returns the reason why the replicas
    // did not converge in time, or an empty string if they did.
    std::string AwaitConvergence();

    // Defined in interpreter_guarantees.cc.
    void UpdateVerdict(uint64_t converged_from);
    void NoteLimitation(Limitation limitation, const std::string &text);
    std::string Explain(const Finding &finding);
    void ReportVerdict();
    // Waits for handoff and anti-entropy to finish. Returns true if the
    // replicas can be expected to converge after one round of reads.
    bool AwaitRepairs(const NemesisLine &line);
    bool ReadEverywhere(const NemesisLine &line); // false if a get fails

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
    // The last line with a put or get, and its latest operation once it starts.
    const NemesisLine *last_op_line_ = nullptr;
    std::optional<int> op_of_last_line_;
    std::unique_ptr<BackgroundLoad> load_;
    std::vector<size_t> failed_lines_;
    size_t printed_bytes_ = 0; // node output shown for the current command
    std::optional<ViolationEvent> first_failure_;

    bool lenient_ = false;
    size_t skipped_steps_ = 0;
    // If set, overrides the next put's Operation::context_of.
    std::optional<std::optional<int>> next_context_;
    std::optional<bool> checking_; // if unset, `hold` and `verify` turn it on
    Finding verdict_;
    Finding::Verdict reported_verdict_ = Finding::Verdict::Holds;
    std::optional<Limitation> limitation_;
    bool has_reported_limitation_ = false;
    size_t checked_operations_ = 0;
};

} // namespace judge
