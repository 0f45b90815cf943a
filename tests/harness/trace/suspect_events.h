// suspect_events.h: events that belong to no operation that broke a rule, and may have done
// the damage all the same.
#pragma once

#include "harness/trace/causality.h"
#include "harness/trace/reader.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace judge
{

struct TraceDamage {
    // What was dropped of the operations' keys, or of any where there is no operation:
    // the last time in each place of a node's store.
    std::set<size_t> dropped;
    // Answers to earlier questions that an operation may have taken for its own, since
    // its node has used their numbers again; each with words that say so.
    std::map<size_t, std::string> mistaken;
};

TraceDamage DamageIn(const Trace &trace, const TraceLinks &links,
                     const std::set<uint64_t> &ops);

} // namespace judge
