// regular.h: checks for a regular register, which is the guarantee that R + W >
// N provides without write-back.
//
// A read returns the value of the most recent completed put or of a concurrent
// put. Each read is checked independently, so while a put is in progress, one
// read may return the new value and a later read the old value.
#pragma once

#include "consistency/history.h"

namespace judge
{

// Checks that each successful get returns the value of a put that was invoked
// before the get returned and that has not been overwritten. Put A is
// overwritten if some put B was invoked after A was acknowledged, and B was
// acknowledged before the get was invoked. Any one of several concurrent puts
// may therefore win. A get may return no value only if no put was acknowledged
// before it was invoked. A put with an unknown outcome is concurrent with all
// later operations.
Finding Regular(const History &history);

} // namespace judge
