// antientropy_public_test.cc: public graded tests for anti-entropy.
#include "lab4-failure/antientropy_fixture.h"
#include "lab4-failure/final_reads_fixture.h"
#include "simulator/peer_replies.h"

#include <algorithm>

namespace judge
{
namespace
{

// ---- Part E ----

GRADED_WORLD(AntiEntropy, RepairsInBothDirections, /*cases=*/1, /*explored=*/0,
             "Two replicas converge, whichever of them lacks a key or a "
             "version.")
{
    for (const node_id ahead : {1, 2}) {
        SyncCluster cluster(
            t, SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/1));
        const node_id behind = 3 - ahead;

        cluster.Write(ahead, {{"a", SetOf({{7, 1, "old"}})}});
        cluster.ExpectConvergence("if one replica is empty");
        cluster.Write(ahead, {{"a", SetOf({{7, 2, "new"}})}});
        cluster.ExpectConvergence("if one replica has a newer version");
        cluster.Write(ahead, {{"b", SetNumber(1)}});
        cluster.Write(behind, {{"b", SetNumber(2)}});
        cluster.ExpectConvergence("if they have concurrent versions");
        cluster.Write(ahead, {{std::string("a\0b", 3), SetNumber(1)},
                              {"\xf1\xff", SetNumber(2)},
                              {std::string(KEY_SIZE_MAX, 'k'),
                               SetOf({{7, 1, std::string(70000, 'v')}})}});
        cluster.ExpectConvergence("if keys and values are binary or long");
        Sets many;
        for (uint64_t i = 0; i < 300; i++)
            many[ManyKey(i)] = SetNumber(i);
        cluster.Write(ahead, many);
        cluster.ExpectConvergence("if one replica lacks 300 keys");
        cluster.Close();
    }
    SyncCluster cluster(t,
                        SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/1));

    cluster.Diverge(2 * MERKLE_LEAF_MAX);
    cluster.ExpectConvergence("if each has 16 keys that the other lacks");
    cluster.Close();
}

GRADED_WORLD(AntiEntropy, LeavesClientRepliesAlone, /*cases=*/1, /*explored=*/0,
             "The replies to a client's get still reach the coordinator while "
             "anti-entropy is enabled.")
{
    ExpectRepliesReachCoordinator(t);
}

// A tree that misses an update looks equal to the tree of a stale replica.
GRADED_WORLD(AntiEntropy, CoversAllWritePaths, /*cases=*/1, /*explored=*/0,
             "Anti-entropy covers every set that a node holds, however the set "
             "was stored, and even after a crash.")
{
    SyncCluster cluster(t,
                        SyncedStoreOf(/*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/1));

    cluster.Write(/*node=*/1, {{"merged", SetNumber(1)}});
    for (const node_id node : {1, 2, 3})
        cluster.Write(node, {{"merged", SetNumber(2)}});
    cluster.ExpectConvergence("after node 1 has merged two sets, and the other "
                              "nodes have received only the second");
    (void)cluster.Node(1).Put("put", "a");
    cluster.Track(/*node=*/1, "put");
    cluster.ExpectConvergence("after a put that reached only its coordinator");
    for (const auto &[to, ask] : cluster.Node(1).Get("read"))
        if (IsQuery(ask.kind) && ask.key == "read")
            (void)cluster.Node(1).Tell(to, MessageOf(MESSAGE_VERSIONS,
                                                     ask.operation, ask.key,
                                                     SetNumber(5)));
    cluster.Track(/*node=*/1, "read");
    cluster.ExpectConvergence("after a read repair of node 1");
    cluster.Diverge(/*count=*/20);
    cluster.RestartAll();
    cluster.ExpectConvergence("after all nodes have restarted");
    cluster.Close();
}

GRADED_WORLD(AntiEntropy, CoversAllRangesAndPeers, /*cases=*/1, /*explored=*/0,
             "Anti-entropy repairs every range on all of its owners, and "
             "copies no key to any other node.")
{
    for (const uint32_t n : {2, 3}) {
        // Zero is a valid ID, and IDs differ in more than their lowest byte.
        const std::vector<node_id> members = {0, 2, 256, 511, 1000};
        SyncCluster cluster(t, SyncedStoreOf(/*nodes=*/5, n, /*r=*/1, /*w=*/1),
                            members);
        std::map<Owners, std::string> key_of_range;

        for (uint64_t i = 0; i < 400; i++)
            key_of_range.emplace(cluster.OwnersOf(ManyKey(i)), ManyKey(i));
        for (size_t source = 0; source < n; source++) {
            for (const auto &[owners, key] : key_of_range)
                cluster.Write(owners[source], {{key, SetNumber(source)}});
            cluster.ExpectConvergence("if one key differs in each range");
        }
        for (const node_id node : members)
            for (const char *key : {"a", "b", "c", "d", "e", "f", "g", "h"})
                cluster.WriteUnchecked(node, {{key, SetNumber(1)}});
        cluster.Diverge(/*count=*/40);
        cluster.ExpectConvergence("if nodes also hold keys that they do not "
                                  "own");
        cluster.Close();
    }
}

GRADED_WORLD(AntiEntropy, MeetsByteBudgetWhenIdle, /*cases=*/1, /*explored=*/0,
             "Replicas that have converged stay within the byte budget per "
             "round.")
{
    SyncCluster cluster(t,
                        SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/1));

    cluster.Load(/*count=*/1000);
    cluster.Diverge(/*count=*/100);
    cluster.RestartAll();
    cluster.ExpectConvergence("if they differ in 100 keys");
    cluster.Run(/*ms=*/3000); // let the comparisons finish
    cluster.ExpectCheapConvergence(/*min_rounds=*/50);
    cluster.Close();
}

