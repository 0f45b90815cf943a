// byzantine_test.cc: tests that each kind of Byzantine node behaves as world.h
// specifies and sends well-formed messages.
#include "kit/simulator/toy_world.h"

#include <gtest/gtest.h>
#include <set>

namespace judge
{
namespace
{

// Makes nodes 1 and 2 take turns sending each of `requests` to every Byzantine
// node. Returns the Byzantine nodes' replies in order.
std::vector<TraceEvent>
ByzantineReplies(const std::vector<ByzantineMode> &lies,
                 const std::vector<std::string> &requests)
{
    Setup setup = ScriptedSetup(2 + static_cast<uint32_t>(lies.size()));
    std::vector<TraceEvent> replies;

    for (size_t i = 0; i < lies.size(); i++)
        setup.liars[2 + static_cast<uint32_t>(i)] = lies[i];
    const Trace trace = TraceOf(Choices(1), [&](Trial &t) {
        World world(t, setup);
        for (const std::string &what : requests)
            for (uint32_t node = 0; node < 2; node++) {
                std::string script;
                for (size_t i = 0; i < lies.size(); i++)
                    script += Format("say {} {};", 3 + i, what);
                world.Invoke(node, true, "k", script + "reply");
                world.Quiet(10);
            }
    });
    for (const TraceEvent &event : OfKind(trace, "send"))
        if (*event.n > 2)
            replies.push_back(event);
    return replies;
}

const char kAskVersion[] = "1 0", kRead[] = "5 0";

TEST(ByzantineNodes, NeverReplyWhenSilent)
{
    // A silent node must never count towards a quorum.
    EXPECT_TRUE(ByzantineReplies({ByzantineMode::Silent},
                                 {kAskVersion, "3 7 value", kRead})
                    .empty());
}

TEST(ByzantineNodes, AllForgeTheSameValue)
{
    // Forgers must collude. If their replies differed, an implementation that
    // requires too few matching replies would pass.
    const std::vector<TraceEvent> replies = ByzantineReplies(
        {ByzantineMode::Forge, ByzantineMode::Silent, ByzantineMode::Forge},
        {"3 7 value", kAskVersion, kRead});
    // by operation and node
    std::map<uint64_t, std::map<uint64_t, std::string>> by_operation;

    for (const TraceEvent &event : replies) {
        if (event.label == "stored") {
            EXPECT_TRUE(event.version->starts_with("7."));
            continue;
        }
        EXPECT_GE(std::stoull(*event.version), 1000u);
        if (event.label == "value") {
            EXPECT_EQ(event.value, "forged");
        }
        by_operation[*event.operation][*event.n] =
            *event.label + *event.version + event.value.value_or("");
    }
    EXPECT_EQ(replies.size(), 12u);
    ASSERT_EQ(by_operation.size(), 4u);
    for (const auto &[operation, by_node] : by_operation) {
        ASSERT_EQ(by_node.size(), 2u);
        EXPECT_EQ(by_node.at(3), by_node.at(5));
    }
}

TEST(ByzantineNodes, EquivocateBetweenRequesters)
{
    // An equivocating node must give each requester a different reply.
    std::map<uint64_t, std::set<std::string>>
        versions; // versions, by recipient

    for (const TraceEvent &event :
         ByzantineReplies({ByzantineMode::Equivocate}, {kAskVersion, kRead})) {
        EXPECT_GE(std::stoull(*event.version), 1000u);
        versions[*event.to].insert(*event.version);
        if (event.label == "value") {
            EXPECT_EQ(event.value, Format("forged for {}", *event.to));
        }
    }

    ASSERT_EQ(versions.size(), 2u);
    EXPECT_EQ(versions[1].size(), 1u);
    EXPECT_EQ(versions[2].size(), 1u);
    EXPECT_NE(versions[1], versions[2]);
}

TEST(ByzantineNodes, ReplayTheFirstVersionReceived)
{
    // A replaying node exposes an implementation to replies that are genuine
    // but stale.
    const std::vector<TraceEvent> replies = ByzantineReplies(
        {ByzantineMode::Replay},
        {kRead, "3 7 first", "3 8 second", kRead, kAskVersion});

    ASSERT_EQ(replies.size(), 10u);
    for (size_t i = 0; i < 2; i++) {
        // the node has not received a version yet
        EXPECT_EQ(replies[i].label, "value");
        EXPECT_FALSE(replies[i].version);
        EXPECT_FALSE(replies[i].value);
    }
    EXPECT_EQ(replies[2].label, "stored");
    EXPECT_EQ(replies[2].version, "7.1");
    // a false acknowledgement, since the node keeps only the first version
    EXPECT_EQ(replies[4].label, "stored");
    EXPECT_EQ(replies[4].version, "8.1");
    for (size_t i = 6; i < 8; i++) {
        EXPECT_EQ(replies[i].label, "value");
        EXPECT_EQ(replies[i].version, "7.1");
        EXPECT_EQ(replies[i].value, "first");
    }
    EXPECT_EQ(replies[8].label, "version");
    EXPECT_EQ(replies[8].version, "7.1");
}

TEST(ByzantineNodes, SendRepliesThatMatchTheRequest)
{
    // If forged replies were malformed, an implementation could pass simply by
    // checking their format, which would not stop a careful attacker.
    for (const ByzantineMode lie :
         {ByzantineMode::Forge, ByzantineMode::Equivocate,
          ByzantineMode::Replay}) {
        const std::vector<TraceEvent> replies = ByzantineReplies(
            {lie}, {"3 7 v", kAskVersion, kRead, "2 7", "4 7", "6 7 v"});

        // the last three are replies, and are ignored
        ASSERT_EQ(replies.size(), 6u);
        for (size_t i = 0; i < replies.size(); i++) {
            EXPECT_EQ(replies[i].label,
                      std::vector<std::string>(
                          {"stored", "version", "value"})[i / 2]);
            EXPECT_EQ(replies[i].key, "k");
            // The scripted program uses the request ID as the operation number.
            EXPECT_EQ(replies[i].operation, i / 2 * 3 + i % 2 + 1);
            EXPECT_EQ(replies[i].to, 1 + i % 2);
        }
    }
}

TEST(ByzantineNodes, ServeNoClientAndAreNotReadAtTheEnd)
{
    // No quorum can protect a client from a Byzantine coordinator.
    auto setup = ScriptedSetup(3);
    setup.liars[1] = ByzantineMode::Silent;
    setup.read_at_the_end = true;
    Trial trial(nullptr, Choices(1));
    World world(trial, setup);

    world.Client({ScriptOp(1, "reply")});
    world.Run();

    std::vector<uint32_t> coordinators;
    for (const Operation &operation : world.Operations())
        coordinators.push_back(operation.node);
    EXPECT_EQ(coordinators, (std::vector<uint32_t>{3, 1, 3}));
}

} // namespace
} // namespace judge
