// store_monitors.h: the monitors for coordinator.h and surroundings.h.
#pragma once

#include "harness/world/monitors/monitor.h"

namespace judge
{

std::vector<MonitorKind> StoreMonitors();

} // namespace judge
