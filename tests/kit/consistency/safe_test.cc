// safe_test.cc: tests that the checker for safe registers enforces
// exactly the guarantees of masking quorums.
#include "consistency/safe.h"

#include "consistency/acknowledged.h"
#include "consistency/invented_values.h"
#include "consistency/linearizable.h"
#include "judge/support/contract.h"
#include "kit/consistency/histories.h"

namespace judge
{
namespace
{

using Verdict = Finding::Verdict;
using Ids = std::vector<int>;

TEST(Safe, LetsAnOverlappedGetReturnAnyWrittenValueOrFail)
{
    EXPECT_EQ(Safe({Put(1, "a", 1, 2), Put(2, "b", 3, 4), Put(3, "c", 5, 20),
                    Get(4, "a", 6, 7), Get(5, {}, 8, 9), Get(6, "c", 10, 11),
                    Get(7, {}, 12, 13, DYN_EUNAVAILABLE), Get(8, "b", 14, 21)},
                   GetFailurePolicy::UnlessOverlapped)
                  .verdict,
              Verdict::Holds);
}

TEST(Safe, TreatsAnUnknownOutcomeAsOverlappingForever)
{
    EXPECT_EQ(
        Safe({Put(1, "a", 1, 2), Put(2, "b", 3, 4), Put(3, "c", 5, kNever),
              Get(4, "a", 6, 7), Get(5, {}, 8, 9)})
            .verdict,
        Verdict::Holds);
    EXPECT_EQ(Safe({Put(1, "a", 1, 2, DYN_EUNAVAILABLE), Put(2, "b", 3, 4),
                    Get(4, {}, 6, 7)})
                  .verdict,
              Verdict::Holds);
    // A put of a different key does not count as overlapping.
    EXPECT_EQ(Safe({Put(1, "a", 1, 2), Of(Put(2, "b", 3, kNever), "y"),
                    Get(4, {}, 6, 7)})
                  .verdict,
              Verdict::Broken);
}

TEST(Safe, LetsAnyOfConcurrentPutsBeTheLast)
{
    EXPECT_EQ(Safe({Put(1, "a", 1, 4), Put(2, "b", 2, 3), Get(3, "a", 5, 6),
                    Get(4, "b", 7, 8)})
                  .verdict,
              Verdict::Holds);
}

TEST(Safe, DetectsOverlapWithALongPut)
{
    // The most recently invoked put has completed, but an earlier put is still
    // in progress.
    EXPECT_EQ(
        Safe({Put(1, "a", 1, 20), Put(2, "b", 2, 3), Get(3, {}, 4, 5)}).verdict,
        Verdict::Holds);
}

TEST(Safe, ReportsAnOldValueThoughNoPutOverlaps)
{
    const Finding finding = Safe({Put(1, "a", 1, 2), Put(2, "b", 3, 4),
                                  Get(3, "a", 5, 6), Put(4, "c", 7, 8)});

    EXPECT_EQ(finding.verdict, Verdict::Broken);
    EXPECT_EQ(finding.text,
              "op 2 (put x \"b\") by client 1 at n1 was acknowledged at #4, "
              "and op 3 (get x) by client 2 at n2, invoked later at #5, did "
              "not see it. op 3 returned \"a\" at #6, the value of op 1 (put x "
              "\"a\"), which was acknowledged at #2 and then overwritten by op "
              "2. No put was in progress during the get");
    EXPECT_EQ(finding.operations, (Ids{3, 2, 1}));
    EXPECT_EQ(finding.at, 6u);
    EXPECT_EQ(finding.rule,
              "a get that does not overlap a put returns the latest value; any "
              "other get returns only values that were written");
}

TEST(Safe, ReportsAnInventedValueEvenWhenOverlapped)
{
    const Finding finding = Safe({Put(1, "a", 1, 20), Get(2, "forged", 2, 3)});

    EXPECT_EQ(finding.pattern, "invented value");
    EXPECT_EQ(finding.text,
              "op 2 (get x) by client 2 at n2 returned \"forged\" at #3, but "
              "no client ever wrote that value to the key");
}

bool Overlaps(const Operation &put, const Operation &get)
{
    const bool finished = put.code == DYN_OK && put.returned < get.invoked;

    return put.key == get.key && !finished && put.invoked < get.returned;
}

TEST(Safe, AgreesWithBruteForceOnGetsThatOverlapNoPut)
{
    Choices choices(8);
    int checked = 0, broken = 0;

    for (int round = 0; round < 20000; round++) {
        const History history = DrawAny(choices, 8);

        for (const Operation &get : history) {
            History part = {get};
            bool overlapped = false;

            for (const Operation &put : history)
                if (put.is_put) {
                    part.push_back(put);
                    overlapped |= Overlaps(put, get);
                }
            if (get.is_put || overlapped)
                continue;
            const bool order = HasOrderByBruteForce(part);

            ASSERT_EQ(Safe(part).verdict,
                      order ? Verdict::Holds : Verdict::Broken)
                << "history " << round;
            checked++;
            broken += !order;
        }
    }
    EXPECT_GT(broken, 1000);
    EXPECT_GT(checked - broken, 1000);
}

TEST(Safe, IsBetweenLinearizableAndNoInventedValues)
{
    Choices choices(9);
    int only_safe = 0, only_not_invented = 0;

    for (int round = 0; round < 10000; round++) {
        const History history = DrawAny(choices, 6);
        const bool linearizable =
            Linearizable(history).verdict == Verdict::Holds;
        const bool safe = Safe(history).verdict == Verdict::Holds;
        const bool not_invented =
            NoInventedValues(history).verdict == Verdict::Holds;

        ASSERT_TRUE(!linearizable || safe) << "history " << round;
        ASSERT_TRUE(!safe || not_invented) << "history " << round;
        ASSERT_TRUE(!linearizable ||
                    AcknowledgedSurvive(history).verdict != Verdict::Broken)
            << "history " << round;
        only_safe += safe && !linearizable;
        only_not_invented += not_invented && !safe;
    }
    EXPECT_GT(only_safe, 0);
    EXPECT_GT(only_not_invented, 0);
}

TEST(Safe, OptionallyReportsAFailedGet)
{
    const History history = {Put(1, "a", 1, 2),
                             Get(2, {}, 3, 4, DYN_EUNAVAILABLE)};

    EXPECT_EQ(Safe(history).verdict, Verdict::Holds);
    const Finding finding = Safe(history, GetFailurePolicy::UnlessOverlapped);
    EXPECT_EQ(finding.verdict, Verdict::Broken);
    EXPECT_EQ(finding.rule, "a get that does not overlap a put succeeds");
    EXPECT_EQ(
        finding.text,
        "op 2 (get x) by client 2 at n2 was invoked at #3 and failed with "
        "DYN_EUNAVAILABLE at #4, although no put of that key was in progress");
}

} // namespace
} // namespace judge
