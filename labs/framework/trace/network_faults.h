// network_faults.h: finds the messages of a trace that the network lost,
// duplicated or delayed.
#pragma once

#include "trace/causality.h"

#include <set>

namespace judge
{

// Returns the faults before event `end`: "lose" and "copy" events, and the
// "send" events of delayed messages. A shrunk run has only the few faults that
// its failure depends on. Of any other run, only the last few are returned.
std::set<size_t> NetworkFaults(const Trace &trace, const TraceLinks &links,
                               size_t end);

} // namespace judge
