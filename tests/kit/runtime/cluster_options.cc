#include "kit/runtime/cluster_options.h"

#include "cluster/resp_client.h"

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <unistd.h>

namespace judge
{
namespace
{

// The default timeout is long enough that a slow machine never triggers it.
// Tests of timeouts override it.
constexpr uint32_t kLongTimeoutMs = 600'000;

RealSetup SetupWithLongTimeout()
{
    RealSetup setup;

    setup.give_up_ms = kLongTimeoutMs;
    return setup;
}

RealSetup the_setup = SetupWithLongTimeout();

} // namespace

std::string Ask(const RealCluster &cluster, node_id node,
                const std::vector<std::string> &words)
{
    return RespClient(cluster.ClientPort(node)).Ask(words).Show();
}

uint64_t InfoNumber(RealCluster &cluster, node_id node, const std::string &name)
{
    return std::stoull(cluster.Info(node).at(name));
}

uint64_t ResidentMb(pid_t pid)
{
    std::ifstream file(Format("/proc/{}/statm", pid));
    uint64_t total = 0, resident = 0;

    file >> total >> resident;
    return resident * 4096 >> 20;
}

std::optional<std::string> OptionText(const std::string &argument,
                                      const std::string &name)
{
    const std::string begin = "--" + name + "=";

    if (!argument.starts_with(begin))
        return std::nullopt;
    return argument.substr(begin.size());
}

void ReadClusterOptions(int *argc, char **argv)
{
    int kept = 1;

    for (int i = 1; i < *argc; i++) {
        if (const auto node = OptionText(argv[i], "node"))
            the_setup.node = *node;
        else if (const auto word = OptionText(argv[i], "wrap"))
            the_setup.wrap.push_back(*word);
        else
            argv[kept++] = argv[i];
    }
    argv[kept] = nullptr;
    *argc = kept;
    if (the_setup.node.empty() || access(the_setup.node.c_str(), X_OK) != 0) {
        std::fprintf(stderr,
                     "judge: --node must name an executable dynamo-node, not "
                     "'%s'\n",
                     the_setup.node.c_str());
        std::exit(3);
    }
}

RealSetup ClusterSetup()
{
    return the_setup;
}

RealSetup OneNode()
{
    RealSetup setup = ClusterSetup();

    setup.nodes = 1;
    setup.n = setup.r = setup.w = 1;
    setup.proxied = false;
    return setup;
}

RealSetup OneNodeWithSiblings()
{
    RealSetup setup = OneNode();

    setup.program = "dvv";
    return setup;
}

} // namespace judge
