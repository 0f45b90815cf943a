// random_public_test.cc: tests that run random workloads on simulated clusters.
#include "judge/api/contract_checks.h"
#include "judge/api/step_mix.h"
#include "judge/support/bytes.h"
#include "lab4-failure/antientropy_fixture.h"
#include "lab4-failure/coordinator_fixture.h"
#include "lab4-failure/final_reads_fixture.h"
#include "lab4-failure/gossip_fixture.h"
#include "lab4-failure/handoff_fixture.h"
#include "lab4-failure/peers_fixture.h"
#include "lab4-failure/similar_inputs_fixture.h"
#include "lab4-failure/sloppy_model.h"
#include "lab4-failure/store_fixture.h"
#include "simulator/peer_replies.h"
#include "simulator/retries_under_load.h"
#include "simulator/single_node.h"
#include "wire/wire.h"

namespace judge
{
namespace
{

// Without anti-entropy, a replica can stay stale forever.
GRADED_WORLD(
    Replicas, ConvergeAfterRandomFaults, /*cases=*/4, /*explored=*/10,
    "Soon after all faults have ended, all replicas of every key hold the "
    "same versions (eventual consistency), and no acknowledged put is lost.")
{
    Setup setup =
        SyncedStoreOf(/*nodes=*/static_cast<uint32_t>(t.Between(3, 6)), /*n=*/3,
                      /*r=*/1, /*w=*/1);

    VaryQuorums(t, &setup);
    setup.faults = DrawFaults(t, Everything());
    // Drop at least one message in four, so that some replica always misses a
    // write.
    setup.faults.loss = std::max(setup.faults.loss, 250u);
    ExpectNothingIsLostInTheEnd(
        t, setup, Shoppers(/*clients=*/3, /*rounds=*/4, /*keys=*/3));
}

GRADED_WORLD(Membership, NoLostWritesUnderRandomFaults, /*cases=*/6,
             /*explored=*/15,
             "Nodes join and leave while faults occur. Once the cluster has "
             "healed, all nodes have the same view, every key is on its "
             "owners, and no acknowledged put is lost.")
{
    const uint32_t first = static_cast<uint32_t>(t.Between(4, 5));
    Setup setup = GossipStoreOf(/*nodes=*/first + 2, first);
    std::vector<AdminCommand> commands;

    setup.r = setup.w = 1;
    setup.faults = DrawFaults(t, EverythingAndJoins());
    // Only one node leaves, so that a key does not lose all of its owners at
    // once.
    for (node_id who = first + 1; who <= first + 2; who++)
        commands.push_back(DrawJoin(t, setup, who, /*until_ms=*/500));
    AdminCommand leave;
    leave.after_ms = t.Choose(500);
    leave.node = DrawNode(t, setup);
    leave.who = static_cast<node_id>(t.Between(1, first));
    leave.weight = 0; // the node leaves
    commands.push_back(leave);
    ExpectNothingIsLostInTheEnd(
        t, setup, Shoppers(/*clients=*/3, /*rounds=*/4, /*keys=*/3), commands);
}

GRADED_WORLD(SloppyStore, NoLostWritesUnderRandomFaults, /*cases=*/7,
             /*explored=*/15,
             "Once all faults have ended and every hint is delivered, every "
             "acknowledged put is present and no overwritten value reappears.")
{
    Setup setup =
        SloppyStoreOf(/*nodes=*/static_cast<uint32_t>(t.Between(4, 7)), /*n=*/3,
                      /*r=*/2, /*w=*/2);

    VaryQuorums(t, &setup);
    setup.faults = DrawFaults(t, Everything());
    ExpectNothingIsLostInTheEnd(
        t, setup, Shoppers(/*clients=*/3, /*rounds=*/4, /*keys=*/2));
}

GRADED_WORLD(StrictStore, NoLostWritesUnderRandomFaults, /*cases=*/6,
             /*explored=*/15,
             "Without sloppy quorums, a get reflects every put that was "
             "acknowledged before the get began, as in lab 3.")
{
    Setup setup =
        HintlessStoreOf(/*nodes=*/static_cast<uint32_t>(t.Between(3, 6)),
                        /*n=*/3, /*r=*/2, /*w=*/2);

    VaryQuorums(t, &setup);
    setup.r = std::max(setup.r, setup.n + 1 - setup.w);
    setup.sloppy = 0;
    setup.faults = DrawFaults(t, Everything());
    ExpectWorkloadLosesNothing(
        t, setup, Shoppers(/*clients=*/3, /*rounds=*/4, /*keys=*/2));
}

} // namespace
} // namespace judge
