// antientropy_test.cc: hidden graded tests for anti-entropy.
#include "lab4-failure/antientropy_fixture.h"
#include "simulator/ageing.h"

namespace judge
{
namespace
{

// ---- Part E ----

// The test does not know the protocol, so it damages the nodes' own messages.
GRADED_WORLD(AntiEntropy, ToleratesMalformedMessages, /*cases=*/1,
             /*explored=*/0,
             "Malformed anti-entropy messages neither crash a node nor keep "
             "the replicas from converging.")
{
    const Setup setup = SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/1);
    SyncCluster cluster(t, setup);
    // Replies to damaged messages are damaged in turn, so set a limit.
    int remaining = 0;

    cluster.Load(/*count=*/40);
    cluster.faulty_network = [&](const SyncCluster::Packet &packet) {
        for (const auto field :
             {&OwnedMessage::range, &OwnedMessage::path, &OwnedMessage::hash,
              &OwnedMessage::tree, &OwnedMessage::payload}) {
            const size_t size = (packet.message.*field).size();

            if (size == 0 || remaining-- <= 0)
                continue;
            for (const size_t wrong :
                 {size_t{0}, size / 2, size - 1, size + 40}) {
                SyncCluster::Packet damaged = packet;

                (damaged.message.*field).resize(wrong, '\x01');
                // An empty description is valid, and would end the comparison.
                if (wrong > 0 || field != &OwnedMessage::tree)
                    cluster.Post(damaged);
            }
        }
        cluster.Post(packet);
    };
    cluster.Run(setup.sync_ms / 2); // write between two rounds
    // In each round, the damage starts one step later.
    for (uint64_t ms = 0; ms < 10; ms++) {
        remaining = 0;
        cluster.Diverge(/*count=*/2);
        cluster.Run(setup.sync_ms / 2 - 1 + ms);
        remaining = 10;
        cluster.Run(setup.sync_ms / 2 + 1 - ms);
    }
    cluster.Diverge(/*count=*/2);
    cluster.ExpectConvergence("after malformed messages");
    cluster.Close();
}

GRADED_WORLD(AntiEntropy, ConvergesFromRandomStates, /*cases=*/4,
             /*explored=*/0,
             "Replicas converge for any N, whatever each of them holds.")
{
    const auto nodes = static_cast<uint32_t>(t.Between(2, 5));
    SyncCluster cluster(
        t,
        SyncedStoreOf(nodes, /*n=*/static_cast<uint32_t>(t.Between(2, nodes)),
                      /*r=*/1, /*w=*/1));
    const uint64_t empty_node = t.Choose(nodes + 1);
    std::map<node_id, Sets> stores;

    for (uint64_t i = t.Between(1, 150); i > 0; i--)
        for (const node_id owner : cluster.OwnersOf(ManyKey(i)))
            if (owner != empty_node && t.Choose(4) != 3)
                stores[owner][ManyKey(i)] = SetNumber(t.Choose(3));
    for (const auto &[owner, sets] : stores)
        cluster.Write(owner, sets);
    cluster.ExpectConvergence("without any faults");
    cluster.Close();
}

GRADED_WORLD(AntiEntropy, MeetsByteBudgetWithMultipleRanges, /*cases=*/1,
             /*explored=*/0,
             "A cluster with several ranges stays within the byte budget.")
{
    SyncCluster cluster(t,
                        SyncedStoreOf(/*nodes=*/3, /*n=*/2, /*r=*/1, /*w=*/1));

    cluster.Load(/*count=*/6000);
    cluster.Diverge(/*count=*/4);
    cluster.RestartAll();
    cluster.ExpectCheapConvergence();
    cluster.Close();
}

GRADED_WORLD(AntiEntropy, ScalesToLargeStores, /*cases=*/1, /*explored=*/0,
             "Two large replicas stay within the budgets of time and bytes, "
             "whether few or many keys differ.")
{
    SyncCluster cluster(t,
                        SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/1));

    cluster.Load(/*count=*/20000);
    cluster.RestartAll();
    for (const uint64_t differing : {1, 30, 1000, 1}) {
        cluster.Diverge(differing);
        cluster.ExpectCheapConvergence();
    }
    cluster.Close();
}

// Catches a comparison that stops at a key whose sets cannot be merged, and so
// never reaches the keys after it.
GRADED_WORLD(AntiEntropy, SkipsAKeyThatCannotBeMerged, /*cases=*/0,
             /*explored=*/0,
             "If the merge of two replicas of a key is too large to store, all "
             "other keys still converge.")
{
    const std::string value(STORE_VALUE_MAX / 4, 'v');

    RunAged(t, "The merge of their sets for \"x\" is too large to store.", [&] {
        SyncCluster cluster(
            t, SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/1));

        for (const node_id id : {1, 2})
            cluster.WriteUnchecked(
                id, {{"x", SetOf({{70 + id, 1, value}, {80 + id, 1, value}})}});
        cluster.Diverge(/*count=*/40);
        cluster.ExpectConvergence("if 40 keys differ");
        cluster.Close();
    });
}

// Catches slowly growing, uncapped backoff, and nodes that permanently stop
// contacting an unresponsive peer.
GRADED_WORLD(AntiEntropy, RepairsAtAnyAge, /*cases=*/0, /*explored=*/0,
             "An owner regains its keys within the time budget, even if it was "
             "idle or down for thousands of rounds.")
{
    ExpectAgedPairRefilled(t, /*rounds=*/6000, /*peer_is_down=*/false);
    ExpectAgedPairRefilled(t, /*rounds=*/10000, /*peer_is_down=*/true);
}

} // namespace
} // namespace judge
