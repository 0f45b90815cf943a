// random_test.cc: hidden tests that run parts C and F on random cases.
#include "lab4-failure/final_reads_fixture.h"
#include "lab4-failure/gossip_fixture.h"
#include "lab4-failure/handoff_fixture.h"

namespace judge
{
namespace
{

// The random crashes below rarely hit the only copy of a hint.
void ExpectHintDeliveredAfterRestart(Trial &t)
{
    HintHolder holder(t);

    holder.Keep({holder.owners[0], "x"}, SetOf({{7, 1, "a"}}));
    holder.Restart();
    holder.ExpectDelivered();
    holder.node.Close();
}

// A node must also hand off its hints after it recovers from a crash.
GRADED_WORLD(Handoff, CompletesDespiteRepeatedCrashes, /*cases=*/4,
             /*explored=*/100,
             "Every hint eventually reaches its owner, no matter how often "
             "the owner and the node that holds the hint crash.")
{
    ExpectHintDeliveredAfterRestart(t);
    ExpectNothingIsLostInTheEnd(
        t, {.setup = SloppyStoreOf(/*nodes=*/5, /*n=*/3, /*r=*/1, /*w=*/1),
            .faults = {.strike = 1, .crashes = true, .cuts = true},
            .features = kBursts | kCarelessPuts,
            .always = kSeveralKeys | kForwarding,
            .steps = 60});
}

GRADED_WORLD(SloppyStore, NoLostWritesInLargeClusters, /*cases=*/6,
             /*explored=*/200,
             "No acknowledged put is lost, even with more nodes, more "
             "clients and more faults.")
{
    ExpectNothingIsLostInTheEnd(
        t, {.setup = SloppyStoreOf(/*nodes=*/7, /*n=*/3, /*r=*/2, /*w=*/2),
            .faults = Everything(),
            .features = kAnyWorkload | kLongOutages,
            .steps = 48});
}

// Exercises replicas and fallback nodes with a range of quorum sizes.
GRADED_WORLD(SloppyStore, SupportsArbitraryQuorumSizes, /*cases=*/9,
             /*explored=*/200,
             "No acknowledged put is lost, for any values of N, R and W.")
{
    ExpectNothingIsLostInTheEnd(
        t, {.setup = SloppyStoreOf(/*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2),
            .faults = Everything(),
            .features = kSpareNodes | kWeakQuorums | kSeveralKeys |
                        kForwarding | kCarelessPuts,
            .always = kQuorums});
}

GRADED_WORLD(Membership, NoLostWritesInLargeClusters, /*cases=*/3,
             /*explored=*/0,
             "No acknowledged put is lost in a nine-node cluster in which "
             "several nodes join and leave while every kind of fault occurs.")
{
    ExpectNothingIsLostInTheEnd(
        t, {.setup = GossipStoreOf(/*nodes=*/9, /*first=*/6),
            .faults = EverythingAndJoins(),
            .features = kAnyWorkload,
            .steps = 48});
}

} // namespace
} // namespace judge
