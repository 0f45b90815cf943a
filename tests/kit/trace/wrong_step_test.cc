// wrong_step_test.cc: tests which event a report blames. Above all, a report
// must not blame any event if the node could have behaved correctly.
#include "trace/cause_search.h"

#include "kit/trace/sample.h"
#include "runner/output/story_text.h"
#include "trace/event_text.h"
#include "trace/message_roles.h"
#include "trace/story.h"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

// Builds the trace of three nodes that serve the key x. Functions that return a
// size_t return the index of the last event that they add.
class ClusterTrace
{
  public:
    using Json = nlohmann::json;

    explicit ClusterTrace(const std::string &program, int quorum = 1)
    {
        text_ =
            Json{{"trace", 1},     {"program", program}, {"nodes", {1, 2, 3}},
                 {"n", 3},         {"r", quorum},        {"w", quorum},
                 {"retry_ms", 50}, {"give_up_ms", 2000}}
                .dump() +
            "\n";
    }

    size_t Add(const char *kind, Json fields)
    {
        fields.update({{"e", kind}, {"i", next_}, {"t", time_ms * 1000}});
        text_ += fields.dump() + "\n";
        return next_++;
    }
    // Starts a get, or a put if `value` is not empty. Returns the operation.
    int Begin(int node, const std::string &value = "", int context_of = -1)
    {
        Json invoke = {{"op", ops_},
                       {"client", 0},
                       {"n", node},
                       {"key", "x"},
                       {"do", value.empty() ? "get" : "put"}};

        if (!value.empty())
            invoke["value"] = value;
        if (context_of >= 0)
            invoke["context_of"] = context_of;
        Add("invoke", invoke);
        Add("request", {{"n", node}, {"op", ops_}, {"request", ops_}});
        return ops_++;
    }
    // Returns the index of the reply.
    size_t End(int node, int op, const std::vector<std::string> &values = {},
               int code = 0)
    {
        const size_t reply = Add("reply", {{"n", node},
                                           {"op", op},
                                           {"request", op},
                                           {"code", code},
                                           {"values", values}});

        Add("return",
            {{"op", op}, {"client", 0}, {"code", code}, {"values", values}});
        return reply;
    }
    size_t Store(int node, const std::string &set, const char *key = "kx")
    {
        return Add("put",
                   {{"n", node}, {"key", key}, {"value", "?"}, {"holds", set}});
    }
    // Returns the index of the send event.
    size_t Deliver(int from, int to, const char *label,
                   const char *set = nullptr)
    {
        const size_t m = next_;
        Json send = {
            {"n", from}, {"to", to}, {"m", m}, {"kind", label}, {"key", "x"}};

        if (set != nullptr)
            send["versions"] = set;
        Add("send", send);
        Add("recv", {{"n", to}, {"from", from}, {"m", m}});
        return m;
    }
    // Adds a put, from request to reply, whose value is stored only on the
    // coordinator.
    int Put(int node, const std::string &value, const std::string &set,
            int context_of = -1)
    {
        const int op = Begin(node, value, context_of);

        last_write = Store(node, set);
        End(node, op);
        return op;
    }
    int Get(int node, const std::vector<std::string> &values)
    {
        const int op = Begin(node);

        End(node, op, values);
        return op;
    }
    size_t Restart(int node, int lost = 0)
    {
        Add("crash", {{"n", node}, {"lost", lost}});
        return Add("open", {{"n", node}, {"code", 0}});
    }
    size_t RestartAndDelete(int node, const char *key = "kx")
    {
        Restart(node);
        return Add("delete", {{"n", node}, {"key", key}});
    }
    // Adds a get that does not return the value of the put `missing`, and
    // returns the resulting violation.
    Json Miss(int node, int missing,
              const std::vector<std::string> &values = {})
    {
        const int get = Get(node, values);

        return {{"ops", {get, missing}},
                {"missing", missing},
                {"at", next_ - 1},
                {"symptom", true}};
    }
    Trace Finish(Json violation)
    {
        violation.emplace("text", "t");
        violation["rule"] = "R";
        Add("violation", violation);
        return ReadTrace(text_);
    }
    size_t Blamed(const Json &violation)
    {
        const Trace trace = Finish(violation);

        return FindWrongStep(trace, LinkTraceWithRoles(trace))
            .value_or(WrongStep{})
            .event;
    }
    Story Told(const Json &violation)
    {
        const Trace trace = Finish(violation);

        return BuildStory(trace, LinkTraceWithRoles(trace));
    }

    size_t last_write = kNoEvent;
    int time_ms = 0;

  private:
    std::string text_;
    size_t next_ = 0;
    int ops_ = 0;
};

const char kDottedA[] = "(1, 1) a of <1:1>";
const char kHintFor2[] = "\\xf1\\x00\\x00\\x00\\x02x";

