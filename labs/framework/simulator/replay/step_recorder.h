// step_recorder.h: writes a test's run as a scenario, for `make step`.
//
// If the code is unchanged, the scenario reproduces the run exactly. Modified
// code may send different messages, so the scenario uses `lenient` mode and
// advances time with `run`, which delivers any messages that are not listed.
#pragma once

#include "consistency/history.h"
#include "simulator/setup.h"
#include "simulator/trace_log.h"

namespace judge
{

class StepRecorder
{
  public:
    enum class Kind {
        Action,  // runs no handler
        Handler, // may run handlers
        Routine, // a delivery or timer that `run` would perform in this order
    };

    // The arguments belong to the simulator, and must outlive the recorder.
    StepRecorder(const Setup &setup, const History &history,
                 const TraceLog &trace)
        : setup_(setup), history_(history), trace_(trace)
    {
    }

    // ---- Recording events (call these before the event happens) ----

    void AdvanceTo(uint64_t time_us);
    void Add(Kind kind, const std::string &line);
    void Start(node_id node, uint32_t incarnation, uint64_t seed);
    void Link(node_id from, node_id to, bool cut);
    void Postpone(const std::string &description, uint64_t us);
    // Records the start of the most recent operation in the history.
    void Invoke(const std::function<bool(int op)> &is_pending);
    // Counts the effects of a handler, for CrashInHandler.
    void CountEffects(size_t count);
    void Crash(node_id node, size_t kept);
    // Converts the crash that was just recorded into a crash partway through
    // the most recent handler.
    void CrashInHandler();

    // ---- Recording the failure ----

    // Marks the remaining steps as a CrashDemo (monitors/monitor.h).
    void BeginDemo();
    // Records the violated rule. `repeats` is true if a replay detects the
    // violation without an explicit check.
    void Fail(const std::string &rule, bool repeats);
    // Ends the scenario with a check of an operation's outcome, in the syntax
    // of `expect`.
    void Expect(int op, const std::string &outcome);
    void ExpectGuarantees(); // call when a history check fails
    void ExpectRecovery();   // call when the healing phase fails

    // Returns an empty string if the run is too long.
    std::string Scenario() const;

  private:
    struct Entry {
        Kind kind;
        std::string line;
        uint64_t time_us, event;
    };

    std::string Header() const;
    std::string Body() const;

    const Setup &setup_;
    const History &history_;
    const TraceLog &trace_;
    std::vector<Entry> entries_;
    std::vector<uint64_t> seeds_;
    std::vector<std::string> clients_;   // by operation
    std::map<std::string, int> last_op_; // by client
    uint64_t now_us_ = 0;
    // The index of the last entry that ran handlers, and its number of effects.
    size_t handler_ = 0, effects_ = 0;
    size_t demo_ = SIZE_MAX;      // the index of a CrashDemo's first entry
    uint64_t failed_at_ = kNever; // the event that broke the guarantees
    std::string rule_, ending_;
    bool repeats_ = false, too_long_ = false;
};

} // namespace judge
