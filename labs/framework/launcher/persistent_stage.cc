#include "launcher/persistent_stage.h"

#include "cluster/stage/replicas.h"
#include "launcher/console.h"
#include "launcher/launch_options.h"

#include <arpa/inet.h>
#include <csignal>
#include <sys/socket.h>
#include <unistd.h>

namespace judge
{
namespace
{

RealSetup SetupFor(DataFolder &folder, RealSetup setup)
{
    folder.Open();
    setup.cluster = folder.ClusterName();
    setup.start = false;
    return setup;
}

// Tries to bind the port. Returns 0 on success, and errno on failure.
int ProbePort(uint16_t port)
{
    const int probe = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;
    sockaddr_in address = {};

    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    setsockopt(probe, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    const int error =
        bind(probe, reinterpret_cast<sockaddr *>(&address), sizeof address) == 0
            ? 0
            : errno;
    close(probe);
    return error;
}

} // namespace

void CheckPortsAreFree(const RealSetup &setup)
{
    for (uint32_t i = 0; i < setup.nodes; i++)
        if (const int error =
                ProbePort(static_cast<uint16_t>(setup.first_port + i)))
            throw UsageError(
                Format("port {} for node {} is not available: {}; use {}",
                       setup.first_port + i, i + 1, std::strerror(error),
                       FormatOption("port", "another port")));
}

PersistentStage::PersistentStage(const RealSetup &setup, DataFolder &folder,
                                 Reporter report)
    : RealStage(SetupFor(folder, setup), ",\"test\":\"make cluster\""),
      folder_(folder), report_(std::move(report))
{
    std::map<node_id, std::string> problems;

    for (const node_id node : Nodes()) {
        if (const std::string problem = TryStart(node); !problem.empty())
            problems[node] = problem;
        if (!problems.empty() &&
            (folder.WasEmpty() || problems.size() == setup.nodes)) {
            std::string text = problems.begin()->second;

            text.erase(text.find_last_not_of(".\n") + 1);
            if (!folder.WasEmpty())
                text +=
                    Format(".\nNo node started with the data of an earlier run "
                           "in {}. To keep that data and start empty, use {}",
                           setup.data.string(),
                           FormatOption("data", "another folder"));
            throw UsageError(text);
        }
    }
    folder.MarkStarted();
    for (const auto &[node, problem] : problems)
        report_(node, problem);
    Cluster().AwaitConnected();
}

bool PersistentStage::Stop()
{
    bool clean = true;

    for (const node_id node : Nodes()) {
        try {
            if (Cluster().Ask(node, {"PING"}))
                Cluster().Stop(node);
        } catch (const InfraError &error) {
            // The cluster's destructor will kill the node.
            Print(std::string("error: ") + error.what() + "\n");
            clean = false;
        }
    }
    return clean;
}

std::string PersistentStage::TryStart(node_id node)
{
    const std::string prefix = Format("node {} did not start", node);

    try {
        Cluster().SetDisk(node, folder_.PrepareStart(node));
        Cluster().Restart(node);
        CheckCoordinator(*this, node);
        return "";
    } catch (const UsageError &error) {
        return Format("{}: {}.\n", prefix, error.what());
    } catch (const Violation &violation) {
        if (IsUp(node))
            Cluster().Crash(node);
        return prefix + ".\n" + DescribeFailure(violation);
    } catch (const InfraError &error) {
        return Format("{}: {}\n", prefix, error.what());
    }
}

void PersistentStage::Restart(node_id node)
{
    if (const std::string problem = TryStart(node); !problem.empty())
        report_(node, problem);
    else
        Cluster().AwaitConnected();
}

bool PersistentStage::RestartAll()
{
    bool all_started = true;

    for (const node_id node : Nodes())
        if (IsUp(node))
            Crash(node);
    for (const node_id node : Nodes()) {
        if (const std::string problem = TryStart(node); !problem.empty()) {
            // The other nodes usually fail for the same reason as the first.
            report_(node, all_started ? problem : "");
            all_started = false;
        }
    }
    Cluster().AwaitConnected();
    return all_started;
}

void PersistentStage::SetSuspended(bool suspended)
{
    for (const node_id node : Nodes())
        if (IsRunning(node))
            kill(Cluster().Pid(node), suspended ? SIGSTOP : SIGCONT);
}

void PersistentStage::Wipe(node_id node)
{
    RealStage::Wipe(node);
    folder_.AllowEmptyStart(node);
}

void PersistentStage::OnFailure(node_id node, const NodeFailure &failure)
{
    report_(node, DescribeFailure(failure.violation));
}

} // namespace judge
