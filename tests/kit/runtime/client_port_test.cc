// client_port_test.cc: tests dynamo-node's responses to valid and invalid
// client commands.
#include "cluster/await.h"
#include "cluster/real_cluster.h"
#include "cluster/resp_client.h"
#include "judge/support/violation.h"
#include "kit/runtime/cluster_options.h"
#include "kit/runtime/raw_connection.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <random>

namespace judge
{
namespace
{

using testing::AllOf;
using testing::HasSubstr;
using testing::MatchesRegex;
using testing::Not;
using testing::StartsWith;

// Runs a shell command and returns its combined stdout and stderr.
std::string OutputOf(const std::string &command)
{
    FILE *pipe = popen((command + " 2>&1").c_str(), "r");
    std::string output;
    char buffer[4096];

    if (pipe == nullptr)
        throw InfraError("cannot run " + command);
    while (fgets(buffer, sizeof buffer, pipe) != nullptr)
        output += buffer;
    pclose(pipe);
    return output;
}

TEST(ClientPort, HandlesCommonRedisCommands)
{
    RealCluster cluster(OneNode());
    RespClient client(cluster.ClientPort(1));

    EXPECT_EQ("PONG", client.Ask({"PING"}).Show());
    EXPECT_EQ("\"hi\"", client.Ask({"ping", "hi"}).Show());
    EXPECT_EQ("\"hi\"", client.Ask({"ECHO", "hi"}).Show());
    EXPECT_EQ("[]", client.Ask({"COMMAND"}).Show());
    EXPECT_EQ("[]", client.Ask({"COMMAND", "DOCS"}).Show());
    EXPECT_EQ("[\"save\", \"\"]", client.Ask({"CONFIG", "GET", "save"}).Show());
    EXPECT_EQ("[\"appendonly\", \"no\"]",
              client.Ask({"CONFIG", "GET", "appendonly"}).Show());
    EXPECT_EQ("OK", client.Ask({"SELECT", "0"}).Show());
    EXPECT_EQ("OK", client.Ask({"CLIENT", "SETNAME", "me"}).Show());
    EXPECT_EQ("OK", client.Ask({"CLIENT", "SETINFO", "lib-name", "x"}).Show());
    EXPECT_THAT(client.Ask({"INFO"}).text, HasSubstr("node_id:1\r\n"));
    EXPECT_EQ("(nil)", client.Ask({"GET", "k"}).Show());
    EXPECT_EQ("OK", client.Ask({"SET", "k", ""}).Show());
    EXPECT_EQ("\"\"", client.Ask({"GET", "k"}).Show());
    EXPECT_EQ("[\"\", [\"\"]]", client.Ask({"DYN.GET", "k"}).Show());
    EXPECT_EQ("OK", client.Ask({"DYN.PUT", "k", "", "v"}).Show());
    EXPECT_EQ("\"v\"", client.Ask({"GET", "k"}).Show());
    EXPECT_EQ("OK", client.Ask({"QUIT"}).Show());
    EXPECT_FALSE(client.Wait().has_value());
    EXPECT_TRUE(client.Ended());
}

std::string ContextOf(RespClient *client, const std::string &key)
{
    return client->Ask({"DYN.GET", key}).elements.at(0).text;
}

TEST(ClientPort, CarriesContexts)
{
    RealCluster cluster(OneNodeWithSiblings());
    RespClient client(cluster.ClientPort(1));

    EXPECT_EQ("(nil)", client.Ask({"GET", "k"}).Show());
    EXPECT_EQ("OK", client.Ask({"DYN.PUT", "k", "", "a"}).Show());
    EXPECT_EQ("\"a\"", client.Ask({"GET", "k"}).Show());
    const std::string context = ContextOf(&client, "k");
    EXPECT_THAT(context, MatchesRegex("[0-9a-f]+"));
    EXPECT_EQ("OK", client.Ask({"DYN.PUT", "k", context, "b"}).Show());
    EXPECT_EQ("OK", client.Ask({"DYN.PUT", "k", context, "c"}).Show());
    EXPECT_THAT(
        client.Ask({"DYN.GET", "k"}).Show(),
        AllOf(HasSubstr("\"b\""), HasSubstr("\"c\""), Not(HasSubstr("\"a\""))));
    EXPECT_EQ(
        "OK",
        client.Ask({"DYN.PUT", "k", ContextOf(&client, "k"), "d"}).Show());
    EXPECT_EQ("\"d\"", client.Ask({"GET", "k"}).Show());
}

// DYN.HELD serves clients that read from the replicas directly and merge the
// results.
TEST(ClientPort, ReturnsLocalVersions)
{
    RealCluster cluster(OneNodeWithSiblings());
    RespClient client(cluster.ClientPort(1));

    EXPECT_EQ("\"\"", client.Ask({"DYN.HELD", "k"}).Show());
    EXPECT_EQ("OK", client.Ask({"SET", "k", "found"}).Show());
    EXPECT_THAT(client.Ask({"DYN.HELD", "k"}).text, HasSubstr("found"));
    EXPECT_EQ("\"found\"", client.Ask({"GET", "k"}).Show());
}

TEST(ClientPort, RejectsInvalidContexts)
{
    RealCluster cluster(OneNodeWithSiblings());
    RespClient client(cluster.ClientPort(1));

    EXPECT_EQ("OK", client.Ask({"SET", "k", "a"}).Show());
    const std::string good = ContextOf(&client, "k");
    std::string other = good;
    other[7] = other[7] == '0' ? '1' : '0';
    for (const std::string &bad :
         {std::string("0"), std::string("xy"), std::string("\0\0", 2),
          std::string("00"), good + "00", good + "0", good.substr(2), other,
          "0x" + good, ContextOf(&client, "other")})
        EXPECT_THAT(client.Ask({"DYN.PUT", "k", bad, "b"}).Show(),
                    StartsWith("(error) CORRUPT"))
            << bad;
    EXPECT_EQ("\"a\"", client.Ask({"GET", "k"}).Show());
}

// A client that does not use contexts expects SET to overwrite, as it does in
// Redis.
TEST(ClientPort, SetOverwritesAllVersions)
{
    RealCluster cluster(OneNodeWithSiblings());
    RespClient client(cluster.ClientPort(1)), second(cluster.ClientPort(1));

    for (const std::string value : {"a", "b", "c"}) {
        EXPECT_EQ("OK", client.Ask({"SET", "k", value}).Show());
        EXPECT_EQ("\"" + value + "\"", second.Ask({"GET", "k"}).Show());
    }
    EXPECT_EQ("OK", client.Ask({"DYN.PUT", "k", "", "blind"}).Show());
    EXPECT_THAT(
        client.Ask({"GET", "k"}).Show(),
        AllOf(StartsWith("(error) CONFLICT 2 versions"), HasSubstr("DYN.GET")));
    EXPECT_EQ("OK", client.Ask({"SET", "k", "d"}).Show());
    EXPECT_EQ("\"d\"", client.Ask({"GET", "k"}).Show());
}

// Responses must stay in command order, even though each SET needs two
// requests.
TEST(ClientPort, RespondsToPipelinedSetsInOrder)
{
    RealCluster cluster(OneNodeWithSiblings());
    RespClient client(cluster.ClientPort(1));

    for (int i = 0; i < 60; i++) {
        client.Send({"SET", Format("k{}", i), std::to_string(i)});
        client.Send({"PING", std::to_string(i)});
    }
    for (int i = 0; i < 60; i++) {
        EXPECT_EQ("OK", client.Wait()->Show());
        EXPECT_EQ(Format("\"{}\"", i), client.Wait()->Show());
    }
    for (int i = 0; i < 60; i++)
        EXPECT_EQ(Format("\"{}\"", i),
                  client.Ask({"GET", Format("k{}", i)}).Show());
    // A client that disconnects in the middle of a SET must not affect the
    // node.
    for (int i = 0; i < 20; i++) {
        RespClient leaving(cluster.ClientPort(1));

        leaving.Send({"SET", "left", "x"});
        leaving.Poll();
    }
    EXPECT_EQ("PONG", client.Ask({"PING"}).Show());
}

// Pipelined commands on the same key must take effect in the order in which
// they were sent.
TEST(ClientPort, SerializesPipelinedCommandsOnOneKey)
{
    RealCluster cluster(OneNodeWithSiblings());
    RespClient client(cluster.ClientPort(1));

    for (int i = 0; i < 20; i++) {
        const std::string value = std::to_string(i);

        client.Send({"SET", "k", "before " + value});
        client.Send({"SET", "k", value});
        client.Send({"GET", "k"});
        client.Send({"GET", "another"});
    }
    for (int i = 0; i < 20; i++) {
        EXPECT_EQ("OK", client.Wait()->Show());
        EXPECT_EQ("OK", client.Wait()->Show());
        EXPECT_EQ(Format("\"{}\"", i), client.Wait()->Show());
        EXPECT_EQ("(nil)", client.Wait()->Show());
    }
}

TEST(ClientPort, InfoCounts)
{
    RealSetup setup = OneNodeWithSiblings();

    setup.nodes = setup.n = setup.r = 3;
    setup.w = 1;
    setup.proxied = true;
    RealCluster cluster(setup);
    const auto info = [&](const std::string &name) {
        return cluster.Info(1).at(name);
    };

    // Make sure that only node 2 stores the values. Crashing node 2 afterwards
    // discards its pending retries.
    for (const node_id other : {1u, 3u})
        cluster.Cut(2, other);
    {
        RespClient client(cluster.ClientPort(2));
        EXPECT_EQ("OK", client.Ask({"DYN.PUT", "k", "", "a"}).Show());
        EXPECT_EQ("OK", client.Ask({"DYN.PUT", "k", "", "b"}).Show());
        EXPECT_EQ("2", cluster.Info(2).at("puts"));
    }
    cluster.Crash(2);
    cluster.Heal();
    cluster.AwaitConnected();
    RespClient client(cluster.ClientPort(1));
    EXPECT_EQ("0", info("repairs"));
    EXPECT_EQ(2u, client.Ask({"DYN.GET", "k"}).elements.at(1).elements.size());
    EXPECT_EQ("1", info("repairs")); // only node 3 needed a repair message
    EXPECT_EQ("1", info("gets"));
    EXPECT_EQ("0", info("puts"));
    EXPECT_EQ("1", info("gets_with_siblings"));
    EXPECT_EQ("2", info("siblings_most"));
    EXPECT_EQ("0", info("timeouts"));
    EXPECT_NE("0", info("get_us_most"));
    EXPECT_LE(std::stoull(info("get_us_p50")),
              std::stoull(info("get_us_most")));
}

TEST(ClientPort, InfoCountsTimeouts)
{
    RealSetup setup = OneNodeWithSiblings();

    setup.nodes = setup.n = 3;
    setup.r = setup.w = 3;
    setup.proxied = true;
    setup.give_up_ms = 200;
    RealCluster cluster(setup);
    RespClient client(cluster.ClientPort(1));

    cluster.Cut(1, 3);
    EXPECT_THAT(client.Ask({"SET", "k", "a"}).Show(),
                StartsWith("(error) UNAVAILABLE"));
    EXPECT_THAT(client.Ask({"DYN.PUT", "k", "", "a"}).Show(),
                StartsWith("(error) UNAVAILABLE"));
    EXPECT_EQ("2", cluster.Info(1).at("timeouts"));
}

TEST(ClientPort, ExplainsInvalidCommands)
{
    RealCluster cluster(OneNode());
    RespClient client(cluster.ClientPort(1));

    EXPECT_THAT(
        client.Ask({"FLUSHALL"}).Show(),
        StartsWith("(error) ERR unknown command 'FLUSHALL'; supported"));
    EXPECT_THAT(client.Ask({"bad\r\n:1\r\n"}).Show(), HasSubstr("'bad?"
                                                                "?:1?"
                                                                "?'"));
    EXPECT_THAT(client.Ask({"DEL", "k"}).Show(),
                HasSubstr("supports only get and put"));
    EXPECT_THAT(client.Ask({"GET"}).Show(), HasSubstr("usage: GET key"));
    EXPECT_THAT(client.Ask({"SET", "k", "v", "EX", "1"}).Show(),
                HasSubstr("options are not supported"));
    EXPECT_THAT(client.Ask({"GET", ""}).Show(), HasSubstr("1 to 256 bytes"));
    EXPECT_THAT(client.Ask({"GET", std::string(257, 'k')}).Show(),
                HasSubstr("got 257"));
    EXPECT_THAT(
        client.Ask({"SET", "k", std::string((1 << 20) + 1, 'v')}).Show(),
        HasSubstr("at most 1048576 bytes"));
    EXPECT_THAT(client.Ask({"SELECT", "1"}).Show(),
                HasSubstr("only database 0"));
    EXPECT_EQ("PONG", client.Ask({"PING"}).Show());
}

TEST(ClientPort, StoresBinaryValuesOfMaximumSize)
{
    RealCluster cluster(ClusterSetup());
    std::string value;

    for (int i = 0; i < 1 << 20; i++)
        value += static_cast<char>(i * 7 + (i >> 8));
    EXPECT_EQ("OK", Ask(cluster, 1, {"SET", std::string(256, '\xff'), value}));
    const RespReply answer = RespClient(cluster.ClientPort(2))
                                 .Ask({"GET", std::string(256, '\xff')});
    EXPECT_TRUE(answer.text == value);
}

// Catches a runtime that sends responses in completion order instead of command
// order.
TEST(ClientPort, ReordersOutOfOrderReplies)
{
    RealSetup setup = ClusterSetup();
    setup.n = setup.r = setup.w = 1; // no replication
    setup.give_up_ms = 60'000;
    setup.retry_ms = 20;
    RealCluster cluster(setup);
    RespClient client(cluster.ClientPort(1));
    std::string local_key, remote_key;

    // Find one key that node 1 owns and can serve without sending messages, and
    // one key that node 1 does not own.
    for (int i = 0; local_key.empty() || remote_key.empty(); i++) {
        const std::string key = Format("k{}", i);
        const auto sent = InfoNumber(cluster, 1, "messages_sent");

        EXPECT_EQ("OK", client.Ask({"SET", key, key}).Show());
        (InfoNumber(cluster, 1, "messages_sent") == sent ? local_key
                                                         : remote_key) = key;
    }
    cluster.Cut(1, 2);
    cluster.Cut(1, 3);
    const uint64_t replies = InfoNumber(cluster, 1, "replies");
    client.Send({"GET", remote_key});
    client.Send({"GET", local_key});
    client.Send({"PING"});
    Await("the second GET has completed",
          [&] { return InfoNumber(cluster, 1, "replies") == replies + 1; });
    EXPECT_FALSE(client.Poll().has_value());
    cluster.Join(1, 2);
    cluster.Join(1, 3);
    EXPECT_EQ("\"" + remote_key + "\"", client.Wait()->Show());
    EXPECT_EQ("\"" + local_key + "\"", client.Wait()->Show());
    EXPECT_EQ("PONG", client.Wait()->Show());
}

TEST(ClientPort, HandlesALongPipeline)
{
    RealCluster cluster(OneNode());
    RespClient client(cluster.ClientPort(1));

    for (int i = 0; i < 3000; i++)
        client.Send({"SET", Format("k{}", i % 10), std::to_string(i)});
    for (int i = 0; i < 3000; i++)
        ASSERT_EQ("OK", client.Wait()->Show()) << i;
    EXPECT_EQ("\"2999\"", client.Ask({"GET", "k9"}).Show());
}

// Runs redis-cli and redis-benchmark against a node.
TEST(ClientPort, WorksWithRedisTools)
{
    RealCluster cluster(ClusterSetup());
    const std::string port = std::to_string(cluster.ClientPort(1));

    EXPECT_EQ("OK\n", OutputOf("redis-cli -p " + port + " SET k v"));
    EXPECT_EQ("v\n", OutputOf("redis-cli -p " + port + " GET k"));
    const std::string output = OutputOf("redis-benchmark -p " + port +
                                        " -t set,get -c 20 -P 4 -n 2000 --csv");
    EXPECT_THAT(output, HasSubstr("\"SET\","));
    EXPECT_THAT(output, HasSubstr("\"GET\","));
    EXPECT_THAT(output, testing::Not(HasSubstr("rror")));
    EXPECT_EQ(4002u, InfoNumber(cluster, 1, "requests"));
}

// A client that requests a lot of data and never reads it must not exhaust the
// node's memory.
TEST(ClientPort, AppliesBackpressureToSlowReaders)
{
    RealCluster cluster(OneNode());
    const std::string value(200'000, 'v');
    ASSERT_EQ("OK", Ask(cluster, 1, {"SET", "k", value}));
    RawConnection client(cluster.ClientPort(1));
    const std::string get = "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n";
    const std::string answer = Format("${}\r\n{}\r\n", value.size(), value);
    const size_t get_count = 2000;
    std::string gets;

    for (size_t i = 0; i < get_count; i++)
        gets += get;
    client.Send(gets);
    // The node keeps serving other clients, but stops accepting this client's
    // commands.
    uint64_t requests = 0;
    Await("the node stops accepting commands", [&] {
        const uint64_t before = requests;

        for (int i = 0; i < 20; i++)
            EXPECT_EQ("PONG", Ask(cluster, 1, {"PING"}));
        requests = InfoNumber(cluster, 1, "requests");
        return requests == before;
    });
    EXPECT_LT(requests, get_count);
    EXPECT_LT(ResidentMb(cluster.Pid(1)), kResidentMbMax);
    for (size_t i = 0; i < get_count; i++)
        ASSERT_TRUE(client.Receive(answer.size()) == answer) << i;
    EXPECT_FALSE(client.HasMore());
}

class MalformedCommand : public testing::TestWithParam<std::string>
{
};

TEST_P(MalformedCommand, ClosesOnlyThatConnection)
{
    RealCluster cluster(OneNode());
    RespClient other(cluster.ClientPort(1));
    EXPECT_EQ("OK", other.Ask({"SET", "k", "v"}).Show());
    RawConnection client(cluster.ClientPort(1));

    client.Send("*1\r\n$4\r\nPING\r\n" + GetParam());
    const std::string answer = client.ReceiveAll();
    EXPECT_THAT(answer, StartsWith("+PONG\r\n-ERR Protocol error"));
    EXPECT_EQ("\r\n", answer.substr(answer.size() - 2));
    EXPECT_EQ("\"v\"", other.Ask({"GET", "k"}).Show());
    EXPECT_EQ(1u, InfoNumber(cluster, 1, "commands_malformed"));
}

INSTANTIATE_TEST_SUITE_P(
    ClientPort, MalformedCommand,
    testing::Values("POST / HTTP/1.1\r\n\r\n", "Host: localhost\r\n",
                    "*1\r\n:5\r\n", "*1\r\n$-1\r\n", "*2\r\n*1\r\n$1\r\na\r\n",
                    "*1000000000\r\n", "*99999999999999999999\r\n",
                    "*1\r\n$-7\r\n", "*1\r\n$99999999999999999999\r\n",
                    "*1\r\n+PING\r\n", "*x\r\n", "*1\r\n$4\r\nPINGPING\r\n",
                    "GET \"k\r\n", "GET 'k'k\r\n"));

TEST(ClientPort, SurvivesMangledCommands)
{
    RealCluster cluster(OneNode());
    std::mt19937_64 random(1);
    const std::string good = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$4\r\nvvvv\r\n"
                             "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n"
                             "*4\r\n$7\r\nDYN.PUT\r\n$1\r\nk\r\n$0\r\n\r\n"
                             "$1\r\nv\r\n";

    for (int i = 0; i < 400; i++)
        RawConnection(cluster.ClientPort(1)).SendLast(Mangled(&random, good));
    EXPECT_EQ("PONG", Ask(cluster, 1, {"PING"}));
    cluster.ExpectAlive();
    Await("malformed commands are detected",
          [&] { return InfoNumber(cluster, 1, "commands_malformed") > 0; });
}

} // namespace
} // namespace judge
