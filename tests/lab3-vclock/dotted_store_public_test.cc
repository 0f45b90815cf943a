// dotted_store_public_test.cc: public tests of dvv_program. Some of them reuse
// the checks for vclock_program, which precede this file in unit_public.cc.
#include "lab3-vclock/store_fixture.h"
#include "simulator/power_failure.h"

namespace judge
{
namespace
{

// ---- Part E: dvv_program ----

GRADED_WORLD(DottedStore, KeepsConcurrentPutsThroughOneCoordinator, /*cases=*/1,
             /*explored=*/0,
             "If two clients read the same values and then put through the "
             "same coordinator, both puts are kept.")
{
    Setup setup = StoreOf("dvv", /*nodes=*/3, kN3R2W2);
    World world(t, setup);
    const std::string rule =
        "a put supersedes only the values that its client has read";
    StoreClient client{t, &world, rule, kPutMs, kGetMs};

    client.Put(Node(1), "x", "old");
    const int get = client.ExpectLatest(Node(2), "x", {"old"});
    const int b = client.Put(Node(1), "x", "b", get);
    const int c = client.Put(Node(1), "x", "c", get);
    int both = kWithoutContext;
    for (const uint32_t node : AllNodes(setup))
        both = client.ExpectLatest(node, "x", {"b", "c"}, {get, b, c});
    client.Put(Node(1), "x", "blind");
    client.ExpectLatest(Node(2), "x", {"b", "c", "blind"});
    client.Put(Node(3), "x", "both", both);
    const int all = client.ExpectLatest(Node(2), "x", {"both", "blind"});
    client.Put(Node(2), "x", "all", all);
    for (const uint32_t node : AllNodes(setup))
        client.ExpectLatest(node, "x", {"all"});
    // Writing the same value again still creates a new version.
    const int last = client.ExpectLatest(Node(3), "x", {"all"});
    client.Put(Node(1), "x", "all", last);
    client.Put(Node(2), "x", "d", last);
    client.ExpectLatest(Node(3), "x", {"all", "d"});
    // So does a put that looks like a repetition of the previous one.
    client.Put(Node(2), "x", "d", last);
    client.Put(Node(2), "x", "d");
    client.ExpectLatest(Node(3), "x", {"all", "d", "d", "d"});
    world.Close();
}

GRADED_WORLD(DottedStore, NoLostWritesUnderReordering, /*cases=*/16,
             /*explored=*/200,
             "When two clients get and put through the same coordinator, no "
             "acknowledged put is lost, regardless of the order in which "
             "messages arrive.")
{
    Setup setup = StoreOf("dvv", /*nodes=*/3, kN3R2W2);

    setup.order = Order::Chosen;
    ExpectRacingPutsLoseNothing(t, setup);
}

GRADED_SCHEDULES(
    DottedStore, NoLostWritesUnderMessageDelays, /*turns=*/1, /*cases=*/1500,
    /*turns_explored=*/2, /*explored=*/1000,
    "No acknowledged put is lost, no matter which one or two messages are "
    "delayed.")
{
    Setup setup = StoreOf("dvv", /*nodes=*/3, kN3R2W2);

    setup.order = Order::Chosen;
    ExpectRacingPutsLoseNothing(t, setup);
}

GRADED_WORLD(DottedStore, SurvivesACrashAfterEachEffect, /*cases=*/1,
             /*explored=*/0,
             "No put is lost or duplicated, no matter after which effect a "
             "coordinator or a replica crashes.")
{
    for (const NodeRole role : {NodeRole::PutCoordinator, NodeRole::Replica})
        ExpectSurvivesCrashAfterEachEffect(
            t, StoreOf("dvv", /*nodes=*/4, kN3R2W2), role);
}

GRADED_WORLD(DottedStore, ReplicatesFullVersionSets, /*cases=*/1,
             /*explored=*/0,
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
    SingleNode node(t, NodeOf(StoreOf("vclock", /*nodes=*/1, kN1R1W1),
                              /*self=*/1));

    node.Put("x", "a");
    node.Close();
    return node.Stored();
}

GRADED_WORLD(DottedStore, EnforcesLimits, /*cases=*/1, /*explored=*/0,
             "dvv_program rejects the same configurations, local stores, "
             "puts, gets and sets as vclock_program.")
{
    // The checks that can demonstrate harm come first.
    ExpectVersionLimitFinal(t);
    ExpectLimits(t, "dvv");
    ExpectOpenRefuses(t, "dvv");
    t.ExpectCode(DYN_ECORRUPT,
                 CodeOfOpen(NodeOf(StoreOf("dvv", /*nodes=*/1, kN1R1W1),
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
