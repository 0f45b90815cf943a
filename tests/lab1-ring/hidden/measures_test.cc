// measures_test.cc: hidden tests of part C (load and churn metrics).
#include "judge/support/show_number.h"
#include "lab1-ring/twin_fixture.h"

#include <algorithm>
#include <cmath>

namespace judge
{
namespace
{

// Joins 70 nodes, which is too many for a small array or a 64-bit mask.
void JoinMany(Twin &twin, node_id first)
{
    for (node_id node = first; node < first + 70; node++)
        twin.Join(node, /*weight=*/1);
}

void ExpectShares(Trial &t, Twin &twin, size_t n)
{
    const std::vector<double> expected = twin.model.Shares(n);
    std::vector<double> seen;

    t.ExpectCode(DYN_OK, twin.ring.Shares(n, /*capacity=*/80, &seen),
                 "ring_shares");
    t.Expect(seen.size() == expected.size(), "a share for each member",
             ShowDoubles(seen));
    for (size_t i = 0; i < expected.size(); i++)
        if (!(std::abs(seen[i] - expected[i]) <= 1e-4))
            t.Fail(ShowDoubles(expected), ShowDoubles(seen));
}

GRADED_TEST(
    Shares, HandlesSingleAndCollidingTokens,
    "Each position counts towards the shares of the first n nodes of its "
    "walk, even if one token covers the whole circle or several tokens have "
    "the same position.")
{
    const std::vector<std::vector<std::vector<Position>>> layouts = {
        {{{5, 5}}},
        {{{5, 5}}, {{5, 5}}},
        {{{0, 0}, {0, 0}}, {{0, 0}}},
        {{{0, 0}}, {{UINT64_MAX, UINT64_MAX}}},
        {{{9, 1}}, {{9, 0}}, {{UINT64_MAX / 2, 3}}},
        // In these layouts, computing the wrap-around distance from the last
        // token to the first needs a borrow from `hi`.
        {{{7, 5}}, {{7, 9}}},
        {{{7, 9}}, {{7, 5}}},
    };

    for (const auto &layout : layouts) {
        Twin twin(t, Tokens(1));
        node_id node = 1;

        for (const std::vector<Position> &tokens : layout)
            twin.JoinAt(node++, tokens);
        for (size_t n = 1; n <= layout.size(); n++)
            ExpectShares(t, twin, n);
    }
    Twin many(t, Tokens(1));
    JoinMany(many, /*first=*/0);
    ExpectShares(t, many, 67);
}

GRADED_TEST(
    LoadMetrics, HandlesZeroLoad,
    "With no nodes or no load, the efficiency is 1 and the imbalance is 0.")
{
    for (const size_t nodes : {0, 1, 3}) {
        const std::vector<double> loads(nodes, 0);
        const double efficiency = StudentEfficiency(t, loads);

        t.Expect(efficiency == 1, "efficiency 1", ShowNumber(efficiency));
        const double imbalance = StudentImbalance(t, loads, 0.15);
        t.Expect(imbalance == 0, "imbalance 0", ShowNumber(imbalance));
    }
}

GRADED_PROPERTY(
    MovedKeys, IgnoresReplicaOrder, 35,
    "A key moves if its preference list gains a node. The order within a "
    "list does not matter, and the two rings may use any strategies.")
{
    const bool large = t.Choose(6) == 5;
    Twin before(t, large ? Tokens(1) : ChooseAnyConfig(t)),
        after(t, large ? Tokens(1) : ChooseAnyConfig(t));
    std::vector<Position> keys = ChoosePositions(t, /*count=*/8);
    struct ring_moved expected = {0, 0}, seen;

    if (!IsStrategyImplemented(before) || !IsStrategyImplemented(after))
        return;
    if (large) {
        JoinMany(before, /*first=*/0);
        JoinMany(after, /*first=*/9);
    } else {
        JoinSome(t, before, /*min=*/1, /*max=*/5, /*max_weight=*/1);
        JoinSome(t, after, /*min=*/1, /*max=*/5, /*max_weight=*/1);
    }
    size_t n =
        large ? 67
              : t.Between(1, std::min(before.model.Size(), after.model.Size()));
    n = AvoidFullList(before.model, AvoidFullList(after.model, n));
    if (n == 0)
        return;
    keys = AvoidWrap(before.model, AvoidWrap(after.model, keys));
    t.ExpectCode(DYN_OK, before.ring.Moved(after.ring, n, keys, &seen),
                 "ring_moved");
    const Nodes owned[] = {before.Table(), after.Table()};
    for (const Position &key : keys) {
        const Nodes had = before.model.Walk(key, n, owned[0]);
        uint64_t fresh = 0;

        for (const node_id node : after.model.Walk(key, n, owned[1]))
            fresh += !std::ranges::contains(had, node);
        expected.keys += fresh > 0;
        expected.copies += fresh;
    }
    t.Expect(seen.keys == expected.keys && seen.copies == expected.copies,
             Format("{} keys, {} copies", expected.keys, expected.copies),
             Format("{} keys, {} copies", seen.keys, seen.copies));
}

} // namespace
} // namespace judge
