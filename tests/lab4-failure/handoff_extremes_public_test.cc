// handoff_extremes_public_test.cc: tests handoff.h with repeated values, many
// keys, large sets and counters near their limits.
#include "judge/api/placement_model.h"
#include "lab4-failure/handoff_fixture.h"
#include "lab4-failure/similar_inputs_fixture.h"
#include "simulator/colliding_keys.h"

#include <algorithm>
#include <utility>

namespace judge
{
namespace
{

// ---- Part C ----

// Returns a node whose ID needs all ten bits, and that does not own "x".
NodeSetup HolderWithHighId(uint32_t owners, uint32_t disk = 1)
{
    NodeSetup setup = NodeOf(
        SloppyStoreOf(/*nodes=*/owners + 1, /*n=*/owners, /*r=*/1, /*w=*/1),
        /*self=*/1);

    for (node_id &member : setup.members)
        member += HANDOFF_NODES - 1 - (owners + 1);
    setup.self =
        Placement(setup.ring, setup.members).Owners("x", owners + 1).back();
    setup.disk = disk;
    setup.handoff_ms = 10 * setup.retry_ms;
    return setup;
}

// Catches an operation number that is derived from only a part of the set, such
// as its first bytes, its values or the low bits of its counters.
GRADED_WORLD(Handoff, KeepsAHintThatChangesOnlySlightly, /*cases=*/0,
             /*explored=*/0,
             "A reply does not acknowledge a newer version, even if that "
             "version has the same value and changes only a few bytes of a "
             "large set.")
{
    HintHolder holder(t, HolderWithHighId(/*owners=*/1));

    for (const auto &[key, sets] : SubtleUpdates()) {
        const HintHolder::Hint hint = {holder.owners[0], key};
        SentMessages earlier;

        for (const std::string &set : sets) {
            holder.Keep(hint, set);
            const HintHolder::Handoff sent = holder.AwaitHandoff(hint);
            for (const HintHolder::Handoff &each : earlier)
                holder.Acknowledge(each);
            earlier.push_back(sent);
        }
        holder.ExpectDelivered();
    }
    holder.node.Close();
}

// Catches a node that remembers what it has stored or delivered, and skips it
// the second time. The owner may have lost its disk in between.
GRADED_WORLD(Handoff, DeliversTheSameSetAgain, /*cases=*/0, /*explored=*/0,
             "A hint is stored and delivered even if an earlier hint had the "
             "same set or the same value.")
{
    HintHolder holder(t, HolderWithHighId(/*owners=*/2));
    const std::string first = SetOf({{7, 1, "a"}}),
                      newer = SetOf({{7, 2, "a"}}),
                      concurrent = SetOf({{8, 1, "a"}});

    for (int i = 0; i < 2; i++) {
        holder.Keep({holder.owners[0], "x"}, first);
        holder.ExpectDelivered();
    }
    for (const std::string &set : {first, first, newer, concurrent, first}) {
        for (const node_id owner : holder.owners)
            for (const char *key : {"x", "x", "y", "x"})
                holder.Keep({owner, key}, set);
        holder.ExpectReported("x");
        holder.ExpectDelivered();
    }
    // Equal values with different dots are siblings.
    for (const std::string &set : {first, concurrent, newer})
        holder.Keep({holder.owners[0], "x"}, set);
    holder.ExpectReported("x");
    holder.ExpectDelivered();
    holder.node.Close();
}

// One hint of each pair is updated while its handoff is in flight. The reply to
// that handoff arrives after the other hint, which still has the old set, has
// been retransmitted.
void ExpectPairsKeptApart(HintHolder *holder, bool first_grows,
                          uint64_t counter)
{
    const node_id owner = holder->owners[0];
    const size_t start = holder->history.size();
    std::set<std::string> growing;

    for (const auto &[first, second] : CollidingPairs()) {
        holder->Keep({owner, first}, SetOf({{7, counter, "a"}}));
        holder->Keep({owner, second}, SetOf({{7, counter, "a"}}));
        growing.insert(first_grows ? first : second);
    }
    holder->RunRound();
    const SentMessages sent(holder->history.begin() + long(start),
                            holder->history.end());

    for (const std::string &key : growing)
        holder->Keep({owner, key}, SetOf({{7, counter + 1, "a"}}));
    holder->RunRound();
    for (const HintHolder::Handoff &handoff : sent)
        if (growing.contains(handoff.second.key))
            holder->Acknowledge(handoff);
    holder->ExpectDelivered();
}

// Catches a table that identifies a hint by a hash or a prefix of its key. With
// this many keys, some collide in any small table.
GRADED_WORLD(Handoff, KeepsManyKeysApart, /*cases=*/0, /*explored=*/0,
             "Storing, sending or deleting a hint does not affect the hints "
             "for other keys, even if the keys and their sets are similar.")
{
    HintHolder holder(t, HolderWithHighId(/*owners=*/1));
    const node_id owner = holder.owners[0];
    const std::vector<std::string> keys = CollidingKeys(/*count=*/120);
    std::set<std::string> seen;
    size_t next = 0;

    for (const std::string &key : keys)
        holder.Keep({owner, key}, SetOf({{7, 1, "a"}}));
    for (int round = 0; round < 20 && seen.size() < keys.size(); round++) {
        holder.RunRound();
        SentMessages sent(holder.history.begin() + long(next),
                          holder.history.end());

        next = holder.history.size();
        // The replies arrive in reverse order. The first time that a hint is
        // sent, it may be updated while in flight, or its "merge" may be lost.
        std::ranges::reverse(sent);
        for (const HintHolder::Handoff &handoff : sent) {
            const std::string &key = handoff.second.key;
            const bool is_first = seen.insert(key).second;

            if (is_first && seen.size() % 4 == 1)
                holder.Keep({owner, key}, SetOf({{7, 2, "a"}}));
            if (!is_first || seen.size() % 4 != 2)
                holder.Acknowledge(handoff);
        }
    }
    for (const std::string &key : keys)
        if (!StoredHint(holder.node.Stored(), owner, key).empty())
            holder.ExpectReported(key);
    holder.ExpectDelivered();
    ExpectPairsKeptApart(&holder, /*first_grows=*/true, /*counter=*/3);
    ExpectPairsKeptApart(&holder, /*first_grows=*/false, /*counter=*/5);
    holder.node.Close();
}

// Catches a sequence number that wraps around, so that an old reply matches a
// new request.
GRADED_WORLD(Handoff, IgnoresOldRepliesAtAnyAge, /*cases=*/0, /*explored=*/0,
             "A duplicate of an old reply does not delete a hint, however "
             "often the hint has changed and been sent since.")
{
    HintHolder holder(t, HolderWithHighId(/*owners=*/1));
    const HintHolder::Hint hint = {holder.owners[0], "x"};
    std::map<uint64_t, HintHolder::Handoff> first_use; // by operation number

    for (uint64_t counter = 1; counter <= 260; counter++) {
        holder.Keep(hint, SetOf({{7, counter, "a"}}));
        const HintHolder::Handoff sent = holder.AwaitHandoff(hint);
        const auto [earlier, is_new] =
            first_use.emplace(sent.second.operation, sent);

        if (!is_new)
            holder.Acknowledge(earlier->second);
    }
    for (const auto &[operation, handoff] : first_use)
        holder.Acknowledge(handoff);
    holder.ExpectDelivered();
    holder.node.Close();
}

// Catches a field of the actor ID that is too narrow. The node then returns to
// an earlier ID, and reuses its dots.
GRADED_WORLD(ActorId, StaysUniqueAtAnyAge, /*cases=*/0, /*explored=*/0,
             "A node never returns to an earlier actor ID, even if its "
             "generation, disk number and node ID are near their limits.")
{
    const std::pair<uint32_t, uint64_t> disks_and_generations[] = {
        {1, 1023}, {2, 4095}, {129, 8191}, {HANDOFF_DISKS, HANDOFF_NAMES - 50}};

    for (const auto &[disk, generation] : disks_and_generations) {
        HintHolder holder(t, HolderWithHighId(/*owners=*/1, disk), generation);
        const HintHolder::Hint hint = {holder.owners[0], "x"};

        for (int puts = 0; puts < 2; puts++) {
            holder.Put(hint);
            holder.ExpectDelivered();
        }
        holder.Restart();
        holder.Put(hint);
        holder.node.Close();
    }
}

// Catches a counter that is truncated or compared as a signed number, and a
// search that covers only the start of the clock.
GRADED_WORLD(ActorId, ChangesForAnyCounter, /*cases=*/0, /*explored=*/0,
             "A node switches to a new actor ID before it deletes its only "
             "record of a counter, however large the counter or the clock is.")
{
    HintHolder holder(t, HolderWithHighId(/*owners=*/2, /*disk=*/2));
    const HintHolder::Hint hint = {holder.owners[0], "x"},
                           other = {holder.owners[1], "x"};
    const auto own = [&](uint64_t counter) {
        return SetOf({{holder.ActorId(), counter, "a"}});
    };

    for (const int bits : {7, 8, 15, 16, 31, 32}) {
        const uint64_t counter = uint64_t{1} << bits;

        // In the first case, the counter appears only in this hint.
        holder.Keep(hint, own(counter));
        holder.ExpectDelivered();
        // In the second case, another hint has a counter that is lower, but
        // would be higher if both were truncated.
        holder.Keep(other, own(counter - 1));
        holder.Keep(hint, own(counter + 1));
        holder.Acknowledge(holder.AwaitHandoff(hint));
        holder.ExpectDelivered();
    }
    holder.Keep(hint, SetOf({{holder.ActorId(), 1, "a"}},
                            RetiredActors(/*count=*/300)));
    holder.ExpectDelivered();
    // The node's version is superseded, but its counter is still in the clock.
    holder.Keep(hint, SetOf({{7, 1, "a"}}, {holder.ActorId()}));
    holder.ExpectDelivered();
    holder.Put(hint);
    holder.node.Close();
}

} // namespace
} // namespace judge
