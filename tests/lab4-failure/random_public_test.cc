// random_public_test.cc: public tests that run whole clusters on random cases.
#include "lab4-failure/final_reads_fixture.h"
#include "lab4-failure/gossip_fixture.h"

namespace judge
{
namespace
{

GRADED_WORLD(StrictStore, NoLostWritesUnderRandomFaults, /*cases=*/6,
             /*explored=*/15,
             "Without sloppy quorums, a get reflects every put that was "
             "acknowledged before the get began, as in lab 3.")
{
    Setup setup = HintlessStoreOf(/*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2);

    setup.sloppy = 0;
    ExpectGuarantees(
        t, {.setup = setup, .faults = Everything(), .features = kAllFeatures});
}

GRADED_WORLD(SloppyStore, NoLostWritesUnderRandomFaults, /*cases=*/24,
             /*explored=*/20,
             "Once all faults have ended and every hint is delivered, every "
             "acknowledged put is present and no overwritten value reappears.")
{
    ExpectNothingIsLostInTheEnd(
        t, {.setup = SloppyStoreOf(/*nodes=*/5, /*n=*/3, /*r=*/2, /*w=*/2),
            .faults = Everything(),
            .features = kAllFeatures | kWeakQuorums,
            .steps = 32});
}

// Without anti-entropy, a replica can stay stale forever.
GRADED_WORLD(
    Replicas, ConvergeAfterRandomFaults, /*cases=*/12, /*explored=*/10,
    "Soon after all faults have ended, all replicas of every key hold the "
    "same versions (eventual consistency), and no acknowledged put is lost.")
{
    ExpectNothingIsLostInTheEnd(
        t, {.setup = SyncedStoreOf(/*nodes=*/3, /*n=*/3, /*r=*/1, /*w=*/1),
            .faults = Everything(),
            .features = kAllFeatures | kWeakQuorums});
}

GRADED_WORLD(
    NewDisk, RecoversKeysFromPeers, /*cases=*/12, /*explored=*/10,
    "A node that restarts with an empty disk soon recovers all keys that it "
    "owns, and no put is lost as long as another node holds a copy.")
{
    ExpectNothingIsLostInTheEnd(
        t, {.setup = RepairedStoreOf(/*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/2),
            .faults = EverythingAndDisks(),
            .features = kAllFeatures | kWeakQuorums});
}

GRADED_WORLD(Membership, NoLostWritesUnderRandomFaults, /*cases=*/6,
             /*explored=*/15,
             "Nodes join and leave while faults occur. Once the cluster has "
             "healed, all nodes have the same view, every key is on its "
             "owners, and no acknowledged put is lost.")
{
    ExpectNothingIsLostInTheEnd(
        t, {.setup = GossipStoreOf(/*nodes=*/6, /*first=*/4),
            .faults = EverythingAndJoins(),
            .features = (kAllFeatures | kWeakQuorums) & ~kSpareNodes});
}

} // namespace
} // namespace judge
