// strategies_public_test.cc: public tests of part B (strategies 2 and 3, and
// the encoded partition table).
#include "lab1-ring/twin_fixture.h"

namespace judge
{
namespace
{

GRADED_PROPERTY(RingPartition, MapsPositionsToEqualRanges, 40,
                "A position's partition is floor(h * Q / 2^32), where h is "
                "the top 32 bits of the position.")
{
    ring_config config = ChooseConfig(
        t, t.Choose(2) == 0 ? RING_TOKENS_PARTITIONS : RING_PARTITIONS);
    uint32_t seen;

    // Choose this case rarely, because a large table is slow to build.
    if (t.Choose(6) == 0)
        config.partitions = static_cast<uint32_t>(t.Between(1000, 70000));
    StudentRing ring(t, config);
    const RingModel model(config);
    std::vector<Position> positions = ChooseBoundaries(t, model, /*count=*/5);
    positions.push_back({UINT64_MAX, 0});
    for (const Position &at : positions) {
        const uint32_t expected = model.PartitionOf(at);

        t.ExpectCode(DYN_OK, ring.Partition(at, &seen), "ring_partition");
        t.Expect(seen == expected, Format("partition {}", expected),
                 Format("partition {}", seen));
    }
}

GRADED_TEST(RingPartition, HandlesEmptyAndSmallRings,
            "Strategies 2 and 3 handle an empty ring, too few members and a "
            "node that leaves twice in the same way as strategy 1.")
{
    for (const ring_config &config :
         {ring_config{RING_TOKENS_PARTITIONS, 4, 8, 1}, Partitions(8)}) {
        CheckLeaves(t, config);
        CheckEmpty(t, config);
        CheckLengths(t, config);
        node_id node;
        t.ExpectCode(DYN_ERANGE, StudentRing(t, config).Owner(0, &node),
                     "ring_owner on an empty ring");
    }
}

// Attributes a later failure to the stub of ring_partition, if the student has
// not started part B. The test still passes if the walks are correct.
void NoteMissingPartitions(Trial &t, Twin &twin)
{
    if (!IsStrategyImplemented(twin))
        t.SawUnimplemented({"ring_partition"});
}

GRADED_TEST(Strategy2, WalksFromTheEndOfThePartition,
            "Under strategy 2, a walk starts at the first token at or after "
            "the end of the position's partition.")
{
    // The four partitions start at 0x00.., 0x40.., 0x80.. and 0xc0..,
    // respectively.
    Twin twin(t, {RING_TOKENS_PARTITIONS, 1, 4, 1});
    const uint64_t quarter = uint64_t{1} << 62;

    NoteMissingPartitions(t, twin);
    twin.JoinAt(1, {{quarter / 2, 0}});         // inside partition 0
    twin.JoinAt(2, {{quarter, 0}});             // at the start of partition 1
    twin.JoinAt(3, {{2 * quarter + 1, 0}});     // inside partition 2
    twin.JoinAt(4, {{UINT64_MAX, UINT64_MAX}}); // last position in partition 3
    twin.CompareWalksExactly({{0, 0},
                              {quarter / 2, 0},
                              {quarter - 1, UINT64_MAX},
                              {quarter, 0},
                              {2 * quarter, 0},
                              {3 * quarter, 0},
                              {UINT64_MAX, UINT64_MAX}},
                             /*n=*/4);
}

GRADED_PROPERTY(Strategy2, PlacesWholePartitions, 25,
                "Under strategy 2, all positions in a partition have the "
                "same walk, and that walk depends only on the tokens.")
{
    ring_config config = ChooseConfig(t, RING_TOKENS_PARTITIONS);
    const bool exact = t.Choose(2) == 0; // no boundary needs rounding

    if (exact)
        config.partitions = 1u << t.Choose(6);
    Twin twin(t, config);
    NoteMissingPartitions(t, twin);
    JoinSome(t, twin, /*min=*/1, /*max=*/8, /*max_weight=*/3);
    twin.JoinAt(1000, ChooseTokens(t, twin.model, Ties::Avoid));
    const size_t n = t.Between(1, twin.model.Size());
    twin.CompareWalks(ChooseBoundaries(t, twin.model, /*count=*/6), n);
    if (!exact)
        return;
    const Nodes owners = twin.ring.Owners();
    for (uint32_t p = 0; p < owners.size(); p++) {
        const Position start = twin.model.PartitionStart(p);
        const node_id expected = twin.model.Walk(start, 1)[0];

        if (owners[p] != expected)
            t.Fail(Format("node {} owns partition {}: {}", expected, p,
                          twin.model.ExplainWalk(start, {})),
                   Format("node {}", owners[p]));
    }
}

GRADED_PROPERTY(Strategy3, GivesEveryNodeItsShareOfPartitions, 30,
                "Under strategy 3, each member owns its share of the "
                "partitions, Q * weight / sum of weights (section 6.2).")
{
    const bool equal = t.Choose(3) < 2;

    RunTableHistory(t, equal ? 1 : 4, [&](const TableChange &change) {
        CheckQuotas(t, change.model, change.after, equal ? 0 : 1);
    });
}

void CheckMoves(Trial &t, const TableChange &change)
{
    const auto &[model, node, before, after] = change;
    const std::map<node_id, uint64_t> owned = Count(after);
    const size_t members = std::max(Count(before).size(), model.Size());
    size_t moved = 0;

    // Otherwise a ring that never moves a partition would pass.
    for (const node_id member : model.Members())
        t.Expect(owned.contains(member), "every member owns a partition",
                 Format("node {} owns none", member));
    for (size_t p = 0; p < before.size() && p < after.size(); p++)
        moved += before[p] != after[p] && before[p] != node && after[p] != node;
    if (moved > members)
        t.Fail(
            Format(
                "at most {} partitions move between nodes other than node {}",
                members, node),
            Format("{} moved: {} before, {} after", moved, Show(before),
                   Show(after)));
}

// Every partition that changes owner has to be copied over the network.
GRADED_PROPERTY(Strategy3, LimitsPartitionMovement, 45,
                "In a ring of S members, a join or leave moves at most S "
                "partitions between the other members (section 6.2).")
{
    RunTableHistory(t, t.Choose(2) == 0 ? 1 : 4,
                    [&](const TableChange &change) { CheckMoves(t, change); });
}

void ExpectSpread(Trial &t, Twin &twin)
{
    const Nodes owners = twin.ring.Owners();
    std::map<node_id, Nodes> seconds; // by owner

    for (uint32_t p = 0; p < owners.size(); p++)
        seconds[owners[p]].push_back(
            twin.model.Walk(twin.model.PartitionStart(p), 2, owners).back());
    for (const auto &[owner, nodes] : seconds)
        for (const auto &[second, count] : Count(nodes))
            t.Expect(2 * count <= nodes.size(),
                     Format("no node takes over more than half of the {} "
                            "partitions of node {}",
                            nodes.size(), owner),
                     Format("node {} comes second in the walks of {}", second,
                            count));
}

// If every partition of a node were followed by a partition of the same
// neighbour, that neighbour would have to take over the entire load when the
// node fails.
GRADED_TEST(Strategy3, SpreadsFailoverLoad,
            "No member comes second in the walks of more than half of another "
            "member's partitions.")
{
    for (const uint64_t seed : {1, 2}) {
        Twin twin(t, Partitions(1000, seed));

        for (node_id node = 0; node < 10; node++)
            twin.Join(node, /*weight=*/1);
        ExpectSpread(t, twin);
        twin.Join(10, /*weight=*/1);
        twin.Join(11, /*weight=*/1);
        twin.Leave(3);
        twin.Leave(7);
        ExpectSpread(t, twin);
    }
}

GRADED_TEST(Strategy3, RejectsMoreNodesThanPartitions,
            "ring_join returns DYN_ERANGE if any member's share would fall "
            "below one partition.")
{
    Twin twin(t, Partitions(3));

    for (node_id node = 1; node <= 4; node++)
        twin.Join(node, /*weight=*/1);
    twin.ring.ExpectMembers({1, 2, 3});
    CheckQuotas(t, twin.model, twin.ring.Owners());
    // Mix light and heavy nodes. A join can make either the new node's share or
    // an existing member's share too small.
    Twin heavy(t, Partitions(8));
    heavy.Join(1, /*weight=*/1);
    heavy.Join(3, /*weight=*/8);
    heavy.Join(2, /*weight=*/7);
    heavy.Join(3, /*weight=*/1);
    heavy.ring.ExpectMembers({1, 2});
    // A rejected join leaves the table unchanged, and a leave makes room again.
    const Nodes before = heavy.ring.Owners();
    heavy.Join(0, /*weight=*/2);
    const Nodes after = heavy.ring.Owners();
    t.Expect(after == before, "the same owners as before: " + Show(before),
             Show(after));
    heavy.Leave(1);
    heavy.Join(3, /*weight=*/49);
}

GRADED_PROPERTY(Strategy3, WalksPartitionOwnersInOrder, 20,
                "Under strategy 3, a walk visits the owner of the position's "
                "partition, then the owners of the following partitions.")
{
    Twin twin(t, ChooseConfig(t, RING_PARTITIONS));

    JoinSome(t, twin, /*min=*/1, /*max=*/8, /*max_weight=*/2);
    if (twin.model.Size() == 0)
        return;
    const size_t n = t.Between(1, twin.model.Size());
    twin.CompareWalks(ChooseBoundaries(t, twin.model, /*count=*/6), n);
    const Position at = AvoidTokens(twin.model, ChoosePosition(t));
    twin.CompareSuccessors(at, /*skip=*/1, /*capacity=*/20);
}

GRADED_PROPERTY(Table, MatchesWireFormat, 25,
                "ring_encode produces the format specified in ring.h, so "
                "that any node can decode it.")
{
    Twin twin(t, ChooseConfig(t, RING_PARTITIONS));

    // Use weights that need two bytes too, and rings that are empty again.
    JoinSome(t, twin, /*min=*/0, /*max=*/8, t.Choose(3) < 2 ? 3 : 1000);
    if (t.Choose(3) == 2)
        for (const node_id node : twin.model.Members())
            if (t.Choose(4) > 0)
                twin.Leave(node);
    const std::string expected = twin.model.Encoding(twin.Table());
    CompareEncodings(t, twin.model, expected, twin.ring.Encode());
}

GRADED_TEST(Table, ReportsRequiredBufferSize,
            "If the buffer is too small, ring_encode reports the required "
            "length.")
{
    StudentRing ring(t, Partitions(5));

    ring.Join(1, /*weight=*/1);
    ring.Join(2, /*weight=*/1);
    const uint64_t expected = 20 + 2 * 8 + 5 * 4 + 16;
    for (const uint64_t capacity :
         {uint64_t{0}, expected - 1, expected, expected + 1}) {
        const Encoded seen = ring.Encode(capacity);

        t.ExpectCode(capacity < expected ? DYN_ERANGE : DYN_OK, seen.code,
                     Format("ring_encode of a {}-byte table with capacity {}",
                            expected, capacity));
        t.Expect(seen.length == expected, Format("*length is {}", expected),
                 Format("*length is {}", seen.length));
    }
    StudentRing empty(t, Partitions(5));
    t.ExpectCode(DYN_OK, empty.Encode(36).code,
                 "ring_encode of a ring with no members with capacity 36");
}

GRADED_PROPERTY(
    Table, RoundTrips, 25,
    "Decoding the output of ring_encode creates a ring with the "
    "same members, owners and walks, which reacts to a join in the same way.")
{
    Twin twin(t, ChooseConfig(t, RING_PARTITIONS));

    JoinSome(t, twin, /*min=*/0, /*max=*/8, /*max_weight=*/3);
    if (twin.model.Size() > 0 && t.Choose(2) == 1)
        twin.Leave(twin.model.Members()[0]);
    const std::string bytes = twin.ring.Encode();
    StudentRing copy(t, bytes);
    copy.ExpectMembers(twin.model.Members());
    CompareEncodings(t, twin.model, bytes, copy.Encode());
    if (twin.model.Size() == 0)
        return;
    const Nodes owners = twin.ring.Owners(), copied = copy.Owners();
    t.Expect(owners == copied, Show(owners), Show(copied));
    const Position at = AvoidTokens(twin.model, ChoosePosition(t));
    const Nodes expected = twin.model.Walk(at, owners);
    const Nodes seen = copy.PreferenceList(at, expected.size());
    t.Expect(seen == expected, Show(expected), Show(seen));
    twin.Join(1000, /*weight=*/1);
    copy.Join(1000, /*weight=*/1);
    const Nodes original = twin.ring.Owners(), decoded = copy.Owners();
    t.Expect(decoded == original,
             Show(original) + " in both rings, because a join may depend only "
                              "on the encoded state",
             Show(decoded) + " in the decoded ring");
}

} // namespace
} // namespace judge
