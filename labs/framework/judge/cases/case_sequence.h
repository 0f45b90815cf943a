// case_sequence.h: iterates over the cases of a test. The cases are either
// random, each with its own seed, or produced by a schedule enumerator. Each
// case has a number, which CASE= uses to rerun it.
#pragma once

#include "judge/cases/schedule_enumerator.h"

#include <cstdint>
#include <optional>

namespace judge
{

class Cases
{
  public:
    // Returns `count` random cases, numbered from `first`.
    static Cases Random(uint64_t seed, uint64_t first, uint64_t count);
    // Returns up to `count` schedules that have at most `turns` turns each
    // (schedule_enumerator.h).
    static Cases Schedules(size_t turns, uint64_t count);

    // Returns the choices of a single case, given its number.
    static Choices One(bool schedules, uint64_t seed, uint64_t number);

    // Advances to the next case, or returns false if there are no more. Must
    // also be called before the first case.
    bool Next();
    uint64_t Number() const;
    // Returns the choices of the current case. They are valid for one run,
    // until Next is called again.
    Choices TheChoices();

  private:
    Cases(uint64_t seed, uint64_t first, uint64_t count)
        : seed_(seed), first_(first), count_(count)
    {
    }

    uint64_t seed_, first_, count_, runs_ = 0;
    std::optional<ScheduleEnumerator> enumerator_;
};

} // namespace judge
