// failure_timeline_test.cc: tests that a failure's timeline shows the failing
// operations first, followed by only the events that led to the failure.
#include "trace/timeline.h"

#include "kit/judge/trace_sample.h"

#include <algorithm>
#include <gtest/gtest.h>
#include <sstream>
#include <stdexcept>

namespace judge
{
namespace
{

FailureTimeline BuildTimeline(const std::string &trace, size_t max_lines = 40,
                              size_t columns = 96)
{
    return BuildFailureTimeline(trace, "Register.Sees", max_lines, columns);
}

// Builds a trace from `events`, adding a number and a time to each.
std::string TraceOf(const std::vector<std::string> &events)
{
    std::string trace = "{\"trace\":1,\"nodes\":[1,2],\"w\":2}\n";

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

TEST(FailureTimelineTest, OmitsTimersAndLocalWrites)
{
    EXPECT_EQ(
        BuildTimeline(kStaleGet).run,
        "register on 2 nodes, N=2, R=1, W=2\n"
        ">>     #2       1.0 ms  client 0    put x \"b\" begins (op 0), sent "
        "to n1\n"
        "xx     #6       1.0 ms  n1 ->       store x 1.1 \"b\" number=1 (op 0) "
        "to n2 "
        "[lost: loss], n1\n"
        "      #11       1.1 ms  n1 <- n1    store x 1.1 \"b\" number=1 (op "
        "0); reply: "
        "stored x 1.1\n"
        "      #13       1.2 ms  n1 <- n1    stored x 1.1 number=1 (op 0)\n"
        "<<    #15       1.2 ms  client 0    put x \"b\" ends (op 0): ok, "
        "after 0.2 ms\n"
        "!!    #16       1.3 ms  n1          CRASHES\n"
        ">>    #17       2.0 ms  client 1    get x begins (op 1), sent to n2\n"
        "      #19       2.0 ms  n2 -> n2    read? x number=1 (op 1)\n"
        "      #20       2.1 ms  n2 <- n2    read? x number=1 (op 1); reply: "
        "value x "
        "0.0\n"
        "      #22       2.2 ms  n2 <- n2    value x 0.0 number=1 (op 1)\n"
        "<<    #24       2.2 ms  client 1    get x ends (op 1): nothing, after "
        "0.2 ms\n"
        "!!    #25       2.2 ms  n2          the judge detected the failure "
        "here\n");
}

TEST(FailureTimelineTest, ComparesTheViolatedRule)
{
    EXPECT_TRUE(
        BuildFailureTimeline(kStaleGet, "Register.Sees", 9, 96).broken_rule);
    EXPECT_FALSE(BuildFailureTimeline(kStaleGet, "[1, 2]", 9, 96).broken_rule);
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

    EXPECT_NE(timeline.operations.find("no write request was sent (W=2)\n"),
              std::string::npos)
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
        return text.find("no write request was sent (1 more replica must store "
                         "the value)\n") != std::string::npos;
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

    EXPECT_NE(enough.find(" 1 node had replied \"stored\": n3 (2.1)\n"),
              std::string::npos)
        << enough;
    EXPECT_NE(few.find("only 1 node had replied \"stored\" (W=2): n2 (2.1)\n"),
              std::string::npos)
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
        return "\"e\":\"send\",\"n\":" + std::to_string(n) +
               ",\"to\":" + std::to_string(to) + ",\"m\":" + std::to_string(m) +
               what;
    };
    const auto receive = [](int n, int from, int m) {
        return "\"e\":\"recv\",\"n\":" + std::to_string(n) +
               ",\"m\":" + std::to_string(m) +
               ",\"from\":" + std::to_string(from);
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
    EXPECT_NE(
        text.find("1 node had replied \"version\": n1 (0.0), late: n2 (0.0)"),
        std::string::npos)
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

// Without the disk faults, the timeline would not explain why a node lost its
// data.
TEST(FailureTimelineTest, ShowsDiskFaults)
{
    const FailureTimeline timeline = BuildTimeline(
        TraceOf({R"("e":"invoke","op":1,"client":0,"n":1,"do":"put","key":"x",)"
                 R"("value":"a")",
                 R"("e":"full","n":2)", R"("e":"fail","n":2,"what":"full")",
                 R"("e":"crash","n":2,"lost":0)", R"("e":"wipe","n":2)",
                 R"("e":"open","n":2,"code":0)",
                 R"("e":"violation","rule":"R","text":"t","ops":[1])"}));

    for (const char *line :
         {"n2          its disk is full", "n2          cannot write",
          "n2          LOSES ITS DISK"})
        EXPECT_NE(timeline.run.find(line), std::string::npos) << timeline.run;
}

TEST(FailureTimelineTest, ShowsAnOperationThatNeverEnds)
{
    const FailureTimeline timeline = BuildTimeline(TraceOf(
        {R"("e":"invoke","op":1,"client":0,"n":1,"do":"put","key":"x",)"
         R"("value":"a")",
         R"("e":"request","n":1,"op":1,"request":1)",
         R"("e":"send","n":1,"to":2,"m":1,"kind":"version?","operation":1,)"
         R"("key":"x")",
         R"("e":"lose","m":1,"n":2,"from":1,"why":"cut")",
         R"("e":"violation","rule":"R","text":"t","ops":[1])"}));

    EXPECT_NE(timeline.run.find("version? x number=1 (op 1) [lost: cut]"),
              std::string::npos)
        << timeline.run;
}

TEST(FailureTimelineTest, MergesIdenticalSimultaneousEvents)
{
    std::string trace = TraceOf(
        {R"("e":"invoke","op":1,"client":0,"n":1,"do":"put","key":"x",)"
         R"("value":"a")",
         R"("e":"request","n":1,"op":1,"request":1)",
         R"("e":"send","n":1,"to":2,"m":1,"kind":"version?","operation":1,)"
         R"("key":"x")",
         R"("e":"send","n":1,"to":1,"m":2,"kind":"version?","operation":1,)"
         R"("key":"x")",
         R"("e":"recv","n":2,"from":1,"m":1)",
         R"("e":"recv","n":1,"from":1,"m":2)",
         R"("e":"return","op":1,"client":0,"code":-1,"values":[])",
         R"("e":"violation","rule":"R","text":"t","ops":[1])"});

    EXPECT_EQ(BuildTimeline(trace).run.find("same at"), std::string::npos)
        << BuildTimeline(trace).run;
    trace.replace(trace.find("\"t\":500"), 7, "\"t\":400");
    EXPECT_NE(BuildTimeline(trace).run.find(
                  "n2 <- n1    version? x number=1 (op 1); same at n1"),
              std::string::npos)
        << BuildTimeline(trace).run;
}

TEST(FailureTimelineTest, CollapsesRepeatedEvents)
{
    std::vector<std::string> events = {
        R"("e":"invoke","op":1,"client":0,"n":1,"do":"get","key":"x")",
        R"("e":"request","n":1,"op":1,"request":1)"};
    for (int m = 0; m < 50; m++) {
        const std::string number = std::to_string(m);

        events.push_back(R"("e":"timer","n":1,"timer":)" + number +
                         R"(,"after_ms":50,"kind":1,"arg":1)");
        events.push_back(R"("e":"send","n":1,"to":2,"m":)" + number +
                         R"(,"kind":"read?","operation":1,"key":"x")");
        events.push_back(R"("e":"lose","m":)" + number + R"(,"why":"cut")");
        events.push_back(R"("e":"fire","n":1,"timer":)" + number +
                         R"(,"kind":1,"arg":1)");
    }
    events.push_back(R"("e":"return","op":1,"client":0,"code":-8,"values":[])");
    events.push_back(R"("e":"violation","rule":"R","text":"t","ops":[1])");
    const std::string run = BuildTimeline(TraceOf(events), 40, 120).run;

    EXPECT_NE(run.find("[retransmission] (op 1) [lost: cut]  [49 times, "
                       "last at #199]"),
              std::string::npos)
        << run;
    EXPECT_EQ(std::count(run.begin(), run.end(), '\n'), 8) << run;
}

TEST(FailureTimelineTest, ShowsWritesLostInACrash)
{
    const std::string run =
        BuildTimeline(TraceOf({R"("e":"put","n":1,"key":"kept","value":"a")",
                               R"("e":"sync","n":1)",
                               R"("e":"put","n":1,"key":"new","value":"b")",
                               R"("e":"crash","n":1,"lost":1)",
                               R"("e":"open","n":1,"code":0)",
                               R"("e":"violation","rule":"R","text":"t")"}))
            .run;

    EXPECT_EQ(run.find("kept"), std::string::npos) << run;
    EXPECT_NE(run.find("local store: new = \"b\"  [lost in the crash at #3]"),
              std::string::npos)
        << run;
    EXPECT_NE(run.find("1 unsynced write is lost"), std::string::npos) << run;
    EXPECT_NE(run.find("restarts"), std::string::npos) << run;
}

TEST(FailureTimelineTest, OmitsOtherOperationsAndAbridgesLongRuns)
{
    std::vector<std::string> events;
    const auto operation = [&](int op) {
        const std::string number = std::to_string(op);

        events.push_back(R"("e":"invoke","op":)" + number +
                         R"(,"client":0,"n":1,"do":"get","key":"x")");
        for (int i = 0; i < 100; i++)
            events.push_back(R"("e":"note","n":1,"text":"note )" + number +
                             "." + std::to_string(i) + "\"");
        events.push_back(R"("e":"return","op":)" + number +
                         R"(,"client":0,"code":0,"values":[])");
    };

    events.push_back(R"("e":"skew","n":1,"ms":-5)");
    operation(1);
    operation(2);
    const std::string all =
        BuildTimeline(
            TraceOf(events) +
            R"({"i":900,"t":900000,"e":"violation","rule":"R","text":"t"})" +
            "\n")
            .run;
    EXPECT_EQ(std::count(all.begin(), all.end(), '\n'), 42) << all;
    EXPECT_NE(all.find("lines omitted"), std::string::npos) << all;
    const std::string one =
        BuildTimeline(
            TraceOf(events) +
            R"({"i":900,"t":900000,"e":"violation","rule":"R","text":"t",)"
            R"("ops":[1]})" +
            "\n")
            .run;
    EXPECT_NE(one.find("(op 1)"), std::string::npos) << one;
    EXPECT_EQ(one.find("(op 2)"), std::string::npos) << one;
    // Clock skew is always shown, because it affects all later events.
    EXPECT_NE(one.find("its clock is 5 ms behind"), std::string::npos) << one;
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
    EXPECT_NE(timeline.run.find(R"(
       #7       0.7 ms  n2 <- n1    merge x number=2 (op 2)
       #8       0.8 ms                local store: kx = (1, 1) b of <1:1> (op 2)
>>    #10)"),
              std::string::npos)
        << timeline.run;
    EXPECT_EQ(timeline.run.find("op 3"), std::string::npos) << timeline.run;
}

// Returns the timeline of two operations that do not fit into `max_lines`
// lines.
std::string TwoLongOperations(size_t max_lines, const std::string &violation)
{
    std::vector<std::string> events;

    for (const std::string op : {"1", "2"}) {
        events.push_back(R"("e":"invoke","op":)" + op +
                         R"(,"client":0,"n":1,"do":"get","key":"x")");
        events.push_back(R"("e":"request","n":1,"op":)" + op +
                         R"(,"request":)" + op);
        for (int i = 0; i < 50; i++)
            events.push_back(R"("e":"note","n":1,"text":"note )" + op + "." +
                             std::to_string(i) + "\"");
        events.push_back(R"("e":"reply","n":1,"op":)" + op + R"(,"request":)" +
                         op + R"(,"code":0,"values":[])");
        events.push_back(R"("e":"return","op":)" + op +
                         R"(,"client":0,"code":0,"values":[])");
    }
    events.push_back(R"("e":"violation","rule":"R","text":"t","ops":[1,2])" +
                     violation);
    return BuildTimeline(TraceOf(events), max_lines).run;
}

// Both operations must be shown, because the bug may be in the first and only
// become visible in the second.
TEST(FailureTimelineTest, ShowsTheLastLinesOfEachOperation)
{
    const std::string run = TwoLongOperations(24, "");

    for (const char *shown :
         {"note 1.49", "note 2.49", "note 1.46", "note 2.46"})
        EXPECT_NE(run.find(shown), std::string::npos) << shown << "\n" << run;
    for (const char *omitted : {"note 1.30", "note 2.30"})
        EXPECT_EQ(run.find(omitted), std::string::npos) << omitted << "\n"
                                                        << run;
}

TEST(FailureTimelineTest, PrefersLinesOfTheMissingPut)
{
    const std::string run = TwoLongOperations(40, ",\"missing\":1");
    const size_t missing = judge::Times(run, "note 1."),
                 other = judge::Times(run, "note 2.");

    EXPECT_GE(missing, 2 * other - 1) << run;
    EXPECT_GT(other, 5u) << run;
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

TEST(FailureTimelineTest, AbridgesLongListsOfRecipients)
{
    std::vector<std::string> events;

    for (int message = 0; message < 2000; message++)
        events.push_back(R"("e":"send","n":1,"to":2,"kind":"store","m":)" +
                         std::to_string(message));
    const std::string run = BuildTimeline(TraceOf(events)).run;

    EXPECT_LT(std::count(run.begin(), run.end(), '\n'), 15) << run;
    EXPECT_NE(run.find("2000"), std::string::npos) << run;
}

TEST(FailureTimelineTest, FitsItsColumns)
{
    for (const std::string &text :
         {BuildTimeline(kStaleGet, 40, 60).run,
          BuildTimeline(kStaleGet, 40, 60).operations}) {
        std::istringstream lines(text);
        std::string line;

        while (std::getline(lines, line))
            EXPECT_LE(line.size(), 60u) << line;
    }
}

} // namespace
} // namespace judge
