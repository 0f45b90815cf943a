// value_tracking_test.cc: tests the tracking of a missing value through
// the nodes' stores.
#include "consistency/value_tracking.h"

#include <functional>
#include <gtest/gtest.h>
#include <string>
#include <vector>

namespace judge
{
namespace
{

const char kInvocation[] =
    R"("e":"invoke","op":7,"client":0,"n":1,"do":"put","key":"x","value":"a")";

// Builds a trace from `invocation` and `events`, and returns the result of
// `explain` for a get that returns after the last event.
std::string
ExplainWith(const std::string &invocation,
            const std::vector<std::string> &events,
            const std::function<std::string(const Trace &, uint64_t)> &explain)
{
    std::string trace = R"({"trace":1,"nodes":[1,2,3],"program":"dvv"})"
                        "\n";
    uint64_t number = 0;

    const auto add = [&](const std::string &event) {
        trace +=
            "{\"i\":" + std::to_string(number++) + ",\"t\":0," + event + "}\n";
    };
    add(invocation);
    for (const std::string &event : events)
        add(event);
    return explain(ReadTrace(trace), number);
}

// Returns the explanation for op 7, which writes "a" to key x.
std::string Explanation(const std::vector<std::string> &events,
                        const std::string &invocation = kInvocation)
{
    return ExplainWith(invocation, events,
                       [](const Trace &trace, uint64_t until) {
                           return ExplainMissingValue(trace, 7, until);
                       });
}

std::string Put(int node, const std::string &holds,
                const std::string &key = "kx")
{
    return R"("e":"put","n":)" + std::to_string(node) + R"(,"key":")" + key +
           R"(","value":"?")" +
           (holds.empty() ? "" : R"(,"holds":")" + holds + "\"");
}

TEST(ExplainMissingValue, NamesTheLastHolder)
{
    EXPECT_EQ(
        Explanation({Put(1, "<1:1> a"), Put(2, "<3:1> aa | <1:1> a | <2:1> c"),
                     Put(1, "<3:2> b"), Put(2, "<3:2> b | <2:1> c")}),
        "n2 was the last node to hold \"a\", as <1:1> a, until it overwrote "
        "that version with <3:2> b | <2:1> c at #4");
}

TEST(ExplainMissingValue, NamesTheOriginOfASetThatOthersMerge)
{
    EXPECT_EQ(
        Explanation({Put(1, "(1, 1) a of <1:1>"), Put(2, "(1, 1) a of <1:1>"),
                     Put(1, "(1, 2) b of <1:2>"), Put(2, "(1, 2) b of <1:2>")}),
        "n1 superseded \"a\", held as (1, 1) a, with (1, 2) b of <1:2> at #3");
}

TEST(ExplainMissingValue, TracksDeletesCrashesAndWipes)
{
    const std::string prefix =
        "n1 was the last node to hold \"a\", as <1:1> a, until it ";

    EXPECT_EQ(
        Explanation({Put(1, "<1:1> a"), R"("e":"delete","n":1,"key":"kx")"}),
        prefix + "deleted the entry at #2");
    EXPECT_EQ(Explanation({Put(1, "<1:1> a"), R"("e":"crash","n":1,"lost":1)"}),
              prefix + "crashed at #2 without having synced the write");
    EXPECT_EQ(
        Explanation({Put(1, "<1:1> a"), R"("e":"sync","n":1)",
                     R"("e":"crash","n":1,"lost":0)", R"("e":"wipe","n":1)"}),
        prefix + "lost its disk at #4");
    // A crash rolls back only the number of writes given in its `lost` field.
    EXPECT_EQ(Explanation({Put(1, "<1:1> a"), R"("e":"sync","n":1)",
                           Put(1, "<2:2> b"), R"("e":"crash","n":1,"lost":1)"}),
              "At #5 n1 held \"a\" or a descendant");
    EXPECT_EQ(Explanation({Put(1, "<1:1> a"), Put(1, "", "mine"),
                           R"("e":"crash","n":1,"lost":1)"}),
              "At #4 n1 held \"a\" or a descendant");
}

TEST(ExplainMissingValue, NamesTheRemainingHolders)
{
    EXPECT_EQ(Explanation({Put(3, "<1:1> a"), Put(2, "<2:1> c | <1:1> a"),
                           Put(1, "<2:1> aa")}),
              "At #4 n2 and n3 held \"a\" or a descendant");
}

TEST(ExplainMissingValue, ReportsAValueThatWasNeverStored)
{
    const std::string reply =
        R"("e":"reply","n":1,"op":7,"request":1,"code":0,"values":[])";

    EXPECT_EQ(Explanation({Put(1, "<1:1> b"), reply, Put(1, "<1:2> c")}),
              "No node ever stored \"a\": when n1 acknowledged the put, its "
              "store held <1:1> b");
    EXPECT_EQ(Explanation({reply}), "");
    // Writes to other keys are ignored.
    EXPECT_EQ(Explanation({Put(1, "<1:1> b", "ky"), reply}), "");
}

TEST(ExplainMissingValue, IsEmptyIfStoresCannotBeDecoded)
{
    EXPECT_EQ(Explanation({Put(1, "<1:1> a"), Put(2, ""), Put(1, "<1:2> b")}),
              "");
    EXPECT_EQ(ExplainMissingValue(ReadTrace("{\"trace\":1}\n"), 7, 9), "");
}

TEST(ExplainMissingValue, FollowsAValueThatSetsTruncate)
{
    const std::string shown(40, 'v'), value = shown + "w";

    EXPECT_EQ(Explanation(
                  {Put(1, "<1:1> " + shown + "...")},
                  R"("e":"invoke","op":7,"client":0,"n":1,"do":"put","key":"x")"
                  R"(,"value":")" +
                      value + "\""),
              "At #2 n1 held " + Quoted(value) + " or a descendant");
}

TEST(ExplainObsoleteValue, NamesTheFirstHolder)
{
    const std::string other =
        R"("e":"invoke","op":8,"client":0,"n":1,"do":"put","key":"x",)"
        R"("value":"b")";
    const auto explanation = [&](std::vector<std::string> events) {
        events.insert(events.begin(), other);
        return ExplainWith(kInvocation, events,
                           [](const Trace &trace, uint64_t until) {
                               return ExplainObsoleteValue(trace, 7, 8, until);
                           });
    };

    EXPECT_EQ(
        explanation({Put(1, "<1:1> a"), Put(2, "<1:2> b"),
                     Put(2, "<1:2> b | <1:1> a"), Put(1, "<1:2> b | <1:1> a")}),
        "n2 was the first node to hold both values, <1:2> b | <1:1> a, at #4");
    EXPECT_EQ(explanation({Put(1, "<1:1> a"), Put(2, "<1:2> b")}),
              "No node had stored both values; they were first combined when "
              "the get's coordinator merged the replies");
    EXPECT_EQ(explanation({}), "");
    EXPECT_EQ(explanation({Put(1, ""), Put(2, "<1:2> b | <1:1> a")}), "");
}

} // namespace
} // namespace judge
