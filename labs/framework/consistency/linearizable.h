// linearizable.h: checks registers for linearizability (Herlihy and Wing,
// 1990), one key at a time.
#pragma once

#include "consistency/history.h"

namespace judge
{

constexpr uint64_t kLinearizableSteps = 500'000;

// Checks that the puts and successful gets of each key have a total order with
// two properties. Each get returns the value of the most recent put, or no
// value if there is none. An operation that returned before another was invoked
// is ordered first. A put with an unknown outcome may take effect at any time
// after its invocation, or never. Gets that failed or received no reply are
// ignored.
//
// A Broken finding describes the earliest get whose return makes the history
// non-linearizable, and `at` is the position of that return. The verdict is
// Undecided if the search needs more than `max_steps` steps. Callers must not
// treat Undecided as a pass.
Finding Linearizable(const History &history,
                     uint64_t max_steps = kLinearizableSteps);

} // namespace judge
