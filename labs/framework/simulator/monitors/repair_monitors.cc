#include "simulator/monitors/repair_monitors.h"

namespace judge
{

std::vector<MonitorKind> RepairMonitors()
{
    return {{"hints", CreateHintMonitor}, {"views", CreateViewMonitor}};
}

} // namespace judge
