// real_public_test.cc: runs lab 1's store (labs/lab1-ring/store.c) as real
// processes, each with its own copy of your ring.
#include "cluster/stage/real_test.h"
#include "cluster/stage/replicas.h"
#include "judge/api/placement_model.h"

#include <map>

namespace judge
{
namespace
{

constexpr uint32_t kNodes = 3, kKeys = 24;

RealSetup RingStore(Trial &t)
{
    RealSetup setup = RealTestSetup("ring", kNodes);

    setup.n = setup.r = setup.w = 1;
    setup.give_up_ms = 3 * kTickMs;
    setup.ring.seed = t.Choose(1000);
    return setup;
}

// Stores "value of KEY" under each key, sending the puts to the nodes
// round-robin. Returns the operation ID of each key's put.
std::map<std::string, int> PutAll(RealTest &store,
                                  const std::vector<std::string> &keys)
{
    std::map<std::string, int> puts;

    for (size_t i = 0; i < keys.size(); i++)
        puts[keys[i]] = store.BeginPut(node_id(i % kNodes + 1), keys[i],
                                       "value of " + keys[i]);
    for (const auto &[key, put] : puts)
        store.ExpectCode(put, DYN_OK,
                         "a put succeeds while all nodes are running");
    return puts;
}

// Maps each key to the nodes that have it on disk.
std::map<std::string, std::vector<node_id>> Holders(RealTest &store)
{
    std::map<std::string, std::vector<node_id>> holders;

    for (const node_id node : store.Nodes())
        for (const auto &[key, value] : store.Stored(node))
            holders[key].push_back(node);
    return holders;
}

// Reads every key through one node. The keys stored on node `failed` must be
// unavailable, and all others must be readable. Pass 0 if no node has failed.
void GetAll(RealTest &store, node_id through, node_id failed)
{
    const char *const rule =
        "a key is available if and only if its owner is reachable";
    std::map<int, bool> is_lost;

    for (const auto &[key, holders] : Holders(store))
        is_lost[store.BeginGet(through, key)] = holders[0] == failed;
    for (const auto &[get, lost] : is_lost) {
        store.ExpectCode(get, lost ? DYN_EUNAVAILABLE : DYN_OK, rule);
        if (!lost)
            store.ExpectValues(
                get, {"value of " + store.Operations()[size_t(get)].key},
                "all nodes agree on the owner of a key");
    }
}

// If nodes disagree about a key's owner, a key written through one node cannot
// be read through another. The test stores the same number of keys on each
// node, so every fault makes some keys unavailable.
GRADED_REAL(
    RealRing, LosesOnlyTheKeysOfAFailedNode,
    "In a running cluster, each key is stored only on its owner's disk. A "
    "key is unavailable only while its owner is down, paused or partitioned "
    "away.")
{
    const RealSetup setup = RingStore(t);
    RealTest store(t, setup);
    const Placement placement(setup.ring, store.Nodes());
    std::map<node_id, uint32_t> counts;
    std::vector<std::string> keys;

    for (int i = 0; keys.size() < kKeys; i++)
        if (const std::string key = Format("key{}", i);
            counts[placement.Owners(key, 1)[0]]++ < kKeys / kNodes)
            keys.push_back(key);
    const auto puts = PutAll(store, keys);
    for (const auto &[key, holders] : Holders(store))
        if (holders != placement.Owners(key, 1))
            store.Break("a key is stored on the node that owns the first token "
                        "at or after the key's position",
                        Format("{} is stored on node {} instead of node {}",
                               Quoted(key), NodeList(holders),
                               NodeList(placement.Owners(key, 1))),
                        {puts.at(key)});
    store.Crash(3);
    GetAll(store, /*through=*/1, /*failed=*/3);
    store.Restart(3);
    store.Pause(1);
    GetAll(store, /*through=*/2, /*failed=*/1);
    store.Resume(1);
    store.Isolate({2});
    GetAll(store, /*through=*/3, /*failed=*/2);
    store.Heal();
    GetAll(store, /*through=*/3, /*failed=*/0);
}

// A node rebuilds the table of owners when it restarts. If the table depends on
// anything other than the sequence of joins, the restarted node looks for keys
// on the wrong nodes.
GRADED_REAL(RealRing, KeepsPartitionsTogetherAcrossARestart,
            "In a running cluster with strategy 3, all keys of a partition "
            "are stored on the same node, and a restarted node can still "
            "find them.")
{
    constexpr uint32_t kPartitions = 8;
    constexpr uint32_t kShareMax = (kPartitions + kNodes - 1) / kNodes;
    RealSetup setup = RingStore(t);

    setup.ring.strategy = RING_PARTITIONS;
    setup.ring.partitions = kPartitions;
    RealTest store(t, setup);
    std::map<uint32_t, std::string> first_key; // by partition
    std::map<node_id, uint32_t> owned;
    std::vector<std::string> keys;

    for (uint32_t i = 0; i < kKeys; i++)
        keys.push_back(Format("key{}", i));
    const auto puts = PutAll(store, keys);
    const auto holders = Holders(store);
    for (const auto &[key, nodes] : holders) {
        const std::string &first =
            first_key.emplace(Md5(key)[0] * kPartitions / 256, key)
                .first->second;

        if (nodes != holders.at(first))
            store.Break("all keys of a partition have the same owner",
                        Format("{} and {} are in the same partition, but are "
                               "stored on node {} and node {}",
                               Quoted(first), Quoted(key),
                               NodeList(holders.at(first)), NodeList(nodes)),
                        {puts.at(first), puts.at(key)});
    }
    for (const auto &[partition, key] : first_key)
        if (const node_id owner = holders.at(key)[0];
            ++owned[owner] > kShareMax)
            store.Break("each node owns Q/S partitions, rounded up or down",
                        Format("node {} stores keys from more than {} of the "
                               "{} partitions",
                               owner, kShareMax, kPartitions));
    store.KillAndRestart({2});
    for (const node_id node : store.Nodes())
        GetAll(store, node, /*failed=*/0);
}

} // namespace
} // namespace judge
