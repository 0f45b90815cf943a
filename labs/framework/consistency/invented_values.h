// invented_values.h: checks that no get returns a value that was never written.
// This property applies to every store, including stores with siblings or
// Byzantine replicas.
#pragma once

#include "consistency/history.h"

namespace judge
{

// Checks that each value returned by a successful get was written to the same
// key, by a put that was invoked before the get returned.
Finding NoInventedValues(const History &history);

} // namespace judge
