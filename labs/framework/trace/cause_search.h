// cause_search.h: searches a trace for the cause of a violation.
#pragma once

#include "trace/wrong_step.h"

#include <optional>

namespace judge
{

// Returns the cause of the first violation, or nullopt if it cannot be
// determined from the trace.
std::optional<WrongStep> FindWrongStep(const Trace &trace,
                                       const TraceLinks &links);

} // namespace judge
