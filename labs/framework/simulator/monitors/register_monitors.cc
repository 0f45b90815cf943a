#include "simulator/monitors/register_monitors.h"

namespace judge
{

std::vector<MonitorKind> RegisterMonitors()
{
    return {RegisterReplicaMonitor(), RegisterUniquenessMonitor(),
            RegisterQuorumMonitor()};
}

} // namespace judge
