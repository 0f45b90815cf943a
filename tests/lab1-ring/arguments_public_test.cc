// arguments_public_test.cc: public tests of invalid and extreme arguments.
#include "lab1-ring/student_nulls.h"
#include "lab1-ring/twin_fixture.h"

namespace judge
{
namespace
{

// A count whose size in bytes overflows to a small number. The count itself
// also becomes small if it is truncated to 32 bits.
constexpr uint64_t kOverflowingCount = uint64_t{1} << 62;

// Also accepts DYN_ENOMEM, from code that allocates before it checks the count.
void ExpectTooMany(Trial &t, int code, const std::string &of)
{
    if (code != DYN_ENOMEM)
        t.ExpectCode(DYN_ERANGE, code, of);
}

void CheckOpens(Trial &t, const std::vector<std::pair<ring_config, int>> &cases)
{
    for (const auto &[config, expected] : cases)
        t.ExpectCode(expected, StudentOpen(t, config),
                     Format("ring_open with strategy {}, T {}, Q {}",
                            config.strategy, config.tokens, config.partitions));
}

GRADED_TEST(RingOpen, ValidatesConfig,
            "ring_open rejects an unknown strategy and any out-of-range "
            "parameter that the strategy uses. It ignores parameters that "
            "the strategy does not use.")
{
    // Strategies 2 and 3 are tested in part B.
    CheckOpens(t, {{{RING_TOKENS, 1, 0, 1}, DYN_OK},
                   {{RING_TOKENS, RING_TOKENS_MAX, 0, 1}, DYN_OK},
                   {{RING_TOKENS, 1, UINT32_MAX, 1}, DYN_OK},
                   {{RING_TOKENS, 0, 8, 1}, DYN_EINVAL},
                   {{RING_TOKENS, RING_TOKENS_MAX + 1, 8, 1}, DYN_EINVAL},
                   {{static_cast<ring_strategy>(0), 4, 8, 1}, DYN_EINVAL},
                   {{static_cast<ring_strategy>(4), 4, 8, 1}, DYN_EINVAL}});
}

GRADED_TEST(
    RingJoin, RejectsInvalidWeightsAndDuplicates,
    "ring_join rejects a weight outside 1 .. RING_WEIGHT_MAX, a node that "
    "would have more than RING_TOKENS_MAX tokens, and a node that is already "
    "a member. A rejected join changes nothing.")
{
    Twin twin(t, Tokens(65)), light(t, Tokens(1));

    light.Join(5, /*weight=*/0);
    light.Join(5, RING_WEIGHT_MAX + 1);
    light.Join(5, RING_WEIGHT_MAX);
    twin.Join(5, /*weight=*/0);
    twin.Join(5, RING_WEIGHT_MAX + 1);
    twin.Join(5, UINT32_MAX);
    twin.Join(5, /*weight=*/1009); // 65,585 tokens
    twin.ring.ExpectMembers({});
    twin.Join(5, /*weight=*/2);
    twin.Join(5, /*weight=*/1);
    twin.JoinAt(5, {{1, 1}});
    twin.ring.ExpectMembers({5});
    // Exactly RING_TOKENS_MAX tokens are allowed. Use an existing member, so
    // that a slow implementation does not have to sort that many tokens.
    Twin full(t, Tokens(128));
    full.JoinAt(5, {{1, 1}});
    full.Join(5, RING_TOKENS_MAX / 128);
    full.Join(6, RING_TOKENS_MAX / 128 + 1);
}

GRADED_TEST(RingJoin, ValidatesTokenCount,
            "ring_join_at accepts 1 .. RING_TOKENS_MAX tokens, and only "
            "under strategies 1 and 2.")
{
    StudentRing one(t, Tokens(4));

    t.ExpectCode(DYN_EINVAL, one.JoinAt(1, {}, 0),
                 "ring_join_at with no tokens");
    t.ExpectCode(DYN_EINVAL, one.JoinAt(1, {}, RING_TOKENS_MAX + 1),
                 "ring_join_at with 65,537 tokens");
    t.ExpectCode(DYN_OK, one.JoinAt(1, {{1, 1}, {1, 1}}),
                 "ring_join_at with a duplicate position");
    t.ExpectCode(DYN_EEXIST, one.JoinAt(1, {}, RING_TOKENS_MAX),
                 "ring_join_at with an existing member and 65,536 tokens");
}

GRADED_TEST(BadInput, PartitionFunctionsValidateArguments,
            "Under strategies 2 and 3, ring_open rejects any out-of-range "
            "parameter that the strategy uses, and ignores unused "
            "parameters. The partition functions reject invalid arguments.")
{
    const ring_strategy two = RING_TOKENS_PARTITIONS, three = RING_PARTITIONS;

    CheckOpens(t, {{{two, 4, 8, 1}, DYN_OK},
                   {{two, 0, 8, 1}, DYN_EINVAL},
                   {{two, 4, 0, 1}, DYN_EINVAL},
                   {{two, RING_TOKENS_MAX, RING_PARTITIONS_MAX, 1}, DYN_OK},
                   {{two, RING_TOKENS_MAX + 1, 8, 1}, DYN_EINVAL},
                   {{two, 4, RING_PARTITIONS_MAX + 1, 1}, DYN_EINVAL},
                   {{three, 0, 1, 1}, DYN_OK},
                   {{three, UINT32_MAX, RING_PARTITIONS_MAX, 1}, DYN_OK},
                   {{three, 4, 0, 1}, DYN_EINVAL},
                   {{three, 4, RING_PARTITIONS_MAX + 1, 1}, DYN_EINVAL}});
    // Strategy 2 has the same limit on tokens as strategy 1.
    Twin full(t, {two, 128, 8, 1});
    full.JoinAt(5, {{1, 1}});
    full.Join(5, RING_TOKENS_MAX / 128);
    full.Join(6, RING_TOKENS_MAX / 128 + 1);
    ExpectNullsRefused(t, /*partition_functions=*/true);
    Twin tokens(t, Tokens(4)), table(t, Partitions(8));
    uint32_t out;
    tokens.Join(1, /*weight=*/1);
    table.Join(1, /*weight=*/1);
    t.ExpectCode(DYN_EINVAL, tokens.ring.Partition({1, 1}, &out),
                 "ring_partition under strategy 1");
    t.ExpectCode(DYN_EINVAL, tokens.ring.Owner(0, &out),
                 "ring_owner under strategy 1");
    for (Twin *twin : {&full, &table})
        t.ExpectCode(DYN_EINVAL, twin->ring.Owner(8, &out),
                     "ring_owner with partition 8 and Q = 8");
    for (Twin *twin : {&tokens, &full})
        t.ExpectCode(DYN_EINVAL, twin->ring.Encode(1000).code,
                     "ring_encode under strategy 1 or 2");
}

GRADED_TEST(Strategy3, IgnoresTokenCount,
            "Strategy 3 ignores T, so T may have any value and does not "
            "limit weights. Nodes cannot join with explicit tokens.")
{
    for (const uint32_t tokens : {0u, RING_TOKENS_MAX, UINT32_MAX}) {
        Twin twin(t, {RING_PARTITIONS, tokens, 4096, 1});

        twin.Join(5, /*weight=*/0);
        twin.Join(5, RING_WEIGHT_MAX + 1);
        twin.Join(5, RING_WEIGHT_MAX);
        twin.Join(6, /*weight=*/2);
        t.ExpectCode(DYN_EINVAL, twin.ring.JoinAt(7, {{1, 1}}),
                     "ring_join_at under strategy 3");
        twin.ring.ExpectMembers({5, 6});
    }
}

GRADED_TEST(Shares, RejectsInvalidArguments,
            "ring_shares requires n >= 1, at least n members, and enough "
            "capacity for all members.")
{
    StudentRing ring(t, Tokens(2));
    std::vector<double> shares;

    t.ExpectCode(DYN_EINVAL, ring.Shares(/*n=*/0, /*capacity=*/2, &shares),
                 "ring_shares with n = 0 and no members");
    t.ExpectCode(DYN_ERANGE, ring.Shares(/*n=*/1, /*capacity=*/2, &shares),
                 "ring_shares with n = 1 and no members");
    ring.Join(1, /*weight=*/1);
    ring.Join(2, /*weight=*/1);
    for (const size_t capacity : {0, 2})
        t.ExpectCode(DYN_EINVAL, ring.Shares(/*n=*/0, capacity, &shares),
                     "ring_shares with n = 0");
    t.ExpectCode(DYN_ERANGE, ring.Shares(/*n=*/3, /*capacity=*/3, &shares),
                 "ring_shares with n = 3 and 2 members");
    ExpectTooMany(t,
                  ring.Shares(kOverflowingCount + 1, /*capacity=*/2, &shares),
                  "ring_shares with n = 2^62 + 1 and 2 members");
    t.ExpectCode(DYN_ERANGE, ring.Shares(/*n=*/1, /*capacity=*/1, &shares),
                 "ring_shares with 2 members and capacity 1");
    t.ExpectCode(DYN_OK, ring.Shares(/*n=*/2, /*capacity=*/2, &shares),
                 "ring_shares with 2 members and capacity 2");
}

GRADED_TEST(MovedKeys, RequiresNMembersInBothRings,
            "ring_moved requires n >= 1 and at least n members in both "
            "rings, even if there are no keys.")
{
    StudentRing none(t, Tokens(2)), one(t, Tokens(2)), two(t, Tokens(2));
    struct ring_moved seen;

    for (StudentRing *ring : {&one, &two})
        t.ExpectCode(DYN_OK, ring->Join(1, /*weight=*/1), "ring_join");
    t.ExpectCode(DYN_OK, two.Join(2, /*weight=*/1), "ring_join");
    for (const std::vector<Position> &keys :
         {std::vector<Position>{{1, 1}}, std::vector<Position>{}}) {
        t.ExpectCode(DYN_EINVAL, none.Moved(one, /*n=*/0, keys, &seen),
                     "ring_moved with n = 0");
        t.ExpectCode(DYN_ERANGE, none.Moved(one, /*n=*/1, keys, &seen),
                     "ring_moved with n = 1, 0 members before and 1 after");
        t.ExpectCode(DYN_ERANGE, one.Moved(none, /*n=*/1, keys, &seen),
                     "ring_moved with n = 1, 1 member before and 0 after");
        t.ExpectCode(DYN_ERANGE, two.Moved(one, /*n=*/2, keys, &seen),
                     "ring_moved with n = 2, 2 members before and 1 after");
        ExpectTooMany(t, two.Moved(two, kOverflowingCount + 1, keys, &seen),
                      "ring_moved with n = 2^62 + 1 and 2 members");
        t.ExpectCode(DYN_OK, two.Moved(one, /*n=*/1, keys, &seen),
                     "ring_moved with n = 1, 2 members before and 1 after");
    }
    t.Expect(seen.keys == 0 && seen.copies == 0,
             "0 keys, 0 copies for an empty list of keys",
             Format("{} keys, {} copies", seen.keys, seen.copies));
}

GRADED_TEST(BadInput, HandlesNullAndExtremeArguments,
            "Functions reject NULL pointers and impossible list lengths, and "
            "accept any node ID and any `skip`.")
{
    Twin twin(t, Tokens(2));
    Nodes list;

    ExpectNullsRefused(t, /*partition_functions=*/false);
    twin.Join(0, /*weight=*/1);
    twin.Join(UINT32_MAX, /*weight=*/1);
    t.ExpectCode(DYN_EINVAL, twin.ring.PreferenceList({}, /*n=*/0, &list),
                 "ring_preference_list with n = 0");
    ExpectTooMany(t, twin.ring.PreferenceList({}, kOverflowingCount + 1, &list),
                  "ring_preference_list with n = 2^62 + 1");
    list = twin.ring.PreferenceList({}, /*n=*/2);
    t.Expect(Missing(twin.model.Members(), list).empty(), "both members",
             Show(list));
    for (const uint64_t skip : {kOverflowingCount + 1, UINT64_MAX}) {
        t.ExpectCode(DYN_OK,
                     twin.ring.Successors({}, skip, /*capacity=*/2, &list),
                     "ring_successors");
        t.Expect(list.empty(), "no nodes", Show(list));
    }
}

} // namespace
} // namespace judge
