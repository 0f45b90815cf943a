// store_test.cc: hidden tests of vclock_program and dvv_program.
#include "judge/api/contract_checks.h"
#include "lab3-vclock/store_fixture.h"
#include "simulator/ageing.h"

#include <set>

namespace judge
{
namespace
{

// ---- Parts C and E ----

// Generates a setup with random quorum sizes that satisfy R + W > N.
Setup DrawOverlapping(Trial &t, const std::string &program, uint32_t nodes)
{
    const Replication sizes[] = {{3, 2, 2}, {3, 1, 3}, {3, 3, 1},
                                 {5, 2, 4}, {5, 3, 3}, {4, 3, 2}};

    return StoreOf(program, nodes, sizes[t.Choose(6)]);
}

// ---- Part C ----

GRADED_TEST(StoreOpen, RejectsInvalidConfigOrStore,
            "open returns DYN_EINVAL for an out-of-range configuration, and "
            "DYN_ECORRUPT for a local store written by another program.")
{
    ExpectOpenRefuses(t, "vclock");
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

// If a key had more versions than fit in a reply, it could never be read again.
GRADED_WORLD(StoreLimits, EnforcesVersionLimit, /*cases=*/1, /*explored=*/0,
             "A put is rejected only if it would result in more than "
             "REPLY_VALUES_MAX versions. A get can return that many values, "
             "and a \"merge\" may exceed the limit.")
{
    ExpectVersionLimit(t, "vclock");
}

// Catches nodes that do not reset their backoff between requests, or that
// permanently stop contacting an unresponsive replica.
GRADED_WORLD(Store, MeetsLivenessBudgetAtAnyAge, /*cases=*/0, /*explored=*/0,
             "Requests meet the liveness budget of coordinator.h, however long "
             "the node has been idle, busy or cut off.")
{
    ExpectLivenessAtAnyAge(t, "vclock");
}

// ---- Part E ----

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

GRADED_SCHEDULES(DottedStore, NoLostWritesUnderAnySingleFault, /*turns=*/1,
                 /*cases=*/3000, /*turns_explored=*/0, /*explored=*/0,
                 "No acknowledged put is lost or duplicated, no matter which "
                 "message is delayed or lost, or when a node crashes.")
{
    Setup setup = StoreOf("dvv", /*nodes=*/3, kN3R2W2);

    setup.order = Order::Chosen;
    setup.max_losses = 1;
    setup.max_crashes = 1;
    ExpectRacingPutsLoseNothing(t, setup, /*rounds=*/1);
}

} // namespace
} // namespace judge
