// figures_run.h: produces example traces of the student's register for the
// trace viewer.
#pragma once

#include <string>

namespace judge
{

// Returns the trace of a run in which a get misses the same client's
// acknowledged put, although no message is lost (N = 3, R = W = 1). The format
// is JSON Lines (labs/framework/trace/schema.md).
std::string StaleGet();

} // namespace judge
