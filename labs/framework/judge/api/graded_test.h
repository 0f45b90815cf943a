// graded_test.h: the API for writing graded tests.
//
//     GRADED_TEST(RingLeave, RejectsANonMember,
//                 "A node that is not a member cannot leave.")
//     {
//         StudentRing ring(t, {RING_TOKENS, 4, 0, 1});
//         t.ExpectCode(DYN_ENOENT, ring.Leave(7), "ring_leave");
//     }
//
// The string states the rule under test, and is shown to students. In the body,
// `t` is the Trial. The other macros are variants of GRADED_TEST:
//
// - GRADED_PROPERTY runs the body for a given number of cases, with inputs
//   built from t.Choose(). A failing case is shrunk.
// - GRADED_WORLD is for a simulated cluster. It also tries many more cases in a
//   faster explorer process (explore.h).
// - GRADED_SCHEDULES runs a simulated cluster on every schedule up to a bound
//   (schedule_enumerator.h).
// - GRADED_RACE uses fixed random inputs, so that metrics are comparable.
// - GRADED_REAL runs real processes (cluster/stage/real_test.h).
// - HUNT defines a search, which succeeds if some run violates the rule. It is
//   worth no points.
#pragma once

#include "judge/calls/session.h"
#include "judge/cases/choices.h"
#include "judge/cases/seen_end_states.h"
#include "judge/cases/step_start.h"
#include "judge/support/metric.h"
#include "judge/support/violation.h"

#include <functional>
#include <memory>
#include <optional>
#include <sstream>
#include <string>

namespace judge
{

class Trial
{
  public:
    Trial(std::shared_ptr<Session> session, Choices choices)
        : session_(std::move(session)), choices_(std::move(choices))
    {
    }

    Session &Host()
    {
        return *session_;
    }
    std::shared_ptr<Session> TheSession() const
    {
        return session_;
    }
    uint64_t Choose(uint64_t bound);
    uint64_t Turn(uint64_t bound, uint64_t state)
    {
        return choices_.Turn(bound, state);
    }
    // See Choices for these three functions.
    uint64_t ChooseAs(uint64_t bound, uint64_t seeded)
    {
        return choices_.ChooseAs(bound, seeded);
    }
    uint64_t Unrecorded(uint64_t bound)
    {
        return choices_.Unrecorded(bound);
    }
    uint64_t Scaled(uint64_t size) const
    {
        return choices_.Scaled(size);
    }
    // Marks the start of a step that shrinking may delete. This call is needed
    // only for steps that are drawn before any student code runs.
    void BeginStep()
    {
        step_starts_.push_back({choices_.Taken().size(), /*bound=*/0});
    }
    // Returns a number from `min` to `max`, inclusive.
    uint64_t Between(uint64_t min, uint64_t max)
    {
        return min + Choose(max - min + 1);
    }
    const Choices &TheChoices() const
    {
        return choices_;
    }
    const std::vector<StepStart> &StepStarts() const
    {
        return step_starts_;
    }

    // Fails the test by throwing a Violation.
    [[noreturn]] void Fail(const std::string &expected, const std::string &seen)
    {
        violation_ = ViolationOf(expected, seen);
        throw *violation_;
    }
    // Builds the violation for a failed expectation. The failure is attributed
    // to a stub if the last call returned DYN_ETODO, or if SawUnimplemented was
    // called.
    Violation ViolationOf(const std::string &expected,
                          const std::string &seen) const;
    // Guards(Harm::Unsafe) declares that the following expectations check a
    // safety rule, until the next call. Only public tests may do so, so that
    // students can find every harmful mistake at home. Monitors, and the
    // checks of histories and convergence, classify their own findings.
    void Guards(Harm harm)
    {
        harm_ = harm;
    }

    // Declares the client key that the next failure is about, so that its story
    // follows that key. This call is unnecessary if the failure names an
    // operation or an event.
    void Concerns(const std::optional<std::string> &key)
    {
        concerned_key_ = key;
    }
    const std::optional<std::string> &ConcernedKey() const
    {
        return concerned_key_;
    }

