#include "harness/world/monitors/repair_monitors.h"

namespace judge
{

std::vector<MonitorKind> RepairMonitors()
{
    return {{"hints", CreateHintMonitor},
            {"comparisons", CreateComparisonMonitor},
            {"views", CreateViewMonitor}};
}

} // namespace judge
