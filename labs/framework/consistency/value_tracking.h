// value_tracking.h: tracks a put's value through the nodes' stores, to explain
// lost and obsolete values.
#pragma once

#include "consistency/history.h"
#include "trace/reader.h"

#include <cstdint>
#include <string>

namespace judge
{

// Explains why a get that returned at event `until` may have missed the value
// of put `op`. The sentence names the first set that superseded the value,
// lists the nodes that still held it, describes how the last copy was lost, or
// states that no node ever stored it.
// Returns an empty string if the trace does not show the stores as version
// sets.
std::string ExplainMissingValue(const Trace &trace, uint64_t op,
                                uint64_t until);

// Explains why a get that returned at event `until` contained the values of
// both `op` and `other`, although one of these puts replaces the other. The
// sentence names the first node that stored both values, or states that no node
// did. Returns an empty string if the trace does not show the stores as version
// sets.
std::string ExplainObsoleteValue(const Trace &trace, uint64_t op,
                                 uint64_t other, uint64_t until);

// Returns a sentence that describes which nodes held the values involved in a
// finding, according to the trace. The result may be empty.
std::string DescribeHolders(const std::string &trace, const Finding &finding);

} // namespace judge
