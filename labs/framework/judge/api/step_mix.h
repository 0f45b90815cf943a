// step_mix.h: swarm testing for tests that run a random sequence of steps.
//
// If every case uses every kind of step, the kinds cancel each other out: a
// backlog never builds up, and an outage never lasts. Each case therefore first
// draws which kinds occur at all, and how often.
#pragma once

#include "judge/api/graded_test.h"

#include <vector>

namespace judge
{

// `Step` is an enum whose values count up from 0, and whose last one is kCount.
template <typename Step>
class StepMix
{
  public:
    explicit StepMix(Trial &t) : t_(t)
    {
        constexpr size_t kWeights[] = {1, 0, 0, 2, 8};

        for (int step = 0; step < int(Step::kCount); step++)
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

} // namespace judge
