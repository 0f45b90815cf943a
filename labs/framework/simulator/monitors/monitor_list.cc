#include "simulator/monitors/monitor_list.h"

#include "judge/support/options.h"
#include "simulator/monitors/invariant_monitor.h"
#include "simulator/monitors/register_monitors.h"
#include "simulator/monitors/repair_monitors.h"
#include "simulator/monitors/store_monitors.h"
#include "simulator/monitors/timing_monitors.h"

namespace judge
{
namespace
{

bool monitors_disabled = false;

} // namespace

std::vector<std::unique_ptr<Monitor>> MonitorsFor(const Setup &setup,
                                                  MonitoredCluster &cluster)
{
    const std::string &program = setup.program;
    const bool is_register = Speaks(program, PROTOCOL_REGISTER);
    const bool is_store = protocol_has_contexts(FactsOf(program).protocol);
    std::vector<std::unique_ptr<Monitor>> monitors;
    const auto add = [&](const std::vector<MonitorKind> &kinds) {
        for (const MonitorKind &kind : kinds)
            if (!monitors_disabled &&
                !TheOptions().unmonitored.contains(kind.name))
                monitors.push_back(kind.create(cluster));
    };

    if (is_register)
        add(RegisterMonitors());
    if (is_store)
        add(StoreMonitors());
    if (Speaks(program, PROTOCOL_DYNAMO))
        add(RepairMonitors());
    if (is_register || is_store)
        add({DeadlineMonitor(), RetryMonitor()});
    // Lab 4 has no such budget.
    if (setup.checks_latency &&
        (is_register || Speaks(program, PROTOCOL_VERSIONS)))
        add({LatencyMonitor()});
    if (HasInvariants(program))
        add({InvariantMonitor()});
    return monitors;
}

void DisableMonitors()
{
    monitors_disabled = true;
}

} // namespace judge
