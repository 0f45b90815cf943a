// handoff_test.cc: tests that a restarted replica catches up on the writes that
// it missed, without any client reads. `make bench-handoff` prints the timings.
#include "cluster/await.h"
#include "cluster/node_store.h"
#include "cluster/resp_client.h"
#include "cluster/soak/convergence_check.h"
#include "judge/api/placement_model.h"
#include "judge/api/stored_hints.h"
#include "kit/runtime/cluster_options.h"

extern "C" {
#include "dynamo/coordinator.h"
}

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <gtest/gtest.h>
#include <poll.h>
#include <set>

namespace judge
{
namespace
{

using Clock = std::chrono::steady_clock;

constexpr size_t kKeys = 1000;
constexpr node_id kDownNode = 2;
constexpr std::chrono::seconds kTimeout{300}; // only a hang takes this long

RealSetup FiveNodes()
{
    RealSetup setup = ClusterSetup();

    setup.program = "dynamo";
    setup.nodes = 5;
    setup.n = 3;
    setup.r = setup.w = 2;
    return setup;
}

long Since(Clock::time_point start)
{
    return std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() -
                                                                 start)
        .count();
}

// Returns kKeys keys that `owner` replicates.
std::vector<std::string> KeysOf(const RealCluster &cluster, node_id owner)
{
    const Placement placement(cluster.Setup().ring, cluster.Nodes());
    std::vector<std::string> keys;

    for (size_t i = 0; keys.size() < kKeys; i++) {
        const std::string key = Format("key{}", i);

        for (const node_id node : placement.Owners(key, cluster.Setup().n))
            if (node == owner)
                keys.push_back(key);
    }
    return keys;
}

// Writes each key through one of the live nodes. The puts are pipelined so that
// nodes can batch their commits, but each batch is smaller than the
// coordinator's deduplication window (FORWARDS_KEPT).
void PutAll(const RealCluster &cluster, const std::vector<std::string> &keys)
{
    constexpr size_t kBatchSize = FORWARDS_KEPT / 4; // per node
    std::vector<std::unique_ptr<RespClient>> clients;

    for (const node_id node : cluster.Nodes())
        if (cluster.IsUp(node))
            clients.push_back(
                std::make_unique<RespClient>(cluster.ClientPort(node)));
    const size_t round = clients.size() * kBatchSize;
    for (size_t first = 0; first < keys.size(); first += round) {
        const size_t end = std::min(keys.size(), first + round);

        for (size_t i = first; i < end; i++)
            clients[i % clients.size()]->Send(
                {"DYN.PUT", keys[i], "", keys[i]});
        for (size_t i = first; i < end; i++) {
            const auto answer = clients[i % clients.size()]->Wait();

            ASSERT_TRUE(answer.has_value());
            ASSERT_EQ("OK", answer->Show()) << keys[i];
        }
    }
}

size_t CountStored(const RealCluster &cluster, node_id node,
                   const std::vector<std::string> &keys)
{
    const Content held = ReplicaEntriesIn(ReadStore(cluster.StoreFolder(node)));
    size_t count = 0;

    for (const std::string &key : keys)
        count += held.count(key);
    return count;
}

// Returns the number of keys for which some node stores a hint for `owner`.
size_t HintedFor(const RealCluster &cluster, node_id owner,
                 const std::vector<std::string> &keys)
{
    std::set<std::string> hinted;

    for (const node_id node : cluster.Nodes()) {
        const Content store = ReadStore(cluster.StoreFolder(node));

        for (const std::string &key : keys)
            if (store.contains(HintStoreKey(owner, key)))
                hinted.insert(key);
    }
    return hinted.size();
}

// Polls the restarted node's store until it contains all keys, and prints the
// progress.
void AwaitRecovery(RealCluster &cluster, const std::vector<std::string> &keys,
                   Clock::time_point start)
{
    size_t reported = 0;

    Await(
        "node 2 has received the writes that it missed",
        [&] {
            const size_t held = CountStored(cluster, kDownNode, keys);

            cluster.ExpectAlive();
            if (held > reported &&
                (held == kKeys || held >= reported + kKeys / 4)) {
                std::printf("  %6.2f s: restored %zu of %zu keys\n",
                            static_cast<double>(Since(start)) / 1000, held,
                            kKeys);
                reported = held;
            }
            poll(nullptr, 0, 20);
            return held == kKeys;
        },
        kTimeout);
}

void ExpectRecovery(const RealSetup &setup, const char *label)
{
    RealCluster cluster(setup);
    const std::vector<std::string> keys = KeysOf(cluster, kDownNode);

    cluster.Crash(kDownNode);
    const auto put = Clock::now();
    PutAll(cluster, keys);
    if (testing::Test::HasFatalFailure())
        return;
    std::printf("%s: wrote %zu keys in %.2f s while node %u was down\n", label,
                kKeys, static_cast<double>(Since(put)) / 1000, kDownNode);
    ASSERT_EQ(0u, CountStored(cluster, kDownNode, keys));
    if (setup.sloppy != 0)
        Await(
            "every key has a hint",
            [&] {
                poll(nullptr, 0, 20);
                return HintedFor(cluster, kDownNode, keys) == kKeys;
            },
            kTimeout);
    else
        ASSERT_EQ(0u, CheckConvergence(cluster).hints)
            << "strict quorums must not store hints";

    const auto start = Clock::now();
    cluster.Restart(kDownNode);
    std::printf("  %6.2f s: the node has restarted\n",
                static_cast<double>(Since(start)) / 1000);
    AwaitRecovery(cluster, keys, start);
    ConvergenceStatus agreement;
    Await(
        "all hints are deleted and all replicas agree",
        [&] {
            poll(nullptr, 0, 20);
            agreement = CheckConvergence(cluster);
            return agreement.Reached();
        },
        kTimeout);
    std::printf("  %6.2f s: %s\n", static_cast<double>(Since(start)) / 1000,
                agreement.Show().c_str());
    EXPECT_EQ(kKeys, agreement.keys);
    std::fflush(stdout);
}

// Catches hints that are lost, never handed off, or only partly handed off.
TEST(Handoff, HintsRestoreAllMissedWrites)
{
    RealSetup setup = FiveNodes();

    setup.sync_ms = 0;
    ExpectRecovery(setup, "hinted handoff only");
}

// Catches Merkle trees that omit a range, and comparisons that stop early.
TEST(Handoff, AntiEntropyRestoresAllMissedWrites)
{
    RealSetup setup = FiveNodes();

    setup.sloppy = 0;
    ExpectRecovery(setup, "anti-entropy only");
}

} // namespace
} // namespace judge
