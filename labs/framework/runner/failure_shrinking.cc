#include "runner/failure_shrinking.h"

#include "judge/calls/crash_diagnosis.h"
#include "judge/cases/shrink.h"
#include "judge/support/options.h"
#include "runner/output/verdict_printer.h"

namespace judge
{
namespace
{

int failures_shrunk = 0; // number of failures shrunk so far

// Allows fewer attempts for expensive failures. Each attempt that kills a host
// needs a new process, and some kinds of failure also involve a wait.
int MaxShrinkAttempts(ViolationKind kind)
{
    if (kind == ViolationKind::Expectation)
        return 400;
    if (kind == ViolationKind::Sanitizer || kind == ViolationKind::Crash ||
        kind == ViolationKind::Leak || kind == ViolationKind::Exit)
        return 24;
    return 6;
}

} // namespace

bool IsSameFailure(const Outcome &outcome, const Outcome &failure)
{
    return outcome.violation &&
           outcome.events <= CandidateEventBudget(failure.events) &&
           outcome.violation->kind == failure.violation->kind &&
           outcome.violation->harm == failure.violation->harm &&
           outcome.violation->rule == failure.violation->rule &&
           outcome.violation->is_minor == failure.violation->is_minor &&
           outcome.hit == failure.hit;
}

ShrunkCase
ShrinkFailure(const Outcome &failure, bool has_steps,
              std::chrono::milliseconds spent,
              const std::function<Outcome(const std::vector<uint64_t> &)> &run)
{
    const int attempts = MaxShrinkAttempts(failure.violation->kind);
    const auto deadline =
        std::chrono::steady_clock::now() - spent +
        std::chrono::duration<double>(double(TheOptions().shrink_s) /
                                      ++failures_shrunk);
    bool hung = false;
    const auto fails = [&](SteppedCase &candidate) {
        if (hung || std::chrono::steady_clock::now() > deadline)
            return false;
        const Outcome outcome = run(candidate.choices);

        hung = IsReadByPerson() && outcome.violation &&
               IsEndless(outcome.violation->kind);
        candidate = {outcome.taken, outcome.step_starts};
        return IsSameFailure(outcome, failure);
    };
    SteppedCase best = {failure.taken, {}};
    int reductions = 0;

    if (has_steps)
        best.starts = failure.step_starts;
    EnableSymbolizer(false);
    best = ShrinkCase(best, attempts, &reductions, fails);
    EnableSymbolizer(true);
    return {best.choices, reductions};
}

} // namespace judge
