// message_roles_test.cc: tests the labels of messages and timers.
#include "judge/support/format.h"
#include "simulator/trace_log.h"
#include "trace/event_text.h"
#include "trace/message_roles.h"

#include <gtest/gtest.h>

namespace judge
{
namespace
{

// Builds a trace in which the test drives node 1. Each function returns the
// description of its last event. A message's number is that of its send event.
class MessageRoles : public testing::Test
{
  protected:
    std::string Add(const std::string &fields)
    {
        text_ +=
            R"({"t":0,"i":)" + std::to_string(next_) + "," + fields + "}\n";
        const Trace trace = ReadTrace(text_);
        return DescribeEvent(trace, LinkTraceWithRoles(trace), next_++).what;
    }
    std::string Deliver(int from, const std::string &fields)
    {
        const std::string m = Format(",\"m\":{}", next_);
        const std::string sender = std::to_string(from),
                          to = std::to_string(3 - from);

        Add(R"("e":"send","n":)" + sender + ",\"to\":" + to + m + "," + fields);
        return Add(R"("e":"recv","from":)" + sender + ",\"n\":" + to + m);
    }
    std::string Fire(const std::string &kind)
    {
        return Add(R"("e":"fire","n":1,"timer":1,"arg":7,"kind":)" + kind);
    }
    std::string Sync(const std::string &payload)
    {
        return Deliver(1, R"("kind":"sync","payload":)" +
                              JsonString(TraceBytes(payload)));
    }

  private:
    std::string text_ = "{\"trace\":1,\"tested\":1}\n";
    size_t next_ = 0;
};

TEST_F(MessageRoles, TellsRetransmissionsFromHandoffs)
{
    const std::string merge = R"("kind":"merge","key":"x","operation":)";

    EXPECT_EQ(Deliver(1, merge + "7"), "merge x number=7");
    EXPECT_EQ(Fire("900"), "timer 1 fires (retry, number=7)");
    EXPECT_EQ(Deliver(1, merge + "7"), "merge x number=7  [retransmission]");
    EXPECT_EQ(Deliver(1, merge + "8"), "merge x number=8");
    EXPECT_EQ(Fire("1001"), "timer 1 fires (handoff)");
    EXPECT_EQ(Deliver(1, merge + "12345678901234567890"),
              "merge x number=...567890  [handoff]");
}

TEST_F(MessageRoles, LinksAReplayedReplyToItsOwnRequest)
{
    const std::string kind = R"("key":"x","operation":1,"kind":)";

    Deliver(1, kind + R"("merge")");
    EXPECT_EQ(Deliver(2, kind + R"("merged")"), "merged x number=1");
    Add(R"("e":"crash","n":1,"lost":0)");
    EXPECT_EQ(Deliver(1, kind + R"("merge")"),
              "merge x number=1  [same number as #0, from before the crash]");
    EXPECT_EQ(
        Deliver(2, kind + R"("merged","of":0)"),
        "merged x number=1  [duplicate reply to #0, from before the crash]");
    EXPECT_EQ(Deliver(2, kind + R"("merged")"), "merged x number=1");
}

TEST_F(MessageRoles, NamesPayloadsWithHarmlessTextOnly)
{
    const std::string zeros(100, '\0');

    EXPECT_EQ(Sync("root hash" + zeros), "sync:root hash (109 bytes)");
    EXPECT_EQ(Sync("Rx\xff"), "sync:R (3 bytes)");
    EXPECT_EQ(Sync("\x02"), "sync:2 (1 byte)");
    EXPECT_EQ(Sync(""), "sync (0 bytes)");
    EXPECT_EQ(Sync("a<img>" + zeros), "sync:a (106 bytes)");
    EXPECT_EQ(Sync("\x1b[2J" + zeros), "sync:27 (104 bytes)");
    EXPECT_EQ(Sync(std::string(21, 'n') + zeros), "sync:n (121 bytes)");
}

} // namespace
} // namespace judge
