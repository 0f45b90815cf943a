// comparison_model.h: reference model for the comparisons of antientropy.h.
#pragma once

#include "harness/api/graded_test.h"

namespace judge
{

// Acts as the peers of a single node, and sends it a random sequence of valid,
// late and mismatched replies, interleaved with rounds, writes and restarts.
// After each step, checks the messages that the node sent. Then does the same
// for a node that gains keys and ranges in the middle of its comparisons.
void ExpectComparisonsMatchModel(Trial &t);

} // namespace judge
