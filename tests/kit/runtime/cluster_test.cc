// cluster_test.cc: tests that a real cluster starts, stores data, tolerates
// faults and cleans up after itself.
#include "cluster/await.h"
#include "cluster/process_tree.h"
#include "cluster/resp_client.h"
#include "cluster/soak/random_fault_run.h"
#include "cluster/soak/random_load.h"
#include "consistency/acknowledged.h"
#include "consistency/linearizable.h"
#include "judge/support/violation.h"
#include "kit/runtime/cluster_options.h"
#include "kit/runtime/raw_connection.h"

#include <chrono>
#include <csignal>
#include <cstdio>
#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

namespace judge
{
namespace
{

using testing::HasSubstr;
using testing::StartsWith;

// Retries a command while it fails with UNAVAILABLE. A short timeout can expire
// spuriously on a busy machine.
std::string AskUntilServed(RealCluster &cluster, node_id node,
                           const std::vector<std::string> &words)
{
    std::string answer;

    Await(Format("node {} serves {}", node, words[0]), [&] {
        answer = Ask(cluster, node, words);
        return !answer.starts_with("(error) UNAVAILABLE");
    });
    return answer;
}

class ClusterOfSize : public testing::TestWithParam<uint32_t>
{
};

// Catches a cluster that starts too few nodes, or whose nodes never connect to
// each other.
TEST_P(ClusterOfSize, StartsAndEveryNodeServes)
{
    RealSetup setup = ClusterSetup();
    setup.nodes = GetParam();
    const auto before = std::chrono::steady_clock::now();
    RealCluster cluster(setup);
    const auto took = std::chrono::duration_cast<std::chrono::milliseconds>(
        std::chrono::steady_clock::now() - before);

    ASSERT_EQ(GetParam(), cluster.Nodes().size());
    for (const node_id node : cluster.Nodes()) {
        const std::string name = Format("key{}", node);

        EXPECT_EQ("OK", Ask(cluster, node, {"SET", name, "a"}));
        for (const node_id other : cluster.Nodes())
            EXPECT_EQ("\"a\"", Ask(cluster, other, {"GET", name}));
        EXPECT_EQ(std::to_string(GetParam() - 1),
                  cluster.Info(node)["peers_up"]);
    }
    std::printf("%u nodes started in %lld ms\n", GetParam(),
                static_cast<long long>(took.count()));
    RecordProperty("start_ms", static_cast<int>(took.count()));
}

INSTANTIATE_TEST_SUITE_P(Cluster, ClusterOfSize, testing::Values(3, 5, 9));

// Catches a node that acknowledges a write before it is durable.
TEST(Cluster, AcknowledgedWritesSurviveKillingAllNodes)
{
    RealCluster cluster(ClusterSetup());

    for (int i = 0; i < 20; i++)
        ASSERT_EQ("OK", Ask(cluster, 1 + static_cast<node_id>(i) % 3,
                            {"SET", Format("k{}", i), Format("v{}", i)}));
    for (const node_id node : cluster.Nodes())
        cluster.Crash(node);
    for (const node_id node : cluster.Nodes())
        cluster.Restart(node);
    cluster.AwaitConnected();
    for (int i = 0; i < 20; i++)
        EXPECT_EQ(Format("\"v{}\"", i),
                  Ask(cluster, 3, {"GET", Format("k{}", i)}));
}

// Control for the previous test: with an in-memory store, the data does not
// survive.
TEST(Cluster, LosesDataWithAnInMemoryStore)
{
    RealSetup setup = ClusterSetup();
    setup.on_disk = false;
    RealCluster cluster(setup);

    ASSERT_EQ("OK", Ask(cluster, 1, {"SET", "k", "v"}));
    for (const node_id node : cluster.Nodes())
        cluster.Crash(node);
    for (const node_id node : cluster.Nodes())
        cluster.Restart(node);
    cluster.AwaitConnected();
    EXPECT_EQ("(nil)", Ask(cluster, 1, {"GET", "k"}));
}

// Data must survive a clean shutdown, just as it survives a crash.
TEST(Cluster, RestartsAfterACleanShutdown)
{
    RealCluster cluster(ClusterSetup());

    ASSERT_EQ("OK", Ask(cluster, 1, {"SET", "k", "v"}));
    for (const node_id node : cluster.Nodes())
        cluster.Stop(node);
    for (const node_id node : cluster.Nodes())
        EXPECT_FALSE(cluster.IsUp(node));
    for (const node_id node : cluster.Nodes())
        cluster.Restart(node);
    cluster.AwaitConnected();
    EXPECT_EQ("\"v\"", Ask(cluster, 2, {"GET", "k"}));
}

// Catches a partition that has no effect or never heals.
TEST(Cluster, MinorityIsUnavailableUntilThePartitionHeals)
{
    RealSetup setup = ClusterSetup();
    setup.give_up_ms = 300;
    RealCluster cluster(setup);

    for (const node_id other : {2u, 3u}) {
        cluster.Cut(1, other);
        cluster.Cut(other, 1);
    }
    EXPECT_THAT(Ask(cluster, 1, {"SET", "k", "minority"}),
                StartsWith("(error) UNAVAILABLE"));
    EXPECT_EQ("OK", AskUntilServed(cluster, 2, {"SET", "k", "majority"}));
    EXPECT_EQ("\"majority\"", AskUntilServed(cluster, 3, {"GET", "k"}));
    EXPECT_GT(cluster.Counts(1, 2).lost, 0u);
    EXPECT_EQ(0u, cluster.Counts(2, 3).lost);
    cluster.Heal();
    EXPECT_EQ("OK", AskUntilServed(cluster, 1, {"SET", "k", "again"}));
    EXPECT_EQ("\"again\"", AskUntilServed(cluster, 2, {"GET", "k"}));
}

// Catches a one-way cut that blocks both directions. Node 2 must receive the
// requests, and only its replies are lost.
TEST(Cluster, CutsOneWayOnly)
{
    RealSetup setup = ClusterSetup();
    setup.give_up_ms = 300;
    RealCluster cluster(setup);

    cluster.Cut(2, 1);
    cluster.Cut(3, 1);
    const auto before = cluster.Info(2)["messages_received"];
    EXPECT_THAT(Ask(cluster, 1, {"GET", "k"}),
                StartsWith("(error) UNAVAILABLE"));
    // On a busy machine, the get can time out before node 2 has run.
    Await("a reply from node 2 is lost",
          [&] { return cluster.Counts(2, 1).lost > 0; });
    EXPECT_EQ(0u, cluster.Counts(1, 2).lost);
    EXPECT_NE(before, cluster.Info(2)["messages_received"]);
}

// Catches a paused node that blocks the other nodes or never resumes.
TEST(Cluster, ToleratesAPausedNode)
{
    RealCluster cluster(ClusterSetup());
    RespClient client(cluster.ClientPort(3));

    ASSERT_EQ("PONG", client.Ask({"PING"}).Show());
    cluster.Pause(3);
    EXPECT_EQ('T', ProcessState(cluster.Pid(3)));
    client.Send({"SET", "k", "late"});
    EXPECT_EQ("OK", Ask(cluster, 1, {"SET", "other", "now"}));
    EXPECT_FALSE(client.Poll().has_value());
    cluster.Resume(3);
    const auto answer = client.Wait();
    ASSERT_TRUE(answer.has_value());
    EXPECT_EQ("OK", answer->Show());
    EXPECT_EQ("\"late\"", Ask(cluster, 1, {"GET", "k"}));
}

// Retries must compensate for dropped messages.
TEST(Cluster, ToleratesDroppedDuplicatedAndReorderedMessages)
{
    RealSetup setup = ClusterSetup();
    setup.retry_ms = 20;
    RealCluster cluster(setup);

    for (int i = 0; i < 30; i++) {
        const auto fault = static_cast<FrameFault>(i % 3);

        for (const node_id other : {2u, 3u}) {
            cluster.Fault(1, other, fault);
            cluster.Fault(other, 1, fault, 2);
        }
        const std::string value = std::to_string(i);
        EXPECT_EQ("OK", Ask(cluster, 1, {"SET", "k", value}));
        EXPECT_EQ("\"" + value + "\"", Ask(cluster, 1, {"GET", "k"}));
    }
    EXPECT_GT(cluster.Counts(1, 2).lost, 0u);
}

// Catches a harness that mistakes a crashed node for a partitioned node.
TEST(Cluster, ReportsAnUnexpectedNodeExit)
{
    RealCluster cluster(ClusterSetup());

    EXPECT_NO_THROW(cluster.ExpectAlive());
    kill(cluster.Pid(2), SIGABRT);
    try {
        Await("the node has exited", [&] {
            cluster.ExpectAlive();
            return false;
        });
    } catch (const Violation &violation) {
        EXPECT_EQ(ViolationKind::Crash, violation.kind);
        EXPECT_THAT(violation.seen, HasSubstr("node 2"));
        EXPECT_THAT(violation.seen, HasSubstr("signal 6"));
    }
}

// ---- Lab 4's node ----

// Catches hints that are lost or never handed off.
TEST(Cluster, RestoresMissedWritesToAnOwner)
{
    RealSetup setup = ClusterSetup();
    setup.program = "dynamo";
    setup.r = 1; // so that an isolated node serves reads from its own store
    setup.retry_ms = 50;
    RealCluster cluster(setup);
    const auto key = [](int i) { return Format("key{}", i); };
    constexpr int kKeys = 30;
    constexpr node_id kDownNode = 2;

    cluster.Crash(kDownNode);
    for (int i = 0; i < kKeys; i++)
        ASSERT_EQ("OK", Ask(cluster, 1, {"SET", key(i), key(i)}));
    cluster.Restart(kDownNode);
    cluster.AwaitConnected();
    Await("node 2 has received the writes that it missed", [&] {
        int held = 0;

        for (const node_id other : {1u, 3u})
            cluster.Cut(kDownNode, other);
        for (int i = 0; i < kKeys; i++)
            held += Ask(cluster, kDownNode, {"GET", key(i)}) ==
                    "\"" + key(i) + "\"";
        cluster.Heal();
        poll(nullptr, 0, 100);
        return held == kKeys;
    });
}

// ---- Cleanup ----

struct Resources {
    std::vector<pid_t> processes;
    std::vector<uint16_t> ports;
    std::filesystem::path folder;
};

void ExpectGone(const Resources &resources)
{
    for (const pid_t pid : resources.processes)
        Await(Format("process {} has exited", pid), [pid] {
            const char state = ProcessState(pid);
            return state == 0 || state == 'Z';
        });
    // A wrapper process may exit slightly before its node does.
    for (const uint16_t port : resources.ports)
        Await(Format("port {} is closed", port),
              [port] { return !PortIsOpen(port); });
}

TEST(Cluster, LeavesNothingBehind)
{
    Resources resources;
    {
        RealCluster cluster(ClusterSetup());

        resources.folder = cluster.Folder();
        for (const node_id node : cluster.Nodes()) {
            resources.processes.push_back(cluster.Pid(node));
            resources.ports.push_back(cluster.PeerPort(node));
            resources.ports.push_back(cluster.ClientPort(node));
            ASSERT_TRUE(PortIsOpen(cluster.ClientPort(node)));
        }
        cluster.Pause(1);
        cluster.Crash(2);
        ASSERT_TRUE(std::filesystem::exists(resources.folder));
    }
    EXPECT_FALSE(std::filesystem::exists(resources.folder)) << resources.folder;
    ExpectGone(resources);
}

// Killing a test must not leave orphaned nodes running.
TEST(Cluster, LeavesNothingBehindWhenItsOwnerIsKilled)
{
    const RealSetup setup = ClusterSetup();
    std::vector<std::string> words = {"/proc/self/exe", "--node=" + setup.node,
                                      "--hold-cluster"};
    for (const std::string &word : setup.wrap)
        words.push_back("--wrap=" + word);
    std::vector<char *> argv;
    for (std::string &word : words)
        argv.push_back(word.data());
    argv.push_back(nullptr);
    int ends[2];
    Resources resources;

    ASSERT_EQ(0, pipe2(ends, O_CLOEXEC));
    const pid_t owner = fork();
    if (owner == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        dup2(ends[1], 1);
        execv(argv[0], argv.data());
        _exit(127);
    }
    close(ends[1]);
    FILE *output = fdopen(ends[0], "r");
    char line[4096];
    while (resources.folder.empty() &&
           fgets(line, sizeof line, output) != nullptr) {
        int pid;
        unsigned peer, client;

        if (std::sscanf(line, "%d %u %u", &pid, &peer, &client) == 3) {
            resources.processes.push_back(pid);
            resources.ports.push_back(static_cast<uint16_t>(peer));
            resources.ports.push_back(static_cast<uint16_t>(client));
        } else {
            resources.folder = std::string(line, strcspn(line, "\n"));
        }
    }
    std::fclose(output);
    ASSERT_EQ(3u, resources.processes.size());
    for (const pid_t pid : resources.processes)
        ASSERT_NE(0, ProcessState(pid));
    ASSERT_TRUE(std::filesystem::exists(resources.folder));

    kill(owner, SIGKILL);
    waitpid(owner, nullptr, 0);
    // Creating a workspace removes stale workspaces, unless another process is
    // already removing them.
    const Workspace next;
    Await("the folder " + resources.folder.string() + " has been removed",
          [&] { return !std::filesystem::exists(resources.folder); });
    ExpectGone(resources);
}

// Catches a cleanup that deletes the folder of a run that is still in progress.
TEST(Cluster, CleanupSkipsFoldersInUse)
{
    const Workspace one;
    const Workspace two;

    EXPECT_TRUE(std::filesystem::exists(one.Path()));
    EXPECT_NE(one.Path(), two.Path());
}

// ---- Under load ----

// A rejected command must not be mistaken for an ordinary failed operation.
TEST(Cluster, LoadReportsRejectedCommands)
{
    RealCluster cluster(ClusterSetup());
    RandomLoad load(&cluster, {});

    load.Keys({""});
    EXPECT_THROW(load.Run(1, kDefaultTimeout), Violation);
}

// Runs concurrent clients against all nodes.
TEST(Cluster, IsLinearizableUnderLoad)
{
    RealCluster cluster(ClusterSetup());
    RandomLoad load(&cluster, {});

    load.Run(600, kDefaultTimeout);
    load.Drain();
    load.ReadAll();
    EXPECT_GE(load.Answered(), 600u);
    const Finding linearizable = Linearizable(load.Operations());
    EXPECT_EQ(Finding::Verdict::Holds, linearizable.verdict)
        << linearizable.text;
    EXPECT_EQ(Finding::Verdict::Holds,
              AcknowledgedSurvive(load.Operations()).verdict);
}

// With R + W <= N and a full partition, a get misses an acknowledged put. The
// checker must detect this in a history from real nodes.
TEST(Cluster, IsNotLinearizableWithoutOverlap)
{
    RealSetup setup = ClusterSetup();
    setup.r = 1;
    setup.w = 1;
    RealCluster cluster(setup);
    RandomLoad load(&cluster, {});

    for (const node_id from : cluster.Nodes())
        for (const node_id to : cluster.Nodes())
            if (from != to)
                cluster.Cut(from, to);
    load.Run(300, kDefaultTimeout);
    load.Drain();
    EXPECT_EQ(Finding::Verdict::Broken,
              Linearizable(load.Operations()).verdict);
}

// Catches hints that are lost or never deleted, replicas that do not converge,
// wiped disks that are not restored, and resource leaks.
TEST(Cluster, LosesNothingWithSloppyQuorums)
{
    ChaosSetup setup;
    setup.cluster = MakeLab4Setup(ClusterSetup());
    setup.cluster.retry_ms = 50;
    setup.cluster.give_up_ms = 500;
    setup.cycles = 30;
    setup.seed = 7;
    const ChaosResult result = RunChaos(setup);

    std::printf("%s\n", result.Show().c_str());
    EXPECT_EQ(Finding::Verdict::Holds, result.finding.verdict) << result.Show();
    EXPECT_GT(result.crashes, 0);
    EXPECT_GT(result.wipes, 0);
    EXPECT_GT(result.changes, 0);
    EXPECT_GT(result.succeeded, 50u);
}

TEST(Cluster, LosesNothingUnderRandomFaults)
{
    ChaosSetup setup;
    setup.cluster = ClusterSetup();
    setup.cluster.retry_ms = 50;
    setup.cluster.give_up_ms = 500;
    setup.cycles = 20;
    setup.seed = 7;
    const ChaosResult result = RunChaos(setup);

    EXPECT_EQ(Finding::Verdict::Holds, result.finding.verdict) << result.Show();
    EXPECT_GT(result.crashes, 0);
    EXPECT_GT(result.succeeded, 50u);
}

} // namespace
} // namespace judge
