// supervisor.cc: runs `make cluster` when there is no terminal.
#include "launcher/commands.h"
#include "launcher/console.h"
#include "launcher/keyboard.h"
#include "launcher/persistent_stage.h"

#include <algorithm>
#include <cstdlib>

namespace judge
{
namespace
{

constexpr uint32_t kWatchIntervalMs = 100;
// The maximum backoff for a node that repeatedly fails to start.
constexpr uint64_t kRetryMaxUs = 60'000'000;
// Scripts wait for this line, so it is part of the released interface.
constexpr char kReadyLine[] = "ready\n";

std::string Banner(RealCluster &cluster)
{
    const RealSetup &setup = cluster.Setup();
    const auto client = [&](node_id node) {
        return Format("redis-cli -p {}", setup.first_port + node - 1);
    };
    const std::string indent(25, ' ');
    std::string text =
        Format("{} nodes running {}{}, stores in {}\n", setup.nodes,
               setup.program, QuorumText(setup, ", "), setup.data.string());

    for (const node_id node : cluster.Nodes())
        text +=
            Format("  node {}   {}   {}\n", node, client(node),
                   cluster.IsUp(node) ? Format("process {}", cluster.Pid(node))
                                      : "down");
    text += "Any node serves any key: " + client(1) + " SET tea green\n" +
            indent + client(setup.nodes) + " GET tea\n";
    if (setup.HasContexts())
        text += "All versions:            " + client(1) + " DYN.GET tea\n";
    if (setup.first > 0)
        text += Format("The first {} nodes are the initial members. To add "
                       "another node, run:\n"
                       "{}{} DYN.JOIN {}\n",
                       setup.first, indent, client(1), setup.nodes);
    return text + "Killed nodes are restarted. Ctrl-C ends all nodes and "
                  "keeps their data.\n";
}

uint64_t RestartDelayUs(const LaunchOptions &options)
{
    const std::string text = options.Text("again-after", "2");
    char *end = nullptr;
    const double seconds = std::strtod(text.c_str(), &end);

    if (text.empty() || *end != '\0' || !(seconds >= 0 && seconds <= 1e9))
        throw UsageError(
            "--again-after takes a number of seconds, such as 2 or 0.5");
    return static_cast<uint64_t>(seconds * 1e6);
}

} // namespace

std::optional<int> Supervise(const LaunchOptions &options,
                             const RealSetup &setup, DataFolder &folder)
{
    struct Outage {
        uint64_t delay_us = 0;
        std::optional<uint64_t> restart_us;
        std::string reason; // printed when the restart is scheduled
    };
    const uint64_t delay_us = RestartDelayUs(options);
    std::map<node_id, Outage> outages;
    PersistentStage stage(
        setup, folder, [&](node_id node, const std::string &lines) {
            Outage &outage = outages[node];

            outage.delay_us =
                std::max(delay_us, std::min(2 * outage.delay_us, kRetryMaxUs));
            outage.restart_us.reset();
            outage.reason = lines.substr(0, lines.find_last_not_of(".\n") + 1);
        });

    Print(Banner(stage.Cluster()) + kReadyLine);
    while (StopSignal() == 0 && !HasPipedInput()) {
        for (const node_id node : stage.Nodes()) {
            if (stage.IsUp(node))
                continue;
            Outage &outage = outages[node];

            if (!outage.restart_us) {
                Print(Format("{}; restarting it in {} s\n", outage.reason,
                             NemesisMs(outage.delay_us / 1000)));
                outage.restart_us = stage.NowUs() + outage.delay_us;
            } else if (stage.NowUs() >= *outage.restart_us) {
                stage.Restart(node);
            }
            if (stage.IsUp(node)) {
                outages.erase(node);
                Print(Format("node {} is up again, process {}\n", node,
                             stage.Cluster().Pid(node)));
            }
        }
        stage.Advance(kWatchIntervalMs);
        folder.CheckInPlace();
    }
    if (!stage.Stop())
        return 1;
    if (StopSignal() == 0) {
        Print("Restarting the nodes to run the commands on standard input.\n");
        return std::nullopt;
    }
    Print("\nStopped. The data has been kept.\n");
    return 0;
}

} // namespace judge
