// register_steps_public_test.cc: short tests of the get, the put and retries.
// They pass before the write-back and crash recovery have been implemented.
#include "lab2-quorum/script_fixture.h"

#include <set>

namespace judge
{
namespace
{

// ---- Part B ----

// Too short to trigger a retry, because the early steps do not implement them.
constexpr uint64_t kBeforeRetryMs = 40;

// Pairs of a lower and a higher version, starting with the simplest.
constexpr std::pair<version, version> kOrderedVersions[] = {
    {{1, 1}, {2, 1}},
    {{1, 1}, {1, 2}},
    {{1, 3}, {2, 1}},
    {{1, 1}, {1, UINT32_MAX}},
    {{1, 1}, {(1ull << 63) + 9, 1}}};

// Runs an operation while only R replicas are reachable, which requires W <= R.
// The replica with index `holder` has the copy `special`, and the others have
// `common`. A put must choose a higher version than that of `special`.
void RunOnReadQuorum(Trial &t, SingleNode *node, const Setup &setup,
                     bool is_put, size_t holder, const Copy &special,
                     const Copy &common)
{
    const std::vector<node_id> ids = IdsOf(ReplicasOf(setup, "x"));
    ScriptedOperation op(node, is_put);

    op.StoreOn(ids, common);
    op.Store(ids[holder], special);
    op.ReachOnly({ids.begin(), ids.begin() + setup.r});
    op.Run(BudgetMs(setup));
    op.ExpectVersionAbove(t, special.stamp);
    op.ExpectResult(t, DYN_OK,
                    Format("an operation succeeds if {} replicas reply, with R "
                           "= {} and W = {}",
                           setup.r, setup.r, setup.w));
    if (is_put)
        op.ExpectValueSent(t);
    // If a get returned a wrong value and also wrote it back, report the
    // write-back, so that the failure links to the handout's write-back step.
    if (!is_put && special.stamp.counter > 0 &&
        node->RepliedValue() != special.value) {
        t.Guards(Harm::Unsafe);
        op.ExpectWriteBackOf(t, special);
        t.Guards(Harm::None);
    }
}

// Checks that an operation does not succeed while only `needed` - 1 replicas
// reply in one phase. Those replies are duplicated, and a node that is not a
// replica sends one too.
void ExpectWaitsFor(Trial &t, const Setup &setup, const Phase &phase,
                    uint32_t needed, bool at_replica)
{
    const std::vector<uint32_t> owners = ReplicasOf(setup, "x");
    const node_id stranger = IdOf(OthersThan(setup, owners)[1]);
    const NodeSetup config =
        at_replica ? NodeOf(setup, IdOf(owners[0])) : NonReplicaOf(setup);
    SingleNode node(t, config);
    ScriptedOperation op(&node, phase.is_put);
    std::set<node_id> voters;
    std::optional<OwnedMessage> vote;

    if (at_replica)
        voters.insert(config.self);
    op.silent = {config.self}; // SingleNode delivers those messages itself
    op.duplicates = phase;
    op.drops = [&](node_id to, const OwnedMessage &request) {
        if (!phase.Sends(request))
            return false;
        vote = ReplyTo(request);
        if (voters.size() + 1 < needed)
            voters.insert(to);
        return !voters.contains(to);
    };
    op.Run(kBeforeRetryMs);
    if (vote && !op.replied)
        op.Deliver(stranger, *vote);
    t.Guards(op.replied == DYN_OK ? Harm::Unsafe : Harm::None);
    t.Expect(
        !op.replied,
        Format("the node waits until {}{} distinct replicas have replied to {}",
               phase.is_second ? "W = " : "R = ", needed, phase.Requests()),
        Format("it returned {} when at most {} had replied",
               CodeName(op.replied.value_or(DYN_OK)), needed - 1));
    t.Expect(vote.has_value(),
             "the node sends " + phase.Requests() + " to the key's replicas",
             "it sent none to another node");
    node.Close();
}

// Runs that check for several quorum sizes, all with R + W = N + 1.
void ExpectWaitsForQuorum(Trial &t, const Phase &phase)
{
    for (const bool at_replica : {false, true})
        for (const uint32_t needed : {2, 3}) {
            const uint32_t r = phase.is_second ? 4 - needed : needed;

            ExpectWaitsFor(t, RegisterOf(/*nodes=*/5, /*n=*/3, r, /*w=*/4 - r),
                           phase, needed, at_replica);
        }
}

// Catches a get that waits for W replies or for a majority, or that counts
// messages instead of replicas.
GRADED_TEST(Register, GetWaitsForReadQuorum,
            "A get returns only after R distinct replicas have replied.")
{
    ExpectWaitsForQuorum(t, kGetQuery);
}

// Checks the result of a get that finds `newest` on one replica and `older` on
// the others.
void ExpectGetReturns(Trial &t, const Setup &setup, size_t holder,
                      const Copy &newest, const Copy &older)
{
    SingleNode node(t, NonReplicaOf(setup));
    const bool is_written = newest.stamp.counter > 0;

    RunOnReadQuorum(t, &node, setup, /*is_put=*/false, holder, newest, older);
    const size_t count = node.RepliedCount();
    t.Guards(is_written ? Harm::Unsafe : Harm::None);
    t.Expect(count == (is_written ? 1 : 0) &&
                 node.RepliedValue() == newest.value,
             is_written ? "a get returns the value with the highest version "
                          "among the replies of R replicas"
                        : "the get returns no values, because the key was "
                          "never written",
             "it returned " +
                 (count == 1 ? Quoted(node.RepliedValue())
                             : Format("{} values", count)) +
                 (is_written
                      ? ", although " + Quoted(newest.value) + " has version " +
                            VersionText(newest.stamp) +
                            ", which is higher than " + VersionText(older.stamp)
                      : ""));
    t.Guards(Harm::None);
    node.Close();
}

// Catches a get that returns the first or the last reply, keeps a pointer into
// a message, or confuses an empty value with a missing one.
GRADED_TEST(Register, GetReturnsNewestReply,
            "A get returns the value with the highest version among its R "
            "replies, or no values if the key was never written.")
{
    for (const uint32_t r : {2, 3}) {
        const Setup setup = RegisterOf(/*nodes=*/4, /*n=*/3, r, /*w=*/4 - r);

        for (const auto &[low, high] : kOrderedVersions)
            for (size_t holder = 0; holder < r; holder++)
                ExpectGetReturns(t, setup, holder, {high, "new"}, {low, "old"});
        ExpectGetReturns(t, setup, /*holder=*/0, {}, {});
        ExpectGetReturns(t, setup, /*holder=*/0, {{1, 1}, ""}, {});
        ExpectGetReturns(t, setup, /*holder=*/0, {{1, 1}, {"a\0b", 3}}, {});
    }
}

// Catches a put that waits for R acknowledgements, or that counts a late reply
// from its first phase as an acknowledgement.
GRADED_TEST(Register, PutWaitsForBothQuorums,
            "A put succeeds only after R distinct replicas have reported their "
            "versions, and W have stored the value.")
{
    ExpectWaitsForQuorum(t, kPutWrite);
    ExpectWaitsForQuorum(t, kPutQuery);
}

// Catches a put that overlooks one of its replies, or waits for all N replicas.
GRADED_TEST(Register, PutSupersedesEveryReply,
            "A put's version is higher than those in all of its R replies.")
{
    for (const uint32_t r : {2, 3})
        for (size_t holder = 0; holder < r; holder++) {
            const Setup setup =
                RegisterOf(/*nodes=*/4, /*n=*/3, r, /*w=*/4 - r);
            const version high = {9, IdOf(ReplicasOf(setup, "x")[0])};
            SingleNode node(t, NonReplicaOf(setup));

            RunOnReadQuorum(t, &node, setup, /*is_put=*/true, holder,
                            {high, "old"}, {});
            node.Close();
        }
}

// Loses all requests of one phase for a few retry intervals, while the first
// replica stays down.
void ExpectRetries(Trial &t, const Phase &lost)
{
    const Setup setup = RegisterOf(/*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/2);
    const node_id down = IdOf(ReplicasOf(setup, "x")[0]);
    const uint64_t outage_ms = 2 * setup.retry_ms + kSlackMs;
    SingleNode node(t, NonReplicaOf(setup));
    ScriptedOperation op(&node, lost.is_put);

    op.drops = [&](node_id to, const OwnedMessage &request) {
        return to == down || (lost.Sends(request) && op.elapsed_ms < outage_ms);
    };
    op.Run(BudgetMs(setup, outage_ms));
    op.ExpectResult(t, DYN_OK,
                    "the node resends " + lost.Requests() +
                        " until enough replicas have replied");
    t.Guards(Harm::Unsafe);
    t.Expect(op.elapsed_ms >= outage_ms,
             "an operation waits for replies to " + lost.Requests(),
             "it succeeded before any replica had received that request");
    t.Expect(op.Versions().size() <= 1, "a retry repeats the put's version",
             Format("the put used {} versions", op.Versions().size()));
    t.Guards(Harm::None);
    node.Close();
}

// Catches a node that retries only once, retries only in the first phase,
// retransmits to only one replica, or restarts the put.
GRADED_TEST(Register, RetriesEachPhase,
            "A node resends the current phase's request until a quorum has "
            "replied.")
{
    for (const Phase &lost : {kGetQuery, kPutQuery, kPutWrite})
        ExpectRetries(t, lost);
}

} // namespace
} // namespace judge
