// dotted_store_public_test.cc: public tests of dvv_program. Some of them reuse
// the checks for vclock_program, which precede this file in unit_public.cc.
#include "lab3-vclock/store_model.h"

namespace judge
{
namespace
{

// ---- Part E: dvv_program ----

GRADED_WORLD(DottedStore, KeepsConcurrentPutsThroughOneCoordinator, 1, 0,
             "If two clients read the same values and then put through the "
             "same coordinator, both puts are kept.")
{
    Setup setup = StoreOf("dvv", 3, 3, 2, 2);
    World world(t, setup);
    const std::string rule =
        "a put supersedes only the values that its client has read";

    PutValue(&world, 0, "x", "old", -1, 40, rule);
    const int get = GetLatestValues(t, &world, 1, "x", {"old"}, 20, rule);
    const int b = PutValue(&world, 0, "x", "b", get, 40, rule);
    const int c = PutValue(&world, 0, "x", "c", get, 40, rule);
    int both = -1;
    for (uint32_t node = 0; node < 3; node++)
        both = GetLatestValues(t, &world, node, "x", {"b", "c"}, 20, rule,
                               {get, b, c});
    PutValue(&world, 0, "x", "blind", -1, 40, rule);
    GetLatestValues(t, &world, 1, "x", {"b", "c", "blind"}, 20, rule);
    PutValue(&world, 2, "x", "both", both, 40, rule);
    const int all =
        GetLatestValues(t, &world, 1, "x", {"both", "blind"}, 20, rule);
    PutValue(&world, 1, "x", "all", all, 40, rule);
    for (uint32_t node = 0; node < 3; node++)
        GetLatestValues(t, &world, node, "x", {"all"}, 20, rule);
    // Writing the same value again still creates a new version.
    const int last = GetLatestValues(t, &world, 2, "x", {"all"}, 20, rule);
    PutValue(&world, 0, "x", "all", last, 40, rule);
    PutValue(&world, 1, "x", "d", last, 40, rule);
    GetLatestValues(t, &world, 2, "x", {"all", "d"}, 20, rule);
    // So does a put that looks like a repetition of the previous one.
    PutValue(&world, 1, "x", "d", last, 40, rule);
    PutValue(&world, 1, "x", "d", -1, 40, rule);
    GetLatestValues(t, &world, 2, "x", {"all", "d", "d", "d"}, 20, rule);
    world.Close();
}

GRADED_WORLD(DottedStore, NoLostWritesUnderReordering, 16, 200,
             "When two clients get and put through the same coordinator, no "
             "acknowledged put is lost, regardless of the order in which "
             "messages arrive.")
{
    Setup setup = StoreOf("dvv", 3, 3, 2, 2);

    setup.order = Order::Chosen;
    ExpectRacingPutsLoseNothing(t, setup);
}

GRADED_SCHEDULES(
    DottedStore, NoLostWritesUnderMessageDelays, 1, 1500, 2, 1000,
    "No acknowledged put is lost, no matter which one or two messages are "
    "delayed.")
{
    Setup setup = StoreOf("dvv", 3, 3, 2, 2);

    setup.order = Order::Chosen;
    ExpectRacingPutsLoseNothing(t, setup);
}

GRADED_WORLD(DottedStore, NoLostWritesWithStaleOrMissingContexts, 10, 50,
             "No put is lost or duplicated when messages are lost, no matter "
             "which nodes the clients use or whether they read before "
             "writing.")
{
    Setup setup =
        StoreOf("dvv", static_cast<uint32_t>(t.Between(3, 5)), 3, 2, 2);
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
        StoreOf("dvv", static_cast<uint32_t>(t.Between(3, 5)), 3, 2, 2);
    ReadModifyWriteLoad shoppers;

    shoppers.clients = 4;
    shoppers.keys = 2;
    setup.faults = DrawFaults(t, Everything());
    ExpectWorkloadLosesNothing(t, setup, shoppers);
}

GRADED_WORLD(DottedStore, SurvivesACrashAfterEachEffect, 1, 0,
             "No put is lost or duplicated, no matter after which effect a "
             "coordinator or a replica crashes.")
{
    for (const NodeRole role : {NodeRole::PutCoordinator, NodeRole::Replica})
        ExpectSurvivesCrashAfterEachEffect(t, StoreOf("dvv", 4, 3, 2, 2), role);
}

GRADED_WORLD(DottedStore, HandlesConcurrentRequestsAtOneNode, 4, 40,
             "For any R + W > N, no put is lost or duplicated when one node "
             "handles the requests of several clients at the same time.")
{
    const auto n = static_cast<uint32_t>(t.Between(1, 5));
    const auto r = static_cast<uint32_t>(t.Between(1, n));
    Setup setup =
        StoreOf("dvv", 5, n, r, static_cast<uint32_t>(t.Between(n + 1 - r, n)));
    ReadModifyWriteLoad shoppers;

    shoppers.clients = 5;
    shoppers.keys = 2;
    shoppers.pause_ms = 4;
    shoppers.node = static_cast<uint32_t>(t.Choose(setup.nodes));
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
    SingleNode node(t, NodeOf(StoreOf("vclock", 1, 1, 1, 1), 1));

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
    t.ExpectCode(
        DYN_ECORRUPT,
        CodeOfOpen(NodeOf(StoreOf("dvv", 1, 1, 1, 1), 1), StoreOfVclockNode(t)),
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
