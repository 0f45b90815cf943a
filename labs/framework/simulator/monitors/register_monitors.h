// register_monitors.h: the monitors for register.h and masking.h.
#pragma once

#include "simulator/monitors/monitor.h"

namespace judge
{

std::vector<MonitorKind> RegisterMonitors();

// Each of these is defined in the file register_NAME.cc.
MonitorKind RegisterReplicaMonitor();
MonitorKind RegisterUniquenessMonitor();
MonitorKind RegisterQuorumMonitor();

} // namespace judge
