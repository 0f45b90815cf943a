#include "harness/world/monitors/store_monitors.h"

namespace judge
{

std::vector<MonitorKind> StoreMonitors()
{
    return {};
}

} // namespace judge
