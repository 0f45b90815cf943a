// wrong_step.h: an event that a failure report may blame.
//
// A monitor names the event that broke its rule. A history checker, or a test's
// expectation, only sees a symptom, so its cause has to be found in the trace.
// An event qualifies only if the trace shows that it breaks the contract,
// whatever the node's design. An event that passes on another node's mistake,
// such as the merge of a faulty set, never does.
#pragma once

#include "trace/causality.h"

#include <optional>
#include <string>

namespace judge
{

struct WrongStep {
    size_t event = kNoEvent;
    // A sentence that explains what is wrong with the event. Empty if the
    // violation or the description of the event already does.
    std::string reason = {};
    // False if an earlier event made the same mistake with another copy.
    bool is_first = true;
};

} // namespace judge
