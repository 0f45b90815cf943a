// process_test.cc: tests dynamo-node's command line, startup and shutdown.
#include "cluster/await.h"
#include "cluster/real_cluster.h"
#include "cluster/resp_client.h"
#include "judge/support/violation.h"
#include "kit/runtime/cluster_options.h"
#include "kit/runtime/raw_connection.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/wait.h>

namespace judge
{
namespace
{

using testing::HasSubstr;

struct InvalidOptions {
    std::vector<std::string> options;
    std::string text;
};

class CommandLine : public testing::TestWithParam<InvalidOptions>
{
};

// The node must exit with an error message that identifies the problem.
TEST_P(CommandLine, IsRejectedWithAMessage)
{
    const Workspace workspace;
    std::vector<std::string> argv = ClusterSetup().wrap;

    argv.push_back(ClusterSetup().node);
    for (const std::string &option : GetParam().options)
        argv.push_back(option);
    NodeProcess node(argv, workspace.Path() / "log");
    try {
        node.AwaitPorts();
        FAIL() << "the node started unexpectedly";
    } catch (const InfraError &error) {
        EXPECT_THAT(error.what(), HasSubstr(GetParam().text));
    }
}

INSTANTIATE_TEST_SUITE_P(
    Process, CommandLine,
    testing::Values(
        InvalidOptions{{}, "--program is required"},
        InvalidOptions{{"--program=register"}, "--members is required"},
        InvalidOptions{{"--program=register", "--members=1,2"},
                       "--id is required"},
        InvalidOptions{{"--program=register", "--members=1,2", "--id=3"},
                       "--id=3 is not listed in --members"},
        InvalidOptions{{"--program=register", "--members=1,1", "--id=1"},
                       "lists node 1 twice"},
        InvalidOptions{
            {"--program=register", "--members=1,x", "--id=1"},
            "--members takes a whole number from 0 to 4294967294, not 'x'"},
        InvalidOptions{{"--program=register", "--members=1", "--id=1", "--n=2"},
                       "--n must be 1 to 1"},
        InvalidOptions{{"--program=register", "--members=1", "--id=1", "--w=2"},
                       "--w must be 1 to 1"},
        InvalidOptions{
            {"--program=register", "--members=1", "--id=1", "--store=disk"},
            "--store must be memory or lmdb:FOLDER, not 'disk'"},
        InvalidOptions{
            {"--program=register", "--members=1", "--id=1", "--port=70000"},
            "status 64"},
        InvalidOptions{{"--program=register", "--members=1", "--id=1", "rest"},
                       "'rest' is not an option"},
        InvalidOptions{{"--program=unheard-of", "--members=1", "--id=1"},
                       "unheard-of: unknown --program"},
        InvalidOptions{{"--program=register", "--members=1", "--id=1",
                        "--store=lmdb:/nowhere/at/all"},
                       "cannot open the store"},
        InvalidOptions{{"--program=register", "--members=1", "--id=1",
                        "--trace=/nowhere/at/all"},
                       "cannot open the trace file: No such file"}));

std::vector<std::string> OneNodeArgv()
{
    std::vector<std::string> argv = ClusterSetup().wrap;

    argv.insert(argv.end(), {ClusterSetup().node, "--program=register",
                             "--members=1", "--id=1"});
    return argv;
}

// Catches a node that outlives its parent.
TEST(Process, ExitsWhenTheControlChannelCloses)
{
    const Workspace workspace;
    NodeProcess node(OneNodeArgv(), workspace.Path() / "log");

    node.AwaitPorts();
    const uint16_t port = node.ClientPort();
    EXPECT_TRUE(PortIsOpen(port));
    node.HangUp();
    Await("the node exits", [&] { return node.Ended().has_value(); });
    EXPECT_EQ(0, *node.Ended());
    EXPECT_FALSE(PortIsOpen(port));
}

TEST(Process, StopsOnRequestWithClientsConnected)
{
    const Workspace workspace;
    NodeProcess node(OneNodeArgv(), workspace.Path() / "log");

    node.AwaitPorts();
    RespClient client(node.ClientPort());
    EXPECT_EQ("OK", client.Ask({"SET", "k", "v"}).Show());
    EXPECT_EQ(0, node.Stop()) << node.DescribeExitAndLog();
    EXPECT_FALSE(client.Wait().has_value());
}

TEST(Process, ListensOnTheRequestedPort)
{
    const Workspace workspace;
    // Stay below the ephemeral port range, which concurrent tests allocate
    // from.
    uint16_t port = static_cast<uint16_t>(10000 + getpid() % 20000);
    while (PortIsOpen(port))
        port++;
    std::vector<std::string> argv = OneNodeArgv();
    argv.push_back(Format("--client-port={}", port));
    NodeProcess node(argv, workspace.Path() / "one");

    node.AwaitPorts();
    EXPECT_EQ(port, node.ClientPort());
    NodeProcess second(argv, workspace.Path() / "two");
    try {
        second.AwaitPorts();
        FAIL() << "the node started unexpectedly";
    } catch (const InfraError &error) {
        EXPECT_THAT(
            error.what(),
            HasSubstr("cannot listen for clients: address already in use"));
    }
}

TEST(Process, RefusesAStoreThatIsInUse)
{
    const Workspace workspace;
    std::vector<std::string> argv = OneNodeArgv();
    argv.push_back("--store=lmdb:" + workspace.Path().string());
    NodeProcess first(argv, workspace.Path() / "one");

    first.AwaitPorts();
    NodeProcess second(argv, workspace.Path() / "two");
    EXPECT_THROW(second.AwaitPorts(), InfraError);
    EXPECT_THAT(second.DescribeExitAndLog(),
                HasSubstr("status 70; output: dynamo-node 1: cannot open "
                          "the store: another process"));
}

TEST(Process, KeepsWritesAfterACrashWhenTheLogSizeChanges)
{
    const Workspace workspace;
    const std::string value(300'000, 'v');
    std::vector<std::string> keys;

    for (const unsigned log_mb : {1, 2, 1}) {
        std::vector<std::string> argv = OneNodeArgv();
        argv.push_back("--store=lmdb:" + workspace.Path().string());
        argv.push_back(Format("--log-mb={}", log_mb));
        NodeProcess node(argv, workspace.Path() / "log");
        node.AwaitPorts();
        RespClient client(node.ClientPort());

        if (keys.size() <= 5) { // an existing log is never truncated
            EXPECT_EQ(log_mb << 20,
                      std::filesystem::file_size(workspace.Path() / "wal.log"));
        }
        for (const std::string &key : keys) {
            EXPECT_TRUE(client.Ask({"GET", key}).text == value) << key;
        }
        for (int i = 0; i < 5; i++) {
            keys.push_back(Format("k{}", keys.size()));
            EXPECT_EQ("OK", client.Ask({"SET", keys.back(), value}).text);
        }
        node.Kill();
    }
}

// A full store must crash the node instead of losing an acknowledged write.
TEST(Process, ExitsWithAnErrorWhenTheStoreIsFull)
{
    const Workspace workspace;
    std::vector<std::string> argv = OneNodeArgv();
    argv.push_back("--store=lmdb:" + workspace.Path().string());
    argv.push_back("--store-mb=1");
    NodeProcess node(argv, workspace.Path() / "log");
    node.AwaitPorts();
    RespClient client(node.ClientPort());
    int acknowledged = 0;

    for (; !client.Ended() && acknowledged < 100; acknowledged++) {
        client.Send(
            {"SET", Format("k{}", acknowledged), std::string(100'000, 'v')});
        if (!client.Wait())
            break;
    }
    EXPECT_LT(acknowledged, 20);
    Await("the node exits", [&] { return node.Ended().has_value(); });
    EXPECT_EQ(70, WEXITSTATUS(*node.Ended()));
    EXPECT_THAT(node.DescribeExitAndLog(),
                HasSubstr("the store is full; reopen it with a larger size "
                          "limit than --store-mb=1"));
}

} // namespace
} // namespace judge
