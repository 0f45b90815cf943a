// story_test.cc: tests the selection and wording of story steps.
#include "trace/story.h"

#include "judge/support/columns.h"
#include "kit/trace/sample.h"
#include "runner/output/failure_summary.h"
#include "runner/output/story_text.h"
#include "trace/message_roles.h"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

Story StoryOfTrace(const std::string &jsonl)
{
    const Trace trace = ReadTrace(jsonl);

    return BuildStory(trace, LinkTraceWithRoles(trace));
}

std::string FullStory(const Story &story)
{
    return ReportText(FormatStory(story));
}

Story StoryOfEvents(const std::vector<std::string> &events,
                    const std::string &program = "dynamo",
                    const std::string &more_fields = "")
{
    std::string trace = R"({"trace":1,"nodes":[1,2],"n":2,"r":1,"program":")" +
                        program + "\"" + more_fields + "}\n";

    for (size_t i = 0; i < events.size(); i++)
        trace += "{\"i\":" + std::to_string(i) +
                 ",\"t\":" + std::to_string(1000 * i) + "," + events[i] + "}\n";
    return StoryOfTrace(trace);
}

using Sentences = std::vector<std::string>;

Sentences StepTexts(const Story &story)
{
    Sentences texts;

    for (const StoryStep &step : story.steps)
        texts.push_back(step.text);
    return texts;
}

const char kGetStarts[] =
    R"("e":"invoke","op":1,"client":0,"n":1,"do":"get","key":"x")";
const char kGetArrives[] = R"("e":"request","n":1,"op":1,"request":1)";
const char kGetFails[] = R"("e":"violation","rule":"R","text":"t","ops":[1])";

std::string ReadRequest(int message)
{
    return R"("e":"send","n":1,"to":2,"kind":"read?","operation":0,)"
           R"("key":"x","m":)" +
           std::to_string(message);
}

TEST(StoryTest, HasOperationsFaultsAndChanges)
{
    EXPECT_EQ(
        StepTexts(StoryOfTrace(kStaleGet)),
        (Sentences{"Client 0 puts \"b\" at node 1. Node 1 stores a new value. "
                   "Node 2 misses a \"store\" from node 1, which is sent only "
                   "once. The put succeeds, acknowledged by node 1 itself. "
                   "The coordinator had only 1 of the W=2 acknowledgements.",
                   "Node 1 crashes.",
                   "Client 1's get at node 2 reads nothing from node 2 itself, "
                   "and returns nothing."}));
}

TEST(StoryTest, AnUnknownProgramGetsNoQuorumsAndNamesItsNetworkFaults)
{
    std::string trace = kStaleGet;

    trace.replace(trace.find("register"), 8, "chain");
    const Story story = StoryOfTrace(trace);

    EXPECT_EQ(story.setting, "2 nodes, key x");
    EXPECT_EQ(
        StepTexts(story).at(0),
        "Client 0 puts \"b\" at node 1. Node 1 stores a record with \"b\".");
    EXPECT_EQ(StepTexts(story).at(1), "The message \"store\" with \"b\" "
                                      "(version 1.1) from node 1 to node 2 is "
                                      "duplicated.");
    EXPECT_EQ(StepTexts(story).at(2),
              "The message \"store\" with \"b\" (version 1.1) from node 1 to "
              "node 2 is lost.");
}

TEST(StoryTest, ATraceCanSayThatItsProgramSpeaksAProtocolOfTheKit)
{
    std::string trace = kStaleGet;

    trace.replace(trace.find("register"), 8, R"(mine","protocol":"register)");
    EXPECT_EQ(FullStory(StoryOfTrace(trace)),
              FullStory(StoryOfTrace(kStaleGet)));
}

TEST(StoryTest, NamesAMessageThatALaterOneOvertakes)
{
    const Story story = StoryOfEvents(
        {kGetStarts, kGetArrives,
         R"("e":"send","n":1,"to":2,"m":1,"kind":"grant","key":"x")",
         R"("e":"send","n":1,"to":2,"m":2,"kind":"revoke","key":"x")",
         R"("e":"recv","n":2,"from":1,"m":2)",
         R"("e":"recv","n":2,"from":1,"m":1)", kGetFails},
        "lease");

    EXPECT_EQ(StepTexts(story).at(1),
              "The message \"grant\" from node 1 to node 2 is delayed.");
    EXPECT_EQ(StepTexts(story).at(2),
              "Node 2 receives \"revoke\" from node 1.");
    EXPECT_EQ(StepTexts(story).at(3),
              "Node 2 receives \"grant\" from node 1 (the delayed message).");
}

