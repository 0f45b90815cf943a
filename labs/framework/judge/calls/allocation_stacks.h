// allocation_stacks.h: whether hosts record the call stack of every malloc
// and free.
//
// AddressSanitizer detects the same errors without these stacks, and needs them
// only to report where a block was allocated and freed. Recording them slows
// down every allocation, so the runner turns it off until it reproduces a
// failure for the report.
#pragma once

namespace judge
{

inline bool record_allocation_stacks = true;

} // namespace judge
