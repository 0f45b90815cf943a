// test_main.cc: the entry point of the cluster tests.
//
//     runtime-test --node=PROGRAM [--wrap=WORD ...] [--gtest_...]
//
// With --hold-cluster, the program starts a cluster, prints its process IDs,
// ports and folder, and waits to be killed. A cleanup test uses this mode.
#include "kit/runtime/cluster_options.h"

#include <cstdio>
#include <cstring>
#include <gtest/gtest.h>
#include <unistd.h>

namespace
{

int HoldCluster()
{
    judge::RealCluster cluster(judge::ClusterSetup());

    cluster.Pause(2);
    for (const node_id node : cluster.Nodes())
        std::printf("%d %u %u\n", cluster.Pid(node), cluster.PeerPort(node),
                    cluster.ClientPort(node));
    std::printf("%s\n", cluster.Folder().c_str());
    std::fflush(stdout);
    for (;;)
        pause();
}

} // namespace

int main(int argc, char **argv)
{
    testing::InitGoogleTest(&argc, argv);
    judge::ReadClusterOptions(&argc, argv);
    if (argc == 2 && std::strcmp(argv[1], "--hold-cluster") == 0)
        return HoldCluster();
    if (argc > 1) {
        std::fprintf(stderr, "runtime-test: unknown argument '%s'\n", argv[1]);
        return 3;
    }
    return RUN_ALL_TESTS();
}
