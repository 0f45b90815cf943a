#include "harness/launcher/persistent_stage.h"

#include "harness/launcher/console.h"
#include "harness/launcher/launch_options.h"
#include "harness/scenario/replicas.h"

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

namespace judge
{
namespace
{

RealSetup SetupFor(const DataFolder &folder, RealSetup setup)
{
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
            throw UsageError("port " + std::to_string(setup.first_port + i) +
                             " for node " + std::to_string(i + 1) +
                             " is not available: " + std::strerror(error) +
                             "; use " + FormatOption("port", "another port"));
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
            const std::string &first = problems.begin()->second;

            throw UsageError(
                first.substr(0, first.find_last_not_of(".\n") + 1));
        }
    }
    folder.MarkStarted();
    for (const auto &[node, problem] : problems)
        report_(node, problem);
    Cluster().AwaitConnected();
}

PersistentStage::~PersistentStage()
{
    for (const node_id node : Nodes()) {
        try {
            if (Cluster().Ask(node, {"PING"}))
                Cluster().Stop(node);
        } catch (const InfraError &) {
            // The cluster's destructor will kill the node. Acknowledged writes
            // are durable either way.
        }
    }
}

std::string PersistentStage::TryStart(node_id node)
{
    const std::string prefix =
        "node " + std::to_string(node) + " did not start";

    try {
        Cluster().SetDisk(node, folder_.PrepareStart(node));
        Cluster().Restart(node);
        CheckCoordinator(*this, node);
        return "";
    } catch (const UsageError &error) {
        return prefix + ": " + error.what() + ".\n";
    } catch (const Violation &violation) {
        if (IsUp(node))
            Cluster().Crash(node);
        return prefix + ".\n" + DescribeFailure(violation);
    } catch (const InfraError &error) {
        return prefix + ": " + error.what() + "\n";
    }
}

void PersistentStage::Restart(node_id node)
{
    if (const std::string problem = TryStart(node); !problem.empty())
        report_(node, problem);
    else
        Cluster().AwaitConnected();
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