TEST(StoryTest, NamesTheSourceOfACachedValueAndTheFirstMessageThatACutDrops)
{
    const std::string revoke =
        R"("e":"send","n":2,"to":1,"kind":"revoke","key":"x","m":)";
    const Story story = StoryOfEvents(
        {R"("e":"send","n":2,"to":1,"m":1,"kind":"grant","key":"x",)"
         R"("value":"a")",
         R"("e":"recv","n":1,"from":2,"m":1)", revoke + "2",
         R"("e":"lose","m":2,"why":"cut")", revoke + "3",
         R"("e":"lose","m":3,"why":"cut")", kGetStarts, kGetArrives,
         R"("e":"reply","n":1,"op":1,"request":1,"code":0,"values":["a"])",
         R"("e":"return","op":1,"client":0,"code":0,"values":["a"])",
         R"("e":"violation","rule":"R","text":"t","ops":[1],"at":9)"},
        "lease");

    EXPECT_EQ(
        StepTexts(story),
        (Sentences{"Node 1 receives \"grant\" with \"a\" from node 2.",
                   "The message \"revoke\" from node 2 to node 1 is lost.",
                   "Client 0 starts a get at node 1. The get returns \"a\"."}));
}

TEST(StoryTest, SaysWhyAnInvalidMessageIsDropped)
{
    const Story story = StoryOfEvents(
        {kGetStarts, kGetArrives,
         R"("e":"send","n":1,"to":2,"m":1,"kind":"?","invalid":"an odd one")",
         kGetFails});

    EXPECT_EQ(StepTexts(story).at(0),
              "Client 0 starts a get at node 1. The node sends an odd one to "
              "node 2, which is dropped.");
    EXPECT_TRUE(story.sentence.contains("Node 1 sent an odd one"));
}

TEST(StoryTest, IsEmptyWithoutAViolation)
{
    EXPECT_TRUE(StoryOfEvents({kGetStarts, kGetArrives}).steps.empty());
}

