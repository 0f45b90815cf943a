// invented_values_test.cc: tests that the checker reports values that
// were never written, and accepts values that are merely stale.
#include "consistency/invented_values.h"

#include "kit/consistency/histories.h"

namespace judge
{
namespace
{

using Verdict = Finding::Verdict;
using Ids = std::vector<int>;

TEST(NoInventedValues, HoldsForStaleAndUnfinishedValues)
{
    Operation siblings = Get(5, "a", 9, 10);

    siblings.values.push_back("b");
    const Finding finding = NoInventedValues(
        {Put(0, "a", 1, 2), Put(1, "b", 3, kNever), Get(2, "a", 4, 5),
         Get(3, {}, 6, 7), siblings, Put(6, "c", 11, 14), Get(7, "c", 12, 13)});

    EXPECT_EQ(finding.verdict, Verdict::Holds) << finding.text;
    EXPECT_EQ(finding.rule,
              "a get returns only values that were written to that key");
}

TEST(NoInventedValues, IgnoresFailedGets)
{
    EXPECT_EQ(NoInventedValues({Get(0, "q", 1, kNever), Get(1, "q", 2, 3, -8)})
                  .verdict,
              Verdict::Holds);
}

TEST(NoInventedValues, ReportsAValueThatNobodyPut)
{
    const Finding finding =
        NoInventedValues({Put(0, "a", 1, 2), Get(1, "forged", 3, 4)});

    EXPECT_EQ(finding.verdict, Verdict::Broken);
    EXPECT_EQ(finding.text,
              "op 1 (get x) by client 2 at n2 returned \"forged\" at #4, but "
              "no client ever wrote that value to the key");
    EXPECT_EQ(finding.operations, Ids{1});
    EXPECT_EQ(finding.at, 4u);
    EXPECT_EQ(finding.pattern, "invented value");
}

TEST(NoInventedValues, ReportsAValueOfAnotherKey)
{
    const Finding finding =
        NoInventedValues({Of(Put(0, "a", 1, 2), "y"), Get(1, "a", 3, 4)});

    EXPECT_EQ(finding.text,
              "op 1 (get x) by client 2 at n2 returned \"a\" at #4, but no "
              "client ever wrote that value to the key; however, op 0 (put y "
              "\"a\") wrote it to key \"y\"");
}

TEST(NoInventedValues, ReportsOneAmongSeveralValues)
{
    Operation get = Get(1, "a", 3, 4);

    get.values.push_back("q");
    get.client = -1;
    EXPECT_EQ(NoInventedValues({Put(0, "a", 1, 2), get}).text,
              "op 1 (get x) by the test at n2 returned \"q\" at #4, but no "
              "client ever wrote that value to the key");
}

TEST(NoInventedValues, ReportsAnEarlierReadFromTheFutureFirst)
{
    const Finding finding =
        NoInventedValues({Get(0, "q", 5, 6), Of(Get(1, "b", 1, 2), "y"),
                          Of(Put(2, "b", 3, 4), "y")});

    EXPECT_EQ(finding.text, "op 1 (get y) by client 2 at n2 returned \"b\" at "
                            "#2, before op 2 (put y \"b\") by client 1 at n1, "
                            "the first put of that value, was invoked at #3");
    EXPECT_EQ(finding.operations, (Ids{1, 2}));
    EXPECT_EQ(finding.pattern, "read from the future");
}

} // namespace
} // namespace judge