// Catches a protocol that sends all keys, or a hash of each key, as soon as
// anything differs.
GRADED_WORLD(AntiEntropy, MeetsByteBudgetDuringRepair, /*cases=*/1,
             /*explored=*/0,
             "Repairing a few keys in a large store stays within the byte "
             "budget.")
{
    SyncCluster cluster(t,
                        SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/1));

    cluster.Load(/*count=*/10000);
    cluster.Diverge(/*count=*/1);
    // After a restart, no node remembers which key was written last.
    cluster.RestartAll();
    cluster.ExpectCheapConvergence();
    cluster.Diverge(/*count=*/10);
    cluster.ExpectCheapConvergence();
    cluster.Close();
}

GRADED_WORLD(AntiEntropy, RecoversFromMessageLoss, /*cases=*/1, /*explored=*/0,
             "Replicas converge after messages are lost at any step of a "
             "comparison.")
{
    Setup setup = SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/1);

    // Only the longer outages make the nodes suspect each other.
    setup.retry_ms = 2 * setup.sync_ms;
    SyncCluster cluster(t, setup);

    cluster.Load(/*count=*/40);
    for (const uint64_t rounds : {1, 8})
        for (uint64_t delivered = 0; delivered < 16; delivered++) {
            uint64_t sent = 0;

            cluster.Run(setup.sync_ms / 2); // start between two rounds
            cluster.Diverge(/*count=*/2);
            cluster.faulty_network = [&](const SyncCluster::Packet &packet) {
                if (sent++ < delivered)
                    cluster.Post(packet);
            };
            cluster.Run(rounds * setup.sync_ms);
            // Other traffic shows that the peer is alive.
            cluster.Post({1, 2, MessageOf(MESSAGE_PING)});
            cluster.ExpectConvergence(
                Format("after all but the first {} messages were lost for {}",
                       delivered, Count(rounds, "round")));
            cluster.Run(setup.sync_ms / 2);
        }
    cluster.Close();
}

GRADED_WORLD(AntiEntropy, ToleratesADeadPeer, /*cases=*/1, /*explored=*/0,
             "An owner that stays down does not keep the other owners from "
             "converging.")
{
    const Setup setup = SyncedStoreOf(/*nodes=*/3, /*n=*/3, /*r=*/1, /*w=*/1);

    for (const node_id down : {1, 2, 3}) {
        SyncCluster cluster(t, setup);

        cluster.Load(/*count=*/40);
        cluster.Write(down % 3 + 1, {{"a", SetNumber(1)}});
        cluster.Run(setup.sync_ms + t.Choose(8));
        cluster.Stop(down);
        cluster.Run(10 * setup.sync_ms);
        cluster.Diverge(/*count=*/12);
        cluster.ExpectConvergence(Format("while node {} is down", down));
        cluster.Close();
    }
}

// Returns a key that starts with `prefix` and lies in the given subtree.
std::string KeyInSubtree(const std::string &prefix, const MerkleNode &subtree)
{
    for (uint64_t i = 0;; i++)
        if (std::string key = prefix + std::to_string(i);
            NodeOfKey(key, subtree.depth) == subtree)
            return key;
}

// Returns a key for each of the first `count` subtrees at depth 3, by index.
// One pass is much faster than calling KeyInSubtree for each subtree.
std::map<size_t, std::string> KeysOfFirstSubtrees(const std::string &prefix,
                                                  size_t count)
{
    std::map<size_t, std::string> keys;

    for (uint64_t i = 0; keys.size() < count; i++) {
        const std::string key = prefix + std::to_string(i);
        const auto position = Md5(key);
        const size_t index = position[0] * 16u + position[1] / 16u;

        if (index < count)
            keys.emplace(index, key);
    }
    return keys;
}

// Expects the `cold` keys to converge while the `hot` keys change in every
// round. `shape` describes the differing subtrees for the failure message.
void ExpectNoStarvation(Trial &t, Sets hot, const Sets &cold, uint32_t round_ms,
                        const std::string &shape)
{
    Setup setup = SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/1);
    uint64_t counter = 0;

    setup.sync_ms = round_ms;
    SyncCluster cluster(t, setup);

    cluster.Write(/*node=*/1, cold);
    cluster.ExpectConvergence("while other keys change in every round. " +
                                  shape +
                                  " Does your stack or queue drop any of them?",
                              [&] {
                                  counter++;
                                  for (auto &[key, set] : hot)
                                      set = SetOf({{7, counter, "a"}});
                                  cluster.WriteUnchecked(/*node=*/1, hot);
                              });
    cluster.Close();
}

