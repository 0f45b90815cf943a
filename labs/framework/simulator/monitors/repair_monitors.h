// repair_monitors.h: the monitors for handoff.h and gossip.h.
//
// These headers specify how hints and views are stored, so their monitors read
// those entries of a node's store directly.
#pragma once

#include "simulator/monitors/monitor.h"

namespace judge
{

std::vector<MonitorKind> RepairMonitors();

// Checks that a hint loses no versions until its owner has acknowledged them,
// and that deleting a hint does not let the node reuse a dot.
std::unique_ptr<Monitor> CreateHintMonitor(MonitoredCluster &cluster);
// Checks that a view is durable before it is sent or a command is acknowledged,
// and that it never loses a change.
std::unique_ptr<Monitor> CreateViewMonitor(MonitoredCluster &cluster);

} // namespace judge
