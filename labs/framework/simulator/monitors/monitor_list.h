// monitor_list.h: selects the monitors that apply to a program.
#pragma once

#include "simulator/monitors/monitor.h"
#include "simulator/setup.h"

#include <memory>
#include <string>
#include <vector>

namespace judge
{

// Creates the monitors for a cluster, except for those that --unmonitored
// names. Programs that belong to no lab have no monitors.
std::vector<std::unique_ptr<Monitor>> MonitorsFor(const Setup &setup,
                                                  MonitoredCluster &cluster);

// Disables all monitors in this process. Programs that only take measurements
// call this function to save time.
void DisableMonitors();

} // namespace judge
