// step_mix.h: swarm testing for tests that run a random sequence of steps.
//
// If every case uses every kind of step, the kinds cancel each other out: a
// backlog never builds up, and an outage never lasts. Each case therefore first
// draws which kinds occur at all, and how often.
#pragma once

#include "judge/api/graded_test.h"

#include <functional>
#include <utility>
#include <vector>

namespace judge
{

// `Step` is an enum whose values count up from 0, and whose last one is kCount.
// It may also be an integer type, if the number of kinds is given.
template <typename Step>
class StepMix
{
  public:
    explicit StepMix(Trial &t, size_t kinds = size_t(Step::kCount)) : t_(t)
    {
        constexpr size_t kWeights[] = {1, 0, 0, 2, 8};

        for (size_t step = 0; step < kinds; step++)
            steps_.insert(steps_.end(), kWeights[t.Choose(std::size(kWeights))],
                          Step(step));
    }

    Step Next()
    {
        return steps_.empty() ? Step(0) : steps_[t_.Choose(steps_.size())];
    }

  private:
    Trial &t_;
    std::vector<Step> steps_; // each kind, repeated according to its weight
};

// Runs up to `max_steps` steps, each of which calls one of `kinds`. Half of the
// cases draw from a StepMix. The others draw uniformly, because some bugs need
// every kind. To make a kind more frequent, list it twice.
//
// Make each check of the state a kind of its own, so that changes accumulate
// between checks. A check after every change hides mistakes in lazy updates.
inline void RunRandomSteps(Trial &t, uint64_t max_steps,
                           const std::vector<std::function<void()>> &kinds)
{
    const bool uniform = t.Choose(2) == 0;
    StepMix<size_t> mix(t, kinds.size());

    for (uint64_t left = t.Choose(max_steps + 1); left > 0; left--)
        kinds[uniform ? t.Choose(kinds.size()) : mix.Next()]();
}

// Returns a random element of an array or vector, which must not be empty.
auto &ChooseFrom(Trial &t, auto &items)
{
    return items[t.Choose(std::size(items))];
}

// Returns two different indexes below `count`.
inline std::pair<size_t, size_t> ChooseTwo(Trial &t, size_t count)
{
    const size_t first = t.Choose(count);

    return {first, (first + t.Between(1, count - 1)) % count};
}

} // namespace judge
