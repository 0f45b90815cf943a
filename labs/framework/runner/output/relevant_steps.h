// relevant_steps.h: selects the calls that a failure report lists.
#pragma once

#include "judge/calls/session.h"
#include "judge/support/violation.h"

#include <vector>

namespace judge
{

// Returns the indexes of the steps that can have caused the violation, in
// order. A short list is returned in full. A longer one loses its earlier
// read-only calls, and then its calls on unrelated objects.
std::vector<size_t> RelevantSteps(const std::vector<Step> &steps,
                                  const Violation &violation);

} // namespace judge
