// comparison_test.cc: tests the report of differences between clusters.
#include "judge/support/violation.h"
#include "kit/conformance/comparison.h"
#include "kit/conformance/scripts.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <set>

namespace judge
{
namespace
{

using testing::HasSubstr;

Script Sample()
{
    Script script("Sample", Setup{});

    script.Put(1, "x", "a").Crash(3).Get(2, "x", Value("a"));
    return script;
}

TEST(Comparison, IsEmptyWhenAllResultsMatch)
{
    const Transcript right = {{Done(), Value("a")}, ""};

    EXPECT_EQ("", Differences(Sample(), {{"one", right}, {"other", right}}));
}

// Two clusters that agree on a wrong result must also be reported.
TEST(Comparison, ShowsEachClustersResult)
{
    const Transcript right = {{Done(), Value("a")}, ""};
    const Transcript wrong = {{Done(), Nothing()}, ""};

    EXPECT_EQ("Sample: the results are not as expected:\n"
              "      1  put \"x\" = \"a\" at node 1                 done\n"
              "      2  crash node 3\n"
              "  !   3  get \"x\" at node 2\n"
              "         expected  \"a\"\n"
              "         isolated  \"a\"\n"
              "         real      nothing\n",
              Differences(Sample(), {{"isolated", right}, {"real", wrong}}));
    EXPECT_NE("",
              Differences(Sample(), {{"isolated", wrong}, {"real", wrong}}));
}

TEST(Comparison, ExplainsAnIncompleteTranscript)
{
    const Transcript right = {{Done(), Value("a")}, ""};
    const Transcript broken = {{Done()}, "crash node 3: kill failed"};
    const std::string text =
        Differences(Sample(), {{"direct", right}, {"real", broken}});

    EXPECT_THAT(
        text,
        HasSubstr("The real run was aborted: crash node 3: kill failed\n"));
    EXPECT_THAT(text, testing::Not(HasSubstr("!")));
    EXPECT_THAT(Differences(Sample(), {{"real", {{Done()}, ""}}}),
                HasSubstr("produced 1 results, but the script expects 2"));
    EXPECT_THAT(
        Differences(Sample(),
                    {{"real", {{Done(), Value("a")}, "cluster shutdown: !"}}}),
        HasSubstr("was aborted"));
}

// These values are identical after truncation.
TEST(Comparison, DistinguishesLongValues)
{
    const std::string long_value(1000, 'v');

    EXPECT_NE(Value(long_value + "a"), Value(long_value + "b"));
    EXPECT_EQ(Value(long_value), Value(std::string(1000, 'v')));
}

TEST(Transcripts, RoundTripThroughJson)
{
    const Transcript sent = {{Value(std::string("\0\xff\n", 3)), Nothing()},
                             "at \xff the end"};
    const Transcript got = Decode(Encode(sent));

    EXPECT_EQ(sent.results, got.results);
    EXPECT_THAT(got.error, HasSubstr("the end"));
    for (const char *line : {"", "not JSON", "{}", "[]", "{\"results\":1}",
                             "{\"results\":[1],\"error\":\"\"}"})
        EXPECT_THROW(Decode(line), InfraError) << line;
}

TEST(Scripts, HaveDifferentNames)
{
    std::set<std::string> names;

    for (const Script &script : Scripts())
        EXPECT_TRUE(names.insert(script.Name()).second) << script.Name();
}

} // namespace
} // namespace judge
