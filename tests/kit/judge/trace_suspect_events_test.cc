// trace_suspect_events_test.cc: tests that the timeline shows likely causes of
// a violation, even if they belong to none of the operations involved.
#include "trace/timeline.h"

#include <gtest/gtest.h>
#include <string>
#include <vector>

namespace judge
{
namespace
{

std::string TimelineOf(const std::vector<std::string> &events)
{
    std::string trace = "{\"trace\":1,\"nodes\":[1,2],\"n\":2,\"r\":1}\n";

    for (size_t i = 0; i < events.size(); i++)
        trace +=
            "{\"i\":" + std::to_string(i) + ",\"t\":0," + events[i] + "}\n";
    return BuildFailureTimeline(trace, "R", 40, 96).run;
}

const char kHintIsSent[] =
    R"("e":"send","n":1,"to":2,"m":1,"kind":"merge","operation":5,"key":"x")";
const char kHintArrives[] = R"("e":"recv","n":2,"from":1,"m":1)";
const char kOwnerReplies[] =
    R"("e":"send","n":2,"to":1,"m":2,"kind":"merged","operation":5,"key":"x")";
const char kReplyArrives[] = R"("e":"recv","n":1,"from":2,"m":2)";
const char kHintIsDropped[] =
    R"("e":"delete","n":1,"key":"\\xf1\\x00\\x00\\x00\\x02x")";

// Dropping a hint sends no message, so only the deletion from the store reveals
// it.
TEST(SuspectEventsTest, ShowsDeletions)
{
    const std::string timeline = TimelineOf(
        {kHintIsSent, kHintArrives, kOwnerReplies, kReplyArrives,
         kHintIsDropped, R"("e":"violation","rule":"R","text":"t")"});

    EXPECT_NE(timeline.find("n1 <- n2    merged x number=5\n"),
              std::string::npos)
        << timeline;
    EXPECT_NE(
        timeline.find("local store: the hint for n2 (key x) is deleted\n"),
        std::string::npos)
        << timeline;
}

TEST(SuspectEventsTest, ShowsOnlyDeletionsOfRelevantKeys)
{
    const auto timeline_for = [](const std::string &key) {
        return TimelineOf(
            {kHintIsSent, kHintArrives, kOwnerReplies, kReplyArrives,
             kHintIsDropped,
             R"("e":"invoke","op":1,"client":0,"n":1,"do":"get","key":")" +
                 key + "\"",
             R"("e":"request","n":1,"op":1,"request":1)",
             R"("e":"reply","n":1,"op":1,"request":1,"code":0,"values":[])",
             R"("e":"return","op":1,"client":0,"code":0,"values":[])",
             R"("e":"violation","rule":"R","text":"t","ops":[1])"});
    };

    EXPECT_NE(timeline_for("x").find("hint for n2 (key x) is deleted"),
              std::string::npos)
        << timeline_for("x");
    EXPECT_EQ(timeline_for("y").find("is deleted"), std::string::npos)
        << timeline_for("y");
}

// 0 is a valid operation number.
TEST(SuspectEventsTest, ShowsAMisattributedReply)
{
    const std::string read_request =
        R"(,"kind":"read?","operation":0,"key":"x")";
    const std::string timeline = TimelineOf(
        {R"("e":"invoke","op":3,"client":0,"n":1,"do":"get","key":"x")",
         R"("e":"request","n":1,"op":3,"request":1)",
         R"("e":"send","n":1,"to":2,"m":1)" + read_request,
         R"("e":"recv","n":2,"from":1,"m":1)",
         R"("e":"send","n":2,"to":1,"m":2,"kind":"value","operation":0,)"
         R"("key":"x")",
         R"("e":"crash","n":1,"lost":0)", R"("e":"open","n":1,"code":0)",
         R"("e":"invoke","op":4,"client":0,"n":1,"do":"get","key":"x")",
         R"("e":"request","n":1,"op":4,"request":2)",
         R"("e":"send","n":1,"to":2,"m":3)" + read_request,
         R"("e":"recv","n":1,"from":2,"m":2)",
         R"("e":"reply","n":1,"op":4,"request":2,"code":0,"values":[])",
         R"("e":"return","op":4,"client":0,"code":0,"values":[])",
         R"("e":"violation","rule":"R","text":"t","ops":[4])"});

    EXPECT_NE(timeline.find(
                  "(op 3), a reply to op 3; op 4 uses the same number, 0\n"),
              std::string::npos)
        << timeline;
    EXPECT_NE(timeline.find(" same number, 0\n"), std::string::npos)
        << timeline;
}

TEST(SuspectEventsTest, ShowsErrorReplies)
{
    const std::string timeline = TimelineOf(
        {R"("e":"send","n":2,"to":1,"m":1,"kind":"forward","operation":7,)"
         R"("key":"x","value":"a")",
         R"("e":"recv","n":1,"from":2,"m":1)",
         R"("e":"send","n":1,"to":2,"m":2,"kind":"forwarded","operation":7,)"
         R"("key":"x","code":-8)",
         R"("e":"violation","rule":"R","text":"t")"});

    EXPECT_NE(timeline.find("DYN_EUNAVAILABLE"), std::string::npos) << timeline;
}

} // namespace
} // namespace judge
