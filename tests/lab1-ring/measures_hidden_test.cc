// measures_hidden_test.cc: hidden tests of part C (load and churn metrics).
#include "harness/api/contract_checks.h"
#include "lab1-ring/twin_model.h"

#include <algorithm>
#include <cmath>
#include <functional>

namespace judge
{
namespace
{

GRADED_TEST(
    Shares, CountEveryPositionOnce,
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
        for (size_t n = 1; n <= layout.size(); n++) {
            const std::vector<double> expected = twin.model.Shares(n);
            std::vector<double> seen;

            t.ExpectCode(DYN_OK, twin.ring.Shares(n, 8, &seen), "ring_shares");
            t.Expect(seen.size() == expected.size(), "a share for each member",
                     ShowDoubles(seen));
            for (size_t i = 0; i < expected.size(); i++)
                t.Expect(std::abs(seen[i] - expected[i]) <= 1e-6,
                         ShowDoubles(expected), ShowDoubles(seen));
        }
    }
}

GRADED_TEST(
    OutOfMemory, IsToldByEveryFunction,
    "A function that runs out of memory returns DYN_ENOMEM and leaks nothing.")
{
    Twin twin(t, Tokens(2));
    const Position at = {1, 1};
    struct ring_moved moved;
    std::vector<double> shares;

    for (const node_id member : {1, 2, 3})
        twin.Join(member, 1);
    const auto unchanged = [&] { twin.ring.ExpectMembers({1, 2, 3}); };
    const auto fail = [&](const std::string &what,
                          const std::function<int()> &call) {
        ExpectHandlesAllocationFailures(t, what, call, unchanged);
    };
    fail("ring_open", [&] { return StudentOpen(t, Tokens(2)); });
    FailEachAllocationInWalks(t, twin.ring, unchanged);
    // A call may succeed despite a failed allocation, but its result must then
    // match that of a call in which no allocation fails.
    fail("ring_shares", [&] { return twin.ring.Shares(2, 3, &shares); });
    std::vector<double> expected_shares;
    t.ExpectCode(DYN_OK, twin.ring.Shares(2, 3, &expected_shares),
                 "ring_shares");
    t.Expect(
        std::equal(shares.begin(), shares.end(), expected_shares.begin(),
                   expected_shares.end(),
                   [](double a, double b) { return std::abs(a - b) <= 2e-6; }),
        "DYN_ENOMEM, or the shares " + ShowDoubles(expected_shares),
        "DYN_OK with shares " + ShowDoubles(shares));
    Twin others(t, Tokens(2));
    for (const node_id member : {5, 6})
        others.Join(member, 1);
    ExpectQueryHandlesAllocationFailures(
        t, "ring_moved",
        [&] { return twin.ring.Moved(others.ring, 2, {at}, &moved); },
        unchanged,
        [&] {
            return std::to_string(moved.keys) + " keys and " +
                   std::to_string(moved.copies) + " copies";
        });
    fail("ring_join_at", [&] { return twin.ring.JoinAt(4, {{7, 7}, {9, 9}}); });
    twin.model.JoinAt(4, {{7, 7}, {9, 9}});
    twin.CompareWalks({{7, 7}, {8, 0}}, 4);
}

GRADED_TEST(
    LoadMeasures, KnowTheirLimits,
    "With no nodes or no load, the efficiency is 1 and the imbalance is 0. A "
    "node that is exactly at the threshold counts as out of balance.")
{
    const struct {
        std::vector<double> loads;
        double threshold, efficiency, imbalance;
    } cases[] = {
        {{}, 0.15, 1, 0},
        {{0, 0, 0}, 0.15, 1, 0},
        {{7}, 0.15, 1, 0},
        // The mean is 8, so 6 and 10 differ from it by exactly 25%.
        {{6, 10, 8, 8}, 0.25, 0.8, 0.5},
        {{6, 10, 8, 8}, 0.375, 0.8, 0},
        {{0, 16}, 1, 0.5, 1},
        {{4, 4, 4, 4}, 0, 1, 1},
        {{0, 0, 0, 12}, 0.15, 0.25, 1},
        // Loads need not be integers.
        {{0.25, 0.75}, 0.5, 2.0 / 3, 1},
        {{0.25, 0.25, 0.25, 0.75}, 0.5, 0.5, 0.25},
    };

    for (const auto &c : cases) {
        const double efficiency = StudentEfficiency(t, c.loads);
        const double imbalance = StudentImbalance(t, c.loads, c.threshold);

        t.Expect(std::abs(efficiency - c.efficiency) <= 1e-12,
                 "efficiency " + std::to_string(c.efficiency),
                 std::to_string(efficiency));
        t.Expect(std::abs(imbalance - c.imbalance) <= 1e-12,
                 "imbalance " + std::to_string(c.imbalance),
                 std::to_string(imbalance));
    }
}

GRADED_PROPERTY(
    MovedKeys, CompareListsAsSets, 40,
    "A key moves if its preference list gains a node. The order within a "
    "list does not matter, and the two rings may use any strategies.")
{
    Twin before(t, ChooseAnyConfig(t)), after(t, ChooseAnyConfig(t));
    const size_t n = t.Choose(5);
    std::vector<Position> keys = ChoosePositions(t, 8);
    struct ring_moved expected = {0, 0}, seen;

    if (!IsStrategyImplemented(before) || !IsStrategyImplemented(after))
        return;
    JoinSome(t, before, 1, 5, 1);
    JoinSome(t, after, 1, 5, 1);
    keys.push_back(keys[0]); // a duplicate key counts twice
    const int code = before.ring.Moved(after.ring, n, keys, &seen);
    if (n == 0) {
        t.ExpectCode(DYN_EINVAL, code, "ring_moved with n = 0");
        return;
    }
    if (n > before.model.Size() || n > after.model.Size()) {
        t.ExpectCode(DYN_ERANGE, code,
                     "ring_moved with a ring that has fewer than n members");
        return;
    }
    t.ExpectCode(DYN_OK, code, "ring_moved");
    const auto owners = [](Twin &twin) {
        return twin.model.Config().strategy == RING_PARTITIONS
                   ? twin.ring.Owners()
                   : Nodes{};
    };
    const Nodes owned[] = {owners(before), owners(after)};
    for (const Position &key : keys) {
        const Nodes had = before.model.Walk(key, n, owned[0]);
        uint64_t fresh = 0;

        for (const node_id node : after.model.Walk(key, n, owned[1]))
            fresh += std::find(had.begin(), had.end(), node) == had.end();
        expected.keys += fresh > 0;
        expected.copies += fresh;
    }
    t.Expect(seen.keys == expected.keys && seen.copies == expected.copies,
             std::to_string(expected.keys) + " keys, " +
                 std::to_string(expected.copies) + " copies",
             std::to_string(seen.keys) + " keys, " +
                 std::to_string(seen.copies) + " copies");
}

} // namespace
} // namespace judge
