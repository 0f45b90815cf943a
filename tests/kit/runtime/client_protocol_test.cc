// client_protocol_test.cc: tests protocol negotiation, inline commands,
// oversized commands and transactions.
#include "cluster/real_cluster.h"
#include "kit/runtime/cluster_options.h"
#include "kit/runtime/raw_connection.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/resource.h>

namespace judge
{
namespace
{

using testing::HasSubstr;
using testing::StartsWith;

// Sends `bytes` followed by QUIT, and returns all responses except the one to
// QUIT.
std::string Responses(const RealCluster &cluster, const std::string &bytes)
{
    const std::string end = "+OK\r\n";
    RawConnection client(cluster.ClientPort(1));

    client.Send(bytes + "QUIT\r\n");
    const std::string all = client.ReceiveAll();
    EXPECT_GE(all.size(), end.size());
    EXPECT_EQ(end, all.substr(all.size() - std::min(all.size(), end.size())));
    return all.substr(0, all.size() - std::min(all.size(), end.size()));
}

std::string Bulk(const std::string &word)
{
    return Format("${}\r\n{}\r\n", word.size(), word);
}

TEST(ClientProtocol, NegotiatesTheProtocolVersion)
{
    RealCluster cluster(OneNode());

    EXPECT_EQ("$-1\r\n", Responses(cluster, "GET none\r\n"));
    EXPECT_THAT(Responses(cluster, "HELLO\r\n"), StartsWith("*14\r\n"));
    EXPECT_THAT(Responses(cluster, "HELLO 2\r\n"),
                HasSubstr("$5\r\nproto\r\n:2\r\n"));
    const std::string resp3 = Responses(
        cluster, "HELLO 3 AUTH default x SETNAME me\r\nGET none\r\n"
                 "CLIENT GETNAME\r\nCONFIG GET save\r\nCOMMAND DOCS\r\n"
                 "HELLO 2\r\nGET none\r\n");
    EXPECT_THAT(resp3, StartsWith("%7\r\n$6\r\nserver\r\n"));
    EXPECT_THAT(resp3, HasSubstr("$5\r\nproto\r\n:3\r\n"));
    EXPECT_THAT(resp3, HasSubstr("*0\r\n_\r\n$2\r\nme\r\n%1\r\n$4\r\nsave\r\n"
                                 "$0\r\n\r\n%0\r\n*14\r\n"));
    EXPECT_THAT(resp3, testing::EndsWith("*0\r\n$-1\r\n"));
    EXPECT_THAT(Responses(cluster, "HELLO 3\r\nINFO\r\n"),
                HasSubstr("\r\ntxt:# Server\r\n"));
}

TEST(ClientProtocol, IsUnchangedByAnInvalidHello)
{
    RealCluster cluster(OneNode());

    EXPECT_THAT(Responses(cluster, "HELLO 4\r\n"), StartsWith("-NOPROTO"));
    for (const std::string options :
         {"AUTH bob x", "AUTH default", "SETNAME", "MORE"})
        EXPECT_THAT(
            Responses(cluster, "HELLO 3 " + options + "\r\nGET none\r\n"),
            testing::MatchesRegex("-(ERR|WRONGPASS) [^\n]*\n\\$-1\r\n"))
            << options;
}

TEST(ClientProtocol, AcceptsClientHandshakes)
{
    RealCluster cluster(OneNode());

    EXPECT_EQ(
        "+OK\r\n+OK\r\n+OK\r\n+OK\r\n$-1\r\n+RESET\r\n",
        Responses(cluster,
                  "CLIENT SETINFO LIB-NAME redis-py\r\nAUTH default x\r\n"
                  "CLIENT MAINT_NOTIFICATIONS ON moving-endpoint-type none\r\n"
                  "SELECT 0\r\nCLIENT GETNAME\r\nRESET\r\n"));
    EXPECT_NE(Responses(cluster, "CLIENT ID\r\n"),
              Responses(cluster, "CLIENT ID\r\n"));
    EXPECT_THAT(Responses(cluster, "AUTH x\r\n"), HasSubstr("connect without"));
}

TEST(ClientProtocol, ParsesInlineCommandsLikeRedis)
{
    RealCluster cluster(OneNode());

    EXPECT_EQ(
        "+PONG\r\n+PONG\r\n",
        Responses(cluster, "\r\n\n*0\r\n  ping \n\r\n*1\r\n$4\r\nPING\r\n"));
    EXPECT_EQ(Bulk("a \"b\"\n\x01z") + Bulk("it's \\n") + Bulk("") +
                  Bulk("joined"),
              Responses(cluster, "ECHO \"a \\\"b\\\"\\n\\x01\\z\"\r\n"
                                 "ECHO 'it\\'s \\n'\r\nECHO \"\"\r\n"
                                 "ECHO join\"ed\"\r\n"));
}

// The node must discard an oversized command without buffering it, and then
// process the next command.
TEST(ClientProtocol, RecoversFromOversizedCommands)
{
    RealCluster cluster(OneNodeWithSiblings());
    const std::string big(16 << 20, 'x'), name = "$3\r\nSET\r\n";
    std::string many = "*1000\r\n$3\r\nDEL\r\n";

    EXPECT_EQ("-ERR value must be at most 1048576 bytes long, got "
              "16777216\r\n+PONG\r\n",
              Responses(cluster,
                        "*3\r\n" + name + Bulk("k") + Bulk(big) + "PING\r\n"));
    EXPECT_EQ("-ERR key must be 1 to 256 bytes long, got 16777216\r\n$-1\r\n",
              Responses(cluster,
                        "*3\r\n" + name + Bulk(big) + Bulk("v") + "GET k\r\n"));
    for (const std::string &command :
         {"*1\r\n" + Bulk(big), "*2\r\n$4\r\nECHO\r\n" + Bulk(big),
          "*4\r\n$7\r\nDYN.PUT\r\n" + Bulk("k") + Bulk(big) + Bulk("v"),
          "ECHO " + big + "\r\n"})
        EXPECT_THAT(Responses(cluster, command + "PING\r\n"),
                    testing::MatchesRegex(
                        "-ERR the command is too long[^\n]*\n\\+PONG\r\n"))
            << command.substr(0, 20);
    for (int i = 1; i < 1000; i++)
        many += Bulk(Format("k{}", i));
    EXPECT_THAT(
        Responses(cluster, many + "PING\r\n"),
        testing::MatchesRegex("-ERR Dynamo supports[^\n]*\n\\+PONG\r\n"));
    EXPECT_LT(ResidentMb(cluster.Pid(1)), 16u);
}

TEST(ClientProtocol, RejectsEntireTransactions)
{
    RealCluster cluster(OneNode());
    const std::string rejected =
                          "-ERR [^\n]*pipeline.transaction=False.[^\n]*\n",
                      skipped = "-ERR command not executed[^\n]*\n";

    EXPECT_THAT(
        Responses(cluster, "MULTI\r\nSET k v\r\nGET k\r\nEXEC\r\nGET k\r\n"),
        testing::MatchesRegex(
            rejected + skipped + skipped +
            "-EXECABORT [^\n]*without MULTI[^\n]*\n\\$-1\r\n"));
    EXPECT_THAT(
        Responses(cluster, "MULTI\r\nSET k v\r\nDISCARD\r\nGET k\r\n"),
        testing::MatchesRegex(rejected + skipped + "\\+OK\r\n\\$-1\r\n"));
    EXPECT_THAT(Responses(cluster, "WATCH k\r\nGET k\r\nUNWATCH\r\nEXEC\r\n"),
                testing::MatchesRegex("-ERR [^\n]*DYN.PUT[^\n]*\n\\$-1\r\n"
                                      "\\+OK\r\n-ERR EXEC without[^\n]*\n"));
}

// Many connections write the same key, as in redis-benchmark.
TEST(ClientProtocol, ConcurrentSetsCreateNoSiblings)
{
    RealCluster cluster(OneNodeWithSiblings());
    std::vector<RawConnection> clients;

    for (int round = 0; round < 10; round++) {
        for (int i = 0; i < 20; i++) {
            clients.emplace_back(cluster.ClientPort(1));
            clients.back().Send(Format("SET k v{}\r\n", i));
        }
        clients.pop_back(); // one client disconnects immediately
        for (RawConnection &client : clients)
            EXPECT_EQ("+OK\r\n", client.Receive(5));
        clients.clear();
        EXPECT_THAT(Responses(cluster, "GET k\r\n"), StartsWith("$"));
    }
}

TEST(ClientProtocol, WaitsForDescriptorsToAcceptClients)
{
    RealCluster cluster(OneNode());
    const pid_t node = cluster.Pid(1);
    RawConnection first(cluster.ClientPort(1));
    rlimit original, none;

    first.Send("PING\r\n");
    EXPECT_EQ("+PONG\r\n", first.Receive(7));
    ASSERT_EQ(0, prlimit(node, RLIMIT_NOFILE, nullptr, &original));
    none = original;
    none.rlim_cur = 3;
    ASSERT_EQ(0, prlimit(node, RLIMIT_NOFILE, &none, nullptr));
    RawConnection second(cluster.ClientPort(1));
    second.Send("PING\r\n");
    for (int i = 0; i < 10; i++) { // let the node's event loop run
        first.Send("PING\r\n");
        EXPECT_EQ("+PONG\r\n", first.Receive(7));
    }
    EXPECT_FALSE(second.HasMore());
    ASSERT_EQ(0, prlimit(node, RLIMIT_NOFILE, &original, nullptr));
    EXPECT_EQ("+PONG\r\n", second.Receive(7));
}

} // namespace
} // namespace judge
