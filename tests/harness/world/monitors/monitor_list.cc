#include "harness/world/monitors/monitor_list.h"

#include "harness/base/options.h"
#include "harness/world/monitors/register_monitors.h"
#include "harness/world/monitors/repair_monitors.h"
#include "harness/world/monitors/store_monitors.h"

namespace judge
{
namespace
{

bool monitors_disabled = false;

} // namespace

std::vector<std::unique_ptr<Monitor>> MonitorsFor(const std::string &program,
                                                  MonitoredCluster &cluster)
{
    std::vector<std::unique_ptr<Monitor>> monitors;
    const auto add = [&](const std::vector<MonitorKind> &kinds) {
        for (const MonitorKind &kind : kinds)
            if (!monitors_disabled &&
                TheOptions().unmonitored.count(kind.name) == 0)
                monitors.push_back(kind.create(cluster));
    };

    if (program == "register" || program == "masking")
        add(RegisterMonitors());
    if (program == "vclock" || program == "dvv" || program == "dynamo")
        add(StoreMonitors());
    if (program == "dynamo")
        add(RepairMonitors());
    return monitors;
}

void DisableMonitors()
{
    monitors_disabled = true;
}

} // namespace judge
