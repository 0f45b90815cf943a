// faulty_event_test.cc: tests which event a report or replay shows first.
#include "trace/faulty_event.h"

#include "kit/trace/sample.h"
#include "runner/output/story_text.h"
#include "trace/node_replay.h"
#include "trace/timeline.h"
#include "trace/violation_event.h"

#include <gtest/gtest.h>

namespace judge
{
namespace
{

// Builds a trace in which the test drives node 1.
class TestedNodeTrace
{
  public:
    std::string text =
        R"({"trace":1,"nodes":[1,2],"tested":1,"program":"vclock"})"
        "\n";

    TestedNodeTrace()
    {
        Add(R"("e":"open","n":1,"code":0)");
    }
    size_t Add(const std::string &fields)
    {
        text += R"({"t":0,"i":)" + std::to_string(next_) + "," + fields + "}\n";
        return next_++;
    }
    // Returns the number of the recv event.
    size_t Message(int from, int to, const std::string &label, int operation)
    {
        const std::string m = Format(",\"m\":{}", next_);

        Add(R"("e":"send","key":"x","kind":")" + label + R"(","n":)" +
            std::to_string(from) + ",\"to\":" + std::to_string(to) +
            ",\"operation\":" + std::to_string(operation) + m);
        return Add(R"("e":"recv","from":)" + std::to_string(from) +
                   ",\"n\":" + std::to_string(to) + m);
    }
    void Write()
    {
        Add(R"("e":"put","n":1,"key":"c","value":"\\x00\\x00\\x00\\x0d")");
    }
    size_t Suspect() const
    {
        const Trace trace = ReadTrace(text);

        return SuspectHandler(trace, LinkTrace(trace));
    }