TEST(StoryTest, FollowsTheStuckKey)
{
    const Story story = StoryOfEvents(
        {R"("e":"send","n":2,"to":1,"m":2,"kind":"merged","key":"x1")",
         R"("e":"recv","n":1,"from":2,"m":2)",
         R"("e":"delete","n":1,"key":"\\xf1\\x00\\x00\\x00\\x02x1")",
         R"("e":"delete","n":1,"key":"\\xf1\\x00\\x00\\x00\\x02x")", kGetStarts,
         R"("e":"violation","rule":"R",)"
         R"("text":"n2 lacks key x1, value \"n2\"")"});

    EXPECT_EQ(story.sentence, "Node 2 lacks key x1, value \"n2\".");
    EXPECT_EQ(StepTexts(story), Sentences{"Node 1 deletes the hint for node 2 "
                                          "after a \"merged\" from node 2."});
}

TEST(StoryTest, HasOnlyFaultsThatAffectTheKey)
{
    const Sentences steps = StepTexts(StoryOfEvents(
        {R"("e":"cut","from":2,"to":1)", R"("e":"cut","from":1,"to":2)",
         R"("e":"crash","n":7,"lost":0)", R"("e":"skew","n":1,"ms":-5)",
         kGetStarts, kGetArrives, ReadRequest(1),
         R"("e":"lose","m":1,"why":"cut")", R"("e":"fail","n":2,"what":"full")",
         R"("e":"crash","n":2,"lost":1)", R"("e":"wipe","n":2)",
         R"("e":"open","n":2,"code":0)", kGetFails}));

    EXPECT_EQ(
        steps.at(0),
        "Node 1 can no longer reach node 2. Node 1 has a clock skew of -5 ms.");
    EXPECT_EQ(steps.at(2),
              "Node 2 runs out of disk space, then crashes, losing 1 unsynced "
              "write, then loses all stored data, then restarts.");
}

TEST(StoryTest, OmitsRetransmissionsAndReportsAStuckOperation)
{
    std::vector<std::string> events = {kGetStarts, kGetArrives};

    for (int m = 0; m < 50; m++)
        events.insert(
            events.end(),
            {R"("e":"timer","n":1,"timer":1,"after_ms":50,"kind":1,"arg":1)",
             R"("e":"fire","n":1,"timer":1,"kind":1,"arg":1)", ReadRequest(m),
             R"("e":"lose","why":"loss","m":)" + std::to_string(m)});
    events.push_back(kGetFails);
    EXPECT_EQ(StepTexts(StoryOfEvents(events)),
              (Sentences{"Client 0 starts a get at node 1. Node 2 misses a "
                         "\"read?\" from node 1, which is sent 50 times.",
                         "The get at node 1 is still waiting when the run "
                         "ends. Node 1 has no pending timer."}));
}

// 0 is a valid operation number.
TEST(StoryTest, HasAReplyThatWasCountedForTheWrongOperation)
{
    const std::string story = FullStory(StoryOfEvents(
        {R"("e":"invoke","op":0,"client":0,"n":1,"do":"get","key":"x")",
         R"("e":"request","n":1,"op":0,"request":1)", ReadRequest(1),
         R"("e":"recv","n":2,"from":1,"m":1)",
         R"("e":"send","n":2,"to":1,"m":2,"kind":"value","operation":0,)"
         R"("key":"x")",
         R"("e":"crash","n":1,"lost":0)", R"("e":"open","n":1,"code":0)",
         kGetStarts, kGetArrives, ReadRequest(3),
         R"("e":"recv","n":1,"from":2,"m":2)",
         R"("e":"reply","n":1,"op":1,"request":2,"code":0,"values":[])",
         R"("e":"return","op":1,"client":0,"code":0,"values":[])", kGetFails}));

    EXPECT_EQ(Times(story, "and number 0 from node 2 (a reply to a request"),
              1u)
        << story;
}

// A get may wrongly leave its write-back to a concurrent get on the same node.
TEST(StoryTest, HasOtherGetsOnlyIfTheyOverlapOnTheSameNode)
{
    const std::string story = FullStory(StoryOfEvents(
        {R"("e":"invoke","op":7,"client":7,"n":1,"do":"get","key":"x")",
         R"("e":"return","op":7,"client":7,"code":0,"values":[])",
         R"("e":"invoke","op":8,"client":8,"n":2,"do":"get","key":"x")",
         R"("e":"invoke","op":9,"client":9,"n":1,"do":"get","key":"x")",
         kGetStarts, kGetFails}));

    EXPECT_EQ(Times(story, "Client "), 2u) << story;
    EXPECT_EQ(Times(story, "Client 9 "), 1u) << story;
}

TEST(StoryTest, ShowsALabsOwnFieldsAndReportedValues)
{
    const Story story = StoryOfEvents(
        {R"("e":"open","n":1,"code":0)",
         R"("e":"note","n":1,"text":"reports: role=idle peers=2 3")",
         R"("e":"note","n":1,"text":"reports: role=candidate peers=2 3")",
         R"("e":"fire","n":1,"timer":1,"kind":1000,"arg":0)",
         R"("e":"send","n":1,"to":2,"m":1,"kind":"vote?",)"
         R"("operation":5,"version":"0.0")",
         R"("e":"recv","n":2,"from":1,"m":1)",
         R"("e":"send","n":2,"to":1,"m":2,"kind":"vote",)"
         R"("numbers":"term=5","payload":"\\x00")",
         R"("e":"note","n":2,"text":"reports: role=voter")",
         R"("e":"violation","rule":"R","text":"a vote at #6","n":2)"},
        "mine");

    EXPECT_EQ(
        StepTexts(story),
        (Sentences{
            "Node 1 reports role=idle peers=2 3. Node 1 reports "
            "role=candidate.",
            "Node 2 receives \"vote?\" with version 0.0 and number 5 "
            "from node 1. It sends \"vote\" with term=5 to node 1. It now "
            "reports role=voter."}));
    EXPECT_EQ(story.sentence, "A vote in step 2.");
    EXPECT_FALSE(story.steps.back().is_wrong);
}

TEST(StoryTest, AbridgesAHandlerWithThousandsOfEffects)
{
    std::vector<std::string> events = {kGetStarts, kGetArrives};

    for (int m = 0; m < 2000; m++)
        events.insert(events.end(), {ReadRequest(m),
                                     R"("e":"note","n":1,"text":"prints: x")"});
    events.push_back(R"("e":"violation","rule":"R","text":"t","at":1)");
    const std::string story = FullStory(StoryOfEvents(events));

    EXPECT_LT(ScreenLines(story), 15u) << story;
    EXPECT_EQ(Times(story, "prints: x"), 5u) << story;
}

TEST(StoryTest, ASummaryKeepsTheWrongStepAndTheCommands)
{
    const std::string endless(5000, 'x');
    ReportFields report;

    report.seen = report.expected = report.rule = report.hint = endless;
    report.again = std::string(150, 'y');
    report.calls.assign(100, {1, "call"});
    EXPECT_EQ(ScreenLines(FormatSummary(report)), kSummaryLines);
    report.is_run = true;
    report.story.steps.assign(100, {"fault", 1, "Node 1 crashes."});
    report.story.steps[6].is_wrong = report.story.steps[6].is_essential = true;
    const std::string text = FormatSummary(report);

    EXPECT_EQ(ScreenLines(text), kSummaryLines);
    for (const std::string &part :
         Sentences{report.again, "4 of 100 steps",
                   " 7. Node 1 crashes.  <- first wrong step\n", "100. "})
        EXPECT_EQ(Times(text, part), 1u) << part << text;
}

// Workers and judges pass their reports to the printing process as JSON.
TEST(StoryTest, ASummaryKeepsItsRequiredStepsInAnotherProcess)
{
    ReportFields report;

    report.is_run = true;
    report.seen = report.story.sentence = "See step 3.";
    report.story.steps.assign(100, {"fault", 1, "Node 1 crashes."});
    report.story.steps[2].mentioned_at = 4;
    report.story.steps[6].is_essential = true;
    const std::string text =
        FormatSummary(nlohmann::json(report).get<ReportFields>());

    EXPECT_EQ(Times(text, " 3. Node"), 1u) << text;
    EXPECT_EQ(Times(text, " 7. Node"), 1u) << text;
}

TEST(StoryTest, ShowsEveryRequestToATestedNodeOfAnOwnProtocol)
{
    const Story story = StoryOfEvents(
        {R"("e":"open","n":1,"code":0)",
         R"("e":"send","n":2,"to":1,"m":1,"kind":"vote?","numbers":"term=5")",
         R"("e":"recv","n":1,"from":2,"m":1)",
         R"("e":"send","n":1,"to":2,"m":2,"kind":"yes","numbers":"term=5")",
         R"("e":"send","n":2,"to":1,"m":3,"kind":"vote?","numbers":"term=4")",
         R"("e":"recv","n":1,"from":2,"m":3)",
         R"("e":"fire","n":1,"timer":1,"kind":1000,"arg":0)",
         R"("e":"send","n":1,"to":2,"m":4,"kind":"yes","numbers":"term=4")",
         R"("e":"violation","rule":"R","text":"t")"},
        "mine", R"(,"tested":1)");

    ASSERT_EQ(story.steps.size(), 3u) << FullStory(story);
    EXPECT_EQ(Times(story.steps[0].text, "\"vote?\" with term=5"), 1u);
    // The test's last message outranks the earlier ones in a short story.
    EXPECT_GT(story.steps[1].rank, story.steps[0].rank);
    EXPECT_FALSE(story.action); // the timer's handler may well be correct
}

TEST(StoryTest, ShowsEveryFaultOfAnOwnProtocol)
{
    const Story story = StoryOfEvents(
        {R"("e":"cut","from":1,"to":2)", R"("e":"pause","n":2)",
         R"("e":"resume","n":2)", kGetStarts, kGetArrives, kGetFails},
        "mine");

    EXPECT_EQ(story.steps.at(0).text,
              "Node 1 can no longer reach node 2. Node 2 is paused, then "
              "resumes.");
    EXPECT_EQ(story.steps[0].rank, StoryStep::kEvidence);
}

TEST(StoryTest, NotesOfAnOwnProtocolAppearInOrder)
{
    const Story story = StoryOfEvents(
        {kGetStarts, kGetArrives, R"("e":"note","n":1,"text":"first")",
         R"("e":"send","n":1,"to":2,"m":1,"kind":"find","key":"x")",
         R"("e":"crash","n":1,"lost":0)", R"("e":"recv","n":2,"from":1,"m":1)",
         R"("e":"note","n":2,"text":"second")", R"("e":"open","n":1,"code":0)",
         R"("e":"note","n":1,"text":"third")", kGetFails},
        "mine");
    Sentences notes;

    for (const StoryStep &step : story.steps)
        notes.insert(notes.end(), step.notes.begin(), step.notes.end());
    EXPECT_EQ(notes, (Sentences{"n1 first", "n2 second", "n1 third"}));
    EXPECT_EQ(story.steps[0].notes.size(), 1u);
}

TEST(StoryTest, ANarrowSummaryContinuesALongCommand)
{
    const std::string test = "make test T=" + std::string(50, 'y');
    ReportFields report;

    report.again = test + " SEED=0x1 CASE=7";
    EXPECT_EQ(Times(FormatSummary(report), report.again), 1u);
    EXPECT_EQ(
        FormatSummary(report, 80),
        FieldText(VerbatimField(field::kAgain, test + " \\\nSEED=0x1 CASE=7")));
}

} // namespace
} // namespace judge
