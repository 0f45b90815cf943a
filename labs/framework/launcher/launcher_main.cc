// launcher_main.cc: dynamo-cluster, the program behind `make cluster`, `make
// scenario` and `make break-nodes`.
#include "base/version.h"
#include "cluster/hosted_node.h"
#include "cluster/stage/replicas.h"
#include "judge/calls/host_pool.h"
#include "launcher/commands.h"
#include "launcher/console.h"
#include "launcher/keyboard.h"
#include "launcher/persistent_stage.h"

#include <csignal>
#include <cstdio>
#include <sys/prctl.h>
#include <unistd.h>

namespace judge
{
namespace
{

constexpr uint32_t kSessionTraceMb = 4;

int StartCluster(const LaunchOptions &options)
{
    RealSetup setup = ClusterOf(options);
    const bool interactive =
        (isatty(STDIN_FILENO) && IsForegroundJob()) || HasPipedInput();

    setup.first_port = static_cast<uint16_t>(
        options.Number("port", 7001, 1, UINT16_MAX - setup.nodes));
    setup.data = options.Text("data", "build/cluster");
    if (options.Number("simulated", 0, 0, 1) == 1)
        return RunPrompt(options, setup, nullptr);
    setup.store_mb = 0;
    setup.trace_mb = kSessionTraceMb;
    if (!interactive && setup.node.empty()) {
        UseHostOf(options, setup.program);
        CheckWeights(NodeOf(SimulatedSetup(setup, {}), 1));
    }
    DataFolder folder(setup);

    CheckPortsAreFree(setup);
    if (!interactive)
        if (const auto status = Supervise(options, setup, folder))
            return *status;
    setup.proxied = setup.traced = true;
    return RunPrompt(options, setup, &folder);
}

int Launch(int argc, char **argv)
{
    LaunchOptions options;

    try {
        options = ParseLaunchOptions(argc, argv);
        CatchStopSignals();
        // The Makefile passes this option, so that killing make also stops the
        // cluster.
        if (options.Has("parent"))
            prctl(PR_SET_PDEATHSIG, SIGTERM);
        if (options.command == "scenario")
            return RunScenario(options);
        if (options.command == "session")
            return RunSession(options);
        if (options.command == "test-scenarios")
            return TestScenarios(options);
        if (options.command == "query-calls")
            return QueryCalls(options);
        if (options.command == "query-shop")
            return QueryShop(options);
        if (options.command == "query-scenario")
            return QueryScenario(options);
        return options.command == "break-nodes" ? BreakNodes(options)
                                                : StartCluster(options);
    } catch (const Interrupted &) {
        return 128 + StopSignal();
    } catch (const Violation &violation) {
        std::fputs(DescribeFailure(violation).c_str(), stderr);
        return 1;
    } catch (const std::exception &error) {
        std::fprintf(stderr, "%s: %s.\n",
                     options.command == "start" ? "cluster"
                                                : options.command.c_str(),
                     error.what());
        return options.command == "break-nodes" ? 3 : 1;
    }
}

} // namespace
} // namespace judge

int main(int argc, char **argv)
{
    handle_version_option(argc, argv);
    judge::RunIfHostedNode(argc, argv);
    std::signal(SIGPIPE, SIG_IGN);
    const int status = judge::Launch(argc, argv);

    judge::StopAllProcesses();
    return status;
}