// In a quiet store, the next comparison finds the keys that one comparison has
// skipped. In a busy store, every comparison may skip the same keys.
GRADED_WORLD(AntiEntropy, DoesNotStarveKeys, /*cases=*/1, /*explored=*/0,
             "A key is repaired even while other keys keep changing, so "
             "comparisons must not always skip the same differences.")
{
    // A round is long enough for a whole sequential comparison.
    constexpr uint32_t kDeepRoundMs = 1000, kWideRoundMs = 15000;

    for (const size_t digit : {0, 15}) {
        MerkleNode parent;
        Sets hot, cold;

        // All 16 children differ on each level of the path 00 or ff.
        for (int depth = 0; depth < 3; depth++) {
            for (const MerkleNode &child : ChildrenOf(parent)) {
                hot[KeyInSubtree("hot-", child)] = "";
                cold[KeyInSubtree("cold-", child)] = SetNumber(1);
            }
            parent = ChildrenOf(parent)[digit];
        }
        ExpectNoStarvation(t, hot, cold, kDeepRoundMs,
                           "All 16 subtrees differ on three levels of the "
                           "tree, so 46 subtrees can be pending at once.");
    }
    const auto hot_keys = KeysOfFirstSubtrees("hot-", 40 * 16);
    const auto cold_keys = KeysOfFirstSubtrees("cold-", 40 * 16);
    Sets hot, cold;

    // Build 40 subtrees in which all 16 children differ between the replicas.
    // Each subtree also gets two cold keys, so it is too large to be a leaf.
    for (const auto &[index, key] : hot_keys) {
        hot[key] = "";
        if (index % 16 == 0 || index % 16 == 15)
            cold[cold_keys.at(index)] = SetNumber(1);
    }
    ExpectNoStarvation(t, hot, cold, kWideRoundMs,
                       "640 subtrees differ on one level of the tree.");
}

GRADED_WORLD(AntiEntropy, ToleratesAnUnreliableNetwork, /*cases=*/4,
             /*explored=*/0,
             "Replicas converge after writes, restarts, and lost, late or "
             "duplicated messages in the middle of their comparisons.")
{
    const auto n = static_cast<uint32_t>(t.Between(2, 3));
    const auto nodes = static_cast<uint32_t>(t.Between(3, 4));
    const Setup setup = SyncedStoreOf(nodes, n, /*r=*/1, /*w=*/1);
    SyncCluster cluster(t, setup);

    cluster.Load(60 * t.Choose(2));
    cluster.faulty_network = [&](const SyncCluster::Packet &packet) {
        enum { Lost = 12, Late, LateCopy, Copy, Fates };
        const uint64_t fate = t.Choose(Fates);

        if (fate != Lost && fate != Late)
            cluster.Post(packet, /*latency_ms=*/5);
        if (fate > Lost)
            cluster.Post(packet, fate == Copy ? 5 : t.Between(6, 400));
    };
    for (uint64_t steps = t.Between(1, 30); steps > 0; steps--) {
        cluster.Diverge(t.Between(1, 4));
        cluster.Run(t.Choose(setup.sync_ms));
        if (t.Choose(16) == 15)
            cluster.Node(static_cast<node_id>(t.Between(1, setup.nodes)))
                .CrashAndRestart();
    }
    cluster.ExpectConvergence("after the faults have ended");
    cluster.Close();
}

GRADED_WORLD(Replicas, ConvergeWithoutReadRepair, /*cases=*/1, /*explored=*/0,
             "A replica that was down or partitioned during some puts "
             "receives all of them soon after it recovers, without hints and "
             "without any get.")
{
    Setup setup = SyncedStoreOf(/*nodes=*/5, /*n=*/3, /*r=*/1, /*w=*/1);
    World world(t, setup);
    StoreClient client{t, &world, "a put succeeds if W owners are reachable",
                       setup.give_up_ms + kSlackMs};
    const uint32_t absent = DrawNode(t, setup);
    const bool dies = t.Choose(2) == 0;
    std::vector<std::string> keys;

    for (uint64_t i = 0; i < 20; i++)
        keys.push_back(KeyNumber(i));
    for (size_t i = 0; i < keys.size(); i++) {
        if (i == 5 && dies)
            world.Crash(absent);
        else if (i == 5)
            CutFromAll(&world, absent);
        client.Put(NodeAfter(setup, absent), keys[i], ValueName(i));
    }
    JoinAll(&world);
    if (dies)
        world.Restart(absent);
    ExpectReplicasAgree(&world, setup, keys);
    world.Close();
}

} // namespace
} // namespace judge
