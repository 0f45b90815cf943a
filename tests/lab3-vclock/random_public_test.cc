// random_public_test.cc: public tests that run parts C, E and F on random
// cases.
#include "lab3-vclock/cart_model.h"
#include "simulator/power_failure.h"

namespace judge
{
namespace
{

// ---- Part C, before puts are forwarded ----

GRADED_WORLD(
    Store, NoLostWritesWithoutFaults, /*cases=*/6, /*explored=*/25,
    "A get returns the value of every acknowledged put, or a value that "
    "supersedes it.")
{
    ExpectGuarantees(t, {.setup = StoreOf("vclock", /*nodes=*/3, kN3R2W2),
                         .faults = {.jitter_us = 20000}});
}

GRADED_WORLD(Store, NoLostWritesUnderMessageLoss, /*cases=*/10, /*explored=*/25,
             "No put is lost or duplicated when messages are lost, "
             "duplicated, delayed or reordered.")
{
    ExpectGuarantees(t, {.setup = StoreOf("vclock", /*nodes=*/3, kN3R2W2),
                         .faults = MessageFaultLimits(),
                         .features = kSpareNodes | kSeveralKeys | kBursts});
}

GRADED_WORLD(Store, NoLostWritesUnderCrashes, /*cases=*/12, /*explored=*/50,
             "No put is lost or duplicated when nodes crash at any point and "
             "restart from their local stores.")
{
    ExpectGuarantees(t, {.setup = StoreOf("vclock", /*nodes=*/3, kN3R2W2),
                         .faults = Everything(),
                         .features = kSpareNodes | kTimers | kSeveralKeys |
                                     kBursts | kLongOutages});
}

// ---- The whole of part C ----

// Catches an implementation that forwards a put to a second replica when the
// first replica is slow to reply. Both replicas then apply the put.
GRADED_WORLD(Store, ForwardsEachPutToOneReplica, /*cases=*/24, /*explored=*/25,
             "A put sent to a node that is not a replica of the key is "
             "applied at most once, even if messages are lost and nodes crash.")
{
    ExpectGuarantees(t, {.setup = StoreOf("vclock", /*nodes=*/5, kN3R2W2),
                         .faults = Everything(),
                         .features = kTimers | kLongOutages,
                         .always = kForwarding});
}

GRADED_WORLD(Store, HandlesConcurrentRequestsAtOneNode, /*cases=*/50,
             /*explored=*/30,
             "No put is lost or duplicated when one node handles many requests "
             "at the same time, in any cluster and under any faults.")
{
    ExpectGuarantees(t, {.setup = StoreOf("vclock", /*nodes=*/4, kN3R2W2),
                         .faults = Everything(),
                         .features = kAllFeatures,
                         .always = kBursts,
                         .steps = 40});
}

// ---- Part E ----

GRADED_WORLD(DottedStore, NoLostWritesWithStaleOrMissingContexts, /*cases=*/8,
             /*explored=*/25,
             "No put is lost or duplicated when messages are lost, no matter "
             "which nodes the clients use or whether they read before "
             "writing.")
{
    ExpectGuarantees(t, {.setup = StoreOf("dvv", /*nodes=*/3, kN3R2W2),
                         .faults = MessageFaultLimits(),
                         .features = kSpareNodes | kSeveralKeys | kForwarding,
                         .always = kCarelessPuts});
}

GRADED_WORLD(DottedStore, NoLostWritesUnderCrashes, /*cases=*/10,
             /*explored=*/50,
             "No put is lost or duplicated when nodes crash at any point and "
             "restart from their local stores, no matter what the clients do.")
{
    const RandomCase drawn =
        DrawCase(t, {.setup = StoreOf("dvv", /*nodes=*/3, kN3R2W2),
                     .faults = Everything(),
                     .features = kSpareNodes | kSeveralKeys | kForwarding |
                                 kCarelessPuts});
    World world(t, drawn.setup);

    drawn.Run(&world);
    world.Expect(drawn.Check(world.Operations()));
    ExpectPutSurvivesPowerFailure(t, &world, drawn.setup, Node(1));
    world.Close();
}

GRADED_WORLD(DottedStore, HandlesConcurrentRequestsAtOneNode, /*cases=*/4,
             /*explored=*/30,
             "For any R + W > N, no put is lost or duplicated when one node "
             "handles the requests of several clients at the same time.")
{
    ExpectGuarantees(t, {.setup = StoreOf("dvv", /*nodes=*/5, kN3R2W2),
                         .faults = Everything(),
                         .features = kQuorums | kTimers | kSeveralKeys |
                                     kForwarding | kCarelessPuts,
                         .always = kBursts});
}

// Catches mistakes that need a particular combination of cluster, workload and
// faults.
GRADED_WORLD(
    DottedStore, NoLostWritesInAnyCluster, /*cases=*/12, /*explored=*/30,
    "No put is lost or duplicated, and requests meet their liveness budget, in "
    "any cluster with R + W > N, under any workload and any faults.")
{
    ExpectGuarantees(t, {.setup = StoreOf("dvv", /*nodes=*/3, kN3R2W2),
                         .faults = Everything(),
                         .features = kAllFeatures,
                         .steps = 40});
}

// ---- Part F ----

GRADED_WORLD(CartStore, NoLostItemsUnderMessageLoss, /*cases=*/8,
             /*explored=*/0,
             "Several clients update one cart while messages are lost. Every "
             "added item stays in the cart until a client removes it.")
{
    ExpectNoItemIsLost(t, MessageFaultLimits());
}

} // namespace
} // namespace judge
