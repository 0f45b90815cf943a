// whereabouts.h: which stores held what was put.
#pragma once

#include "harness/trace/reader.h"

#include <cstdint>
#include <string>

namespace judge
{

// A sentence on the value of put `op`, for a get that was answered at event number
// `until` without it: that no node ever stored it, which node held it last and what became
// of it, or which nodes still held it. Empty if the stores hold no sets of versions, since
// the trace does not tell then.
std::string Whereabouts(const Trace &trace, uint64_t op, uint64_t until);

// A sentence on a get that returned, at event number `until`, the values of two puts
// of which one had replaced the other: which node was the first to hold both, or that
// none ever did. Empty as above.
std::string WhereBothWere(const Trace &trace, uint64_t op, uint64_t other,
                          uint64_t until);

} // namespace judge
