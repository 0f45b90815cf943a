// register_monitors.h: the monitors for register.h and masking.h.
#pragma once

#include "harness/world/monitors/monitor.h"

namespace judge
{

std::vector<MonitorKind> RegisterMonitors();

} // namespace judge
