// votes_public_test.cc: public tests of quorum.h and the standalone functions
// in masking.h. They cover vote counting, quorum sizes, and choosing among
// replies when some replicas are Byzantine.
#include "judge/api/contract_checks.h"
#include "lab2-quorum/votes_model.h"

#include <algorithm>
#include <numeric>

namespace judge
{
namespace
{

const uint64_t kMax = UINT64_MAX;

// ---- Part A: votes ----

GRADED_TEST(Quorum, RejectsInvalidArguments,
            "quorum_open requires at least one voter, no duplicate voters, "
            "and `needed` in the range 1 .. count.")
{
    const struct {
        std::vector<node_id> voters;
        uint64_t needed;
        int code;
    } cases[] = {
        {{7}, 1, DYN_OK},
        {{1, 2, 3}, 1, DYN_OK},
        {{1, 2, 3}, 3, DYN_OK},
        {{0, UINT32_MAX}, 2, DYN_OK},
        {{1, 2, 3}, 0, DYN_EINVAL},
        {{1, 2, 3}, 4, DYN_EINVAL},
        {{1, 2, 3}, kMax, DYN_EINVAL},
        {{}, 0, DYN_EINVAL},
        {{}, 1, DYN_EINVAL},
        {{1, 1}, 1, DYN_EINVAL},
        {{5, 2, 9, 5}, 2, DYN_EINVAL},
    };

    for (const auto &c : cases) {
        t.ExpectCode(c.code,
                     StudentOpenQuorum(t, c.voters, c.voters.size(), c.needed),
                     Format("quorum_open with {} voters and needed = {}",
                            c.voters.size(), c.needed));
    }
}

// If a write is acknowledged one vote too early, a single disk failure may be
// enough to lose it.
GRADED_PROPERTY(Quorum, IsReachedWithEnoughYesVotes, /*cases=*/40,
                "A quorum is reached as soon as any `needed` voters have "
                "voted yes, and not before.")
{
    const std::vector<node_id> voters = ChooseVoters(t, /*min=*/1, /*max=*/7);
    VoteTwin twin(t, voters, t.Between(1, voters.size()));
    std::vector<node_id> order = voters;

    for (size_t i = order.size(); i > 1; i--)
        std::swap(order[i - 1], order[t.Choose(i)]);
    twin.CompareDecision();
    for (const node_id voter : order) {
        twin.VoteYes(voter);
        twin.CompareDecision();
    }
    twin.CompareCounts();
}

// Without QUORUM_IMPOSSIBLE, a client would have to wait for its timeout even
// though the quorum can no longer be reached.
GRADED_PROPERTY(Quorum, IsImpossibleAfterTooManyNoVotes, /*cases=*/40,
                "A quorum becomes impossible exactly when the no votes leave "
                "fewer than `needed` voters that have voted yes or could "
                "still do so.")
{
    const std::vector<node_id> voters = ChooseVoters(t, /*min=*/1, /*max=*/7);
    VoteTwin twin(t, voters, t.Between(1, voters.size()));

    for (const node_id voter : voters) {
        twin.Vote(voter, t.Choose(3) == 2);
        twin.CompareDecision();
    }
    twin.CompareCounts();
}

// A reply that the network duplicates must not count as two votes.
GRADED_TEST(Quorum, CountsEachVoterOnce,
            "A second vote from the same node returns an error and changes "
            "nothing. The first vote stands.")
{
    VoteTwin twin(t, /*voters=*/{4, 2, 9}, /*needed=*/2);

    twin.VoteYes(/*voter=*/2);
    twin.VoteYes(/*voter=*/2);
    twin.VoteYes(/*voter=*/2);
    twin.CompareDecision();
    twin.VoteNo(/*voter=*/2);
    twin.CompareCounts();
    twin.VoteNo(/*voter=*/9);
    twin.VoteYes(/*voter=*/9);
    twin.CompareDecision();
    twin.CompareCounts();
    twin.VoteYes(/*voter=*/4);
    twin.CompareDecision();
}

GRADED_TEST(
    Quorum, RejectsUnknownVoters,
    "A vote from a node that is not a voter returns an error and changes "
    "nothing.")
{
    VoteTwin twin(t, /*voters=*/{4, 2, 9}, /*needed=*/1);

    for (const node_id stranger : {0u, 3u, 10u, UINT32_MAX}) {
        twin.VoteYes(stranger);
        twin.VoteNo(stranger);
    }
    twin.CompareDecision();
    twin.CompareCounts();
    twin.CompareSilent();
}

// Catches a bitmask or a table that is indexed by part of the node ID, and a
// per-voter reply count that wraps around.
GRADED_TEST(Quorum, DistinguishesSimilarNodeIds,
            "Nodes whose IDs differ in any bit are different voters, and each "
            "counts once, however often it votes.")
{
    const std::vector<node_id> voters = {1, 1 + (1u << 6), 1 + (1u << 8),
                                         1 + (1u << 16), 1 + (1u << 31)};
    VoteTwin twin(t, voters, /*needed=*/voters.size());

    twin.VoteYes(/*voter=*/1 + (1u << 30)); // not a voter
    for (const node_id voter : voters) {
        twin.CompareSilent();
        twin.VoteYes(voter);
        twin.VoteYes(voter);
        twin.CompareDecision();
    }
    for (int i = 0; i < 256; i++)
        twin.VoteYes(voters[0]);
    twin.CompareCounts();
}

// A slow replica may reply after the coordinator has already replied to the
// client.
GRADED_TEST(Quorum, LateVotesDoNotChangeTheDecision,
            "Votes that arrive after the decision are counted, but do not "
            "change the decision.")
{
    VoteTwin reached(t, /*voters=*/{1, 2, 3, 4}, /*needed=*/2),
        impossible(t, /*voters=*/{1, 2, 3, 4}, /*needed=*/3);

    for (const node_id voter : {1, 2, 3, 4}) {
        reached.Vote(voter, voter <= 2);
        impossible.Vote(voter, voter > 2);
        if (voter >= 2) {
            reached.CompareDecision();
            impossible.CompareDecision();
        }
    }
    reached.CompareCounts();
    impossible.CompareCounts();
}

// A coordinator uses this list to decide which requests to resend.
GRADED_PROPERTY(Quorum, ListsOutstandingVoters, /*cases=*/30,
                "quorum_silent returns the number of voters that have not "
                "voted. It stores as many of them as fit in the array.")
{
    const std::vector<node_id> voters = ChooseVoters(t, /*min=*/1, /*max=*/7);
    VoteTwin twin(t, voters, t.Between(1, voters.size()));

    for (const node_id voter : voters)
        if (t.Choose(2) == 1)
            twin.Vote(voter, t.Choose(2) == 0);
    twin.CompareSilent();
    twin.CompareSilent(t.Between(1, voters.size()));
}

GRADED_TEST(BadInput, QuorumRejectsNullPointers,
            "Functions reject a NULL pointer with DYN_EINVAL, or with 0 if "
            "they return a count. quorum_close accepts NULL.")
{
    ExpectQuorumNullsRefused(t);
    VoteTwin(t, {1, 2}, /*needed=*/1)
        .CompareSilent(/*capacity=*/0); // an empty array may be NULL
}

// ---- Part A: sizes ----

quorum_sizes ChooseSizes(Trial &t, uint32_t max)
{
    quorum_sizes sizes;

    sizes.n = static_cast<uint32_t>(t.Between(1, max));
    sizes.r = static_cast<uint32_t>(t.Between(1, sizes.n));
    sizes.w = static_cast<uint32_t>(t.Between(1, sizes.n));
    sizes.f = static_cast<uint32_t>(t.Choose(sizes.n + 1));
    return sizes;
}

void ExpectNumber(Trial &t, const char *name, uint32_t expected, uint32_t seen)
{
    t.Expect(seen == expected, Format("{} {}", name, expected),
             Format("{} {}", name, seen));
}

GRADED_PROPERTY(QuorumProperties, ComputesMinimumOverlaps, /*cases=*/60,
                "Each overlap is the minimum number of nodes that any two "
                "subsets of the given sizes have in common.")
{
    const quorum_sizes sizes = ChooseSizes(t, /*max=*/6);
    const Facts facts = StudentFacts(t, sizes);

    ExpectNumber(t, "read_write_shared",
                 FewestShared(sizes.n, sizes.r, sizes.w),
                 facts.read_write_shared);
    ExpectNumber(t, "read_read_shared", FewestShared(sizes.n, sizes.r, sizes.r),
                 facts.read_read_shared);
    ExpectNumber(t, "write_write_shared",
                 FewestShared(sizes.n, sizes.w, sizes.w),
                 facts.write_write_shared);
}

GRADED_PROPERTY(QuorumProperties, ComputesFaultTolerance, /*cases=*/40,
                "A read needs R of the N nodes, and a write needs W. A "
                "register that both reads and writes needs max(R, W).")
{
    const quorum_sizes sizes = ChooseSizes(t, /*max=*/9);
    const Facts facts = StudentFacts(t, sizes);
    uint32_t down[3] = {0, 0, 0};

    // Remove nodes one at a time until too few would remain.
    for (uint32_t left = sizes.n - 1; left >= sizes.r; left--)
        down[0]++;
    for (uint32_t left = sizes.n - 1; left >= sizes.w; left--)
        down[1]++;
    for (uint32_t left = sizes.n - 1; left >= sizes.r && left >= sizes.w;
         left--)
        down[2]++;
    ExpectNumber(t, "read_survives", down[0], facts.read_survives);
    ExpectNumber(t, "write_survives", down[1], facts.write_survives);
    ExpectNumber(t, "register_survives", down[2], facts.register_survives);
}

GRADED_TEST(QuorumProperties, RejectsInvalidSizes,
            "quorum_facts requires n >= 1, r and w in 1 .. n, and f in 0 .. "
            "n.")
{
    Facts facts;
    // Each entry is {N, R, W, f}.
    const quorum_sizes wrong[] = {
        {0, 0, 0, 0}, {0, 1, 1, 0}, {3, 0, 2, 0}, {3, 2, 0, 0},
        {3, 4, 2, 0}, {3, 2, 4, 0}, {3, 2, 2, 4}, {3, 2, 2, UINT32_MAX},
    };

    for (const quorum_sizes &sizes : wrong)
        t.ExpectCode(DYN_EINVAL, StudentFacts(t, sizes, &facts), Show(sizes));
    t.ExpectCode(DYN_OK,
                 StudentFacts(t, {/*n=*/1, /*r=*/1, /*w=*/1, /*f=*/0}, &facts),
                 "quorum_facts with N = 1");
    t.ExpectCode(DYN_OK,
                 StudentFacts(t, {/*n=*/3, /*r=*/2, /*w=*/2, /*f=*/3}, &facts),
                 "quorum_facts with N = 3 and f = 3");
}

GRADED_PROPERTY(MaskingProperties, ReportsSafetyAndLiveness, /*cases=*/60,
                "masking_safe is true exactly when R + W - N >= 2f + 1. "
                "masking_live is true exactly when R and W are both at most "
                "N - f.")
{
    const quorum_sizes sizes = ChooseSizes(t, /*max=*/12);
    const Facts facts = StudentFacts(t, sizes);
    const int64_t n = sizes.n, r = sizes.r, w = sizes.w, f = sizes.f;
    const bool safe = r + w - n >= 2 * f + 1, live = r <= n - f && w <= n - f;

    t.Expect(facts.masking_safe == safe,
             safe ? "masking_safe is true" : "masking_safe is false",
             facts.masking_safe ? "masking_safe is true"
                                : "masking_safe is false");
    t.Expect(facts.masking_live == live,
             live ? "masking_live is true" : "masking_live is false",
             facts.masking_live ? "masking_live is true"
                                : "masking_live is false");
}

GRADED_TEST(Quorum, HandlesAllocationFailure,
            "quorum_open returns DYN_ENOMEM when it runs out of memory, and "
            "leaks nothing.")
{
    for (const node_id count : {3, 100}) {
        std::vector<node_id> voters(count);

        std::ranges::iota(voters, 1);
        ExpectHandlesAllocationFailures(
            t, "quorum_open",
            [&] { return StudentOpenQuorum(t, voters, count, /*needed=*/2); },
            [] {});
    }
}

// ---- Part C: choosing among replies ----

std::vector<uint8_t> Text(const std::string &text)
{
    return {text.begin(), text.end()};
}

// Generates up to `max` random replies. Some carry the largest possible
// counter, as a Byzantine node's reply might.
std::vector<RegisterReply> ChooseReplies(Trial &t, size_t max)
{
    std::vector<RegisterReply> replies(t.Between(1, max));

    for (RegisterReply &reply : replies) {
        reply.from = ChooseNode(t);
        reply.at.counter = t.Choose(8) == 7 ? kMax : t.Choose(3);
        reply.at.writer = static_cast<node_id>(t.Choose(2));
        reply.value =
            Text(std::string(1, static_cast<char>('a' + t.Choose(2))));
    }
    return WithConsistentDuplicates(replies);
}

GRADED_TEST(MaskingChoose, SelectsHighestVersionWithEnoughVotes,
            "Among the (version, value) pairs that f + 1 distinct nodes "
            "vouch for, masking_choose picks the pair with the highest "
            "version.")
{
    const RegisterReply old[] = {{1, {4, 9}, Text("old")},
                                 {2, {4, 9}, Text("old")}},
                        fresh[] = {{3, {5, 1}, Text("new")},
                                   {4, {5, 1}, Text("new")}},
                        lie = {5, {kMax, 7}, Text("lie")};

    CompareChoice(t, {old[0], old[1], fresh[0], fresh[1], lie}, /*f=*/1);
    CompareChoice(t, {fresh[0], lie, old[0], fresh[1], old[1]}, /*f=*/1);
    CompareChoice(t, {lie, fresh[0], old[0], old[1]}, /*f=*/1);
    CompareChoice(t, {lie, old[0], lie, old[1]}, /*f=*/1); // a node counts once
    CompareChoice(t, {lie}, /*f=*/0);
    // If the counters are equal, the higher writer ID wins, regardless of the
    // order of the replies.
    const RegisterReply a[] = {{3, {5, 1}, Text("a")}, {4, {5, 1}, Text("a")}},
                        b[] = {{1, {5, 2}, Text("b")}, {2, {5, 2}, Text("b")}};
    CompareChoice(t, {b[0], b[1], a[0], a[1]}, /*f=*/1);
    CompareChoice(t, {a[0], a[1], b[0], b[1]}, /*f=*/1);
    // Counters and writer IDs must be compared as unsigned numbers, even if
    // they are far apart.
    const version ascending[] = {
        {5, 1}, {5, UINT32_MAX}, {6, 0}, {kMax / 2 + 9, 0}, {kMax, 0}};
    for (size_t i = 1; i < 5; i++) {
        const version low = ascending[i - 1], high = ascending[i];

        CompareChoice(t, {{1, low, Text("a")}, {2, high, Text("b")}}, /*f=*/0);
        CompareChoice(t, {{1, high, Text("b")}, {2, low, Text("a")}}, /*f=*/0);
    }
}

GRADED_PROPERTY(MaskingChoose, HandlesRandomReplies, /*cases=*/60,
                "For any set of replies, masking_choose picks the pair with "
                "the highest version among those that f + 1 distinct nodes "
                "vouch for.")
{
    const auto f = static_cast<uint32_t>(t.Choose(4));

    CompareChoice(t, ChooseReplies(t, /*max=*/9), f);
}

// If no correct replica reports a value, that value may never have been
// written.
GRADED_TEST(MaskingChoose, FailsWithoutEnoughMatchingReplies,
            "masking_choose returns DYN_EUNAVAILABLE if no (version, value) "
            "pair is vouched for by f + 1 distinct nodes.")
{
    CompareChoice(t, {{1, {1, 1}, Text("a")}}, /*f=*/1);
    CompareChoice(t,
                  {{1, {1, 1}, Text("a")},
                   {2, {1, 1}, Text("b")}, // same version, different value
                   {3, {2, 1}, Text("a")},
                   {4, {1, 2}, Text("a")}}, // same value, different version
                  1);
    // One value is a prefix of the other.
    CompareChoice(t, {{1, {1, 1}, Text("ab")}, {2, {1, 1}, Text("a")}},
                  /*f=*/1);
    CompareChoice(t, {{1, {1, 1}, Text("")}, {2, {1, 1}, Text("a")}}, /*f=*/1);
    // The values differ only after a zero byte.
    t.Guards(Harm::Unsafe);
    CompareChoice(t, {{1, {1, 1}, {0, 'a'}}, {2, {1, 1}, {0, 'b'}}}, /*f=*/1);
    t.Guards(Harm::None);
    // An unwritten key (version zero, empty value) also needs f + 1 matching
    // replies.
    CompareChoice(t, {{1, {0, 0}, Text("")}, {2, {0, 0}, Text("")}}, /*f=*/1);
}

GRADED_TEST(MaskingCounter, IgnoresByzantineOutliers,
            "masking_counter returns the highest counter that f + 1 nodes "
            "have reached or exceeded, so Byzantine nodes cannot push it "
            "outside the range that correct nodes report.")
{
    const RegisterReply one = {1, {5, 1}, {}}, two = {2, {6, 1}, {}},
                        three = {3, {7, 1}, {}}, high = {4, {kMax, 1}, {}},
                        low = {4, {0, 0}, {}};

    CompareCounter(t, {one, two, three, high}, /*f=*/1); // expect 7
    CompareCounter(t, {one, two, three, low}, /*f=*/1);  // expect 6
    CompareCounter(t, {three, low, two, one}, /*f=*/1);
    CompareCounter(t, {one, two, three}, /*f=*/2); // expect 5
    CompareCounter(t, {one, two, three}, /*f=*/0); // expect 7
    CompareCounter(t, {one, two, three}, /*f=*/3); // too few replies
    CompareCounter(t, {high, one, high}, /*f=*/1); // a node counts once
}

GRADED_TEST(MaskingSize, ReturnsSmallestSafeQuorum,
            "masking_size returns the smallest R = W that is both safe and "
            "live. No such size exists if N < 4f + 1.")
{
    for (uint32_t n = 1; n <= 14; n++)
        for (uint32_t f = 0; f <= 4; f++) {
            uint32_t expected = 0, seen;

            for (uint32_t size = n; size >= 1; size--)
                if (2 * int64_t{size} - n >= 2 * int64_t{f} + 1 &&
                    int64_t{size} <= int64_t{n} - f)
                    expected = size;
            const std::string of = Format("N {}, f {}", n, f);
            t.ExpectCode(expected > 0 ? DYN_OK : DYN_EINVAL,
                         StudentSize(t, n, f, &seen),
                         "masking_size with " + of);
            if (expected > 0)
                t.Expect(seen == expected, Format("{} for {}", expected, of),
                         std::to_string(seen));
        }
}

GRADED_TEST(BadInput, MaskingRejectsNullPointers,
            "Functions reject a NULL pointer with DYN_EINVAL, but an empty "
            "array of replies may be NULL.")
{
    ExpectMaskingNullsRefused(t);
    CompareChoice(t, {}, /*f=*/1);
    CompareCounter(t, {}, /*f=*/0);
}

} // namespace
} // namespace judge
