// launcher_main.cc: dynamo-cluster, the program behind `make cluster`, `make scenario` and
// `make break-nodes`.
#include "harness/cluster/hosted_node.h"
#include "harness/idle_hosts.h"
#include "harness/launcher/commands.h"
#include "harness/launcher/console.h"
#include "harness/launcher/persistent_stage.h"

#include <csignal>
#include <cstdio>
#include <sys/prctl.h>
#include <unistd.h>

namespace judge
{
namespace
{

constexpr uint32_t kStoreMb =
    65536; // address space only; the file grows as needed
constexpr uint32_t kSessionTraceMb = 4;

// False in a background job, which would be stopped if it read from the terminal.
bool IsInteractive()
{
    const pid_t foreground = tcgetpgrp(STDIN_FILENO);

    return isatty(STDIN_FILENO) && (foreground < 0 || foreground == getpgrp());
}

int StartCluster(const LaunchOptions &options)
{
    RealSetup setup = ClusterOf(options);
    const bool interactive = IsInteractive();

    setup.first_port = static_cast<uint16_t>(
        options.Number("port", 7001, 1, UINT16_MAX - setup.nodes));
    setup.data = options.Text("data", "build/cluster");
    setup.store_mb = kStoreMb;
    setup.proxied = setup.traced = interactive;
    setup.trace_mb = kSessionTraceMb;
    if (interactive || setup.node.empty())
        UseHostOf(options, setup.program);
    DataFolder folder(setup);

    CheckPortsAreFree(setup);
    return interactive ? RunPrompt(options, setup, folder)
                       : Supervise(options, setup, folder);
}

int Launch(int argc, char **argv)
{
    LaunchOptions options;

    try {
        options = ParseLaunchOptions(argc, argv);
        CatchStopSignals();
        // The Makefile passes this option, so that killing make also stops the cluster.
        if (options.Has("parent"))
            prctl(PR_SET_PDEATHSIG, SIGTERM);
        if (options.command == "scenario")
            return RunScenario(options);
        return options.command == "break-nodes" ? BreakNodes(options)
                                                : StartCluster(options);
    } catch (const Interrupted &) {
        return 128 + StopSignal();
    } catch (const Violation &violation) {
        std::fputs(DescribeFailure(violation).c_str(), stderr);
        return 1;
    } catch (const std::runtime_error &error) {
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
    judge::RunIfHostedNode(argc, argv);
    std::signal(SIGPIPE, SIG_IGN);
    const int status = judge::Launch(argc, argv);

    judge::EndProcesses();
    return status;
}