TEST(WrongStepTest, BlamesThePutThatSupersedesAValueAndNotTheMerge)
{
    ClusterTrace run("dvv");
    const int put = run.Put(1, "a", kDottedA);

    run.Deliver(1, 2, "merge", kDottedA);
    run.Store(2, kDottedA);
    run.Put(1, "b", "(1, 2) b of <1:2>");
    run.Deliver(1, 2, "merge", "(1, 2) b of <1:2>");
    run.Store(2, "(1, 2) b of <1:2>");
    EXPECT_EQ(run.Blamed(run.Miss(2, put, {"b"})), run.last_write);
}

TEST(WrongStepTest, FollowsTheSuccessorOfAValueToItsLastCopy)
{
    ClusterTrace run("vclock");
    const int put = run.Put(1, "a", "<1:1> a");

    run.Put(1, "b", "<1:2> b", run.Get(1, {"a"}));
    run.Deliver(1, 2, "merge", "<1:2> b");
    run.Store(2, "<1:2> b");
    run.RestartAndDelete(1);
    const size_t last = run.RestartAndDelete(2);

    EXPECT_EQ(run.Blamed(run.Miss(1, put)), last);
}

TEST(WrongStepTest, BlamesAMergeThatDropsAConcurrentVersion)
{
    ClusterTrace run("vclock");
    const int put = run.Put(1, "a", "<1:1> a");

    run.Put(2, "b", "<2:1> b");
    run.Deliver(2, 1, "merge", "<2:1> b");
    const size_t merge = run.Store(1, "<2:1> b");

    EXPECT_EQ(run.Blamed(run.Miss(1, put, {"b"})), merge);
}

TEST(WrongStepTest, BlamesTheDeletionThatLeadsToAReusedDot)
{
    ClusterTrace run("dvv");
    const int put = run.Put(1, "a", kDottedA);
    const size_t deletion = run.RestartAndDelete(1);

    run.Put(1, "b", "(1, 1) b of <1:1>");
    EXPECT_EQ(run.Blamed(run.Miss(1, put, {"b"})), deletion);
}

TEST(WrongStepTest, BlamesAReusedDotAndNotTheMergeThatDropsIt)
{
    ClusterTrace run("dvv");

    run.Put(2, "a", "(2, 1) a of <1:1 2:1>");
    const int put = run.Put(1, "b", "(1, 1) b of <1:1>");

    run.Deliver(2, 1, "merge", "(2, 1) a of <1:1 2:1>");
    run.Store(1, "(2, 1) a of <1:1 2:1>");
    EXPECT_EQ(run.Blamed(run.Miss(1, put, {"a"})), run.last_write);
}

TEST(WrongStepTest, BlamesTheDeletionBehindAMonitorsViolation)
{
    ClusterTrace run("vclock");

    run.Put(1, "a", "<1:1> a");
    const size_t deletion = run.RestartAndDelete(1);

    run.Deliver(2, 1, "versions?");
    EXPECT_EQ(run.Blamed({{"at", run.Deliver(1, 2, "versions", "none")}}),
              deletion);
}

TEST(WrongStepTest, BlamesALostHintOnlyIfItsOwnerLacksTheValue)
{
    for (const bool is_delivered : {false, true}) {
        ClusterTrace run("dynamo");

        run.Put(1, "a", kDottedA);
        run.Deliver(1, 3, "hint", kDottedA);
        run.Store(3, kDottedA, kHintFor2);
        if (is_delivered) {
            run.Deliver(3, 2, "merge", kDottedA);
            run.Store(2, kDottedA);
        }
        const size_t deletion = run.RestartAndDelete(3, kHintFor2);

        EXPECT_EQ(run.Blamed({{"key", "x"}}),
                  is_delivered ? kNoEvent : deletion);
    }
}

TEST(WrongStepTest, BlamesAFalseAcknowledgementAndNotTheHandoff)
{
    ClusterTrace run("dynamo");
    const int put = run.Begin(3, "a");

    run.Store(3, kDottedA, kHintFor2);
    run.End(3, put);
    run.Deliver(3, 2, "merge", kDottedA);
    const size_t ack = run.Deliver(2, 3, "merged");

    run.Add("delete", {{"n", 3}, {"key", kHintFor2}});
    EXPECT_EQ(run.Blamed(run.Miss(2, put)), ack);
}

TEST(WrongStepTest, CountsDistinctNodesTowardsTheWriteQuorum)
{
    for (const int replica : {1, 2}) {
        ClusterTrace run("vclock", /*quorum=*/2);
        const int put = run.Begin(1, "a");

        run.Deliver(replica, 1, "merged");
        run.Deliver(replica, 1, "merged");
        const size_t reply = run.End(1, put);

        EXPECT_EQ(run.Blamed({{"ops", {put}}}),
                  replica == 1 ? reply : kNoEvent);
    }
}

TEST(WrongStepTest, DoesNotBlameTheLimitationOfPlainClocks)
{
    ClusterTrace run("vclock");
    const int put = run.Put(1, "a", "<1:1> a");

    run.Put(1, "b", "<1:2> b");
    const Story story = run.Told(run.Miss(1, put, {"b"}));

    EXPECT_FALSE(story.action);
    EXPECT_EQ(Times(ReportText(FormatStory(story)), "wrong step"), 0u);
}

