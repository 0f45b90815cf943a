// peer_port_test.cc: tests how dynamo-node handles malformed, idle and slow
// peers.
#include "cluster/await.h"
#include "cluster/real_cluster.h"
#include "cluster/resp_client.h"
#include "kit/runtime/cluster_options.h"
#include "kit/runtime/raw_connection.h"

#include <gtest/gtest.h>
#include <random>

namespace judge
{
namespace
{

// Uses two nodes, so that a test can impersonate node 2.
RealSetup TwoNodes()
{
    RealSetup setup = ClusterSetup();

    setup.nodes = setup.n = setup.r = setup.w = 2;
    return setup;
}

struct Malformed {
    const char *name;
    std::string bytes;
};

class MalformedFrame : public testing::TestWithParam<Malformed>
{
};

TEST_P(MalformedFrame, ClosesOnlyThatConnection)
{
    RealCluster cluster(TwoNodes());
    RawConnection peer(cluster.PeerPort(1));

    peer.Send(GetParam().bytes);
    EXPECT_EQ("", peer.ReceiveAll());
    EXPECT_EQ(1u, InfoNumber(cluster, 1, "frames_malformed"));
    EXPECT_EQ("OK", Ask(cluster, 1, {"SET", "k", "v"}));
    EXPECT_EQ("\"v\"", Ask(cluster, 2, {"GET", "k"}));
}

std::string Length(uint32_t length)
{
    return {static_cast<char>(length), static_cast<char>(length >> 8),
            static_cast<char>(length >> 16), static_cast<char>(length >> 24)};
}

INSTANTIATE_TEST_SUITE_P(
    PeerPort, MalformedFrame,
    testing::Values(
        Malformed{"NoGreeting", std::string(16, 'x')},
        Malformed{"AnotherVersion",
                  Length(12) + "dynamo 2" + std::string("\2\0\0\0", 4)},
        Malformed{"OwnId", GreetingBytes(1)},
        Malformed{"UnknownId", GreetingBytes(77)},
        Malformed{"LengthZero", GreetingBytes(2) + Length(0)},
        Malformed{"LengthTooShort", GreetingBytes(2) + Length(7)},
        Malformed{"LengthTooLong", GreetingBytes(2) + Length(0xffffffff)},
        Malformed{"EmptyMessage", GreetingBytes(2) + FrameBytes(1, "")},
        Malformed{"Garbage", GreetingBytes(2) + FrameBytes(1, "garbage")},
        Malformed{"Truncated",
                  GreetingBytes(2) + FrameBytes(1, "\x83\x00\x01")},
        Malformed{"Nested", GreetingBytes(2) +
                                FrameBytes(1, std::string(100'000, '\x91'))},
        Malformed{"HugeKey",
                  GreetingBytes(2) + FrameBytes(1, "\xc6\xff\xff\xff\xff")}),
    [](const auto &info) { return std::string(info.param.name); });

// A message of an unknown kind may come from a node that runs a newer version,
// so the connection must stay open.
TEST(PeerPort, IgnoresMessagesOfUnknownKind)
{
    RealCluster cluster(TwoNodes());
    RawConnection peer(cluster.PeerPort(1));

    peer.Send(GreetingBytes(2));
    for (int i = 0; i < 3; i++)
        peer.Send(FrameBytes(1, std::string("\x81\x00\x63", 3)));
    Await("all three messages are counted",
          [&] { return InfoNumber(cluster, 1, "messages_unknown") == 3; });
    EXPECT_FALSE(peer.HasMore());
    EXPECT_EQ(0u, InfoNumber(cluster, 1, "frames_malformed"));
}

TEST(PeerPort, SurvivesMangledFrames)
{
    RealCluster cluster(TwoNodes());
    std::mt19937_64 random(1);
    // A "version?" message and a "store" message for the key "k".
    const std::string good =
        GreetingBytes(2) +
        FrameBytes(1, std::string("\x83\x00\x01\x01\x05\x02\xc4\x01k", 9)) +
        FrameBytes(2,
                   std::string("\x85\x00\x03\x01\x06\x02\xc4\x01k\x03\x92\x01"
                               "\x02\x04\xc4\x01v",
                               17));

    RawConnection peer(cluster.PeerPort(1));

    peer.Send(good);
    Await("both valid messages are handled",
          [&] { return InfoNumber(cluster, 1, "messages_received") == 2; });
    for (int i = 0; i < 400; i++)
        RawConnection(cluster.PeerPort(1)).SendLast(Mangled(&random, good));
    Await("malformed frames are detected",
          [&] { return InfoNumber(cluster, 1, "frames_malformed") > 50; });
    cluster.ExpectAlive();
    EXPECT_EQ("OK", Ask(cluster, 1, {"SET", "other", "v"}));
}

TEST(PeerPort, SurvivesManyIdleConnections)
{
    RealCluster cluster(TwoNodes());
    std::vector<RawConnection> idle;

    for (int i = 0; i < 200; i++)
        idle.emplace_back(cluster.PeerPort(1));
    EXPECT_EQ("OK", Ask(cluster, 1, {"SET", "k", "v"}));
    // The oldest idle connection has been evicted.
    EXPECT_EQ("", idle.front().ReceiveAll());
    // Node 2 must still be able to reconnect.
    cluster.Crash(2);
    cluster.Restart(2);
    cluster.AwaitConnected();
    EXPECT_EQ("\"v\"", Ask(cluster, 2, {"GET", "k"}));
}

// Messages to a paused peer must not accumulate without bound.
TEST(PeerPort, DropsMessagesForASlowPeer)
{
    RealCluster cluster(ClusterSetup());
    RespClient client(cluster.ClientPort(1));
    const std::string value(1 << 20, 'v');

    cluster.Pause(3);
    for (int i = 0; i < 100 && InfoNumber(cluster, 1, "messages_dropped") == 0;
         i++)
        ASSERT_EQ("OK", client.Ask({"SET", "k", value}).Show());
    EXPECT_GT(InfoNumber(cluster, 1, "messages_dropped"), 0u);
    EXPECT_LT(ResidentMb(cluster.Pid(1)), kResidentMbMax);
    cluster.Resume(3);
    EXPECT_EQ("OK", client.Ask({"SET", "k", "w"}).Show());
    EXPECT_EQ("\"w\"", Ask(cluster, 3, {"GET", "k"}));
}

} // namespace
} // namespace judge
