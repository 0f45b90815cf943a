// anomaly.h: detects and explains well-known linearizability anomalies.
#pragma once

#include "consistency/key_history.h"

namespace judge
{

// Explains why the result of a successful get is impossible, if the result
// matches a known anomaly. Any one of these anomalies proves that the history
// is not linearizable:
//   several values        the get returned more than one value
//   invented value        no put wrote the value
//   read from the future  the value's put was invoked after the get returned
//   stale read            the value was overwritten by a put that was
//                         acknowledged before the get was invoked
//   lost write            a stale read, and no later get sees the newer put
//   new then old          a get that completed earlier returned a newer value
std::optional<Finding> FindAnomaly(const std::string &rule,
                                   const KeyHistory &key, const Operation &get);

} // namespace judge
