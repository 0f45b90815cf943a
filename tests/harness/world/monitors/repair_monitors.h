// repair_monitors.h: the monitors for handoff.h, antientropy.h and gossip.h.
#pragma once

#include "harness/world/monitors/monitor.h"

namespace judge
{

std::vector<MonitorKind> RepairMonitors();

} // namespace judge
