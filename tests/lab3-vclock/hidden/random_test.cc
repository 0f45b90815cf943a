// random_test.cc: tests that run random workloads on simulated clusters.
#include "judge/api/contract_checks.h"
#include "lab3-vclock/cart_model.h"
#include "lab3-vclock/store_fixture.h"
#include "simulator/ageing.h"

namespace judge
{
namespace
{

// Generates a setup with random quorum sizes that satisfy R + W > N.
Setup DrawOverlapping(Trial &t, const std::string &program, uint32_t nodes)
{
    const Replication sizes[] = {{3, 2, 2}, {3, 1, 3}, {3, 3, 1},
                                 {5, 2, 4}, {5, 3, 3}, {4, 3, 2}};

    return StoreOf(program, nodes, sizes[t.Choose(6)]);
}

GRADED_WORLD(
    CartStore, NoLostItemsUnderCrashes, /*cases=*/10, /*explored=*/0,
    "Five clients update one cart while nodes crash, the network is "
    "partitioned and messages are lost. Every added item stays in the cart "
    "until a client removes it.")
{
    Setup setup = StoreOf(
        "dvv", /*nodes=*/static_cast<uint32_t>(t.Between(3, 6)), kN3R2W2);
    CartClients clients;

    clients.clients = 5;
    setup.faults = DrawFaults(t, Everything());
    ExpectNoItemIsLost(t, setup, clients);
}

GRADED_WORLD(StoreQuorums, SupportsArbitraryQuorumSizes, /*cases=*/10,
             /*explored=*/0,
             "If R + W > N, no acknowledged put is lost. Otherwise, a get "
             "may miss a put, but it still returns only values that were "
             "written, and none of them is duplicated or superseded by "
             "another returned value.")
{
    const bool overlap = t.Choose(2) == 0;
    Setup setup = overlap
                      ? DrawOverlapping(t, "vclock", /*nodes=*/5)
                      : StoreOf("vclock", /*nodes=*/4, /*n=*/3, /*r=*/1,
                                /*w=*/static_cast<uint32_t>(t.Between(1, 2)));
    ReadModifyWriteLoad shoppers;

    shoppers.apart = true;
    setup.faults = DrawFaults(t, Everything());
    ExpectWorkloadLosesNothing(t, setup, shoppers,
                               overlap ? CausalRules{} : CausalRules{kNever});
}

GRADED_WORLD(ReadRepair, ReplicasConverge, /*cases=*/10, /*explored=*/0,
             "Once all nodes are up and a key has been read, all its replicas "
             "hold the same versions.")
{
    Setup setup = StoreOf("vclock", /*nodes=*/4, /*n=*/3, /*r=*/1, /*w=*/1);
    ReadModifyWriteLoad shoppers;

    shoppers.apart = true;
    setup.faults = DrawFaults(t, Everything());
    World world(t, setup);
    AddReadModifyWriteClients(t, &world, setup, shoppers);
    world.Run(); // ends by reading every key through every node
    world.Quiet(setup.give_up_ms + 100);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    for (const uint32_t node : AllNodes(setup))
        CutFromAll(&world, node);
    std::set<std::string> first;
    for (size_t i = 0; i < replicas.size(); i++) {
        const int get = world.BeginGet(replicas[i], "x");

        world.Quiet(kGetMs);
        ExpectReplyCode(&world, get, DYN_OK,
                        "with R = 1, an isolated replica can serve a get by "
                        "itself");
        const Operation &seen = OperationOf(world, get);
        const std::set<std::string> values(seen.values.begin(),
                                           seen.values.end());
        if (i == 0)
            first = values;
        else if (values != first)
            world.Break("all replicas hold the same versions after read repair",
                        Format("{} returned {}, but the previous replica "
                               "returned different values",
                               DescribeOperation(seen), Outcome(seen)),
                        {get, get - 1});
    }
    world.Close();
}

GRADED_WORLD(DottedStore, NoLostWritesInLargeCluster, /*cases=*/10,
             /*explored=*/0,
             "With six nodes, three keys, five clients, any R + W > N and "
             "every kind of fault, no put is lost or duplicated.")
{
    Setup setup = DrawOverlapping(t, "dvv", /*nodes=*/6);
    ReadModifyWriteLoad shoppers;

    shoppers.clients = 5;
    shoppers.keys = 3;
    setup.faults = DrawFaults(t, Everything());
    ExpectWorkloadLosesNothing(t, setup, shoppers);
}

} // namespace
} // namespace judge
