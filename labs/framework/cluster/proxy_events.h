// proxy_events.h: the faults, events and counters that the proxy (proxy.h)
// shares with its connections (proxy_link.h).
#pragma once

#include "judge/support/contract.h"

#include <cstdint>

namespace judge
{

enum class FrameFault {
    Drop,   // The message is dropped.
    Double, // The message is delivered twice.
    // The message is delivered after the next message, or after a short delay
    // if no other message follows.
    Swap,
};

// A network fault or a change to a link, recorded for the trace.
struct ProxyEvent {
    enum class Kind { Cut, Join, LoseCut, LoseFault, LoseDown, Double };
    Kind kind;
    uint64_t time_us; // monotonic clock
    node_id from, to;
    uint64_t number = 0; // sequence number of the message
};

struct LinkCounts {
    uint64_t arrived = 0, delivered = 0, lost = 0;
};

} // namespace judge
