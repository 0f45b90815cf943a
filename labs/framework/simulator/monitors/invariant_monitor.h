// invariant_monitor.h: the monitor that checks a lab's invariants
// (simulator/invariant.h).
#pragma once

#include "simulator/monitors/monitor.h"

namespace judge
{

bool HasInvariants(const std::string &program);

MonitorKind InvariantMonitor();

} // namespace judge
