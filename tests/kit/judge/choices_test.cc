// choices_test.cc: tests that cases can be replayed exactly and shrunk to a
// minimum.
#include "judge/cases/choices.h"
#include "judge/cases/shrink.h"

#include <algorithm>
#include <gtest/gtest.h>
#include <numeric>

namespace judge
{
namespace
{

using List = std::vector<uint64_t>;
using Predicate = std::function<bool(const List &)>;

List Draw(Choices choices, size_t count, uint64_t bound)
{
    List drawn;

    for (size_t i = 0; i < count; i++)
        drawn.push_back(choices.Choose(bound));
    return drawn;
}

TEST(Choices, AreTheSameForTheSameSeed)
{
    EXPECT_EQ(Draw(Choices(7), 100, 1000), Draw(Choices(7), 100, 1000));
    EXPECT_NE(Draw(Choices(7), 100, 1000), Draw(Choices(8), 100, 1000));
}

TEST(Choices, AreBelowTheirBoundAndAllOccur)
{
    List count(5, 0);

    for (const uint64_t choice : Draw(Choices(1), 1000, 5))
        count.at(choice)++;
    for (const uint64_t times : count)
        EXPECT_GT(times, 100u);
    EXPECT_EQ(Draw(Choices(1), 3, 1), (List{0, 0, 0}));
}

TEST(Choices, FollowTheRecordAndAreZeroBeyondIt)
{
    Choices choices(List{4, 9, 2});

    EXPECT_EQ(choices.Choose(10), 4u);
    // 9 is out of range, so it is reduced mod 5
    EXPECT_EQ(choices.Choose(5), 4u);
    EXPECT_EQ(choices.Choose(10), 2u);
    EXPECT_EQ(choices.Choose(10), 0u);
    EXPECT_EQ(choices.Choose(UINT64_MAX), 0u);
    EXPECT_EQ(choices.Taken(), (List{4, 4, 2, 0, 0}));
}

TEST(Choices, CanBeReplayed)
{
    Choices first(99);

    for (uint64_t bound = 1; bound < 50; bound++)
        first.Choose(bound);
    Choices again(first.Taken());
    for (uint64_t bound = 1; bound < 50; bound++)
        again.Choose(bound);
    EXPECT_EQ(again.Taken(), first.Taken());
}

TEST(MixSeed, DiffersWheneverOneOfItsNumbersDoes)
{
    List mixed;

    for (uint64_t a = 0; a < 60; a++)
        for (uint64_t b = 0; b < 60; b++)
            mixed.push_back(MixSeed(a, b));
    std::ranges::sort(mixed);
    EXPECT_EQ(std::unique(mixed.begin(), mixed.end()), mixed.end());
}

// ---- Shrinking ----

struct ShrinkResult {
    List list;
    int steps = 0, tries = 0;
};

ShrinkResult RunShrink(const List &from, const Predicate &fails,
                       int attempts = 100000)
{
    ShrinkResult shrunk;

    shrunk.list = Shrink(from, attempts, &shrunk.steps, [&](List &candidate) {
        shrunk.tries++;
        return fails(candidate);
    });
    return shrunk;
}

uint64_t Sum(const List &list)
{
    return std::accumulate(list.begin(), list.end(), uint64_t{0});
}

uint64_t CountOf(const List &list, uint64_t value)
{
    return static_cast<uint64_t>(std::ranges::count(list, value));
}

// Returns true if y appears after the first occurrence of x.
bool Before(const List &list, uint64_t x, uint64_t y)
{
    const auto first = std::ranges::find(list, x);

    return std::find(first, list.end(), y) != list.end();
}

TEST(Shrink, FindsTheOneNumberThatMatters)
{
    for (uint64_t seed = 0; seed < 20; seed++) {
        const List from = Draw(Choices(seed), 60, 1000);
        const auto fails = [](const List &list) {
            return std::ranges::any_of(list,
                                       [](uint64_t n) { return n >= 100; });
        };

        EXPECT_EQ(RunShrink(from, fails).list, List{100});
    }
}

TEST(Shrink, FindsTheSmallestSumOverAThreshold)
{
    for (uint64_t seed = 0; seed < 20; seed++) {
        List from = Draw(Choices(seed), 40, 50);

        from[0] = 2000;
        EXPECT_EQ(
            RunShrink(from, [](const List &l) { return Sum(l) >= 300; }).list,
            List{300});
    }
}

// Even if no single value causes the failure, the shrunk list must be minimal:
// removing any element must make the case pass.
TEST(Shrink, LeavesNoRemovableElement)
{
    for (uint64_t seed = 0; seed < 20; seed++) {
        const auto fails = [](const List &list) { return Sum(list) >= 300; };
        const List list = RunShrink(Draw(Choices(seed), 40, 50), fails).list;

        EXPECT_EQ(Sum(list), 300u);
        for (size_t i = 0; i < list.size(); i++) {
            List less = list;

            less.erase(less.begin() + static_cast<long>(i));
            EXPECT_FALSE(fails(less));
        }
    }
}

// In a long simulation, deleting a choice changes the meaning of all later
// ones, so faults can only be removed by zeroing them.
TEST(Shrink, ZeroesALongListInFewAttempts)
{
    const auto fails = [](const List &list) {
        return list.size() >= 1500 && list[700] > 0 && list[1499] > 0;
    };
    const List list = RunShrink(List(2000, 1), fails, /*attempts=*/100).list;

    EXPECT_TRUE(fails(list));
    EXPECT_LE(Sum(list), 16u);
}

TEST(Shrink, FindsTwoGivenValues)
{
    List from = Draw(Choices(3), 80, 30);

    from[11] = 31;
    from[60] = 57;
    const List found =
        RunShrink(from, [](const List &list) {
            return CountOf(list, 31) > 0 && CountOf(list, 57) > 0;
        }).list;
    EXPECT_EQ(found, (List{31, 57}));
}

TEST(Shrink, FindsAnOrderedPair)
{
    List from = Draw(Choices(4), 80, 30);

    from[20] = 57;
    from[21] = 31;
    EXPECT_EQ(
        RunShrink(from, [](const List &l) { return Before(l, 57, 31); }).list,
        (List{57, 31}));
}

TEST(Shrink, FindsTheShortestLength)
{
    // Trailing zeros are dropped, so the last element must stay nonzero.
    const auto fails = [](const List &list) { return list.size() >= 5; };

    EXPECT_EQ(RunShrink(Draw(Choices(5), 60, 9), fails).list,
              (List{0, 0, 0, 0, 1}));
}

TEST(Shrink, FindsTheEmptyListIfEverythingFails)
{
    const ShrinkResult shrunk =
        RunShrink(Draw(Choices(6), 60, 9), [](const List &) { return true; });

    EXPECT_EQ(shrunk.list, List{});
    EXPECT_GE(shrunk.steps, 1);
}

// Decrementing a 64-bit number one at a time would exhaust the attempts.
TEST(Shrink, ReducesLargeNumbersInFewAttempts)
{
    for (const uint64_t threshold :
         {uint64_t{1000}, uint64_t{1} << 40, (uint64_t{1} << 62) + 12345}) {
        const auto fails = [threshold](const List &list) {
            return !list.empty() && list[0] >= threshold;
        };

        EXPECT_EQ(RunShrink({threshold * 2 - 1, 3, 3, 3}, fails, 400).list,
                  List{threshold});
    }
}

TEST(Shrink, AlwaysReturnsAFailingList)
{
    for (uint64_t seed = 0; seed < 50; seed++) {
        const auto fails = [](const List &list) {
            return Sum(list) % 7 == 3 && list.size() > 2;
        };
        List from = Draw(Choices(seed), 30, 100);

        while (!fails(from))
            from[0]++;
        for (const int attempts : {0, 1, 5, 50, 5000}) {
            const ShrinkResult shrunk = RunShrink(from, fails, attempts);

            EXPECT_TRUE(fails(shrunk.list));
            EXPECT_LE(shrunk.tries, attempts);
            EXPECT_LE(shrunk.list.size(), from.size());
        }
    }
}

TEST(Shrink, KeepsAListThatIsAlreadyMinimal)
{
    const List from = {3, 1, 4, 1, 5};
    const ShrinkResult shrunk =
        RunShrink(from, [&](const List &list) { return list == from; });

    EXPECT_EQ(shrunk.list, from);
    EXPECT_EQ(shrunk.steps, 0);
}

TEST(Shrink, IsDeterministic)
{
    const auto fails = [](const List &list) { return Sum(list) % 11 == 5; };
    List from = Draw(Choices(8), 50, 1000);

    while (!fails(from))
        from[0]++;
    const ShrinkResult one = RunShrink(from, fails),
                       two = RunShrink(from, fails);
    EXPECT_EQ(one.list, two.list);
    EXPECT_EQ(one.tries, two.tries);
    EXPECT_EQ(one.steps, two.steps);
}

// The judge replaces the candidate with the choices that the test body
// consumed.
TEST(Shrink, KeepsOnlyTheConsumedChoices)
{
    int steps = 0;
    const List found = Shrink({9, 9, 9, 9, 9, 9}, 1000, &steps, [](List &list) {
        list.resize(2); // the body makes two choices
        return list[0] >= 4;
    });

    EXPECT_EQ(found, List{4});
}

// If the test body consumes more choices than it was given, shrinking must not
// make the case longer.
TEST(Shrink, NeverGrows)
{
    int steps = 0;
    const List found = Shrink({5, 5}, 1000, &steps, [](List &list) {
        list.resize(10, 3);
        return true;
    });

    EXPECT_EQ(found, (List{5, 5}));
}

} // namespace
} // namespace judge
