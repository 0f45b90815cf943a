// cause_search.h: searches a trace for the cause of its violation.
#pragma once

#include "trace/wrong_step.h"

#include <optional>

namespace judge
{

// Returns the cause of the first violation, or nullopt if the trace does not
// establish one.
std::optional<WrongStep> FindWrongStep(const Trace &trace,
                                       const TraceLinks &links);

} // namespace judge
