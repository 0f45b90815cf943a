// real_public_test.cc: public graded tests of failure handling on real
// processes, with TCP, disks, SIGKILL, SIGSTOP and partitions.
#include "cluster/stage/real_test.h"
#include "cluster/stage/replicas.h"
#include "consistency/causal.h"
#include "simulator/monitors/node_copy.h"

#include <algorithm>

namespace judge
{
namespace
{

// The time allowed for a repair, measured on the stepped clock. The reference
// solution needs less than a tenth of it.
constexpr uint32_t kRepairMs = 8000;

RealSetup FailureStore(uint32_t nodes, bool sloppy)
{
    RealSetup setup = RealTestSetup("dynamo", nodes);

    setup.sloppy = sloppy;
    setup.give_up_ms = 2000; // long enough to suspect several nodes in turn
    return setup;
}

// Kills one owner of the key and pauses another. Returns the owner that is
// still running.
node_id StartOutage(RealTest &store, const std::string &key)
{
    const std::vector<node_id> owners = OwnersOf(store, key);

    store.Crash(owners[0]);
    store.Pause(owners[1]);
    return owners[2];
}

// Without fallback nodes, two failed owners make a key unwritable even though
// most nodes are healthy.
GRADED_REAL(RealSloppyStore, AcceptsWritesDuringAnOutage,
            "While one owner of a key is dead and another is paused, a real "
            "cluster accepts a put and stores it on W disks.")
{
    RealTest store(t, FailureStore(/*nodes=*/5, /*sloppy=*/true));
    const std::string key = Format("key{}", t.Choose(1000));
    const node_id survivor = StartOutage(store, key);
    const std::vector<std::string> values = {store.RandomValue("a")};
    std::vector<node_id> holders, silent;

    // Hinted handoff is disabled here, so a fallback node stores the put as its
    // own data (see dynamo_node.c).
    const int put = store.Put(survivor, key, values[0]);
    for (const node_id node : store.Nodes())
        if (const KeyCopy copy = ReplicasAt(store, node, {key})[0];
            copy.is_unknown)
            silent.push_back(node);
        else if (copy.values == values)
            holders.push_back(node);
    if (holders.size() < 2 && !silent.empty())
        throw NoReplyViolation(silent[0], key);
    if (holders.size() < 2)
        store.Break("an acknowledged put is stored on W different nodes",
                    "the put is stored on " + Count(holders.size(), "node"),
                    {put});
    store.ExpectValues(
        store.Get(survivor, key), values,
        "a get returns the value of a put that was acknowledged by the nodes "
        "that the get reads from");
}

// If a hint is not persisted, or is never sent, its owner never receives the
// put.
GRADED_REAL(
    RealHandoff, DeliversHintsAfterARestart,
    "Hints survive SIGKILL of the real nodes that hold them. Once the owners "
    "recover, the hints are delivered and deleted without any client request.")
{
    RealSetup setup = FailureStore(/*nodes=*/4, /*sloppy=*/true);

    setup.handoff_ms = 5 * kTickMs;
    RealTest store(t, setup);
    const std::string key = Format("key{}", t.Choose(1000));
    const node_id survivor = StartOutage(store, key);
    const std::string value = store.RandomValue("a");
    std::vector<node_id> running;

    store.Put(survivor, key, value);
    // After retry_ms, the coordinator stores a hint for the owner whose copy of
    // the put was never acknowledged.
    store.Advance(2 * setup.retry_ms);
    for (const node_id node : store.Nodes())
        if (store.IsRunning(node))
            running.push_back(node);
    store.KillAndRestart(running);
    store.Heal();
    store.ExpectConvergence(
        kRepairMs, "every hint is delivered to its owner and then deleted",
        {key});
    store.ExpectOnDisk(OwnersOf(store, key)[0], key, {value},
                       "an owner stores the versions that are handed off to "
                       "it");
    store.Get(survivor, key);
    store.Expect(
        [](const History &history) { return NothingIsLost(history, {}); });
}

// Read repair never reaches keys that are not read, so without anti-entropy
// those keys gradually lose their replicas.
GRADED_REAL(RealReplicas, ConvergeWithoutReads,
            "After a partition and a crash, anti-entropy alone makes the "
            "replicas on disk converge, and no acknowledged put is lost.")
{
    RealSetup setup = FailureStore(/*nodes=*/3, /*sloppy=*/false);

    setup.sync_ms = 5 * kTickMs;
    RealTest store(t, setup);
    const node_id first = node_id(t.Between(1, 3));
    const node_id second = first % 3 + 1, third = second % 3 + 1;
    std::vector<std::string> keys = {"both"};
    const std::string left = store.RandomValue("left"),
                      right = store.RandomValue("right");
    std::vector<int> puts;

    store.Isolate({first});
    // Write more keys than fit in one leaf of the Merkle tree.
    while (keys.size() < 20) {
        keys.push_back(Format("key{}", keys.size()));
        puts.push_back(store.BeginPut(second, keys.back(), "a"));
    }
    for (const int put : puts)
        store.ExpectCode(put, DYN_OK,
                         "a put succeeds while W replicas are reachable");
    store.Put(second, "both", left);
    store.Crash(second);
    store.SetCut(first, third, /*cut=*/false);
    store.SetCut(third, first, /*cut=*/false);
    store.Put(first, "both", right);
    // Restarting all nodes forces them to rebuild their trees from disk.
    store.KillAndRestart({first, third});
    store.Heal();
    store.ExpectConvergence(
        kRepairMs, "anti-entropy makes all replicas of a key agree", keys);
    store.ExpectOnDisk(first, "both", {left, right},
                       "anti-entropy keeps concurrent versions");
    for (const std::string &key : keys)
        store.Get(first, key);
    store.Expect(
        [](const History &history) { return NothingIsLost(history, {}); });
}

} // namespace
} // namespace judge
