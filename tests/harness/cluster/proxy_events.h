// proxy_events.h: the faults, events and counters that the proxy (proxy.h)
// shares with its connections (proxy_link.h).
#pragma once

#include "harness/base/contract.h"

#include <cstdint>

namespace judge
{

enum class FrameFault {
    Drop,   // it is lost
    Double, // it arrives twice
    Swap,   // it comes after the next one, or a moment later if there is none
};

// What happened to a message on its way, for the trace.
struct ProxyEvent {
    enum class Kind { Cut, Join, LoseCut, LoseFault, LoseDown, Double };
    Kind kind;
    uint64_t time_us; // of the monotonic clock
    node_id from, to;
    uint64_t number = 0; // the message's
};

struct LinkCounts {
    uint64_t arrived = 0, delivered = 0, lost = 0;
};

} // namespace judge
