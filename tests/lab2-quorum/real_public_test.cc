// real_public_test.cc: runs the register as real processes, with TCP, disk
// storage, SIGKILL, SIGSTOP and network partitions.
#include "cluster/stage/real_test.h"
#include "consistency/acknowledged.h"
#include "consistency/linearizable.h"

namespace judge
{
namespace
{

Finding IsLinearizable(const History &history)
{
    return Linearizable(history);
}

// Catches a replica that keeps a value or its version only in memory. That bug
// is invisible until the node restarts.
GRADED_REAL(
    RealRegister, KeepsAcknowledgedWritesWhenAllNodesAreKilled,
    "After all node processes are killed and restarted from their disks, a get "
    "returns the last acknowledged put, and a later put replaces it.")
{
    RealTest store(t, RealTestSetup("register", /*nodes=*/3));
    const node_id writer = node_id(t.Between(1, 3)), other = writer % 3 + 1;

    for (const char *value : {"a", "b", "c"})
        store.Put(writer, "x", store.RandomValue(value));
    store.Put(other, "y", store.RandomValue("d"));
    store.KillAndRestart(store.Nodes());
    store.Get(other, "x");
    store.Put(other, "x", "e");
    for (const node_id node : store.Nodes()) {
        store.Get(node, "x");
        store.Get(node, "y");
    }
    store.Expect(AcknowledgedSurvive);
    store.Expect(IsLinearizable);
}

// Catches a node that replies without a quorum. Such a node returns stale
// values, or acknowledges a put that never reaches the majority.
GRADED_REAL(
    RealRegister, OnlyTheMajorityPartitionIsAvailable,
    "While real nodes are partitioned or paused, requests succeed on the "
    "majority side and fail on the minority side, and the history stays "
    "linearizable.")
{
    RealTest store(t, RealTestSetup("register", /*nodes=*/3));
    const node_id alone = node_id(t.Between(1, 3));
    const node_id second = alone % 3 + 1, third = second % 3 + 1;

    // Slow down the links, so that a prematurely acknowledged put is still in
    // flight to the majority when the partition starts.
    store.Slow(alone, kTickMs);
    store.Put(alone, "x", "a");
    store.Isolate({alone});
    store.Get(third, "x");
    store.Put(second, "x", "b");
    for (const int op :
         {store.BeginGet(alone, "x"), store.BeginPut(alone, "y", "c")})
        store.ExpectCode(op, DYN_EUNAVAILABLE,
                         "a request times out if its coordinator cannot "
                         "reach a quorum");
    store.Heal();
    // The only available quorum now includes the replica that missed "b".
    store.Pause(second);
    store.Get(alone, "x");
    store.Put(third, "x", "d");
    const int delayed = store.BeginGet(second, "x");
    store.Resume(second);
    store.ExpectCode(delayed, DYN_OK,
                     "a node serves requests again after a pause");
    store.Expect(IsLinearizable);
}

// Messages to a killed process are lost, so an operation in flight succeeds
// only if it is retried.
GRADED_REAL(RealRegister, IsLinearizableWhileProcessesAreKilled,
            "The history stays linearizable when real nodes are killed "
            "during concurrent operations, and a pending operation succeeds "
            "once a quorum is available again.")
{
    RealTest store(t, RealTestSetup("register", /*nodes=*/3));
    int values = 0;

    for (int round = 0; round < 2; round++) {
        const node_id victim = node_id(t.Between(1, 3));
        std::vector<int> ops;

        for (const node_id node : store.Nodes()) {
            ops.push_back(store.BeginPut(node, "x", Format("v{}", values++)));
            ops.push_back(store.BeginGet(node, "x"));
        }
        store.Crash(victim);
        for (const int op : ops)
            store.Await(op);
        store.Restart(victim);
        store.Get(victim, "x");
    }
    store.Crash(/*node=*/2);
    store.Crash(/*node=*/3);
    const int waiting = store.BeginPut(/*node=*/1, "x", "last");
    store.Settle();
    store.Restart(/*node=*/3);
    store.ExpectCode(waiting, DYN_OK,
                     "a coordinator retries until a quorum has replied");
    store.KillAndRestart({1, 3});
    store.Get(/*node=*/3, "x");
    store.Expect(IsLinearizable);
}

} // namespace
} // namespace judge
