// store_monitors.h: the monitors for coordinator.h and surroundings.h.
#pragma once

#include "simulator/monitors/monitor.h"

namespace judge
{

std::vector<MonitorKind> StoreMonitors();

} // namespace judge
