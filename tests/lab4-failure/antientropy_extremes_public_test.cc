// antientropy_extremes_public_test.cc: tests that anti-entropy finds the
// differences that a careless hash would hide.
#include "lab4-failure/antientropy_fixture.h"
#include "lab4-failure/similar_inputs_fixture.h"
#include "simulator/colliding_keys.h"

namespace judge
{
namespace
{

// ---- Part E ----

Setup ReplicaPair()
{
    return SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/1);
}

// Catches a hash that covers only a part of each set, such as its first bytes
// or its values. The replicas then look equal, and never converge.
GRADED_WORLD(AntiEntropy, FindsSmallDifferencesInLargeSets, /*cases=*/0,
             /*explored=*/0,
             "Replicas converge even if their sets for a key are large, and "
             "differ in only a few bytes.")
{
    SyncCluster cluster(t, ReplicaPair());
    node_id ahead = 1;

    cluster.step_ms = 5;
    for (const auto &[key, sets] : SubtleUpdates()) {
        cluster.Write(ahead, {{key, sets[0]}});
        cluster.ExpectConvergence("if one replica lacks a key");
        for (size_t i = 1; i < sets.size(); i++) {
            ahead = 3 - ahead;
            cluster.Write(ahead, {{key, sets[i]}});
            // Restart before the last comparison, so that it uses the sets on
            // disk.
            if (i + 1 == sets.size())
                cluster.RestartAll();
            cluster.ExpectConvergence(
                Format("if their sets have {} bytes, and differ only in the "
                       "last counter of the clock",
                       sets[i].size()));
        }
    }
    cluster.Close();
}

// Catches hashes that cancel each other out, and a hash that omits the keys or
// the clocks.
GRADED_WORLD(AntiEntropy, DistinguishesEqualValues, /*cases=*/0, /*explored=*/0,
             "Replicas converge even if many keys and versions have the same "
             "value.")
{
    SyncCluster cluster(t, ReplicaPair());
    const std::string first = SetOf({{7, 1, "a"}}),
                      newer = SetOf({{7, 2, "a"}});
    Sets same;

    cluster.step_ms = 5;
    cluster.Write(/*node=*/1, {{"a", first}, {"b", newer}});
    cluster.Write(/*node=*/2, {{"a", newer}, {"b", first}});
    cluster.ExpectConvergence("if the sets of two keys are swapped");
    cluster.Write(/*node=*/1, {{"a", SetOf({{8, 1, "a"}})}});
    cluster.Write(/*node=*/2, {{"a", SetOf({{9, 1, "a"}})}});
    cluster.ExpectConvergence("if concurrent versions have the same value");
    for (const std::string &set : {first, newer}) {
        for (uint64_t i = 0; i < 32; i++)
            same[ManyKey(i)] = set;
        cluster.Write(/*node=*/2, same);
        cluster.ExpectConvergence("if 32 keys change in the same way");
    }
    cluster.Wipe(/*node=*/1);
    cluster.ExpectConvergence("if node 1 needs the same sets a second time");
    cluster.Close();
}

// Catches a table that identifies a key by a short hash or a prefix, and a
// comparison that cannot descend far enough.
GRADED_WORLD(AntiEntropy, KeepsManyKeysApart, /*cases=*/0, /*explored=*/0,
             "A key is repaired even if the replicas agree on many other keys "
             "with similar names or positions.")
{
    SyncCluster cluster(t, ReplicaPair());
    std::vector<std::string> keys = CollidingKeys(/*count=*/300);
    const std::vector<std::string> deep = KeysOfADeepSubtree();
    const size_t paired = 2 * CollidingPairs().size();
    Sets stale, updated, others;

    cluster.step_ms = 5;
    keys.insert(keys.end(), deep.begin(), deep.end());
    for (size_t i = 0; i < keys.size(); i++) {
        // The replicas differ in one key of each colliding pair, and in a few
        // of the other keys.
        const bool differs = i % (i < paired ? 2 : 15) == 0;

        (differs ? stale : others)[keys[i]] = SetOf({{7, 1, "a"}});
        if (differs)
            updated[keys[i]] = SetOf({{7, 2, "a"}});
    }
    cluster.Write(/*node=*/1, updated);
    cluster.Write(/*node=*/2, stale);
    // If keys collide in a node's table, these later writes hide the
    // differences.
    for (const node_id node : {1, 2})
        cluster.WriteUnchecked(node, others);
    cluster.ExpectConvergence(Format("if they differ in {} of {} similar keys",
                                     stale.size(), keys.size()));
    cluster.Close();
}

// Catches a change counter that wraps around, so that a busy replica looks
// unchanged.
GRADED_WORLD(AntiEntropy, NoticesABurstOfWrites, /*cases=*/0, /*explored=*/0,
             "Replicas converge however many writes one of them receives "
             "between two rounds.")
{
    SyncCluster cluster(t, ReplicaPair());
    uint64_t counter = 1;

    cluster.step_ms = 5;
    cluster.Write(/*node=*/1, {{"x", SetOf({{7, counter, "a"}})}});
    cluster.ExpectConvergence("after one write");
    cluster.Run(5 * ReplicaPair().sync_ms);
    for (int i = 0; i < 256; i++)
        cluster.Write(/*node=*/1, {{"x", SetOf({{7, ++counter, "a"}})}});
    cluster.ExpectConvergence("after 256 writes to one key within a round");
    cluster.Close();
}

} // namespace
} // namespace judge
