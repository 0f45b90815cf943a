// suspect_events.h: finds events that may have caused a violation, even though
// they belong to none of the operations involved.
#pragma once

#include "trace/causality.h"
#include "trace/reader.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace judge
{

struct SuspectEvents {
    // The last deletion of each store key on each node. Limited to the keys of
    // the operations involved, if there are any.
    std::set<size_t> dropped;
    // Stale replies that may have been counted towards an operation because its
    // coordinator reused the operation number of an earlier request. Maps each
    // recv event to an explanation.
    std::map<size_t, std::string> mistaken;
};

SuspectEvents FindSuspectEvents(const Trace &trace, const TraceLinks &links,
                                const std::set<uint64_t> &ops);

} // namespace judge
