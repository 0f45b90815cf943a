// safe.h: checks that a register is safe and never invents values. Masking
// quorums provide this guarantee (Malkhi and Reiter, 1998; see
// dynamo/masking.h).
#pragma once

#include "consistency/history.h"

namespace judge
{

enum class GetFailurePolicy {
    MayFail, // any get may fail
    // A get may fail only if it overlaps a put. Use this for runs without
    // faults.
    UnlessOverlapped,
};

// A put overlaps a get of the same key if neither precedes the other. A put
// with an unknown outcome overlaps all later operations.
//
// A get that overlaps no put must return the value of the most recent put, or
// no value if there was none. If the most recent puts were concurrent, it may
// return any one of their values. A get that overlaps a put may fail, return no
// value, or return the value of any put that was invoked before the get
// returned.
Finding Safe(const History &history,
             GetFailurePolicy answering = GetFailurePolicy::MayFail);

} // namespace judge
