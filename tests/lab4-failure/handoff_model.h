// handoff_model.h: reference model for handoff.h.
#pragma once

#include "harness/api/graded_test.h"

namespace judge
{

// Sends a single node a random sequence of hints and acknowledgements,
// interleaved with handoff rounds and crashes. After each step, checks the
// node's hints, its actor ID and the messages that it sent.
void ExpectHandoffMatchesModel(Trial &t);

} // namespace judge