    // Whether protocol monitors watch this trial's clusters.
    bool IsMonitored() const
    {
        return monitored_;
    }
    void SetMonitored(bool monitored)
    {
        monitored_ = monitored;
    }
    // A cluster run fails once it exceeds this many events. Shrinking sets the
    // budget, because a single livelocked candidate could use up all its time.
    uint64_t EventBudget() const
    {
        return event_budget_;
    }
    void SetEventBudget(uint64_t events)
    {
        event_budget_ = events;
    }
    // Declares that the handout lists this test before crash recovery, so a
    // register need not persist its counters yet.
    void AssumeNoCrashes()
    {
        assumes_no_crashes_ = true;
    }
    bool AssumesNoCrashes() const
    {
        return assumes_no_crashes_;
    }
    // Records that student code returned DYN_ETODO. Only the first occurrence
    // is kept.
    void SawUnimplemented(const Unimplemented &where = {})
    {
        if (!unimplemented_)
            unimplemented_ = where;
    }
    // Records that the rule cannot be checked while `function`, which belongs
    // to a later part, is a stub. The test still passes, but is shown as todo.
    void Await(const std::string &function)
    {
        awaited_ = function;
    }
    const std::string &Awaited() const
    {
        return awaited_;
    }
    // Returns the violation that Fail threw, or NULL if Fail was not called.
    const Violation *Broken() const
    {
        return violation_ ? &*violation_ : nullptr;
    }
    void Expect(bool holds, const std::string &expected,
                const std::string &seen)
    {
        if (!holds)
            Fail(expected, seen);
    }
    void ExpectCode(int expected, int seen, const std::string &of);

    // In a search, declares that the next violation counts as a match.
    void Hit()
    {
        hit_ = true;
    }
    bool IsHit() const
    {
        return hit_;
    }

    // Switches to a second host that shares no state with the first, and whose
    // newly allocated memory is filled with `fill`. FirstHost switches back.
    void OtherHost(unsigned fill);
    void FirstHost();

    // Makes the nth subsequent allocation by student code fail. Pass 0 to
    // disable fault injection.
    void FailAllocation(uint64_t nth);
    // Returns the number of bytes that the student's code currently has
    // allocated.
    uint64_t HeldBytes();

    // Reports a metric. Call this before checking the rule, so that students
    // see the value even if the test fails. Only students who pass are ranked.
    void Measured(const Metric &metric)
    {
        metrics_.push_back(metric);
    }
    const std::vector<Metric> &Measures() const
    {
        return metrics_;
    }

    // Returns a handle for a new object in the host, such as a ring. Handles
    // are unique within a case.
    int NextHandle()
    {
        return handles_++;
    }

    // Registers a cleanup action. If the case passes, the actions run in
    // reverse order of registration.
    void AtEnd(std::function<void()> action)
    {
        at_end_.push_back(std::move(action));
    }
    // Runs the cleanup actions and checks for memory leaks.
    void Finish();

    // ---- For simulated clusters (world.h) ----

    // Enables tracing. `head` holds JSON members for the trace's header, each
    // preceded by a comma.
    void Trace(const std::string &head)
    {
        tracing_ = true;
        trace_head_ = head;
    }
    bool Tracing() const
    {
        return tracing_;
    }
    const std::string &TraceHead() const
    {
        return trace_head_;
    }
    // Returns the next value of a counter that orders the events of all
    // clusters in this trial.
    uint64_t NextMoment()
    {
        return ++moment_;
    }
    // Records a finished cluster run. If a test runs several clusters, only the
    // trace and faults of the most recently active cluster are kept, because
    // any violation occurred there.
    void KeepRun(const std::string &trace, const std::string &faults,
                 uint64_t events, uint64_t last_moment)
    {
        events_ += events;
        if (last_moment < kept_moment_)
            return;
        kept_moment_ = last_moment;
        trace_ = trace;
        faults_ = faults;
    }
    uint64_t Events() const // number of simulated handler calls
    {
        return events_;
    }
    const std::string &TheTrace() const
    {
        return trace_;
    }
    // Returns the injected node and network faults as a fault script
    // (fault_script.h).
    const std::string &TheFaults() const
    {
        return faults_;
    }
    // Lets a run skip its final reads if earlier runs ended in the same state.
    // Used by explorers.
    void SkipKnownEnds(SeenEndStates *ends)
    {
        ends_ = ends;
    }
    SeenEndStates *EndsToSkip() const // NULL if nothing may be skipped
    {
        return ends_;
    }
    // Marks the end of the workload setup. A saved fault script records only
    // the choices made before this call. `scripted` means that the run's faults
    // overlap like those of a script, and not like random faults.
    void RunBegins(bool scripted)
    {
        drawn_ = choices_.Taken().size();
        scripted_ = scripted;
    }
    bool HasScriptedFaults() const
    {
        return scripted_;
    }
    size_t DrawnBeforeRun() const
    {
        return drawn_;
    }
    // Records that the test injects random faults, and can therefore follow a
    // fault script. `refusal` explains why the given script cannot be used, and
    // is empty otherwise.
    void DrewFaults(const std::string &refusal)
    {
        drew_faults_ = true;
        refusal_ = refusal;
    }
    bool DrawsFaults() const
    {
        return drew_faults_;
    }
    const std::string &Refusal() const
    {
        return refusal_;
    }

