// allocation_passes.h: repeats a test body until every allocation has failed
// once.
//
// ExpectHandlesAllocationFailures retries a call on the same object, failing a
// later allocation each time. It cannot continue if the call succeeds despite
// the failure, or if the failed call keeps some of its memory, because the
// object is then no longer in its original state. The runner therefore runs the
// body again with the same choices, and each check resumes where it stopped in
// the previous pass.
#pragma once

#include <cstdint>

namespace judge
{

// Starts the first pass of a case.
void FirstAllocationPass();

// Starts another pass if some check has allocations left to try. Otherwise
// returns false.
bool NextAllocationPass();

// Starts the next check of this pass. Returns the number of the first
// allocation to fail, or 0 if earlier passes have tried all of them.
uint64_t BeginAllocationCheck();

// Asks for another pass, in which the current check resumes at allocation
// number `nth`.
void ResumeAllocationCheckAt(uint64_t nth);

} // namespace judge
