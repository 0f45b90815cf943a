// timeline_test.cc: tests the list of operations in a failure report.
#include "trace/timeline.h"

#include "kit/trace/sample.h"

#include <algorithm>
#include <gtest/gtest.h>
#include <sstream>
#include <stdexcept>

namespace judge
{
namespace
{

FailureTimeline BuildTimeline(const std::string &trace, size_t columns = 96)
{
    return BuildFailureTimeline(trace, "Register.Sees", columns);
}

// Builds a trace from `events`, adding a number and a time to each.
std::string TraceOf(const std::vector<std::string> &events)
{
    std::string trace =
        R"({"trace":1,"program":"register","nodes":[1,2],"w":2})"
        "\n";

    for (size_t i = 0; i < events.size(); i++)
        trace += "{\"i\":" + std::to_string(i) +
                 ",\"t\":" + std::to_string(100 * i) + "," + events[i] + "}\n";
    return trace;
}

TEST(FailureTimelineTest, ListsOperationsWithTheirReplies)
{
    EXPECT_EQ(BuildTimeline(kStaleGet).operations,
              R"(op 0   #2 to #15       put x "b" by client 0 at n1: ok
                       only 1 node had replied "stored" (W=2): n1 (1.1)
op 1   #17 to #24      get x by client 1 at n2: nothing
                       1 node had replied "value" (R=1): n2 (0.0)
)");
}

TEST(FailureTimelineTest, ComparesTheViolatedRule)
{
    EXPECT_TRUE(
        BuildFailureTimeline(kStaleGet, "Register.Sees", 96).broken_rule);
    EXPECT_FALSE(BuildFailureTimeline(kStaleGet, "[1, 2]", 96).broken_rule);
    EXPECT_THROW(BuildTimeline("{\"trace\":1}\n{"), std::runtime_error);
}

TEST(FailureTimelineTest, ReportsAPutWithoutWrites)
{
    const FailureTimeline timeline = BuildTimeline(TraceOf(
        {R"("e":"invoke","op":1,"client":0,"n":1,"do":"put","key":"x",)"
         R"("value":"a")",
         R"("e":"request","n":1,"op":1,"request":1)",
         R"("e":"send","n":1,"to":2,"m":1,"kind":"version?","operation":1,)"
         R"("key":"x")",
         R"("e":"recv","n":2,"from":1,"m":1)",
         R"("e":"send","n":2,"to":1,"m":2,"kind":"version","operation":1,)"
         R"("key":"x")",
         R"("e":"recv","n":1,"from":2,"m":2)",
         R"("e":"reply","n":1,"op":1,"request":1,"code":0,"values":[])",
         R"("e":"return","op":1,"client":0,"code":0,"values":[])",
         R"("e":"violation","rule":"R","text":"t","ops":[1])"}));

    EXPECT_TRUE(
        timeline.operations.contains("no write request was sent (W=2)\n"))
        << timeline.operations;
}

// Returns the summary of a get at n1, to which n2 and n3 reply with the
// versions `one` and `other`. If `stored_at` names a node, the get writes the
// first version back to that node.
std::string GetOf(const std::string &one, const std::string &other,
                  const std::string &stored_at = "")
{
    std::string trace =
        R"({"trace":1,"nodes":[1,2,3],"n":3,"r":2,"w":2,"program":"register"})"
        "\n";
    int i = 0;
    std::vector<std::string> events = {
        std::string(
            R"("e":"invoke","op":1,"client":0,"n":1,"do":"get","key":"x")"),
        std::string(R"("e":"request","n":1,"op":1,"request":1)"),
        std::string(
            R"("e":"send","n":1,"to":2,"m":3,"kind":"read?","operation":1,)"
            R"("key":"x")"),
        std::string(
            R"("e":"send","n":1,"to":3,"m":4,"kind":"read?","operation":1,)"
            R"("key":"x")"),
        std::string(R"("e":"recv","n":2,"from":1,"m":3)"),
        R"("e":"send","n":2,"to":1,"m":1,"kind":"value","operation":1,)"
        R"("version":)" +
            one,
        R"("e":"send","n":3,"to":1,"m":2,"kind":"value","operation":1,)"
        R"("version":)" +
            other,
        std::string(R"("e":"recv","n":1,"from":2,"m":1)"),
        std::string(R"("e":"recv","n":1,"from":3,"m":2)")};

    if (!stored_at.empty())
        for (const std::string &rest :
             {R"("e":"send","n":1,"to":)" + stored_at +
                  R"(,"m":5,"kind":"store","operation":1,"version":)" + one,
              R"("e":"recv","from":1,"m":5,"n":)" + stored_at,
              R"("e":"send","to":1,"m":6,"kind":"stored","operation":1,)"
              R"("version":)" +
                  one + ",\"n\":" + stored_at,
              R"("e":"recv","n":1,"m":6,"from":)" + stored_at})
            events.push_back(rest);
    for (
        const std::string &rest :
        {std::string(
             R"("e":"reply","n":1,"op":1,"request":1,"code":0,"values":["a"])"),
         std::string(
             R"("e":"return","op":1,"client":0,"code":0,"values":["a"])"),
         std::string(R"("e":"violation","rule":"R","text":"t","ops":[1])")})
        events.push_back(rest);
    for (const std::string &rest : events)
        trace += "{\"i\":" + std::to_string(i++) + ",\"t\":0," + rest + "}\n";
    return BuildTimeline(trace).operations;
}

TEST(FailureTimelineTest, ReportsAMissingWriteBack)
{
    const auto reports_missing_write_back = [](const std::string &text) {
        return text.contains(
            "no write request was sent (1 more replica must store "
            "the value)\n");
    };

    EXPECT_TRUE(reports_missing_write_back(GetOf("\"1.1\"", "\"1.2\"")))
        << GetOf("\"1.1\"", "\"1.2\"");
    EXPECT_TRUE(reports_missing_write_back(GetOf("\"10.1\"", "\"9.1\"")));
    EXPECT_FALSE(reports_missing_write_back(GetOf("\"1.2\"", "\"1.2\"")));
}

// A replica that already had the version counts towards the write-back.
TEST(FailureTimelineTest, ReportsAnIncompleteWriteBack)
{
    const std::string enough = GetOf("\"2.1\"", "\"1.1\"", "3"),
                      few = GetOf("\"2.1\"", "\"1.1\"", "2");

    EXPECT_TRUE(enough.contains(" 1 node had replied \"stored\": n3 (2.1)\n"))
        << enough;
    EXPECT_TRUE(
        few.contains("only 1 node had replied \"stored\" (W=2): n2 (2.1)\n"))
        << few;
}

// Replies that arrive after the quorum was reached are marked as late, and are
// not counted.
TEST(FailureTimelineTest, MarksLateReplies)
{
    const std::string request =
        R"(,"kind":"version?","op":1,"operation":1,"key":"x")";
    const std::string reply =
        R"(,"kind":"version","op":1,"operation":1,"key":"x","version":"0.0")";
    const auto send = [](int n, int to, int m, const std::string &what) {
        return Format("\"e\":\"send\",\"n\":{},\"to\":{},\"m\":{}{}", n, to, m,
                      what);
    };
    const auto receive = [](int n, int from, int m) {
        return Format("\"e\":\"recv\",\"n\":{},\"m\":{},\"from\":{}", n, m,
                      from);
    };

    const std::string text =
        BuildTimeline(
            TraceOf(
                {R"("e":"invoke","op":1,"client":0,"n":1,"do":"put","key":"x",)"
                 R"("value":"a")",
                 R"("e":"request","op":1,"n":1,"request":1)",
                 send(1, 1, 1, request), send(1, 2, 2, request),
                 receive(1, 1, 1), send(1, 1, 3, reply), receive(2, 1, 2),
                 send(2, 1, 4, reply), receive(1, 1, 3),
                 send(1, 2, 5,
                      R"(,"kind":"store","op":1,"operation":1,"key":"x",)"
                      R"("value":"a","version":"1.1")"),
                 receive(1, 2, 4),
                 R"("e":"reply","n":1,"op":1,"request":1,"code":0,"values":[])",
                 R"("e":"return","op":1,"client":0,"code":0,"values":[])",
                 R"("e":"violation","rule":"R","text":"t","ops":[1])"}))
            .operations;
    EXPECT_TRUE(text.contains(
        "1 node had replied \"version\": n1 (0.0), late: n2 (0.0)"))
        << text;
}

// If a node reuses an operation number, it may count the replies for one put
// towards another put.
TEST(FailureTimelineTest, ReportsAReusedOperationNumber)
{
    std::string trace =
        R"({"trace":1,"nodes":[1,2],"n":2,"r":1,"w":2,"program":"dvv"})"
        "\n";
    int i = 0;

    for (const std::string rest :
         {R"("e":"invoke","op":1,"client":0,"n":1,"do":"put","key":"x",)"
          R"("value":"a")",
          R"("e":"request","n":1,"op":1,"request":1)",
          R"("e":"send","n":1,"to":2,"m":1,"kind":"merge","operation":7,)"
          R"("key":"x")",
          R"("e":"crash","n":1,"lost":0)", R"("e":"open","n":1,"code":0)",
          R"("e":"invoke","op":2,"client":0,"n":1,"do":"put","key":"x",)"
          R"("value":"b")",
          R"("e":"request","n":1,"op":2,"request":1)",
          R"("e":"put","n":1,"key":"kx","value":"b")",
          R"("e":"send","n":1,"to":2,"m":2,"kind":"merge","operation":7,)"
          R"("key":"x")",
          R"("e":"reply","n":1,"op":2,"request":1,"code":0,"values":[])",
          R"("e":"return","op":2,"client":0,"code":0,"values":[])",
          R"("e":"violation","rule":"R","text":"t","ops":[1,2])"})
        trace += "{\"i\":" + std::to_string(i++) + ",\"t\":0," + rest + "}\n";
    EXPECT_EQ(BuildTimeline(trace).operations,
              R"(op 1   #0 onwards      put x "a" by client 0 at n1: unknown
op 2   #5 to #10       put x "b" by client 0 at n1: ok
                       only 1 node had replied "merged" (W=2): n1 (itself)
                       n1 reuses operation number 7 from op 1
)");
}

// The violation's text mentions a write and a get that belong to other
// operations. Both must be shown.
TEST(FailureTimelineTest, ShowsEventsMentionedInTheViolation)
{
    const std::string get = R"(,"client":0,"n":1,"do":"get","key":"x")",
                      end = R"(,"client":0,"code":0,"values":[])";
    const FailureTimeline timeline = BuildTimeline(TraceOf(
        {R"("e":"invoke","op":3)" + get, R"("e":"return","op":3)" + end,
         R"("e":"invoke","op":1)" + get, R"("e":"return","op":1)" + end,
         R"("e":"invoke","op":2)" + get,
         R"("e":"request","n":1,"op":2,"request":2)",
         R"("e":"send","n":1,"to":2,"m":1,"kind":"merge","operation":2,)"
         R"("key":"x")",
         R"("e":"recv","n":2,"from":1,"m":1)",
         R"("e":"put","n":2,"key":"kx","value":"","holds":"(1, 1) b of <1:1>")",
         R"("e":"put","n":2,"key":"kx","value":"","holds":"(1, 2) c of <1:2>")",
         R"("e":"invoke","op":4)" + get, R"("e":"return","op":4)" + end,
         R"("e":"violation","rule":"R",)"
         R"("text":"op 1 has the context of op 3, see #8","ops":[1,4])"}));

    EXPECT_EQ(timeline.operations,
              R"(op 3   #0 to #1        get x by client 0 at n1: nothing
op 1   #2 to #3        get x by client 0 at n1: nothing
op 4   #10 to #11      get x by client 0 at n1: nothing
)");
    EXPECT_EQ(
        timeline.story.sentence,
        "The get in step 2 has the context of the get in step 1, see step 4.");
    EXPECT_EQ(Times(timeline.story.steps.at(3).text, "stores \"b\""), 1u);
}

TEST(FailureTimelineTest, MarksThePutThatIsMissing)
{
    const std::string summary =
        BuildTimeline(
            TraceOf(
                {R"("e":"invoke","op":1,"client":0,"n":1,"do":"put","key":"x",)"
                 R"("value":"a")",
                 R"("e":"return","op":1,"client":0,"code":0,"values":[])",
                 R"("e":"invoke","op":2,"client":0,"n":1,"do":"get","key":"x")",
                 R"("e":"return","op":2,"client":0,"code":0,"values":[])",
                 R"("e":"violation","rule":"r","text":"t","ops":[2,1],)"
                 R"("missing":1)"}))
            .operations;

    EXPECT_EQ(summary, R"(op 1   #0 to #1        put x "a" by client 0 at n1: ok
                       This is the put whose value is missing.
op 2   #2 to #3        get x by client 0 at n1: nothing
)");
}

TEST(FailureTimelineTest, CountsTheEventsOfTheFinalChecks)
{
    EXPECT_EQ(BuildTimeline(kStaleGet).length, "The shrunk run has 28 events.");
    EXPECT_EQ(
        BuildTimeline(
            TraceOf(
                {R"("e":"invoke","op":1,"client":0,"n":1,"do":"get","key":"x")",
                 R"("e":"invoke","op":2,"client":-1,"n":1,"do":"get",)"
                 R"("key":"x")",
                 R"("e":"invoke","op":3,"client":-1,"n":1,"do":"get",)"
                 R"("key":"x")"}))
            .length,
        "The shrunk run has 3 events, including 2 (#1 onwards) during the "
        "test's final checks.");
}

TEST(FailureTimelineTest, FitsItsColumns)
{
    std::istringstream lines(BuildTimeline(kStaleGet, 60).operations);

    for (std::string line; std::getline(lines, line);)
        EXPECT_LE(line.size(), 60u) << line;
}

} // namespace
} // namespace judge
