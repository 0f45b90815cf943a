// timing_monitors.h: the monitors for timeouts and retries, which apply to the
// programs of all labs.
//
// Their tolerances allow a node to drive all of its operations from a single
// periodic timer. A node is no longer checked once it has been paused or its
// clock has jumped.
#pragma once

#include "simulator/monitors/monitor.h"

namespace judge
{

constexpr uint64_t kTimingSlackMs = 20;

MonitorKind DeadlineMonitor(); // in timing_deadlines.cc
MonitorKind LatencyMonitor();  // in timing_latency.cc
MonitorKind RetryMonitor();    // in timing_retries.cc

// Returns whether `node` must coordinate the put in a message that it received,
// and reply to the sender. A put that a node forwards to itself is already
// checked as a client's request.
inline bool MustCoordinate(MonitoredCluster &cluster, node_id node,
                           node_id from, const message &message)
{
    if (from == node)
        return false;
    if (message.kind != MESSAGE_FORWARD)
        return message.kind == MESSAGE_STAND_IN;
    for (const node_id owner : cluster.OwnersOf(View(message.key)))
        if (owner == node)
            return true;
    return false;
}

} // namespace judge
