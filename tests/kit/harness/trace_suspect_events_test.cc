// trace_suspect_events_test.cc: tests that the timeline shows likely causes of
// a violation, even if they belong to none of the operations involved.
#include "harness/report/failure_timeline.h"

#include <gtest/gtest.h>
#include <string>
#include <vector>

namespace judge
{
namespace
{

std::string StoryOf(const std::vector<std::string> &events)
{
    std::string trace = "{\"trace\":1,\"nodes\":[1,2],\"n\":2,\"r\":1}\n";

    for (size_t i = 0; i < events.size(); i++)
        trace +=
            "{\"i\":" + std::to_string(i) + ",\"t\":0," + events[i] + "}\n";
    return StoryOfRun(trace, "R", 40, 96).run;
}

const char kHintIsSent[] =
    R"("e":"send","n":1,"to":2,"m":1,"kind":"merge","operation":5,"key":"x")";
const char kHintArrives[] = R"("e":"recv","n":2,"from":1,"m":1)";
const char kOwnerSays[] =
    R"("e":"send","n":2,"to":1,"m":2,"kind":"merged","operation":5,"key":"x")";
const char kHolderHears[] = R"("e":"recv","n":1,"from":2,"m":2)";
const char kHintIsDropped[] =
    R"("e":"delete","n":1,"key":"\\xf1\\x00\\x00\\x00\\x02x")";

// Dropping a hint sends no message, so only the deletion from the store reveals
// it.
TEST(TraceDamageTest, TellsWhatWasDropped)
{
    const std::string story =
        StoryOf({kHintIsSent, kHintArrives, kOwnerSays, kHolderHears,
                 kHintIsDropped, R"("e":"violation","rule":"R","text":"t")"});

    EXPECT_NE(story.find("n1 <- n2    merged x\n"), std::string::npos) << story;
    EXPECT_NE(story.find("own store: the hint for n2 of x is deleted\n"),
              std::string::npos)
        << story;
}

TEST(TraceDamageTest, TellsWhatWasDroppedOfTheKeyOfAnOperation)
{
    const auto story_of = [](const std::string &key) {
        return StoryOf(
            {kHintIsSent, kHintArrives, kOwnerSays, kHolderHears,
             kHintIsDropped,
             R"("e":"invoke","op":1,"client":0,"n":1,"do":"get","key":")" +
                 key + "\"",
             R"("e":"request","n":1,"op":1,"request":1)",
             R"("e":"reply","n":1,"op":1,"request":1,"code":0,"values":[])",
             R"("e":"return","op":1,"client":0,"code":0,"values":[])",
             R"("e":"violation","rule":"R","text":"t","ops":[1])"});
    };

    EXPECT_NE(story_of("x").find("hint for n2 of x is deleted"),
              std::string::npos)
        << story_of("x");
    EXPECT_EQ(story_of("y").find("is deleted"), std::string::npos)
        << story_of("y");
}

// 0 is a valid operation number.
TEST(TraceDamageTest, TellsWhichAnswerWasTakenForAnother)
{
    const std::string ask = R"(,"kind":"read?","operation":0,"key":"x")";
    const std::string story = StoryOf(
        {R"("e":"invoke","op":3,"client":0,"n":1,"do":"get","key":"x")",
         R"("e":"request","n":1,"op":3,"request":1)",
         R"("e":"send","n":1,"to":2,"m":1)" + ask,
         R"("e":"recv","n":2,"from":1,"m":1)",
         R"("e":"send","n":2,"to":1,"m":2,"kind":"value","operation":0,"key":"x")",
         R"("e":"crash","n":1,"lost":0)", R"("e":"open","n":1,"code":0)",
         R"("e":"invoke","op":4,"client":0,"n":1,"do":"get","key":"x")",
         R"("e":"request","n":1,"op":4,"request":2)",
         R"("e":"send","n":1,"to":2,"m":3)" + ask,
         R"("e":"recv","n":1,"from":2,"m":2)",
         R"("e":"reply","n":1,"op":4,"request":2,"code":0,"values":[])",
         R"("e":"return","op":4,"client":0,"code":0,"values":[])",
         R"("e":"violation","rule":"R","text":"t","ops":[4])"});

    EXPECT_NE(story.find("value x 0.0, which answers op 3; op 4 has the same "
                         "number, 0\n"),
              std::string::npos)
        << story;
}

TEST(TraceDamageTest, TellsWhatWasRefused)
{
    const std::string story = StoryOf(
        {R"("e":"send","n":2,"to":1,"m":1,"kind":"forward","operation":7,"key":"x","value":"a")",
         R"("e":"recv","n":1,"from":2,"m":1)",
         R"("e":"send","n":1,"to":2,"m":2,"kind":"forwarded","operation":7,"key":"x","code":-8)",
         R"("e":"violation","rule":"R","text":"t")"});

    EXPECT_NE(story.find("DYN_EUNAVAILABLE"), std::string::npos) << story;
}

} // namespace
} // namespace judge
