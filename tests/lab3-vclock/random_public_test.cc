// random_public_test.cc: tests that run random workloads on simulated clusters.
#include "judge/api/contract_checks.h"
#include "judge/support/bytes.h"
#include "lab3-vclock/deadline_fixture.h"
#include "lab3-vclock/harm_fixture.h"
#include "lab3-vclock/store_fixture.h"
#include "simulator/any_cluster.h"
#include "simulator/power_failure.h"

namespace judge
{
namespace
{

GRADED_WORLD(CartStore, NoLostItemsUnderMessageLoss, /*cases=*/10,
             /*explored=*/0,
             "Several clients update one cart while messages are lost. Every "
             "added item stays in the cart until a client removes it.")
{
    Setup setup = StoreOf(
        "dvv", /*nodes=*/static_cast<uint32_t>(t.Between(3, 5)), kN3R2W2);

    setup.faults = DrawFaults(t, MessageFaultLimits());
    ExpectNoItemIsLost(t, setup, {});
}

GRADED_WORLD(DottedStore, NoLostWritesWithStaleOrMissingContexts, /*cases=*/10,
             /*explored=*/50,
             "No put is lost or duplicated when messages are lost, no matter "
             "which nodes the clients use or whether they read before "
             "writing.")
{
    Setup setup = StoreOf(
        "dvv", /*nodes=*/static_cast<uint32_t>(t.Between(3, 5)), kN3R2W2);
    ReadModifyWriteLoad shoppers;

    shoppers.keys = 2;
    setup.faults = DrawFaults(t, MessageFaultLimits());
    ExpectWorkloadLosesNothing(t, setup, shoppers);
}

GRADED_WORLD(DottedStore, NoLostWritesUnderCrashes, /*cases=*/12,
             /*explored=*/70,
             "No put is lost or duplicated when nodes crash at any point and "
             "restart from their local stores, no matter what the clients do.")
{
    Setup setup = StoreOf(
        "dvv", /*nodes=*/static_cast<uint32_t>(t.Between(3, 5)), kN3R2W2);
    ReadModifyWriteLoad shoppers;

    shoppers.clients = 4;
    shoppers.keys = 2;
    setup.faults = DrawFaults(t, Everything());
    World world(t, setup);
    AddReadModifyWriteClients(t, &world, setup, shoppers);
    world.Run();
    world.Expect(NothingIsLost(world.Operations(), {}));
    ExpectPutSurvivesPowerFailure(t, &world, setup, Node(1));
    world.Close();
}

GRADED_WORLD(DottedStore, HandlesConcurrentRequestsAtOneNode, /*cases=*/4,
             /*explored=*/40,
             "For any R + W > N, no put is lost or duplicated when one node "
             "handles the requests of several clients at the same time.")
{
    const auto n = static_cast<uint32_t>(t.Between(1, 5));
    const auto r = static_cast<uint32_t>(t.Between(1, n));
    Setup setup = StoreOf("dvv", /*nodes=*/5, n, r,
                          /*w=*/static_cast<uint32_t>(t.Between(n + 1 - r, n)));
    ReadModifyWriteLoad shoppers;

    shoppers.clients = 5;
    shoppers.keys = 2;
    shoppers.pause_ms = 4;
    shoppers.node = DrawNode(t, setup);
    setup.faults = DrawFaults(t, Everything());
    DrawTimeout(t, &setup);
    ExpectWorkloadLosesNothing(t, setup, shoppers);
}

GRADED_WORLD(Store, HandlesConcurrentRequestsAtOneNode, /*cases=*/4,
             /*explored=*/40,
             "No put is lost or duplicated when one node handles the requests "
             "of several clients for different keys at the same time.")
{
    Setup setup =
        StoreOf("vclock", /*nodes=*/4,
                /*n=*/static_cast<uint32_t>(t.Between(2, 3)), /*r=*/2, /*w=*/2);
    ReadModifyWriteLoad shoppers;

    shoppers.clients = 5;
    shoppers.pause_ms = 4;
    shoppers.own_keys = true;
    shoppers.node = DrawNode(t, setup);
    setup.faults = DrawFaults(t, MessageFaultLimits());
    ExpectWorkloadLosesNothing(t, setup, shoppers);
}

// Catches assumptions that hold only for N = 3 or for the default timers.
GRADED_WORLD(DottedStore, NoLostWritesInAnyCluster, /*cases=*/6,
             /*explored=*/20,
             "No put is lost or duplicated, for any cluster size, ring and "
             "timers, and any R + W > N.")
{
    const auto n = static_cast<uint32_t>(t.Between(1, kMaxDrawnReplicas));
    Setup setup = DrawCluster(t, "dvv", n);

    setup.faults = DrawFaults(t, Everything());
    ExpectWorkloadLosesNothing(t, setup, {});
}

GRADED_WORLD(
    Store, NoLostWritesWithoutFaults, /*cases=*/6, /*explored=*/50,
    "A get returns the value of every acknowledged put, or a value that "
    "supersedes it.")
{
    Setup setup = StoreOf("vclock", /*nodes=*/3, kN3R2W2);
    ReadModifyWriteLoad shoppers;

    shoppers.apart = true;
    setup.faults.jitter_us = 20000;
    ExpectWorkloadLosesNothing(t, setup, shoppers);
}

GRADED_WORLD(Store, NoLostWritesUnderMessageLoss, /*cases=*/10, /*explored=*/50,
             "No put is lost or duplicated when messages are lost, "
             "duplicated, delayed or reordered.")
{
    Setup setup = StoreOf(
        "vclock", /*nodes=*/static_cast<uint32_t>(t.Between(3, 5)), kN3R2W2);
    ReadModifyWriteLoad shoppers;

    shoppers.apart = true;
    shoppers.keys = 2;
    setup.faults = DrawFaults(t, MessageFaultLimits());
    ExpectWorkloadLosesNothing(t, setup, shoppers);
}

GRADED_WORLD(Store, NoLostWritesUnderCrashes, /*cases=*/12, /*explored=*/70,
             "No put is lost or duplicated when nodes crash at any point and "
             "restart from their local stores.")
{
    Setup setup = StoreOf(
        "vclock", /*nodes=*/static_cast<uint32_t>(t.Between(3, 5)), kN3R2W2);
    ReadModifyWriteLoad shoppers;

    shoppers.apart = true;
    shoppers.keys = 2;
    setup.faults = DrawFaults(t, Everything());
    DrawTimeout(t, &setup);
    ExpectWorkloadLosesNothing(t, setup, shoppers);
}

// Catches an implementation that forwards a put to a second replica when the
// first replica is slow to reply. Both replicas then apply the put.
GRADED_WORLD(Store, ForwardsEachPutToOneReplica, /*cases=*/12, /*explored=*/50,
             "A put sent to a node that is not a replica of the key is "
             "applied at most once, no matter which messages are lost.")
{
    Setup setup = StoreOf("vclock", /*nodes=*/5, kN3R2W2);
    const std::vector<uint32_t> others =
        OthersThan(setup, ReplicasOf(setup, "x"));

    setup.faults = DrawFaults(t, MessageFaultLimits());
    DrawTimeout(t, &setup);
    World world(t, setup);
    std::vector<ClientOperation> operations;
    for (uint64_t round = 0, rounds = t.Between(1, 4); round < rounds;
         round++) {
        const uint32_t reader = DrawNode(t, setup);
        const auto pause_ms = static_cast<uint32_t>(t.Choose(60));
        const uint32_t writer = others[t.Choose(others.size())];

        operations.push_back(GetVia(reader, "x").AfterMs(pause_ms));
        operations.push_back(PutVia(writer, "x", ValueName(round))
                                 .AfterMs(pause_ms)
                                 .WithContext()
                                 .OnlyAfterARead()
                                 .WithoutFailover());
    }
    world.Client(operations);
    world.Run();
    world.Expect(NothingIsLost(ExcuseLatePuts(world.Operations()), {}));
    world.Close();
}

} // namespace
} // namespace judge
