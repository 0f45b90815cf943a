// placement_public_test.cc: public tests of part A (tokens, lookup and
// preference lists).
#include "lab1-ring/twin_model.h"

#include <algorithm>

namespace judge
{
namespace
{

// A node that hashes keys differently from its peers would send reads and
// writes to the wrong replicas.
GRADED_PROPERTY(RingPosition, IsTheMd5OfTheKeyBigEndian, 30,
                "A key's position is its MD5 digest, read as one big-endian "
                "number (section 4.2).")
{
    std::string key(t.Choose(80), '\0');

    for (char &byte : key)
        byte = static_cast<char>(t.Choose(256));
    const Position seen = StudentPosition(t, key);
    t.Expect(seen == PositionOf(key), Show(PositionOf(key)), Show(seen));
}

GRADED_PROPERTY(RingToken, IsTheMd5OfSeedNodeAndIndex, 30,
                "A token's position is the MD5 of the seed (8 bytes), the node "
                "(4) and the index (4), each big-endian.")
{
    const uint64_t seed =
        t.Choose(2) == 0 ? t.Choose(256) : t.Choose(UINT64_MAX);
    const node_id node = ChooseNode(t);
    const uint32_t index = static_cast<uint32_t>(t.Choose(RING_TOKENS_MAX));
    const Position due = TokenOf(seed, node, index);
    const Position seen = StudentToken(t, seed, node, index);

    t.Expect(seen == due, Show(due), Show(seen));
}

GRADED_TEST(RingOpen, TakesWhatIsInRangeAndRefusesTheRest,
            "ring_open refuses an unknown strategy and a number out of range "
            "that its strategy uses; it ignores those that it does not use.")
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
    RingJoin, RefusesBadWeightsAndMembers,
    "A weight is 1 .. RING_WEIGHT_MAX, a node has at most RING_TOKENS_MAX "
    "tokens, and no node joins twice; a refused join changes nothing.")
{
    Twin twin(t, Tokens(65)), light(t, Tokens(1));

    light.Join(5, 0);
    light.Join(5, RING_WEIGHT_MAX + 1);
    light.Join(5, RING_WEIGHT_MAX);
    twin.Join(5, 0);
    twin.Join(5, RING_WEIGHT_MAX + 1);
    twin.Join(5, UINT32_MAX);
    twin.Join(5, 1009); // 65,585 tokens
    twin.ring.ExpectMembers({});
    twin.Join(5, 2);
    twin.Join(5, 1);
    twin.Join(5, 0); // DYN_EINVAL takes precedence over DYN_EEXIST
    twin.JoinAt(5, {{1, 1}});
    twin.ring.ExpectMembers({5});
}

GRADED_TEST(RingJoin, TakesTokensOnlyWhereTheyMeanSomething,
            "ring_join_at takes 1 .. RING_TOKENS_MAX tokens, under strategies "
            "1 and 2 only.")
{
    StudentRing one(t, Tokens(4));

    t.ExpectCode(DYN_EINVAL, one.JoinAt(1, {}, 0),
                 "ring_join_at with no token");
    t.ExpectCode(DYN_EINVAL, one.JoinAt(1, {}, RING_TOKENS_MAX + 1),
                 "ring_join_at with 65,537 tokens");
    t.ExpectCode(DYN_OK, one.JoinAt(1, {{1, 1}, {1, 1}}),
                 "ring_join_at with one position twice");
    // Both errors apply here, and DYN_EINVAL takes precedence over DYN_EEXIST.
    t.ExpectCode(DYN_EINVAL, one.JoinAt(1, {}, 0),
                 "ring_join_at of a member, with no token");
}

GRADED_TEST(RingLeave, RefusesStrangersAndSecondLeaves,
            "Only a member can leave, once; afterwards it may join again.")
{
    CheckLeaves(t, Tokens(4));
}

GRADED_PROPERTY(RingMembers, AreListedInAscendingOrder, 20,
                "ring_members returns the number of members and stores the "
                "smallest ones that fit, in ascending order.")
{
    Twin twin(t, ChooseConfig(t, RING_TOKENS));
    Nodes seen;

    JoinSome(t, twin, 0, 9, 2);
    const size_t capacity = t.Choose(12);
    Nodes due = twin.model.Members();
    const uint64_t count = twin.ring.MemberCount(capacity, &seen);
    t.Expect(count == due.size(), std::to_string(due.size()) + " members",
             std::to_string(count));
    due.resize(std::min(due.size(), capacity));
    t.Expect(seen == due, Show(due), Show(seen));
}

GRADED_TEST(RingLookup, TakesTheFirstTokenAtOrAfterThePosition,
            "A position belongs to the node of the first token at or after it, "
            "clockwise (section 4.2).")
{
    StudentRing ring(t, Tokens(1));
    const uint64_t far = uint64_t{1} << 63;

    t.ExpectCode(DYN_OK, ring.JoinAt(10, {{100, 0}}), "ring_join_at");
    t.ExpectCode(DYN_OK, ring.JoinAt(20, {{200, 0}}), "ring_join_at");
    t.ExpectCode(DYN_OK, ring.JoinAt(30, {{far, 7}}), "ring_join_at");
    const struct {
        Position at;
        node_id due;
        const char *why;
    } cases[] = {
        {{150, 0}, 20, "the first token after it is 20's"},
        {{100, 0}, 10, "it is 10's token itself"},
        {{100, 1}, 20, "it is just after 10's token"},
        {{99, UINT64_MAX}, 10, "it is just before 10's token"},
        {{far, 7}, 30, "it is 30's token itself"},
        {{far - 1, 8}, 30, "hi decides before lo"},
    };

    for (const auto &c : cases) {
        const node_id seen = ring.Lookup(c.at);

        t.Expect(seen == c.due, "node " + std::to_string(c.due) + ": " + c.why,
                 "node " + std::to_string(seen));
    }
}

GRADED_TEST(RingLookup, WrapsPastTheLargestToken,
            "After the largest position comes 0: a position beyond all tokens "
            "belongs to the first one.")
{
    StudentRing ring(t, Tokens(1));

    t.ExpectCode(DYN_OK, ring.JoinAt(10, {{100, 0}}), "ring_join_at");
    t.ExpectCode(DYN_OK, ring.JoinAt(20, {{200, 0}}), "ring_join_at");
    for (const Position &at :
         {Position{200, 1}, Position{UINT64_MAX, UINT64_MAX}, Position{0, 0}}) {
        const node_id seen = ring.Lookup(at);

        t.Expect(seen == 10,
                 "node 10, whose token is the first after " + Show(at) +
                     ", over the top",
                 "node " + std::to_string(seen));
    }
}

GRADED_TEST(RingLookup, FailsInAnEmptyRing,
            "In a ring without members, a lookup returns DYN_ERANGE.")
{
    CheckEmpty(t, Tokens(4));
}

// Two replicas on the same physical node would fail together.
GRADED_PROPERTY(PreferenceList, NamesDistinctNodesInTheOrderOfTheWalk, 40,
                "The first n nodes of a walk are n distinct physical nodes, in "
                "the order in which they are first met (section 4.3).")
{
    Twin twin(t, ChooseConfig(t, RING_TOKENS));

    JoinSome(t, twin, 1, 8, 1);
    twin.CompareWalks(ChoosePositions(t, 12), t.Between(1, twin.model.Size()));
}

GRADED_TEST(PreferenceList, PutsTheSmallerNodeFirstWhereTokensCollide,
            "If tokens of several nodes share a position, the smallest node_id "
            "comes first.")
{
    for (const bool upwards : {true, false}) {
        Twin twin(t, Tokens(1));

        for (int i = 0; i < 3; i++) {
            const node_id node = upwards ? 3 + i : 5 - i;

            twin.JoinAt(node, {{50, 0}, {90, 0}});
        }
        twin.JoinAt(9, {{70, 0}});
        twin.CompareWalks({{10, 0}, {50, 0}, {50, 1}, {80, 0}, {91, 0}}, 4);
    }
    // A node_id is unsigned and may use all 32 bits.
    Twin far(t, Tokens(1));
    for (const node_id node : {UINT32_MAX, 1u, 1u << 31, 0u, (1u << 31) - 1})
        far.JoinAt(node, {{50, 0}});
    far.CompareWalks({{10, 0}}, 5);
}

GRADED_TEST(PreferenceList, RefusesZeroAndMoreNodesThanThereAre,
            "A preference list has at least one node and at most as many as "
            "there are members, however many tokens they have.")
{
    CheckLengths(t, Tokens(4));
}

GRADED_PROPERTY(
    Successors, GoOnWhereThePreferenceListEnds, 40,
    "ring_successors gives the walk after its first `skip` nodes, "
    "so that nodes that are down can be stepped over (section 4.6).")
{
    Twin twin(t, ChooseConfig(t, RING_TOKENS));
    Nodes seen;

    JoinSome(t, twin, 0, 8, 1);
    const Position at = ChoosePosition(t);
    const size_t skip = t.Choose(10), capacity = t.Choose(10);
    Nodes due = twin.model.Size() > 0 ? twin.model.Walk(at) : Nodes{};
    due.erase(due.begin(),
              due.begin() + static_cast<long>(std::min(skip, due.size())));
    due.resize(std::min(due.size(), capacity));
    t.ExpectCode(DYN_OK, twin.ring.Successors(at, skip, capacity, &seen),
                 "ring_successors");
    t.Expect(seen == due, Show(due), Show(seen));
}

// A coordinator that skips failed nodes keeps calling ring_successors until it
// gets an empty list.
GRADED_TEST(Successors, AreNoneWhereNoMoreNodesExist,
            "If the ring has at most `skip` nodes, ring_successors gives "
            "DYN_OK and no node, for any `skip`.")
{
    StudentRing ring(t, Tokens(2));
    Nodes seen;

    for (const bool empty : {true, false}) {
        for (const uint64_t skip :
             {uint64_t{3}, uint64_t{4}, kWraps + 1, UINT64_MAX - 2, UINT64_MAX})
            for (const uint64_t capacity : {0, 2, 3, 4}) {
                t.ExpectCode(DYN_OK,
                             ring.Successors({5, 5}, skip, capacity, &seen),
                             "ring_successors beyond the last node");
                t.Expect(seen.empty(), "no nodes", Show(seen));
            }
        for (const node_id node : {1, 2, 3})
            if (empty)
                t.ExpectCode(DYN_OK, ring.Join(node, 1), "ring_join");
    }
}

// A machine with twice the disk space should store twice as many keys (section
// 4.2).
GRADED_PROPERTY(Weights, MultiplyTheTokensOfANode, 25,
                "A node of weight w has the tokens 0 .. w*T-1.")
{
    Twin twin(t, ChooseConfig(t, RING_TOKENS));

    JoinSome(t, twin, 1, 5, 5);
    twin.CompareWalks(ChoosePositions(t, 12), t.Between(1, twin.model.Size()));
}

// Checks the defining property of consistent hashing: a join or leave moves
// only the keys that have to move.
void CheckChurn(Trial &t, bool join)
{
    Twin twin(t, ChooseConfig(t, RING_TOKENS));
    node_id node = ChooseNode(t);

    JoinSome(t, twin, 1, 8, 2);
    while (twin.model.Has(node))
        node++;
    const size_t n = t.Between(1, twin.model.Size());
    const std::vector<Position> keys = ChoosePositions(t, 16);
    // A leave is the inverse of a join, but it exercises different code.
    if (!join)
        twin.Join(node, 1);
    const std::vector<Nodes> before = twin.ring.PreferenceLists(keys, n);
    if (join)
        twin.Join(node, 1);
    else
        twin.Leave(node);
    const std::vector<Nodes> after = twin.ring.PreferenceLists(keys, n);
    for (size_t i = 0; i < keys.size(); i++) {
        const Nodes changed =
            join ? Missing(after[i], before[i]) : Missing(before[i], after[i]);

        t.Expect(changed.empty() || changed == Nodes{node},
                 "for position " + Show(keys[i]) + " only node " +
                     std::to_string(node) + (join ? " is new" : " is gone"),
                 Show(before[i]) + " before, " + Show(after[i]) + " after: " +
                     Show(changed) + (join ? " are new" : " are gone"));
    }
}

GRADED_PROPERTY(Churn, OnlyTheJoiningNodeGainsKeys, 40,
                "Under strategy 1 a join adds the new node to lists and no "
                "other node to any (section 6.2).")
{
    CheckChurn(t, true);
}

GRADED_PROPERTY(Churn, OnlyTheLeavingNodeLosesKeys, 40,
                "Under strategy 1 a leave takes the leaving node out of lists "
                "and no other node out of any (section 6.2).")
{
    CheckChurn(t, false);
}

} // namespace
} // namespace judge
