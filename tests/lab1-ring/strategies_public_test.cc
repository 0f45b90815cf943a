// strategies_public_test.cc: public tests of part B (strategies 2 and 3, and
// the encoded partition table).
#include "lab1-ring/student_nulls.h"
#include "lab1-ring/table_history_model.h"

namespace judge
{
namespace
{

GRADED_PROPERTY(RingPartition, IsTheShareOfTheTopmost32Bits, 40,
                "A position's partition is floor(h * Q / 2^32), where h is "
                "the top 32 bits of the position.")
{
    ring_config config = ChooseConfig(
        t, t.Choose(2) == 0 ? RING_TOKENS_PARTITIONS : RING_PARTITIONS);
    uint32_t seen;

    // Choose this case rarely, because a large table is slow to build.
    if (t.Choose(6) == 0)
        config.partitions =
            RING_PARTITIONS_MAX - static_cast<uint32_t>(t.Choose(1000));
    StudentRing ring(t, config);
    const RingModel model(config);
    for (const Position &at : ChooseBoundaries(t, model, 5)) {
        const uint32_t expected = model.PartitionOf(at);

        t.ExpectCode(DYN_OK, ring.Partition(at, &seen), "ring_partition");
        t.Expect(seen == expected, "partition " + std::to_string(expected),
                 "partition " + std::to_string(seen));
    }
}

GRADED_TEST(BadInput, IsRefusedUnderStrategies2And3,
            "Under strategies 2 and 3, ring_open rejects any out-of-range "
            "parameter that the strategy uses, and ignores unused "
            "parameters. The partition functions reject NULL pointers.")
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
    full.Join(5, RING_TOKENS_MAX / 128 + 1);
    ExpectNullsRefused(t, true);
}

GRADED_TEST(RingPartition, ExistsOnlyUnderStrategies2And3,
            "Strategy 1 has no partitions, and strategies 2 and 3 have Q "
            "partitions. The error checks from part A apply under every "
            "strategy.")
{
    for (const ring_config &config :
         {ring_config{RING_TOKENS_PARTITIONS, 4, 8, 1}, Partitions(8)}) {
        CheckLeaves(t, config);
        CheckEmpty(t, config);
        CheckLengths(t, config);
    }
    StudentRing one(t, Tokens(4)),
        two(t, ring_config{RING_TOKENS_PARTITIONS, 4, 8, 1}),
        three(t, Partitions(8));
    uint32_t partition;
    node_id node;

    t.ExpectCode(DYN_EINVAL, one.Owner(0, &node),
                 "ring_owner on an empty ring under strategy 1");
    one.Join(1, 1);
    t.ExpectCode(DYN_EINVAL, one.Partition({1, 1}, &partition),
                 "ring_partition under strategy 1");
    t.ExpectCode(DYN_EINVAL, one.Owner(0, &node),
                 "ring_owner under strategy 1");
    for (StudentRing *ring : {&two, &three}) {
        t.ExpectCode(DYN_ERANGE, ring->Owner(0, &node),
                     "ring_owner on an empty ring");
        t.ExpectCode(DYN_EINVAL, ring->Owner(8, &node),
                     "ring_owner with partition 8 and Q = 8");
        ring->Join(1, 1);
        t.ExpectCode(DYN_OK, ring->Owner(7, &node),
                     "ring_owner with partition 7 and Q = 8");
        t.ExpectCode(DYN_EINVAL, ring->Owner(8, &node),
                     "ring_owner with partition 8 and Q = 8");
    }
}

GRADED_TEST(Strategy2, WalksFromTheEndOfThePartition,
            "Under strategy 2, a walk starts at the first token at or after "
            "the end of the position's partition.")
{
    // The four partitions start at 0x00.., 0x40.., 0x80.. and 0xc0..,
    // respectively.
    Twin twin(t, {RING_TOKENS_PARTITIONS, 1, 4, 1});
    const uint64_t quarter = uint64_t{1} << 62;

    twin.JoinAt(1, {{quarter / 2, 0}});         // inside partition 0
    twin.JoinAt(2, {{quarter, 0}});             // at the start of partition 1
    twin.JoinAt(3, {{2 * quarter + 1, 0}});     // inside partition 2
    twin.JoinAt(4, {{UINT64_MAX, UINT64_MAX}}); // last position in partition 3
    twin.CompareWalks({{0, 0},
                       {quarter / 2, 0},
                       {quarter - 1, UINT64_MAX},
                       {quarter, 0},
                       {2 * quarter, 0},
                       {3 * quarter, 0},
                       {UINT64_MAX, UINT64_MAX}},
                      4);
    // With three partitions, the second partition starts at the smallest
    // position whose top 32 bits h satisfy 3 * h >= 2^32, which is h =
    // 0x55555556.
    Twin thirds(t, {RING_TOKENS_PARTITIONS, 1, 3, 1});
    const uint64_t begin = uint64_t{0x55555556} << 32;

    thirds.JoinAt(1, {{begin - (uint64_t{1} << 32), 0}});
    thirds.JoinAt(2, {{begin, 0}});
    thirds.JoinAt(3, {{begin + (uint64_t{1} << 32), 0}});
    thirds.CompareWalks({{0, 0}, {begin - 1, 7}, {begin, 0}}, 3);
}

GRADED_PROPERTY(Strategy2, PlacesWholePartitions, 25,
                "Under strategy 2, all positions in a partition have the "
                "same walk, and that walk depends only on the tokens.")
{
    Twin twin(t, ChooseConfig(t, RING_TOKENS_PARTITIONS));

    JoinSome(t, twin, 1, 8, 3);
    twin.JoinAt(1000, ChooseTokens(t, twin.model, Ties::Avoid));
    twin.CompareWalks(ChooseBoundaries(t, twin.model, 6),
                      t.Between(1, twin.model.Size()));
    const Nodes owners = twin.ring.Owners();
    for (uint32_t p = 0; p < owners.size(); p++) {
        const Position start = twin.model.PartitionStart(p);
        const node_id expected = twin.model.Walk(start, 1)[0];

        if (owners[p] != expected)
            t.Fail("node " + std::to_string(expected) + " owns partition " +
                       std::to_string(p) + ": " +
                       twin.model.ExplainWalk(start, {}),
                   "node " + std::to_string(owners[p]));
    }
}

GRADED_PROPERTY(Strategy3, GivesEveryNodeItsShareOfPartitions, 30,
                "Under strategy 3, each of S members of equal weight owns "
                "Q/S partitions, rounded up or down (section 6.2).")
{
    RunEqualHistory(t,
                    [&](const RingModel &model, const Nodes &,
                        const Nodes &after) { CheckQuotas(t, model, after); });
}

// Other tests check the quotas. If a table violates them, this check accepts
// the partition counts that the ring chose, so that one mistake does not cost
// points twice.
void CheckMoves(Trial &t, const RingModel &model, const Nodes &before,
                const Nodes &after)
{
    std::map<node_id, uint64_t> had = Count(before), has = Count(after);
    uint64_t moved = 0, fewest = 0;

    // Otherwise a ring that never moves a partition would pass.
    for (const node_id node : model.Members())
        t.Expect(has[node] > 0, "every member owns a partition",
                 "node " + std::to_string(node) + " owns none");
    if (before.empty() || after.empty())
        return;
    for (size_t p = 0; p < after.size(); p++)
        moved += before[p] != after[p];
    if (model.MeetsQuotas(after))
        fewest = model.FewestMoves(had);
    else
        for (const auto &[node, count] : has)
            fewest += count - std::min(count, had[node]);
    if (moved > fewest)
        t.Fail("at most " + std::to_string(fewest) + " of " +
                   std::to_string(after.size()) + " partitions change owner",
               std::to_string(moved) + " changed: " + Show(before) +
                   " before, " + Show(after) + " after");
}

// Every partition that changes owner has to be copied over the network.
GRADED_PROPERTY(Strategy3, MovesAsFewPartitionsAsItCan, 45,
                "A join or leave reassigns only as many partitions as are "
                "needed to give every member its share (section 6.2).")
{
    const auto run = t.Choose(3) == 0 ? RunEqualHistory : RunWeightedHistory;

    run(t, [&](const RingModel &model, const Nodes &before,
               const Nodes &after) { CheckMoves(t, model, before, after); });
}

GRADED_TEST(Strategy3, RefusesMoreNodesThanPartitions,
            "ring_join returns DYN_ERANGE if any member's share would fall "
            "below one partition.")
{
    Twin twin(t, Partitions(3));

    for (node_id node = 1; node <= 4; node++)
        twin.Join(node, 1);
    twin.Join(2, 1); // DYN_EEXIST takes precedence over DYN_ERANGE
    twin.ring.ExpectMembers({1, 2, 3});
    CheckQuotas(t, twin.model, twin.ring.Owners());
    // Mix light and heavy nodes. A join can make either the new node's share or
    // an existing member's share too small.
    Twin heavy(t, Partitions(8));
    heavy.Join(1, 1);
    heavy.Join(3, 8);
    heavy.Join(2, 7);
    heavy.Join(3, 1);
    heavy.ring.ExpectMembers({1, 2});
    // A rejected join leaves the table unchanged, and a leave makes room again.
    const Nodes before = heavy.ring.Owners();
    heavy.Join(0, 2);
    const Nodes after = heavy.ring.Owners();
    t.Expect(after == before, "the same owners as before: " + Show(before),
             Show(after));
    heavy.Leave(1);
    heavy.Join(3, 49);
}

GRADED_TEST(Strategy3, HasNoTokens,
            "Strategy 3 ignores T, so T may have any value and does not "
            "limit weights. Nodes cannot join with explicit tokens.")
{
    for (const uint32_t tokens : {0u, RING_TOKENS_MAX, UINT32_MAX}) {
        Twin twin(t, {RING_PARTITIONS, tokens, 4096, 1});

        twin.Join(5, 0);
        twin.Join(5, RING_WEIGHT_MAX + 1);
        twin.Join(5, RING_WEIGHT_MAX);
        twin.Join(6, 2);
        t.ExpectCode(DYN_EINVAL, twin.ring.JoinAt(7, {{1, 1}}),
                     "ring_join_at under strategy 3");
        t.ExpectCode(DYN_EINVAL, twin.ring.JoinAt(6, {{1, 1}}),
                     "ring_join_at with an existing member under strategy 3");
        twin.ring.ExpectMembers({5, 6});
    }
}

GRADED_PROPERTY(Strategy3, WalksTheOwnersOfThePartitions, 20,
                "Under strategy 3, a walk visits the owner of the position's "
                "partition, then the owners of the following partitions.")
{
    Twin twin(t, ChooseConfig(t, RING_PARTITIONS));
    Nodes seen;

    JoinSome(t, twin, 1, 8, 2);
    if (twin.model.Size() == 0)
        return;
    twin.CompareWalks(ChooseBoundaries(t, twin.model, 6),
                      t.Between(1, twin.model.Size()));
    const Position at = ChoosePosition(t);
    Nodes expected = twin.model.Walk(at, twin.ring.Owners());
    expected.erase(expected.begin());
    t.ExpectCode(DYN_OK, twin.ring.Successors(at, 1, 20, &seen),
                 "ring_successors");
    t.Expect(seen == expected, Show(expected), Show(seen));
}

GRADED_PROPERTY(Table, IsEncodedAsTheContractSays, 25,
                "ring_encode produces the format specified in ring.h, so "
                "that any node can decode it.")
{
    Twin twin(t, ChooseConfig(t, RING_PARTITIONS));

    // Use weights that need two bytes too, and rings that are empty again.
    JoinSome(t, twin, 0, 8, t.Choose(3) < 2 ? 3 : RING_WEIGHT_MAX);
    if (t.Choose(3) == 2)
        for (const node_id node : twin.model.Members())
            if (t.Choose(4) > 0)
                twin.Leave(node);
    const Nodes owners = twin.model.Size() > 0 ? twin.ring.Owners() : Nodes{};
    const std::string expected = twin.model.Encoding(owners);
    CompareEncodings(t, twin.model, expected, twin.ring.Encode());
}

GRADED_TEST(Table, SaysHowMuchRoomItNeeds,
            "If the buffer is too small, ring_encode reports the required "
            "length and writes nothing to the buffer.")
{
    StudentRing ring(t, Partitions(5)), one(t, Tokens(2)),
        two(t, ring_config{RING_TOKENS_PARTITIONS, 2, 5, 1});

    ring.Join(1, 1);
    ring.Join(2, 1);
    const uint64_t expected = 20 + 2 * 8 + 5 * 4 + 16;
    for (const uint64_t capacity :
         {uint64_t{0}, expected - 1, expected, expected + 1}) {
        const Encoded seen = ring.Encode(capacity);

        t.ExpectCode(capacity < expected ? DYN_ERANGE : DYN_OK, seen.code,
                     "ring_encode of a " + std::to_string(expected) +
                         "-byte table with capacity " +
                         std::to_string(capacity));
        t.Expect(seen.length == expected,
                 "*length is " + std::to_string(expected),
                 "*length is " + std::to_string(seen.length));
        t.Expect(capacity >= expected || ring.OnlyResults(),
                 "nothing is written to bytes[] if the encoding does not fit",
                 "bytes[] was modified");
    }
    StudentRing empty(t, Partitions(5));
    t.ExpectCode(DYN_OK, empty.Encode(36).code,
                 "ring_encode of a ring with no members with capacity 36");
    for (const uint64_t capacity : {0, 1000})
        t.ExpectCode(DYN_EINVAL, one.Encode(capacity).code,
                     "ring_encode under strategy 1");
    t.ExpectCode(DYN_EINVAL, two.Encode(1000).code,
                 "ring_encode under strategy 2");
}

GRADED_PROPERTY(Table, DecodesToTheRingThatWasEncoded, 25,
                "Decoding the output of ring_encode creates a ring with the "
                "same members, owners, walks and encoding.")
{
    Twin twin(t, ChooseConfig(t, RING_PARTITIONS));

    JoinSome(t, twin, 0, 8, 3);
    const std::string bytes = twin.ring.Encode();
    StudentRing copy(t, bytes);
    copy.ExpectMembers(twin.model.Members());
    CompareEncodings(t, twin.model, bytes, copy.Encode());
    if (twin.model.Size() == 0)
        return;
    const Nodes owners = twin.ring.Owners(), copied = copy.Owners();
    t.Expect(owners == copied, Show(owners), Show(copied));
    const Position at = ChoosePosition(t);
    const Nodes expected = twin.model.Walk(at, owners);
    const Nodes seen = copy.PreferenceList(at, expected.size());
    t.Expect(seen == expected, Show(expected), Show(seen));
}

// A node that rejects a new table keeps using the old table, so a failed call
// must not overwrite its output arguments.
GRADED_TEST(Results, OfPartitionsAreAllThatIsWritten,
            "The partition functions write nothing except their results, and "
            "nothing at all if they fail.")
{
    StudentRing one(t, Tokens(2)), three(t, Partitions(5));
    uint32_t partition;
    node_id node;
    bool only;

    for (StudentRing *ring : {&one, &three})
        for (const node_id member : {1, 2})
            t.ExpectCode(DYN_OK, ring->Join(member, 1), "ring_join");
    three.Encode(1000);
    ExpectRestUntouched(t, three.OnlyResults(), "ring_encode");
    for (const ring_config &config :
         {ring_config{RING_TOKENS_PARTITIONS, 4, 0, 1}, Partitions(0)}) {
        StudentOpen(t, config, &only);
        ExpectNoResult(t, only, "ring_open with an invalid configuration");
    }
    one.Partition({1, 1}, &partition);
    ExpectNoResult(t, one.OnlyResults(), "ring_partition under strategy 1");
    one.Owner(0, &node);
    ExpectNoResult(t, one.OnlyResults(), "ring_owner under strategy 1");
    three.Owner(5, &node);
    ExpectNoResult(t, three.OnlyResults(),
                   "ring_owner with partition 5 and Q = 5");
    one.Encode(1000);
    ExpectNoResult(t, one.OnlyResults(), "ring_encode under strategy 1");
    three.Encode(30);
    ExpectNoResult(t, three.OnlyResults(),
                   "ring_encode with a buffer that is too small");
    // Try one input that a decoder can reject immediately, and another whose
    // defect appears only at the end.
    std::string bytes = three.Encode();
    StudentDecode(t, bytes.substr(0, bytes.size() - 1), "truncated", &only);
    ExpectNoResult(t, only, "ring_decode of corrupt input");
    bytes.resize(bytes.size() - 16);
    bytes.back() = 9;
    StudentDecode(t, Sealed(bytes), "the last owner is not a member", &only);
    ExpectNoResult(t, only, "ring_decode of corrupt input");
}

} // namespace
} // namespace judge
