// failure_shrinking.h: decides how much effort to spend on shrinking a failure,
// and which smaller cases count as the same failure.
#pragma once

#include "runner/output/outcome.h"

#include <chrono>
#include <functional>

namespace judge
{

// Returns whether `outcome` fails in the same way as `failure`, and would
// therefore get the same score.
bool IsSameFailure(const Outcome &outcome, const Outcome &failure);

// Returns the simplest choices found that fail in the same way as `failure`.
// `run` runs the test with the given choices. `spent` is the part of the time
// limit (Options::shrink_s) that an explorer has already used. `has_steps` is
// true if the test is a loop whose iterations can be deleted.
ShrunkCase
ShrinkFailure(const Outcome &failure, bool has_steps,
              std::chrono::milliseconds spent,
              const std::function<Outcome(const std::vector<uint64_t> &)> &run);

} // namespace judge
