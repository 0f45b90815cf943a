// masking_limits_public_test.cc: tests masking quorums (part C) with replies
// that are nearly equal, with large counters, and with many keys or replies.
#include "consistency/safe.h"
#include "lab2-quorum/script_fixture.h"
#include "lab2-quorum/votes_model.h"
#include "simulator/colliding_keys.h"

#include <algorithm>

namespace judge
{
namespace
{

// ---- Part C ----

RegisterReply ReplyOf(node_id from, version stamp, const std::string &value)
{
    return {from, stamp, {value.begin(), value.end()}};
}

// Catches code that compares only hashes, prefixes or truncated numbers. A
// forged reply could then be counted together with the votes of correct nodes.
GRADED_TEST(MaskingChoose, DistinguishesSimilarReplies,
            "Two replies match only if their versions and values are equal in "
            "every bit, and two nodes are the same only if their IDs are.")
{
    t.Guards(Harm::Unsafe);
    for (const auto &[first, second] : SimilarValues()) {
        const auto differ = std::ranges::mismatch(first, second);

        t.Host().Remark(Format(
            "the next values have {} and {}, and first differ at index {}",
            first.size(), Count(second.size(), "byte"),
            differ.in1 - first.begin()));
        CompareChoice(t,
                      {ReplyOf(1, {1, 1}, first), ReplyOf(2, {1, 1}, second)},
                      /*f=*/1);
    }
    for (const auto &[low, high] :
         BoundaryVersions(/*low=*/1, /*high=*/65537)) {
        const RegisterReply old[] = {ReplyOf(1, low, "a"),
                                     ReplyOf(2, low, "a")},
                            fresh[] = {ReplyOf(3, high, "a"),
                                       ReplyOf(4, high, "a")};

        CompareChoice(t, {fresh[0], old[0]}, /*f=*/1);
        CompareChoice(t, {old[0], old[1], fresh[0], fresh[1]}, /*f=*/1);
        CompareChoice(t, {fresh[0], fresh[1], old[0], old[1]}, /*f=*/1);
    }
    for (const node_id similar : {1 + (1u << 8), 1 + (1u << 31)})
        CompareChoice(t,
                      {ReplyOf(2, {1, 1}, "old"), ReplyOf(3, {1, 1}, "old"),
                       ReplyOf(1, {2, 1}, "new"),
                       ReplyOf(similar, {2, 1}, "new")},
                      /*f=*/1);
}

// Catches a sort whose comparison truncates the counters or their difference. A
// put could then get a lower version than the last one.
GRADED_TEST(MaskingCounter, OrdersLargeCounters,
            "masking_counter uses all 64 bits of a counter, and all 32 bits of "
            "a node ID.")
{
    t.Guards(Harm::LostWrite);
    for (const auto &[low, high] : BoundaryVersions(/*low=*/1, /*high=*/2)) {
        const RegisterReply old[] = {{2, low, {}}, {3, low, {}}},
                            fresh[] = {{1, high, {}},
                                       {1 + (1u << 31), high, {}}};

        CompareCounter(t, {old[0], old[1], fresh[0], fresh[1]}, /*f=*/1);
        CompareCounter(t, {fresh[0], fresh[1], old[0], old[1]}, /*f=*/1);
    }
}

// Catches an array or a bitmask that has room for only 64 replies.
GRADED_TEST(MaskingChoose, HandlesManyReplies,
            "Every node counts exactly once, even at the end of a long list of "
            "replies.")
{
    std::vector<RegisterReply> replies;

    for (node_id from = 1; from <= 66; from++)
        replies.push_back(ReplyOf(from, {1, 1}, "old"));
    for (const node_id from : {67, 67})
        replies.push_back(ReplyOf(from, {9, 1}, "lie"));
    for (const node_id from : {68, 69})
        replies.push_back(ReplyOf(from, {2, 1}, "new"));
    t.Guards(Harm::Unsafe);
    CompareChoice(t, replies, /*f=*/1);
}

// Runs a get and a put on five replicas, which are numbered from 0 in the order
// in which they are contacted. Replica `liar` is Byzantine and replies with
// `lie`. Another one has missed the last put and holds `missed`. The others
// hold `latest`.
void ExpectOutvoted(Trial &t, const Copy &lie, const Copy &missed,
                    const Copy &latest, size_t liar = 0)
{
    Setup setup = MaskingOf(/*n=*/5, /*quorum=*/4, /*f=*/1);
    setup.nodes++;
    SingleNode node(t, NonReplicaOf(setup));
    ScriptedOperation op(&node);
    std::map<node_id, size_t> order;

    op.drops = [&](node_id to, const OwnedMessage &request) {
        const size_t index = order.emplace(to, order.size()).first->second;

        op.Store(to, index == (liar == 0 ? 1 : 0) ? missed : latest);
        if (index == liar)
            op.Deliver(to, ReplyTo(request, lie));
        return index == liar;
    };
    for (const bool is_put : {false, true}) {
        // The put writes the same value that the outdated replica holds.
        op.Begin(is_put, missed.value);
        op.Run(BudgetMs(setup));
        op.ExpectVersionAbove(t, latest.stamp);
        if (is_put) {
            op.ExpectResult(t, DYN_OK,
                            "a put that reaches W correct replicas succeeds");
            op.ExpectValueSent(t);
        } else {
            op.ExpectLatest(
                t, latest.value,
                Format("The Byzantine replica reported {} with version {}",
                       Quoted(lie.value), VersionText(lie.stamp)));
        }
    }
    node.Close();
}

// Catches a register that counts a forgery as a vote for a similar reply.
GRADED_TEST(Masking, IgnoresPlausibleForgeries,
            "A Byzantine replica gains nothing by repeating an old value under "
            "a new version, or by changing a few bits of a correct reply.")
{
    const Setup setup = RegisterOf(/*nodes=*/6, /*n=*/5, /*r=*/4, /*w=*/4);
    const node_id writer = IdOf(ReplicasOf(setup, "x")[0]);
    const Copy old = {{1, writer}, "old"}, latest = {{2, writer}, "new"};
    const std::string common(5000, 'v');

    ExpectOutvoted(t, {{3, writer}, old.value}, old, latest);
    ExpectOutvoted(t, {latest.stamp, old.value}, old, latest);
    // A get may return any of the replies that it considers equal.
    for (size_t liar = 0; liar < setup.r; liar++)
        ExpectOutvoted(t, {latest.stamp, common + "1"}, old,
                       {latest.stamp, common + "2"}, liar);
    for (const int bits : {16, 32, 53}) {
        const uint64_t limit = uint64_t{1} << bits;
        const Copy below = {{limit - 1, writer}, "old"};

        ExpectOutvoted(t, {{limit + 1, writer}, old.value}, old, latest);
        ExpectOutvoted(t, below, below, {{limit + 1, writer}, "new"});
    }
}

// Catches a register that combines the votes for different keys.
GRADED_WORLD(Masking, KeepsSimilarKeysApart, /*cases=*/1, /*explored=*/0,
             "Concurrent operations on keys that are nearly equal, or whose "
             "hashes are equal, do not affect each other.")
{
    Setup setup = MaskingOf(/*n=*/5, /*quorum=*/4, /*f=*/1);
    const size_t count = 2 * CollidingPairs().size();

    setup.liars = {{Node(5), ByzantineMode::Forge}};
    t.SetMonitored(false); // monitors are slow with this many keys
    World world(t, setup);
    RunConcurrently(&world, setup, CollidingKeys(count), /*written=*/count);
    world.Expect(Safe(world.Operations()));
    world.Close();
}

} // namespace
} // namespace judge