  private:
    size_t next_ = 0;
};

// Returns the sample trace with a monitor's violation at event `at`.
std::string BrokenAt(int at)
{
    std::string trace = kStaleGet;
    const std::string old = R"("ops":[0,1],"n":2)";

    return trace.replace(trace.find(old), old.size(),
                         R"("ops":[1],"n":1,"at":)" + std::to_string(at));
}

TEST(FaultyEventTest, MapsEventsToTheirHandlers)
{
    const Trace trace = ReadTrace(kStaleGet);
    const TraceLinks links = LinkTrace(trace);

    // an invocation, a request, a write, a send, a duplication and a loss
    for (const size_t index : {2, 3, 4, 6, 7, 8})
        EXPECT_EQ(HandlerOf(trace, links, index), 3u) << index;
    EXPECT_EQ(HandlerOf(trace, links, 15), 13u);      // a return
    EXPECT_EQ(HandlerOf(trace, links, 16), kNoEvent); // a crash
    EXPECT_EQ(FaultyEvent(trace, links), 14u); // the early acknowledgement
}

// The faulty event belongs to an operation that the violation does not name.
TEST(FaultyEventTest, TheReportShowsTheEventAndItsHandler)
{
    const FailureTimeline timeline =
        BuildFailureTimeline(BrokenAt(12), "Register.Sees", 120);

    EXPECT_EQ(timeline.faulty_event,
              "#12 n1 -> n1: stored x 1.1 number=1\n"
              "in the handler of #11 n1 <- n1: store x 1.1 \"b\" number=1");
    const std::string story = ReportText(FormatShortStory(timeline.story, 3));

    for (const char *part : {"Node 1 receives \"store\"",
                             "It replies \"stored\"", "<- first wrong step"})
        EXPECT_EQ(Times(story, part), 1u) << part << story;
}

TEST(FaultyEventTest, SuspectsTheLastWriteBeforeAQuery)
{
    TestedNodeTrace trace;
    const size_t writer = trace.Message(2, 1, "versions", 9);

    trace.Write();
    const size_t ignored = trace.Message(2, 1, "versions", 8);
    EXPECT_EQ(trace.Suspect(), ignored);
    trace.Message(2, 1, "versions?", 1);
    EXPECT_EQ(trace.Suspect(), writer);
    const size_t after_query = trace.Message(2, 1, "merge", 2);
    trace.Message(2, 1, "versions?", 1);
    EXPECT_EQ(trace.Suspect(), after_query);
    trace.Add(R"("e":"crash","n":1,"lost":0)");
    trace.Add(R"("e":"open","n":1,"code":0)");
    trace.Write();
    trace.Message(2, 1, "versions?", 1);
    EXPECT_EQ(trace.Suspect(), after_query);
}

TEST(FaultyEventTest, BlamesNoHandlerOfAnUntracedBatch)
{
    for (const bool is_batch : {false, true}) {
        TestedNodeTrace run;
        const size_t handler =
            is_batch
                ? run.Add(R"("e":"note","n":1,"text":"300 merges","request":0)")
                : run.Message(2, 1, "merge", 9);

        run.Add(R"("e":"violation","rule":"a rule","text":"no reply")");
        const Trace trace = ReadTrace(run.text);

        EXPECT_EQ(CheckedHandler(trace, LinkTrace(trace)),
                  is_batch ? kNoEvent : handler);
    }
}

TEST(FaultyEventTest, ALongStoryKeepsTheCrashAndTheFirstDelivery)
{
    TestedNodeTrace trace;
    const auto other_puts = [&](int first) {
        for (int number = first; number < first + 40; number++)
            trace.Message(2, 1, "forward", number);
    };

    other_puts(100);
    trace.Message(2, 1, "forward", 13);
    other_puts(200);
    trace.Add(R"("e":"crash","n":1,"lost":0)");
    trace.Add(R"("e":"open","n":1,"code":0)");
    other_puts(300);
    trace.Message(2, 1, "forward", 13);
    trace.Write();
    const Story steps =
        BuildFailureTimeline(
            WithViolation(trace.text, {"R", "forwarded as operation 13"}), "R",
            96)
            .story;
    const std::string story = ReportText(FormatStory(steps)),
                      brief = ReportText(FormatShortStory(steps, 5));

    EXPECT_EQ(Times(brief, "number 13 "), 2u) << brief;
    EXPECT_EQ(Times(brief, "crashes"), 1u) << brief;
    EXPECT_EQ(Times(story, "\"forward\" with number 13 "), 2u) << story;
    EXPECT_EQ(Times(story, "crashes, then restarts"), 1u) << story;
    EXPECT_EQ(Times(story, "handles 40 \"forward\" messages"), 2u) << story;
    EXPECT_EQ(Times(story, "stores 13"), 1u) << story;
}

TEST(FaultyEventTest, AddsAViolationOnlyOnce)
{
    TestedNodeTrace trace;
    const size_t last = trace.Message(2, 1, "merge", 1);
    const std::string broken =
        WithViolation(trace.text, {"crash", "\xff", {}, {}, true});

    EXPECT_EQ(ReadTrace(broken).events.back().at, last);
    EXPECT_EQ(WithViolation(broken, {"R", "t"}), broken);
    EXPECT_EQ(WithViolation("", {"R", "t"}), "");
}

TEST(NodeReplayTest, CountsCallsAndIgnoresCopies)
{
    TestedNodeTrace trace;
    const size_t receipt = trace.Message(2, 1, "merge", 1);
    const size_t at_peer = trace.Message(1, 2, "merged", 1);
    Recording recording;

    recording.nodes = {{1, "copy", 0, false, {{receipt, 1, "open", "c"}}},
                       {1,
                        "my host",
                        7,
                        true,
                        {{0, 1, "open", "o"},
                         {0, 200, "on_message", "b"},
                         {receipt, 1, "on_message", "m"}}}};
    const std::string saved = FormatRecording(recording);
    recording = ParseRecording(saved);
    const NodeReplay replay =
        PrepareReplay(recording, trace.text, receipt + 1, "steps");

    EXPECT_EQ(replay.host, "my host");
    EXPECT_EQ(replay.steps, std::string("\1\0\0\0o\1\0\0\0b\1\0\0\0m", 15));
    EXPECT_EQ(Times(replay.commands, "run-to-handler 202 on_message"), 1u);
    EXPECT_EQ(Times(replay.commands, "--fill=7"), 1u);
    EXPECT_THROW(PrepareReplay(recording, trace.text, at_peer, "steps"),
                 std::runtime_error);
    EXPECT_THROW(ParseRecording(saved.substr(0, saved.size() - 5)),
                 std::runtime_error);
}

} // namespace
} // namespace judge
