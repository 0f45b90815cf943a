// votes_test.cc: hidden tests of quorum.h and the standalone functions
// in masking.h.
#include "judge/api/step_mix.h"
#include "lab2-quorum/votes_model.h"

#include <algorithm>
#include <numeric>

namespace judge
{
namespace
{

// ---- Part A ----

GRADED_PROPERTY(
    Quorum, HandlesRandomVoteSequences, /*cases=*/60,
    "The decision, the vote counts and the list of silent voters are correct "
    "after any sequence of votes, including late votes, duplicate votes and "
    "votes from non-voters.")
{
    const std::vector<node_id> voters = ChooseVoters(t, /*min=*/1, /*max=*/6);
    const size_t needed = t.Between(1, voters.size());
    // Two quorums that are open at the same time must not share state.
    VoteTwin twins[] = {{t, voters, needed}, {t, voters, needed}};
    const auto any = [&]() -> VoteTwin & { return twins[t.Choose(4) / 3]; };
    const auto vote = [&](node_id voter, bool yes) { any().Vote(voter, yes); };

    RunRandomSteps(t, 30,
                   {[&] { vote(ChooseFrom(t, voters), /*yes=*/true); },
                    [&] { vote(ChooseFrom(t, voters), /*yes=*/false); },
                    [&] { vote(ChooseNode(t), /*yes=*/true); },
                    [&] { vote(ChooseNode(t), /*yes=*/false); },
                    [&] { any().CompareDecision(); },
                    [&] { any().CompareCounts(); },
                    [&] { any().CompareSilent(); }});
    for (VoteTwin &twin : twins) {
        twin.CompareDecision();
        twin.CompareCounts();
        twin.CompareSilent();
    }
}

GRADED_TEST(Quorum, SupportsManyVoters,
            "A quorum may have any number of voters, with any node IDs.")
{
    std::vector<node_id> voters;

    for (node_id i = 0; i < 1000; i++)
        voters.push_back(i * 4294967u);
    VoteTwin twin(t, voters, /*needed=*/501);
    for (size_t i = 0; i < 500; i++)
        twin.VoteYes(voters[i * 2]);
    twin.CompareDecision();
    twin.CompareSilent();
    twin.VoteYes(voters[999]);
    twin.CompareDecision();
    for (size_t i = 1; i < 999; i += 2)
        twin.VoteNo(voters[i]);
    twin.CompareDecision();
    twin.CompareCounts();
    voters[999] = voters[0];
    t.ExpectCode(DYN_EINVAL,
                 StudentOpenQuorum(t, voters, /*count=*/1000, /*needed=*/5),
                 "quorum_open with the last voter equal to the first");
}

// Catches code that tracks votes only for the first voters in a long list.
GRADED_TEST(Quorum, CountsEachOfManyVotersOnce,
            "A second vote is rejected, whatever the voter's position in a "
            "long list of voters.")
{
    std::vector<node_id> voters(300);

    std::ranges::iota(voters, 1);
    VoteTwin twin(t, voters, /*needed=*/7);
    for (const node_id voter : {1, 33, 65, 129, 257, 300}) {
        twin.VoteYes(voter);
        twin.VoteYes(voter);
        twin.VoteNo(voter);
    }
    twin.CompareDecision();
    twin.CompareCounts();
    twin.CompareSilent();
}

// Adding or doubling 32-bit sizes can overflow 32 bits.
GRADED_TEST(QuorumProperties, AvoidsOverflow,
            "quorum_facts handles all valid sizes, including those close to "
            "2^32.")
{
    const uint32_t max = UINT32_MAX, half = max / 2;
    // Each entry is {N, R, W, f}.
    const quorum_sizes cases[] = {
        {max, max, max, 0},
        {max, max, max, max},
        {max, max, 1, 0},
        {max, half, half, 0},
        {max, half + 1, half, 0},
        {max, half + 1, half + 1, 0},
        {max, max - 1, max - 1, half},
        {max, max, max, half},
        {max, max, max, half + 1},
        {max - 1, half, half + 1, 1},
        {max, 3221225472u, 3221225472u, 1073741823u},
        {max, 3221225472u, 3221225471u, 1073741823u},
        {max, 3221225473u, 3221225472u, 1073741823u},
        {1, 1, 1, 1},
    };

    for (const quorum_sizes &sizes : cases) {
        const Facts seen = StudentFacts(t, sizes);
        const int64_t n = sizes.n, r = sizes.r, w = sizes.w, f = sizes.f;
        const auto share = [n](int64_t a, int64_t b) {
            return std::max(int64_t{0}, a + b - n);
        };

        t.Expect(seen.read_write_shared == share(r, w) &&
                     seen.read_read_shared == share(r, r) &&
                     seen.write_write_shared == share(w, w),
                 Format("read_write_shared, read_read_shared and "
                        "write_write_shared are {}, {}, {}",
                        share(r, w), share(r, r), share(w, w)),
                 Format("{}, {}, {}", seen.read_write_shared,
                        seen.read_read_shared, seen.write_write_shared));
        t.Expect(seen.read_survives == n - r && seen.write_survives == n - w &&
                     seen.register_survives == n - std::max(r, w),
                 Format("read_survives, write_survives and register_survives "
                        "are {}, {}, {}",
                        n - r, n - w, n - std::max(r, w)),
                 Format("{}, {}, {}", seen.read_survives, seen.write_survives,
                        seen.register_survives));
        t.Expect(seen.masking_safe == (r + w - n >= 2 * f + 1),
                 r + w - n >= 2 * f + 1 ? "masking_safe is true"
                                        : "masking_safe is false",
                 "the opposite value");
        t.Expect(seen.masking_live == (r <= n - f && w <= n - f),
                 r <= n - f && w <= n - f ? "masking_live is true"
                                          : "masking_live is false",
                 "the opposite value");
    }
}

// ---- Part C ----

// Simulates the correctness argument for masking quorums. W replicas hold the
// latest value, the rest hold older values, and up to f replicas are Byzantine.
GRADED_PROPERTY(
    MaskingChoose, FindsLatestValueDespiteForgedReplies, /*cases=*/80,
    "If R + W - N >= 2f + 1, any R replies are enough to find the latest "
    "value stored on W replicas, even if f of the replies are forged. "
    "masking_counter returns that value's counter.")
{
    const uint32_t f = static_cast<uint32_t>(t.Choose(3));
    const uint32_t n = static_cast<uint32_t>(t.Between(4 * f + 1, 4 * f + 4));
    uint32_t size;

    t.ExpectCode(DYN_OK, StudentSize(t, n, f, &size), "masking_size");
    t.Expect(size >= 1 && size <= n, Format("a size between 1 and N = {}", n),
             std::to_string(size));
    const uint64_t last = t.Between(1, 5);
    std::vector<RegisterReply> all(n);
    for (uint32_t i = 0; i < n; i++) {
        // The first `size` replicas hold the latest put, and the rest hold
        // earlier puts.
        const uint64_t counter = i < size ? last : t.Choose(last);
        const uint8_t byte = static_cast<uint8_t>('a' + counter);

        all[i].from = i;
        all[i].at = {counter, static_cast<node_id>(counter == 0 ? 0 : 77)};
        all[i].value = counter == 0 ? std::vector<uint8_t>{}
                                    : std::vector<uint8_t>{byte, byte};
    }
    const uint64_t lie = t.Choose(3);
    for (uint32_t i = 0; i < f; i++) { // Any replica may be Byzantine.
        RegisterReply &liar = all[t.Choose(n)];

        liar.at.counter = lie == 0   ? UINT64_MAX
                          : lie == 1 ? last + 1
                                     : t.Choose(last + 2);
        liar.value = {'l', 'i', 'e'};
    }
    for (size_t i = n; i > 1; i--)
        std::swap(all[i - 1], all[t.Choose(i)]);
    all.resize(t.Between(size, n));
    uint64_t chosen, counter;
    const std::vector<uint8_t> expected(2, static_cast<uint8_t>('a' + last));
    t.ExpectCode(DYN_OK, StudentChoose(t, all, f, &chosen),
                 "masking_choose with at least R replies, at most f of them "
                 "forged");
    t.Expect(all[chosen].at.counter == last && all[chosen].value == expected,
             Format("the latest stored value, which has counter {}", last),
             Show(all[chosen]));
    t.ExpectCode(DYN_OK, StudentCounter(t, all, f, &counter),
                 "masking_counter");
    t.Expect(counter == last, std::to_string(last), std::to_string(counter));
}

// Otherwise, a Byzantine node could vouch for its own value by replying f + 1
// times.
GRADED_TEST(MaskingChoose, CountsEachNodeOnce,
            "If a node replies more than once, it still counts only once.")
{
    const RegisterReply lie = {9, {8, 8}, {'l'}}, another = {9, {7, 1}, {'m'}},
                        good = {1, {3, 1}, {'g'}}, same = {2, {3, 1}, {'g'}};

    CompareChoice(t, {lie, lie, lie}, /*f=*/1);
    CompareChoice(t, {lie, good, lie, same, lie}, /*f=*/1);
    CompareChoice(t, {another, lie, good, lie, same}, /*f=*/1);
    CompareCounter(t, {lie, lie, good, same}, /*f=*/1);
    CompareCounter(t, {lie, lie}, /*f=*/1);
    CompareCounter(t, {another, good, lie}, /*f=*/1);
}

GRADED_PROPERTY(MaskingCounter, HandlesRandomReplies, /*cases=*/40,
                "For any set of replies, masking_counter returns the highest "
                "counter that f + 1 distinct nodes have reached or exceeded.")
{
    std::vector<RegisterReply> replies(t.Between(1, 8));

    for (RegisterReply &reply : replies) {
        reply.from = ChooseNode(t);
        reply.at.counter = t.Choose(6) == 5 ? UINT64_MAX : t.Choose(5);
        reply.at.writer = static_cast<node_id>(t.Choose(3));
    }
    CompareCounter(t, WithConsistentDuplicates(replies),
                   static_cast<uint32_t>(t.Choose(4)));
}

GRADED_TEST(MaskingChoose, HandlesExtremeInputs,
            "f may have any value, so f + 1 may not fit in 32 bits. Values "
            "may be long and may contain arbitrary bytes.")
{
    const uint32_t max = UINT32_MAX;
    std::vector<uint8_t> big(100000, 0), other = big;
    uint32_t size;

    other.back() = 1;
    CompareChoice(t, {{1, {1, 1}, {}}, {2, {1, 1}, {}}}, max);
    CompareCounter(t, {{1, {1, 1}, {}}, {2, {1, 1}, {}}}, max);
    CompareChoice(t, {{1, {1, 1}, big}, {2, {1, 1}, other}}, /*f=*/1);
    CompareChoice(t, {{1, {1, 1}, big}, {2, {1, 1}, other}, {3, {1, 1}, big}},
                  /*f=*/1);
    CompareChoice(t, {{1, {1, max}, {0}}, {2, {1, max}, {0}}, {3, {1, 0}, {}}},
                  /*f=*/1);
    for (const uint32_t f : {max, max / 4 + 1, max / 2 + 1, 1u << 30})
        t.ExpectCode(DYN_EINVAL, StudentSize(t, max, f, &size),
                     Format("masking_size with N = 2^32 - 1 and f = {}", f));
    t.ExpectCode(DYN_OK, StudentSize(t, max, (1u << 30) - 1, &size),
                 "masking_size with N = 2^32 - 1 and f = 2^30 - 1");
    t.Expect(size == 3221225471u, "3221225471", std::to_string(size));
}

} // namespace
} // namespace judge
