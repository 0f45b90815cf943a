#include "launcher/simulated_run.h"

#include "cluster/stage/replicas.h"
#include "judge/calls/host_pool.h"
#include "judge/support/options.h"
#include "launcher/commands.h"
#include "launcher/console.h"
#include "simulator/replay/replay_settings.h"

namespace judge
{
namespace
{

Trial PrepareTrial(const LaunchOptions &options, const ScenarioCluster &cluster)
{
    Trial trial(nullptr, cluster.choices);
    const auto host = options.hosts.find(LabOf(cluster.real.program));

    // An earlier run of this process may have used another lab's host.
    if (host == options.hosts.end() || host->second != TheOptions().host) {
        StopAllProcesses();
        UseHostOf(options, cluster.real.program);
    }
    CheckWeights(NodeOf(cluster.simulated, 1));
    trial.Trace("");
    trial.SetMonitored(options.IsMonitored());
    return trial;
}

} // namespace

ScenarioCluster::ScenarioCluster(LaunchOptions options, const Nemesis &script)
    : seed(options.Number("seed", 1, 0, UINT64_MAX)), choices(seed)
{
    for (const auto &[name, value] : script.cluster)
        if (!IsReplaySetting(name))
            options.AddSetting(name, value);
    real = ClusterOf(options);
    simulated = SimulatedSetup(real, script);
    line = ClusterLine(real);
    for (const auto &[name, value] : script.cluster) {
        if (!IsReplaySetting(name))
            continue;
        if (options.Text("real", "0") != "0")
            throw UsageError("the setting '" + name +
                             "' exists only in the "
                             "simulator; run the file without REAL=1");
        if (name == "ring" && !RingSettings(real).empty())
            throw UsageError("this file replays a test on the test's own ring; "
                             "omit " +
                             FormatOption(RingSettings(real)[0].first));
        ApplyReplaySetting(name, value, &simulated, &choices);
        line += Format(" {} {}", name, value);
    }
}

SimulatedRun::SimulatedRun(
    const LaunchOptions &options, const ScenarioCluster &cluster,
    const std::function<void(const std::string &)> &print)
try
    : trial(PrepareTrial(options, cluster)), stage(trial, cluster.simulated),
      interpreter(stage, {print, ThrowIfInterrupted}, cluster.seed) {
    if (stage.IsUp(1))
        CheckCoordinator(stage, 1);
} catch (const Violation &violation) {
    const std::string problem = MaskingSizeProblem(cluster.real);

    if (violation.kind == ViolationKind::Expectation && !problem.empty())
        throw RejectedSettings("the nodes do not start, because " + problem);
    throw;
}

} // namespace judge
