// measures_public_test.cc: public tests of part C (load and churn metrics).
#include "judge/api/step_mix.h"
#include "judge/support/show_number.h"
#include "lab1-ring/twin_fixture.h"

#include <algorithm>
#include <cmath>

namespace judge
{
namespace
{

void CheckShares(Trial &t, Twin &twin, size_t n)
{
    const std::vector<double> expected = twin.model.Shares(n, twin.Table());
    std::vector<double> seen;

    t.ExpectCode(DYN_OK, twin.ring.Shares(n, expected.size(), &seen),
                 "ring_shares");
    t.Expect(seen.size() == expected.size(), "a share for each member",
             ShowDoubles(seen));
    for (size_t i = 0; i < expected.size(); i++)
        t.Expect(std::abs(seen[i] - expected[i]) <= 1e-4,
                 ShowDoubles(expected) + " for members " +
                     Show(twin.model.Members()),
                 ShowDoubles(seen));
}

GRADED_PROPERTY(
    Shares, ComputesFractionStoredPerNode, 35,
    "A member's share is the fraction of the circle that it stores. A member "
    "stores a position if it is among the first n nodes of that position's "
    "walk.")
{
    Twin twin(t, ChooseAnyConfig(t));
    const auto check = [&] {
        if (twin.model.Size() > 1)
            CheckShares(t, twin, t.Between(1, twin.model.Size() - 1));
    };

    if (!IsStrategyImplemented(twin))
        return;
    JoinSome(t, twin, /*min=*/1, /*max=*/7, /*max_weight=*/3);
    RunRandomSteps(
        t, 6, {[&] { JoinAny(t, twin); }, [&] { LeaveAny(t, twin); }, check});
    check();
}

// The arc of a single token is the whole circle, although it starts and ends at
// the same position.
GRADED_PROPERTY(Shares, AreOneWhenEveryNodeIsAReplica, 15,
                "If n equals the number of members, every member stores the "
                "whole circle, even in a ring with a single token.")
{
    Twin twin(t, ChooseAnyConfig(t));

    if (!IsStrategyImplemented(twin))
        return;
    JoinSome(t, twin, /*min=*/1, /*max=*/4, /*max_weight=*/2);
    CheckShares(t, twin, twin.model.Size());
}

std::vector<double> ChooseLoads(Trial &t)
{
    std::vector<double> loads(t.Between(1, 12));

    for (double &load : loads)
        load = static_cast<double>(t.Choose(1000)) / 8;
    loads[0] += 1; // ensure that at least one load is nonzero
    // The loads may be shares of the ring, which are less than 1.
    if (t.Choose(2) == 1)
        for (double &load : loads)
            load /= 128;
    return loads;
}

GRADED_PROPERTY(LoadEfficiency, DividesMeanByMaxLoad, 30,
                "Load-balancing efficiency is the mean load divided by the "
                "maximum load (section 6.2).")
{
    const std::vector<double> loads = ChooseLoads(t);
    double sum = 0, max_load = 0;

    for (const double load : loads) {
        sum += load;
        max_load = std::max(max_load, load);
    }
    const double expected = sum / static_cast<double>(loads.size()) / max_load;
    const double seen = StudentEfficiency(t, loads);
    t.Expect(std::abs(seen - expected) <= 1e-6,
             Format("{}: the mean is {:f} and the maximum is {:f}",
                    ShowNumber(expected),
                    sum / static_cast<double>(loads.size()), max_load),
             ShowNumber(seen));
}

GRADED_PROPERTY(LoadImbalance, CountsNodesBeyondThreshold, 30,
                "A node is out of balance if its load is above or below the "
                "mean by at least threshold * mean (Figure 6).")
{
    const std::vector<double> loads = ChooseLoads(t);
    double sum = 0;
    int out = 0;

    for (const double load : loads)
        sum += load;
    // Move the threshold away from any node's exact deviation, so that rounding
    // errors cannot affect the result.
    const double mean = sum / static_cast<double>(loads.size());
    const double thresholds[] = {0.15, 0.02, 0.7, 1.3};
    double threshold = thresholds[t.Choose(4)];
    const auto is_borderline = [&](double load) {
        return std::abs(std::abs(load - mean) / mean - threshold) < 1e-5;
    };
    while (std::ranges::any_of(loads, is_borderline))
        threshold += 1e-4;
    for (const double load : loads)
        out += std::abs(load - mean) >= threshold * mean;
    const double expected = out / static_cast<double>(loads.size());
    const double seen = StudentImbalance(t, loads, threshold);
    t.Expect(
        std::abs(seen - expected) <= 1e-6,
        Format("{}: the mean is {:f}, and {} of {} loads differ from it by "
               "at least {:f} times the mean",
               ShowNumber(expected), mean, out, loads.size(), threshold),
        ShowNumber(seen));
}

GRADED_PROPERTY(Metadata, CountsTokensOrPartitions, 20,
                "Membership metadata has one entry per token under "
                "strategies 1 and 2, and one entry per partition under "
                "strategy 3.")
{
    Twin twin(t, ChooseAnyConfig(t));
    const auto check = [&] {
        if (twin.model.Size() == 0)
            return;
        const uint64_t seen = twin.ring.Metadata();

        t.Expect(seen == twin.model.Metadata(),
                 std::to_string(twin.model.Metadata()), std::to_string(seen));
    };

    if (!IsStrategyImplemented(twin))
        return;
    JoinSome(t, twin, /*min=*/1, /*max=*/6, /*max_weight=*/3);
    RunRandomSteps(t, 12,
                   {[&] { JoinAny(t, twin, Ties::Favour); },
                    [&] { LeaveAny(t, twin); }, check});
    check();
}

// Computes the expected result of ring_moved from the preference lists before
// and after a membership change.
struct ring_moved Moved(const std::vector<Nodes> &before,
                        const std::vector<Nodes> &after)
{
    struct ring_moved moved = {0, 0};

    for (size_t i = 0; i < before.size(); i++) {
        const size_t fresh = Missing(after[i], before[i]).size();

        moved.keys += fresh > 0;
        moved.copies += fresh;
    }
    return moved;
}

// Rings with the same configuration and members can place keys differently.
void ExpectSwappedTokensMoveKeys(Trial &t)
{
    Twin before(t, Tokens(1)), after(t, Tokens(1));
    struct ring_moved seen;

    before.JoinAt(1, {{10, 0}});
    before.JoinAt(2, {{20, 0}});
    after.JoinAt(1, {{20, 0}});
    after.JoinAt(2, {{10, 0}});
    t.ExpectCode(
        DYN_OK,
        before.ring.Moved(after.ring, /*n=*/1, {{5, 0}, {15, 0}}, &seen),
        "ring_moved");
    t.Expect(
        seen.keys == 2 && seen.copies == 2,
        "2 keys, 2 copies, because the two nodes have swapped their tokens",
        Format("{} keys, {} copies", seen.keys, seen.copies));
}

GRADED_PROPERTY(MovedKeys, CountsNewReplicas, 25,
                "ring_moved counts the keys that gain at least one new "
                "replica, and the total number of new (key, node) pairs.")
{
    const ring_strategy strategies[] = {RING_TOKENS, RING_TOKENS_PARTITIONS};
    const ring_config config = ChooseConfig(t, strategies[t.Choose(2)]);
    Twin before(t, config), after(t, config);
    const size_t n = t.Between(1, 3);

    if (!IsStrategyImplemented(before))
        return;
    JoinSome(t, before, n, /*max=*/6, /*max_weight=*/1);
    JoinSome(t, after, n, /*max=*/6, /*max_weight=*/1);
    const std::vector<Position> keys = AvoidWrap(
        before.model, AvoidWrap(after.model, ChoosePositions(t, /*count=*/12)));
    std::vector<Nodes> lists[2];
    for (const Position &key : keys) {
        lists[0].push_back(before.model.Walk(key, n));
        lists[1].push_back(after.model.Walk(key, n));
    }
    const struct ring_moved expected = Moved(lists[0], lists[1]);
    struct ring_moved seen;
    t.ExpectCode(DYN_OK, before.ring.Moved(after.ring, n, keys, &seen),
                 "ring_moved");
    std::string text;
    for (size_t i = 0; i < keys.size() && i < 3; i++)
        text += Format("\nkey at {}: {} before, {} after", Show(keys[i]),
                       Show(lists[0][i]), Show(lists[1][i]));
    t.Expect(
        seen.keys == expected.keys && seen.copies == expected.copies,
        Format("{} keys, {} copies{}", expected.keys, expected.copies, text),
        Format("{} keys, {} copies", seen.keys, seen.copies));
    ExpectSwappedTokensMoveKeys(t);
}

} // namespace
} // namespace judge