TEST(WrongStepTest, DoesNotBlameAPutWhoseContextMayCoverTheValue)
{
    ClusterTrace run("dvv");
    const int put = run.Put(1, "a", kDottedA);

    run.Put(1, "b", "(1, 2) b of <1:2>", run.Get(1, {}));
    EXPECT_EQ(run.Blamed(run.Miss(1, put, {"b"})), kNoEvent);
}

TEST(WrongStepTest, DoesNotBlameAFault)
{
    ClusterTrace run("dvv");
    const int put = run.Put(1, "a", kDottedA);

    run.Add("crash", {{"n", 1}, {"lost", 0}});
    run.Add("wipe", {{"n", 1}});
    EXPECT_EQ(run.Blamed(run.Miss(2, put)), kNoEvent);
}

TEST(WrongStepTest, DoesNotBlameASetWhoseOriginIsNotInTheTrace)
{
    ClusterTrace run("dvv");
    const int put = run.Put(1, "a", kDottedA);

    run.Deliver(2, 1, "merge", "(2, 1) b | (2, 2) c...(300 bytes)");
    run.Store(1, "(2, 1) b | (2, 2) c of <1:1 2:2>");
    EXPECT_EQ(run.Blamed(run.Miss(1, put, {"b", "c"})), kNoEvent);
}

TEST(WrongStepTest, DoesNotBlameATimeoutAfterRetries)
{
    for (const int last_retry_ms : {0, 700}) {
        ClusterTrace run("vclock", /*quorum=*/2);
        const int get = run.Begin(1);

        run.time_ms = last_retry_ms;
        const size_t send = run.Deliver(1, 2, "versions?");

        run.time_ms = 2000;
        run.End(1, get, {}, /*code=*/-8);
        EXPECT_EQ(run.Blamed({{"ops", {get}}}),
                  last_retry_ms == 0 ? send : kNoEvent);
    }
}

TEST(ShortStoryTest, KeepsThePartitionAndEndsAtTheViolation)
{
    ClusterTrace run("own");
    const int put = run.Put(1, "a", kDottedA);

    run.Add("cut", {{"from", 1}, {"to", 2}});
    run.Add("send", {{"n", 1}, {"to", 2}, {"m", 900}, {"kind", "vote"}});
    run.Add("lose", {{"m", 900}, {"why", "cut"}});
    for (int i = 0; i < 20; i++)
        run.Put(3, Format("other{}", i), "");
    auto violation = run.Miss(2, put);

    run.Put(3, "later", "");
    violation["text"] = "op 0 is missing";
    EXPECT_EQ(
        ReportText(FormatShortStory(run.Told(violation), /*max_lines=*/0)),
        "  What happened (3 of 23 steps; 3 nodes, key x)\n"
        "    1. Client 0 puts \"a\" at node 1. Node 1 stores it. The put "
        "succeeds.\n"
        "    2. Node 1 can no longer reach node 2.\n"
        "   23. Client 0 starts a get at node 2. The get returns nothing.\n");
}

TEST(ShortStoryTest, EndsWithTheHandlerThatALabsInvariantInterrupts)
{
    ClusterTrace run("own");

    run.Put(1, "a", "");
    run.Add("send", {{"n", 1}, {"to", 2}, {"m", 900}, {"kind", "vote"}});
    run.Add("recv", {{"n", 2}, {"from", 1}, {"m", 900}});
    run.Add("send", {{"n", 2}, {"to", 3}, {"m", 901}, {"kind", "append"}});
    const StoryStep last = run.Told(ClusterTrace::Json::object()).steps.back();

    EXPECT_EQ(
        last.text,
        "Node 2 receives \"vote\" from node 1. It sends \"append\" to node 3.");
    EXPECT_FALSE(last.is_wrong);
}

TEST(KitRecordTest, IsNeitherALostWriteNorAKey)
{
    ClusterTrace run("dynamo");

    run.Add("open", {{"n", 1}, {"code", 0}});
    const size_t format =
        run.Add("put", {{"n", 1}, {"key", "f"}, {"value", "dynamo"}});
    const size_t first_crash = run.Restart(1, /*lost=*/1) - 1;

    run.Add("put", {{"n", 1}, {"key", "n"}, {"value", "1024"}});
    const size_t data = run.Store(1, kDottedA, "kf");
    const size_t second_crash = run.Restart(1, /*lost=*/2) - 1;
    const Trace trace = run.Finish(ClusterTrace::Json::object());
    const TraceLinks links = LinkTraceWithRoles(trace);

    EXPECT_EQ(DescribeEvent(trace, links, first_crash).what, "CRASHES");
    EXPECT_EQ(DescribeEvent(trace, links, second_crash).what,
              "CRASHES, and 1 unsynced write is lost");
    EXPECT_EQ(links.events[format].key, std::nullopt);
    EXPECT_EQ(links.events[data].key, "f"); // "f" is also a valid client key
}

} // namespace
} // namespace judge
