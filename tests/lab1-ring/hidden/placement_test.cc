// placement_test.cc: hidden tests of key placement under strategy 1
// (part A) and strategies 2 and 3 (part B).
#include "judge/api/step_mix.h"
#include "lab1-ring/twin_fixture.h"

#include <algorithm>

namespace judge
{
namespace
{

// Two nodes that apply the same joins in different orders must compute the same
// placement.
GRADED_PROPERTY(Placement, IsIndependentOfJoinOrder, 20,
                "Under strategy 1, placement depends only on the current "
                "members, not on the order of joins and leaves.")
{
    const ring_config config = ChooseConfig(t, RING_TOKENS);
    StudentRing one(t, config), two(t, config);
    std::vector<node_id> nodes;

    for (node_id node = 0; node < 8; node++)
        if (t.Choose(2) == 1)
            nodes.push_back(node);
    if (nodes.size() <= 1)
        return;
    for (const node_id node : nodes)
        t.ExpectCode(DYN_OK, one.Join(node, /*weight=*/1), "ring_join");
    // Build the second ring in a different order, with an extra node that joins
    // and then leaves.
    for (size_t i = nodes.size(); i > 1; i--)
        std::swap(nodes[i - 1], nodes[t.Choose(i)]);
    const size_t extra_join_at = t.Choose(nodes.size());
    for (size_t i = 0; i < nodes.size(); i++) {
        if (i == extra_join_at)
            t.ExpectCode(DYN_OK, two.Join(99, /*weight=*/2), "ring_join");
        t.ExpectCode(DYN_OK, two.Join(nodes[i], /*weight=*/1), "ring_join");
    }
    t.ExpectCode(DYN_OK, two.Leave(99), "ring_leave");
    const std::vector<Position> at = ChoosePositions(t, /*count=*/12);
    const std::vector<Nodes> a = one.PreferenceLists(at, nodes.size() - 1);
    const std::vector<Nodes> b = two.PreferenceLists(at, nodes.size() - 1);
    for (size_t i = 0; i < at.size(); i++)
        t.Expect(a[i] == b[i],
                 "two rings with the same members both return " + Show(a[i]),
                 Show(b[i]) + " from the second ring");
}

// Interleaves changes and queries on one or more rings. Every query includes
// the position `again`, which exposes stale caches.
void CheckRandomCalls(Trial &t, std::vector<Twin> twins, Ties ties)
{
    const Position again = ChoosePosition(t);
    const auto join = [&] { JoinAny(t, ChooseFrom(t, twins), ties); };
    const auto leave = [&] { LeaveAny(t, ChooseFrom(t, twins)); };
    const auto compare_walks = [&](Twin &twin) {
        if (twin.model.Size() == 0)
            return;
        const std::vector<Position> at = {again, ChooseBoundary(t, twin.model),
                                          ChooseBoundary(t, twin.model), again};
        // No other test covers the boundaries of partitions after a change.
        if (twin.model.Config().strategy == RING_TOKENS)
            twin.CompareWalks(at, twin.model.Size());
        else
            twin.CompareWalksExactly(at, twin.model.Size());
    };
    const auto walk = [&] { compare_walks(ChooseFrom(t, twins)); };
    const auto successors = [&] {
        if (Twin &twin = ChooseFrom(t, twins); twin.model.Size() > 1)
            twin.CompareSuccessors(AvoidTokens(twin.model, again),
                                   /*skip=*/t.Choose(twin.model.Size() - 1),
                                   /*capacity=*/1);
    };

    JoinSome(t, twins[0], /*min=*/0, /*max=*/6, /*max_weight=*/2);
    RunRandomSteps(t, 45, {join, leave, walk, walk, successors});
    for (Twin &twin : twins) {
        twin.ring.ExpectMembers(twin.model.Members());
        compare_walks(twin);
    }
}

GRADED_PROPERTY(Placement, MatchesModelAfterRandomChurn, 20,
                "After any sequence of joins and leaves, including rejected "
                "calls, every walk matches the definition in ring.h.")
{
    CheckRandomCalls(t, {Twin(t, ChooseConfig(t, RING_TOKENS))}, Ties::Favour);
}

GRADED_TEST(Placement, ComparesAll128Bits,
            "Positions are compared as unsigned 128-bit numbers, first by hi "
            "and then by lo. The top bit is not a sign bit.")
{
    Twin twin(t, Tokens(1));
    const uint64_t top = uint64_t{1} << 63;
    const uint64_t gap = 1; // keeps positions off the tokens

    twin.JoinAt(1, {{7, 5}});
    twin.JoinAt(2, {{7, top}});
    twin.JoinAt(3, {{7, top + 1 + gap}});
    twin.JoinAt(4, {{top, 0}});
    twin.JoinAt(5, {{top + 7, 3}});
    twin.JoinAt(6, {{(uint64_t{1} << 32) + 7, 1}});
    twin.CompareWalksExactly({{7, 5 - gap},
                              {7, 6},
                              {7, top - gap},
                              {7, top + 1},
                              {7, UINT64_MAX},
                              {8, 0},
                              {top - 1, 9},
                              {top, 1},
                              {top + 7, 4},
                              {UINT64_MAX, 0}},
                             AvoidFullList(twin.model, 6));
    // Add enough members to overflow a small array or an 8-bit index.
    for (node_id node = 10; node < 270; node++)
        twin.JoinAt(node, {{node, top - node}});
    twin.CompareWalks({{0, 0}, {40, 0}, {UINT64_MAX, 1}}, twin.model.Size());
    twin.CompareSuccessors({40, 0}, /*skip=*/0, AvoidFullList(twin.model, 300));
    // Give one member more tokens than an 8-bit index can count.
    Twin heavy(t, Tokens(1));
    std::vector<Position> last;
    heavy.Join(1, /*weight=*/300);
    heavy.Join(2, /*weight=*/300);
    for (uint32_t index = 292; index < 300; index++)
        last.push_back(TokenOf(1, 1, index));
    heavy.CompareWalks(last, /*n=*/1);
    heavy.Join(3, /*weight=*/1); // CompareWalks needs two members
    heavy.Leave(1);
    heavy.CompareWalks(last, /*n=*/1);
}

GRADED_PROPERTY(Placement, RingsShareNoState, 5,
                "Rings share no state, so changing one ring never affects "
                "another.")
{
    const Twin first(t, ChooseConfig(t, RING_TOKENS));

    CheckRandomCalls(t, {first, Twin(t, ChooseConfig(t, RING_TOKENS))},
                     Ties::Avoid);
}

GRADED_PROPERTY(Placement, MatchesModelWithPartitions, 22,
                "Under strategies 2 and 3, every walk matches the definition "
                "in ring.h after any sequence of joins and leaves.")
{
    Twin first(t, ChoosePartitionsConfig(t));

    // A ring that ignores partitions is unfinished, and not wrong.
    if (!IsStrategyImplemented(first))
        t.ExpectCode(DYN_OK, DYN_ETODO, "ring_partition");
    CheckRandomCalls(t, {first, Twin(t, ChoosePartitionsConfig(t))},
                     Ties::Favour);
}

void CheckSteps(Trial &t, const ring_config &config)
{
    Twin twin(t, config);

    JoinSome(t, twin, /*min=*/1, /*max=*/9, /*max_weight=*/2);
    RunRandomSteps(t, 4,
                   {[&] { JoinAny(t, twin); }, [&] { LeaveAny(t, twin); }});
    if (twin.model.Size() == 0)
        return;
    const Position at = AvoidTokens(
        twin.model, ChooseBoundaries(t, twin.model, /*count=*/1)[0]);
    const size_t step = t.Between(1, 4);
    // The last call starts past the end of the walk, and must return no nodes.
    for (size_t skip = 0; skip < twin.model.Size() + step; skip += step)
        twin.CompareSuccessors(at, std::min(skip, twin.model.Size()), step);
}

GRADED_PROPERTY(Successors, VisitsEveryMemberOnce, 30,
                "Successive calls to ring_successors return every member "
                "exactly once, in walk order.")
{
    CheckSteps(t, ChooseConfig(t, RING_TOKENS));
}

GRADED_PROPERTY(Successors, VisitsEveryMemberOnceWithPartitions, 30,
                "Under strategies 2 and 3, successive calls to "
                "ring_successors return every member exactly once.")
{
    CheckSteps(t, ChoosePartitionsConfig(t));
}

GRADED_PROPERTY(Determinism, ResultsMatchAcrossProcesses, 14,
                "The same calls produce the same results in every process. "
                "No result depends on memory addresses or uninitialised "
                "memory.")
{
    // Favour strategy 3, because its random choices are the most likely source
    // of nondeterminism.
    const ring_config config = t.Choose(2) == 0
                                   ? ChooseConfig(t, RING_PARTITIONS)
                                   : ChooseAnyConfig(t);
    const std::vector<Position> at = ChoosePositions(t, /*count=*/4);
    std::vector<std::pair<node_id, bool>> calls(t.Between(1, 16));
    std::vector<Nodes> seen[2];

    for (auto &[node, join] : calls) {
        node = static_cast<node_id>(t.Choose(7));
        join = t.Choose(3) > 0;
    }
    for (const int turn : {0, 1}) {
        if (turn == 1)
            t.OtherHost(0x00);
        StudentRing ring(t, config);

        t.ExpectCode(DYN_OK, ring.Join(7, /*weight=*/1), "ring_join");
        for (const auto &[node, join] : calls) {
            if (join)
                ring.Join(node, /*weight=*/1);
            else
                ring.Leave(node);
        }
        seen[turn].push_back(ring.Members());
        if (!seen[turn][0].empty())
            for (const Nodes &walk :
                 ring.PreferenceLists(at, seen[turn][0].size()))
                seen[turn].push_back(walk);
        ring.Close();
    }
    for (size_t i = 0; i < seen[0].size() && i < seen[1].size(); i++)
        t.Expect(seen[0][i] == seen[1][i],
                 Show(seen[0][i]) + ", as in the first process",
                 Show(seen[1][i]) + " in the second process");
    t.FirstHost();
}

} // namespace
} // namespace judge