  private:
    std::shared_ptr<Session> session_, first_session_;
    Choices choices_;
    int handles_ = 0;
    Harm harm_ = Harm::None;
    bool monitored_ = true, assumes_no_crashes_ = false;
    std::vector<StepStart> step_starts_;
    uint64_t progress_ = 0; // calls and events before the latest choice
    std::optional<Violation> violation_;
    std::optional<std::string> concerned_key_;
    std::optional<Unimplemented> unimplemented_;
    bool tracing_ = false, hit_ = false, drew_faults_ = false,
         scripted_ = false;
    std::string trace_head_, trace_, faults_, refusal_, awaited_;
    SeenEndStates *ends_ = nullptr;
    size_t drawn_ = 0;
    uint64_t events_ = 0, moment_ = 0, kept_moment_ = 0;
    uint64_t event_budget_ = UINT64_MAX;
    std::vector<std::function<void()>> at_end_;
    std::vector<Metric> metrics_;

    void CheckHeap();
};

using TrialBody = void (*)(Trial &);

struct TrialInfo {
    const char *suite, *name, *rule;
    int cases; // 0 if the test has no random inputs
    // The number of cases to run first in an explorer, if an explorer is
    // available (explore.h). Set this only if the test body does nothing but
    // run a simulated cluster.
    int explored = 0;
    // If nonzero, schedules with at most this many turns are enumerated instead
    // of running random cases. `turns` applies to the judge and
    // `turns_explored` to the explorer. `cases` and `explored` then limit the
    // number of runs.
    size_t turns = 0, turns_explored = 0;
    // For a search, the anchor of the handout section that describes it. NULL
    // for other tests.
    const char *search_anchor = nullptr;
    // If true, the test has a single case with fixed random inputs, so that its
    // metrics are comparable between runs. An explicit seed, as used in
    // grading, overrides the fixed one.
    bool race = false;
    // If true, the test runs real processes (cluster/stage/real_test.h). Their
    // timing cannot be replayed, so the first run is traced, and a failure is
    // neither repeated nor shrunk.
    bool real = false;
};

// Registers a graded test with GoogleTest (gtest_registration.cc). Avoiding the
// TEST macro lets the labs' models and suites compile without GoogleTest's
// headers, which is faster.
bool RegisterGradedTest(const TrialInfo &info, TrialBody body, const char *file,
                        int line);

// An allocation by student code, whether granted or denied. `site` is the
// offset of the call in the host executable.
struct HeapBlock {
    uint64_t size = 0, site = 0;
    std::vector<uint64_t> stack = {}; // of the allocation, innermost first
};

// Throws a Violation if `held` blocks have leaked, or if an allocation exceeded
// the memory limit (refused.size is nonzero).
void CheckHeap(uint64_t held, const std::vector<HeapBlock> &blocks,
               const HeapBlock &refused);

// Formats an error code with its name, value and description, as in "DYN_EINVAL
// (-1, ...)".
std::string CodeName(int code);

#define TRIAL_OF(suite, name, ...)                                             \
    static void suite##_##name##_Body(::judge::Trial &t);                      \
    [[maybe_unused]] static const bool suite##_##name##_Registered =           \
        ::judge::RegisterGradedTest({#suite, #name, __VA_ARGS__},              \
                                    suite##_##name##_Body, __FILE__,           \
                                    __LINE__);                                 \
    static void suite##_##name##_Body([[maybe_unused]] ::judge::Trial &t)

#define GRADED_SCHEDULES(suite, name, turns, cases, turns_explored, explored,  \
                         rule)                                                 \
    TRIAL_OF(suite, name, rule, cases, explored, turns, turns_explored)

#define GRADED_WORLD(suite, name, cases, explored, rule)                       \
    GRADED_SCHEDULES(suite, name, 0, cases, 0, explored, rule)

#define GRADED_PROPERTY(suite, name, cases, rule)                              \
    GRADED_WORLD(suite, name, cases, 0, rule)

#define GRADED_TEST(suite, name, rule) GRADED_PROPERTY(suite, name, 0, rule)

#define GRADED_RACE(suite, name, rule)                                         \
    TRIAL_OF(suite, name, rule, 0, 0, 0, 0, nullptr, true)

#define GRADED_REAL(suite, name, rule)                                         \
    TRIAL_OF(suite, name, rule, 1, 0, 0, 0, nullptr, false, true)

#define HUNT(suite, name, cases, explored, anchor, rule)                       \
    TRIAL_OF(suite, name, rule, cases, explored, 0, 0, anchor)

} // namespace judge
