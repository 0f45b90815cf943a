// dotted_store_public_test.cc: public tests of dvv_program. Some of them reuse
// the checks for vclock_program, which precede this file in unit_public.cc.
#include "judge/support/lab_file.h"
#include "lab3-vclock/store_fixture.h"
#include "simulator/power_failure.h"

namespace judge
{
namespace
{

// ---- Part E: dvv_program ----

GRADED_WORLD(DottedStore, KeepsConcurrentPutsThroughOneCoordinator, 1, 0,
             "If two clients read the same values and then put through the "
             "same coordinator, both puts are kept.")
{
    Setup setup = StoreOf("dvv", /*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2);
    World world(t, setup);
    const std::string rule =
        "a put supersedes only the values that its client has read";

    PutValue(&world, Node(1), "x", "old", kWithoutContext, kPutMs, rule);
    const int get =
        GetLatestValues(t, &world, Node(2), "x", {"old"}, kGetMs, rule);
    const int b = PutValue(&world, Node(1), "x", "b", get, kPutMs, rule);
    const int c = PutValue(&world, Node(1), "x", "c", get, kPutMs, rule);
    int both = kWithoutContext;
    for (const uint32_t node : AllNodes(setup))
        both = GetLatestValues(t, &world, node, "x", {"b", "c"}, kGetMs, rule,
                               {get, b, c});
    PutValue(&world, Node(1), "x", "blind", kWithoutContext, kPutMs, rule);
    GetLatestValues(t, &world, Node(2), "x", {"b", "c", "blind"}, kGetMs, rule);
    PutValue(&world, Node(3), "x", "both", both, kPutMs, rule);
    const int all = GetLatestValues(t, &world, Node(2), "x", {"both", "blind"},
                                    kGetMs, rule);
    PutValue(&world, Node(2), "x", "all", all, kPutMs, rule);
    for (const uint32_t node : AllNodes(setup))
        GetLatestValues(t, &world, node, "x", {"all"}, kGetMs, rule);
    // Writing the same value again still creates a new version.
    const int last =
        GetLatestValues(t, &world, Node(3), "x", {"all"}, kGetMs, rule);
    PutValue(&world, Node(1), "x", "all", last, kPutMs, rule);
    PutValue(&world, Node(2), "x", "d", last, kPutMs, rule);
    GetLatestValues(t, &world, Node(3), "x", {"all", "d"}, kGetMs, rule);
    // So does a put that looks like a repetition of the previous one.
    PutValue(&world, Node(2), "x", "d", last, kPutMs, rule);
    PutValue(&world, Node(2), "x", "d", kWithoutContext, kPutMs, rule);
    GetLatestValues(t, &world, Node(3), "x", {"all", "d", "d", "d"}, kGetMs,
                    rule);
    world.Close();
}

GRADED_WORLD(DottedStore, NoLostWritesUnderReordering, 16, 200,
             "When two clients get and put through the same coordinator, no "
             "acknowledged put is lost, regardless of the order in which "
             "messages arrive.")
{
    Setup setup = StoreOf("dvv", /*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2);

    setup.order = Order::Chosen;
    ExpectRacingPutsLoseNothing(t, setup);
}

GRADED_SCHEDULES(
    DottedStore, NoLostWritesUnderMessageDelays, 1, 1500, 2, 1000,
    "No acknowledged put is lost, no matter which one or two messages are "
    "delayed.")
{
    Setup setup = StoreOf("dvv", /*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2);

    setup.order = Order::Chosen;
    ExpectRacingPutsLoseNothing(t, setup);
}

GRADED_WORLD(DottedStore, NoLostWritesWithStaleOrMissingContexts, 10, 50,
             "No put is lost or duplicated when messages are lost, no matter "
             "which nodes the clients use or whether they read before "
             "writing.")
{
    Setup setup =
        StoreOf("dvv", /*nodes=*/static_cast<uint32_t>(t.Between(3, 5)),
                /*n=*/3, /*r=*/2, /*w=*/2);
    ReadModifyWriteLoad shoppers;

    shoppers.keys = 2;
    setup.faults = DrawFaults(t, MessageFaultLimits());
    ExpectWorkloadLosesNothing(t, setup, shoppers);
}

GRADED_WORLD(DottedStore, NoLostWritesUnderCrashes, 12, 70,
             "No put is lost or duplicated when nodes crash at any point and "
             "restart from their local stores, no matter what the clients do.")
{
    Setup setup =
        StoreOf("dvv", /*nodes=*/static_cast<uint32_t>(t.Between(3, 5)),
                /*n=*/3, /*r=*/2, /*w=*/2);
    ReadModifyWriteLoad shoppers;

    shoppers.clients = 4;
    shoppers.keys = 2;
    setup.faults = DrawFaults(t, Everything());
    World world(t, setup);
    AddReadModifyWriteClients(t, &world, setup, shoppers);
    world.Run();
    world.Expect(NothingIsLost(world.Operations(), {}));
    if (TheLab().edition >= 6)
        ExpectPutSurvivesPowerFailure(t, &world, setup, Node(1));
    world.Close();
}

GRADED_WORLD(DottedStore, SurvivesACrashAfterEachEffect, 1, 0,
             "No put is lost or duplicated, no matter after which effect a "
             "coordinator or a replica crashes.")
{
    for (const NodeRole role : {NodeRole::PutCoordinator, NodeRole::Replica})
        ExpectSurvivesCrashAfterEachEffect(
            t, StoreOf("dvv", /*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/2), role);
}

GRADED_WORLD(DottedStore, HandlesConcurrentRequestsAtOneNode, 4, 40,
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

GRADED_WORLD(DottedStore, ReplicatesFullVersionSets, 1, 0,
             "dvv_program merges, reads and repairs sets as coordinator.h "
             "specifies. A put replicates the whole set, and never truncates "
             "its clock.")
{
    ExpectGetsReturnMerges(t, "dvv");
    ExpectReplicaReplies(t, "dvv");
    ExpectWholeSetReplicated(t);
    RunForwardScenarios(t, "dvv", {ExpectDuplicatesDetected});
    for (int i = 0; i < 10; i++)
        ExpectRepliesRepaired(t, "dvv");
}

// Returns the store of a vclock_program node that holds one key.
Entries StoreOfVclockNode(Trial &t)
{
    SingleNode node(
        t, NodeOf(StoreOf("vclock", /*nodes=*/1, /*n=*/1, /*r=*/1, /*w=*/1),
                  /*self=*/1));

    node.Put("x", "a");
    node.Close();
    return node.Stored();
}

GRADED_WORLD(DottedStore, EnforcesLimits, 1, 0,
             "dvv_program rejects the same configurations, local stores, "
             "puts, gets and sets as vclock_program.")
{
    // The checks that can demonstrate harm come first.
    ExpectVersionLimitFinal(t);
    ExpectLimits(t, "dvv");
    ExpectOpenRefuses(t, "dvv");
    t.ExpectCode(DYN_ECORRUPT,
                 CodeOfOpen(NodeOf(StoreOf("dvv", /*nodes=*/1, /*n=*/1, /*r=*/1,
                                           /*w=*/1),
                                   /*self=*/1),
                            StoreOfVclockNode(t)),
                 "opening dvv_program on a store that vclock_program wrote");
    ExpectVersionLimit(t, "dvv");
}

GRADED_TEST(DottedStore, HandlesAllocationFailures,
            "When an allocation fails, a node either replies DYN_ENOMEM or "
            "completes the request anyway. It keeps running, leaks nothing, "
            "and never acknowledges work that it has not done.")
{
    ExpectStoreSurvivesAllocationFailures(t, "dvv");
}

} // namespace
} // namespace judge
