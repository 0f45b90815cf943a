// placement_public_test.cc: public tests of part A (tokens, lookup and
// preference lists).
#include "judge/api/null_calls.h"
#include "lab1-ring/twin_fixture.h"

#include <algorithm>

namespace judge
{
namespace
{

// A node that hashes keys differently from its peers would send reads and
// writes to the wrong replicas.
GRADED_PROPERTY(RingPosition, IsBigEndianMd5OfKey, 30,
                "A key's position is its MD5 digest, read as one big-endian "
                "number (section 4.2).")
{
    std::string key(t.Choose(t.Choose(4) < 3 ? 80 : 600), '\0');

    for (char &byte : key)
        byte = static_cast<char>(t.Choose(256));
    const Position seen = StudentPosition(t, key);
    t.Expect(seen == PositionOf(key), Show(PositionOf(key)), Show(seen));
}

GRADED_PROPERTY(RingToken, IsTheMd5OfSeedNodeAndIndex, 30,
                "A token's position is the MD5 digest of the seed (8 bytes), "
                "the node ID (4 bytes) and the index (4 bytes), each "
                "big-endian.")
{
    const uint64_t seed =
        t.Choose(2) == 0 ? t.Choose(256) : t.Choose(UINT64_MAX);
    const node_id node = ChooseNode(t);
    const uint32_t index = static_cast<uint32_t>(t.Choose(RING_TOKENS_MAX));
    const Position expected = TokenOf(seed, node, index);
    const Position seen = StudentToken(t, seed, node, index);

    t.Expect(seen == expected, Show(expected), Show(seen));
}

GRADED_TEST(RingClose, AcceptsNull, "ring_close(NULL) does nothing.")
{
    StudentRing ring(t, Tokens(1)); // the starter's ring_close must not pass

    CloseNull(t, "ring");
}

GRADED_TEST(RingLeave, RejectsNonMembers,
            "Only a current member can leave. A node that has left may join "
            "again.")
{
    CheckLeaves(t, Tokens(4));
}

GRADED_PROPERTY(
    RingMembers, ReturnsSortedUniqueIds, 20,
    "ring_members returns the number of members and stores the first "
    "`capacity` IDs in ascending order. A member cannot join twice.")
{
    Twin twin(t, ChooseConfig(t, RING_TOKENS));
    Nodes seen;

    JoinSome(t, twin, /*min=*/0, /*max=*/9, /*max_weight=*/2);
    if (twin.model.Size() > 0) { // a member cannot join twice
        twin.Join(twin.model.Members().front(), /*weight=*/1);
        twin.JoinAt(twin.model.Members().back(), {{1, 1}});
    }
    const size_t capacity = t.Choose(12);
    Nodes expected = twin.model.Members();
    const uint64_t count = twin.ring.MemberCount(capacity, &seen);
    t.Expect(count == expected.size(), Format("{} members", expected.size()),
             std::to_string(count));
    expected.resize(std::min(expected.size(), capacity));
    t.Expect(seen == expected, Show(expected), Show(seen));
}

GRADED_TEST(RingLookup, FindsFirstTokenAtOrAfterPosition,
            "A position belongs to the node that owns the first token at or "
            "after that position, going clockwise (section 4.2).")
{
    StudentRing ring(t, Tokens(1));
    const uint64_t far = uint64_t{1} << 63;

    t.ExpectCode(DYN_OK, ring.JoinAt(10, {{100, 0}}), "ring_join_at");
    t.ExpectCode(DYN_OK, ring.JoinAt(20, {{200, 0}}), "ring_join_at");
    t.ExpectCode(DYN_OK, ring.JoinAt(30, {{far, 7}}), "ring_join_at");
    const struct {
        Position at;
        node_id expected;
        const char *why;
    } cases[] = {
        {{150, 0}, 20, "the next token belongs to node 20"},
        {{100, 0}, 10, "the position equals node 10's token"},
        {{100, 1}, 20, "the position is just after node 10's token"},
        {{99, UINT64_MAX}, 10, "the position is just before node 10's token"},
        {{far, 7}, 30, "the position equals node 30's token"},
        {{far - 1, 8}, 30, "hi is compared before lo"},
    };

    for (const auto &c : cases) {
        const node_id seen = ring.Lookup(c.at);

        t.Expect(seen == c.expected, Format("node {}: {}", c.expected, c.why),
                 Format("node {}{}", seen, kTokenOrderAdvice));
    }
    // A node's own tokens may arrive in any order.
    for (const uint64_t first : {9, 1}) {
        StudentRing close(t, Tokens(1));

        t.ExpectCode(DYN_OK, close.JoinAt(1, {{7, 3}, {7, 7}}), "ring_join_at");
        t.ExpectCode(DYN_OK,
                     close.JoinAt(2, {{7, first}, {7, 5}, {7, 10 - first}}),
                     "ring_join_at");
        const Nodes seen = close.Lookups({{7, 3}, {7, 5}, {7, 7}});
        t.Expect(seen == Nodes{1, 2, 1},
                 "nodes [1, 2, 1]. These tokens differ only in lo, so a "
                 "joining node's tokens must be sorted by both hi and lo",
                 "nodes " + Show(seen) + kTokenOrderAdvice);
    }
}

GRADED_TEST(RingLookup, WrapsPastTheLargestToken,
            "The circle wraps around to 0, so a position after the last "
            "token belongs to the node that owns the first token.")
{
    StudentRing ring(t, Tokens(1));

    t.ExpectCode(DYN_OK, ring.JoinAt(10, {{100, 0}}), "ring_join_at");
    t.ExpectCode(DYN_OK, ring.JoinAt(20, {{200, 0}}), "ring_join_at");
    for (const Position &at :
         {Position{200, 1}, Position{UINT64_MAX, UINT64_MAX}, Position{0, 0}}) {
        const node_id seen = ring.Lookup(at);

        t.Expect(seen == 10,
                 "node 10, which owns the first token clockwise from " +
                     Show(at) + " (the circle wraps around to 0)",
                 Format("node {}", seen));
    }
}

GRADED_TEST(RingLookup, FailsOnEmptyRing,
            "ring_lookup returns DYN_ERANGE if the ring has no members.")
{
    CheckEmpty(t, Tokens(4));
}

// Two replicas on the same physical node would fail together.
GRADED_PROPERTY(PreferenceList, ListsDistinctNodesClockwise, 30,
                "A preference list contains n distinct physical nodes, in "
                "the order in which the walk first reaches them (section "
                "4.3).")
{
    Twin twin(t, ChooseConfig(t, RING_TOKENS));

    JoinSome(t, twin, /*min=*/1, t.Choose(4) < 3 ? 8 : 70, /*max_weight=*/1);
    const size_t n = t.Between(1, twin.model.Size());
    twin.CompareWalksExactly(
        AvoidWrap(twin.model, ChoosePositions(t, /*count=*/12)), n);
    twin.CompareWalksExactly(AvoidWrap(twin.model, {ChoosePosition(t)}),
                             twin.model.Size());
}

GRADED_TEST(PreferenceList, BreaksTiesByNodeId,
            "If tokens of several nodes have the same position, the node "
            "with the smallest node_id comes first.")
{
    for (const bool upwards : {true, false}) {
        Twin twin(t, Tokens(1));

        for (int i = 0; i < 3; i++) {
            const node_id node = upwards ? 3 + i : 5 - i;

            twin.JoinAt(node, {{50, 0}, {90, 0}, {90, 0}});
        }
        twin.JoinAt(9, {{70, 0}});
        twin.CompareWalks({{10, 0}, {50, 0}, {50, 1}, {80, 0}, {91, 0}},
                          /*n=*/4);
        // A leave removes only the tokens of the leaving node.
        for (const node_id node : {upwards ? 3 : 5, 4}) {
            twin.Leave(node);
            twin.CompareWalks({{50, 0}, {80, 0}}, twin.model.Size());
        }
    }
    // A node_id is unsigned and may use all 32 bits.
    Twin far(t, Tokens(1));
    for (const node_id node : {3u << 30, 1u, 1u << 31, 0u, (1u << 31) - 1})
        far.JoinAt(node, {{50, 0}});
    far.CompareWalks({{10, 0}}, /*n=*/5);
}

GRADED_TEST(PreferenceList, FailsWithTooFewMembers,
            "A preference list cannot be longer than the number of members, no "
            "matter how many tokens they have.")
{
    CheckLengths(t, Tokens(4));
}

GRADED_PROPERTY(
    Successors, ContinuesAfterSkippedNodes, 40,
    "ring_successors returns the nodes that follow the first `skip` nodes of "
    "the walk. A coordinator uses them to replace nodes that are down "
    "(section 4.6).")
{
    Twin twin(t, ChooseConfig(t, RING_TOKENS));
    const size_t max = t.Choose(2) == 0 ? 8 : 70;

    JoinSome(t, twin, /*min=*/0, max, /*max_weight=*/1);
    const Position at = ChoosePosition(t);
    const size_t skip = t.Choose(max + 2), capacity = t.Choose(max + 2);
    twin.CompareSuccessors(at, skip, capacity);
}

// A coordinator that skips failed nodes keeps calling ring_successors until it
// gets an empty list.
GRADED_TEST(Successors, ReturnsEmptyListPastLastNode,
            "If the ring has at most `skip` members, ring_successors returns "
            "DYN_OK and an empty list.")
{
    StudentRing ring(t, Tokens(2));
    Nodes seen;

    for (const bool empty : {true, false}) {
        for (const uint64_t skip : {3, 4, 100})
            for (const uint64_t capacity : {0, 2, 3, 4}) {
                t.ExpectCode(DYN_OK,
                             ring.Successors({5, 5}, skip, capacity, &seen),
                             "ring_successors past the end of the walk");
                t.Expect(seen.empty(), "no nodes", Show(seen));
            }
        for (const node_id node : {1, 2, 3})
            if (empty)
                t.ExpectCode(DYN_OK, ring.Join(node, /*weight=*/1),
                             "ring_join");
    }
}

// If one function skips a token that another does not, they disagree about a
// key's replicas.
GRADED_PROPERTY(Placement, StartsAtATokenOnThePosition, 15,
                "If a position equals a token, its walk starts at that token. "
                "Past the largest token, it starts at the smallest. This holds "
                "for ring_lookup, ring_preference_list and ring_successors.")
{
    Twin twin(t, ChooseConfig(t, RING_TOKENS));
    Nodes seen;

    JoinSome(t, twin, /*min=*/2, /*max=*/4, /*max_weight=*/1);
    twin.JoinAt(1000, ChooseTokens(t, twin.model, Ties::Favour));
    const size_t n = twin.model.Size() - 1;
    std::vector<Position> positions =
        ChooseBoundaries(t, twin.model, /*count=*/4);
    for (const auto &[at, node] : twin.model.Tokens())
        positions.push_back(at);
    positions.push_back({UINT64_MAX, UINT64_MAX});
    twin.CompareWalksExactly(positions, n);
    for (const Position &at : positions) {
        const Nodes expected = twin.model.Walk(at, n);

        t.ExpectCode(DYN_OK, twin.ring.Successors(at, /*skip=*/0, n, &seen),
                     "ring_successors");
        t.Expect(seen == expected,
                 Show(expected) + ": " + twin.model.ExplainWalk(at, {}),
                 Show(seen));
    }
}

// A machine with twice the disk space should store twice as many keys (section
// 4.2).
GRADED_PROPERTY(Weights, TokenCountScalesWithWeight, 15,
                "A node of weight w gets tokens 0 .. w*T-1, and loses all of "
                "them when it leaves.")
{
    Twin twin(t, ChooseConfig(t, RING_TOKENS));

    JoinSome(t, twin, /*min=*/1, /*max=*/5, t.Choose(3) < 2 ? 5 : 150);
    std::vector<Position> at = ChooseBoundaries(t, twin.model, /*count=*/6);
    at.push_back(at.front()); // repeating a lookup exposes stale caches
    while (twin.model.Size() > 0) {
        twin.CompareWalks(at, t.Between(1, twin.model.Size()));
        twin.Leave(twin.model.Walk(at.front())[0]);
    }
}

// Checks the defining property of consistent hashing: a join or leave moves
// only the keys that have to move.
void CheckChurn(Trial &t, bool join)
{
    Twin twin(t, ChooseConfig(t, RING_TOKENS));
    node_id node = ChooseNode(t);

    JoinSome(t, twin, /*min=*/1, /*max=*/8, /*max_weight=*/2);
    while (twin.model.Has(node))
        node++;
    const size_t n = AvoidFullList(twin.model, t.Between(1, twin.model.Size()));
    if (n == 0)
        return;
    const std::vector<Position> keys =
        AvoidWrap(twin.model, ChoosePositions(t, /*count=*/16));
    // A leave is the inverse of a join, but it exercises different code.
    if (!join)
        twin.Join(node, /*weight=*/1);
    const std::vector<Nodes> before = twin.ring.PreferenceLists(keys, n);
    if (join)
        twin.Join(node, /*weight=*/1);
    else
        twin.Leave(node);
    const std::vector<Nodes> after = twin.ring.PreferenceLists(keys, n);
    for (size_t i = 0; i < keys.size(); i++) {
        const Nodes changed =
            join ? Missing(after[i], before[i]) : Missing(before[i], after[i]);

        t.Expect(
            changed.empty() || changed == Nodes{node},
            Format("in the preference list of position {}, only node {} {}",
                   Show(keys[i]), node, join ? "is added" : "is removed"),
            Show(before[i]) + " before, " + Show(after[i]) + " after: " +
                Show(changed) + (join ? " were added" : " were removed"));
    }
}

GRADED_PROPERTY(Churn, OnlyTheJoiningNodeGainsKeys, 20,
                "Under strategy 1, a join adds only the joining node to "
                "preference lists, never any other node (section 6.2).")
{
    CheckChurn(t, /*join=*/true);
}

GRADED_PROPERTY(Churn, OnlyTheLeavingNodeLosesKeys, 30,
                "Under strategy 1, a leave removes only the leaving node "
                "from preference lists, never any other node (section 6.2).")
{
    CheckChurn(t, /*join=*/false);
}

} // namespace
} // namespace judge
