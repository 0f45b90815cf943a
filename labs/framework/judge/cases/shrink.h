// shrink.h: minimises a failing case before it is reported.
#pragma once

#include "judge/cases/step_start.h"

#include <cstdint>
#include <functional>
#include <vector>

namespace judge
{

// Returns the number of events after which a candidate is abandoned, if the
// original failure had `events` events. A simpler run can be longer, for
// example if it no longer has the fault that caused an early failure.
constexpr uint64_t CandidateEventBudget(uint64_t events)
{
    return 4 * events + 5000;
}

// Returns the simplest list of choices found for which `fails` returns true.
// Shorter lists are simpler, and lists of equal length are compared
// lexicographically. `fails` may replace its argument with the choices that the
// run consumed.
//
// Stops when no further reduction succeeds, or after `attempts` calls to
// `fails`. Stores the number of successful reductions in *steps.
std::vector<uint64_t>
Shrink(std::vector<uint64_t> choices, int attempts, int *steps,
       const std::function<bool(std::vector<uint64_t> &)> &fails);

// Like Shrink, but only lowers values, and adds to *steps. On a long list,
// Shrink spends all of its attempts on deletions and never gets to the values.
std::vector<uint64_t>
LowerChoices(std::vector<uint64_t> choices, int attempts, int *steps,
             const std::function<bool(std::vector<uint64_t> &)> &fails);

struct SteppedCase {
    std::vector<uint64_t> choices;
    std::vector<StepStart> starts;
};

// Deletes whole iterations of a test's loop, which Shrink finds only by luck.
// `fails` runs its argument's choices, and replaces the argument with the
// choices and steps of that run. Adds the number of reductions to *reductions.
SteppedCase DropSteps(SteppedCase best, int attempts, int *reductions,
                      const std::function<bool(SteppedCase &)> &fails);

// Combines the functions above. If the case has no steps, only calls Shrink.
SteppedCase ShrinkCase(SteppedCase best, int attempts, int *reductions,
                       const std::function<bool(SteppedCase &)> &fails);

} // namespace judge
