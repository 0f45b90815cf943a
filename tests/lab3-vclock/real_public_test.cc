// real_public_test.cc: runs get and put on real processes, with TCP, disk
// storage, SIGKILL, SIGSTOP and network partitions.
#include "cluster/stage/real_test.h"
#include "cluster/stage/replicas.h"
#include "consistency/causal.h"

#include <algorithm>

namespace judge
{
namespace
{

Finding LosesNothing(const History &history)
{
    return NothingIsLost(history, {});
}

// Catches an implementation that picks a winner among siblings, which silently
// drops one client's write. Also catches an implementation that never discards
// superseded versions and lets siblings accumulate.
GRADED_REAL(
    RealStore, KeepsSiblingsUntilAClientReconcilesThem,
    "Concurrent puts to real nodes become siblings. The siblings survive "
    "SIGKILL and a restart, and a put whose context covers both of them "
    "supersedes them.")
{
    RealTest store(t, RealTestSetup("vclock", /*nodes=*/3));
    const node_id first = node_id(t.Between(1, 3));
    const node_id second = first % 3 + 1, third = second % 3 + 1;

    store.Put(first, "cart", "tea");
    const int alice = store.Get(first, "cart"), bob = store.Get(second, "cart");
    store.Isolate({second});
    store.Put(first, "cart", "tea, milk", alice);
    store.Heal();
    store.Isolate({first});
    store.Put(second, "cart", "tea, eggs", bob);
    store.Heal();
    // Each of the two remaining replicas has only one of the siblings.
    store.Crash(third);
    store.KillAndRestart({first});
    const int both = store.Get(first, "cart");
    store.Expect(LosesNothing);
    store.Put(second, "cart", "tea, milk, eggs", both);
    store.Restart(third);
    store.Pause(second);
    store.ExpectValues(store.Get(third, "cart"), {"tea, milk, eggs"},
                       "a put supersedes the versions that its client has "
                       "read");
}

// If a put is acknowledged before W replicas have stored it, it can be lost
// when its coordinator fails.
GRADED_REAL(RealStore, NoLostWritesWhenProcessesAreKilled,
            "Whether or not it is forwarded, a put to a real node is "
            "acknowledged only after W replicas have it on disk. It "
            "therefore survives SIGKILL of any node.")
{
    RealTest store(t, RealTestSetup("vclock", /*nodes=*/4));
    const std::string key = Format("key{}", t.Choose(1000));
    const std::vector<node_id> owners = OwnersOf(store, key);
    node_id outsider = 1;

    while (std::ranges::contains(owners, outsider))
        outsider++;
    store.Put(outsider, key, store.RandomValue("a"));
    store.KillAndRestart({outsider, owners[0]});
    const int first_read = store.Get(outsider, key);
    store.Put(outsider, key, store.RandomValue("b"), first_read);
    const int read = store.Get(owners[0], key);
    store.Isolate({owners[0]});
    store.ExpectCode(store.BeginPut(owners[0], key, "c", read),
                     DYN_EUNAVAILABLE,
                     "a put is acknowledged only after W replicas have "
                     "stored it");
    store.Crash(owners[0]);
    store.KillAndRestart({owners[1], owners[2]});
    store.Get(owners[1], key);
    store.Get(outsider, key);
    store.Expect(LosesNothing);
}

// Without read repair, a replica that missed a put stays stale, and the next
// failure may destroy the last up-to-date copy.
GRADED_REAL(RealStore, RepairsARestartedReplicaOnRead,
            "If a real replica misses a put while it is down, a later get "
            "repairs the data on its disk.")
{
    const char *const rule =
        "a get repairs every replica that replied with an older version";
    const RealSetup setup = RealTestSetup("vclock", /*nodes=*/3);
    RealTest store(t, setup);
    const node_id stale = node_id(t.Between(1, 3)), other = stale % 3 + 1;
    const std::string value = store.RandomValue("new");

    store.Put(other, "x", "old");
    const int read = store.Get(other, "x");
    store.Crash(stale);
    store.Put(other, "x", value, read);
    // A coordinator may keep retrying an acknowledged put. Restart the
    // coordinator, so that only read repair can update the stale replica.
    store.KillAndRestart({other});
    store.Restart(stale);
    store.Get(other, "x");
    store.Expect(LosesNothing);
    store.ExpectConvergence(setup.give_up_ms, rule, {"x"});
    store.ExpectOnDisk(stale, "x", {value}, rule);
}

// With plain vector clocks, the second put through a coordinator would
// supersede the first.
GRADED_REAL(RealDottedStore, NoLostWritesWhenProcessesAreKilled,
            "With dotted version vectors, real nodes keep every acknowledged "
            "put from concurrent clients, even if the clients share a "
            "coordinator and nodes are killed during the puts.")
{
    RealTest store(t, RealTestSetup("dvv", /*nodes=*/3));
    std::optional<int> read;
    int values = 0;

    for (int round = 0; round < 2; round++) {
        const node_id victim = node_id(t.Between(1, 3));
        std::vector<int> puts;

        for (const node_id node : store.Nodes())
            for (int client = 0; client < 2; client++)
                puts.push_back(
                    store.BeginPut(node, "x", Format("v{}", values++), read));
        store.Crash(victim);
        for (const int put : puts)
            store.Await(put);
        store.Restart(victim);
        read = store.Get(victim, "x");
    }
    store.Put(/*node=*/1, "x", "last", read);
    store.KillAndRestart(store.Nodes());
    for (const node_id node : store.Nodes())
        store.Get(node, "x");
    store.Expect(LosesNothing);
}

} // namespace
} // namespace judge
