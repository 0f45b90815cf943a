// network_test.cc: tests message loss, duplication, delays and partitions in
// the simulated network.
#include "kit/simulator/toy_world.h"

#include <algorithm>
#include <gtest/gtest.h>
#include <set>

namespace judge
{
namespace
{

constexpr uint64_t kMessages = 4000;

// Returns a test body in which node 1 sends kMessages messages to node 2, in
// batches.
Body ManyMessages(const Faults &faults)
{
    auto setup = ScriptedSetup(2);

    setup.faults = faults;
    return OneClient(setup,
                     {ScriptOp(0, "times 40 {timer 1 {times 100 {send 2 {}}}}; "
                                  "timer 500 {reply}")});
}

// Returns the fraction of messages that satisfy `predicate`, in parts per
// thousand.
double PerMille(const std::vector<Sent> &messages,
                bool (*predicate)(const Sent &))
{
    return 1000.0 * double(std::ranges::count_if(messages, predicate)) /
           double(messages.size());
}

bool IsLost(const Sent &sent)
{
    return sent.lost.has_value();
}
bool IsCopied(const Sent &sent)
{
    return sent.copied;
}
bool IsLate(const Sent &sent)
{
    return !sent.copied && !sent.received_us.empty() &&
           sent.received_us[0] - sent.send.time_us > 1000;
}

TEST(Network, LosesCopiesAndDelaysAtTheGivenRates)
{
    // A rate that is too low would hide bugs, and a rate that is too high would
    // keep operations from finishing.
    Faults faults;
    faults.loss = 100;
    faults.copy = 200;
    faults.late = 300;
    faults.late_ms = 50;

    const std::vector<Sent> messages =
        Messages(TraceOf(Choices(1), ManyMessages(faults)));

    ASSERT_EQ(messages.size(), kMessages);
    // four standard deviations
    EXPECT_NEAR(PerMille(messages, IsLost), 100, 20);
    EXPECT_NEAR(PerMille(messages, IsCopied), 200, 26);
    EXPECT_NEAR(PerMille(messages, IsLate), 300, 30);
    for (const Sent &sent : messages) {
        EXPECT_EQ(sent.received_us.size(), IsLost(sent)     ? 0u
                                           : IsCopied(sent) ? 2u
                                                            : 1u);
        for (const uint64_t received : sent.received_us)
            EXPECT_LE(received - sent.send.time_us, 51000u);
    }
}

TEST(Network, InjectsNoFaultWhoseRateIsZero)
{
    // A test of one kind of fault must not fail because another kind was
    // injected.
    for (uint32_t kind = 0; kind < 4; kind++) {
        Faults faults;
        faults.loss = kind == 1 ? 500 : 0;
        faults.copy = kind == 2 ? 500 : 0;
        faults.late = kind == 3 ? 500 : 0;

        const std::vector<Sent> messages =
            Messages(TraceOf(Choices(kind), ManyMessages(faults)));

        EXPECT_EQ(PerMille(messages, IsLost) > 0, kind == 1);
        EXPECT_EQ(PerMille(messages, IsCopied) > 0, kind == 2);
        EXPECT_EQ(PerMille(messages, IsLate) > 0, kind == 3);
    }
}

TEST(Network, JitterSpreadsMessagesAndReordersThem)
{
    // Without reordering, code that relies on FIFO delivery would pass.
    Faults faults;
    faults.jitter_us = 800;
    bool overtaken = false;
    double sum = 0;
    uint64_t shortest = UINT64_MAX, longest = 0, before = 0;

    const std::vector<Sent> messages =
        Messages(TraceOf(Choices(1), ManyMessages(faults)));

    for (const Sent &sent : messages) {
        ASSERT_EQ(sent.received_us.size(), 1u);
        const uint64_t took = sent.received_us[0] - sent.send.time_us;
        shortest = std::min(shortest, took);
        longest = std::max(longest, took);
        sum += double(took);
        overtaken |= sent.received_us[0] < before;
        before = sent.received_us[0];
    }
    EXPECT_GE(shortest, 1000u);
    EXPECT_LT(shortest, 1020u);
    EXPECT_LE(longest, 1800u);
    EXPECT_GT(longest, 1780u);
    EXPECT_NEAR(sum / double(messages.size()), 1400, 20);
    EXPECT_TRUE(overtaken);
}

TEST(Network, NeverLosesMessagesToSelf)
{
    // env.h guarantees that a message from a node to itself is delivered
    // exactly once.
    auto setup = ScriptedSetup(2);
    setup.faults.loss = 700;
    setup.faults.copy = setup.faults.late = 150;
    setup.faults.jitter_us = 1000;
    setup.faults.strike = 1000;
    setup.faults.cuts = setup.faults.one_way_cuts = setup.faults.slow = true;

    const Trace trace = TraceOf(
        Choices(1),
        OneClient(setup,
                  {ScriptOp(0, "every 5 {send 1 {}}; timer 400 {reply}")}));

    const std::vector<Sent> messages = Messages(trace);
    EXPECT_GT(messages.size(), 70u);
    for (const Sent &sent : messages) {
        ASSERT_EQ(sent.received_us.size(), 1u);
        EXPECT_EQ(sent.received_us[0], sent.send.time_us);
    }
}

TEST(Network, DropsMessagesToSelfAfterACrash)
{
    // A node's messages to itself are dropped, because they could carry
    // in-memory state across a crash. Messages to other nodes are still
    // delivered.
    const Trace trace = TraceOf(Choices(1), [](Trial &t) {
        World world(t, ScriptedSetup(2));

        world.Invoke(0, true, "k", "send 1 {note me}; send 2 {note you}");
        world.Invoke(1, true, "k", "send 1 {note it}; reply");
        world.Crash(0);
        world.Restart(0);
        world.Quiet(100);
    });

    EXPECT_EQ(Notes(trace, 1), std::vector<std::string>{"it"});
    EXPECT_EQ(Notes(trace, 2), std::vector<std::string>{"you"});
    EXPECT_EQ(Messages(trace)[0].lost, "down");
}

TEST(Network, DropsMessagesToANodeThatIsDown)
{
    // A crashed node must miss the messages that arrive while it is down.
    const Trace trace = TraceOf(Choices(1), [](Trial &t) {
        World world(t, ScriptedSetup(2));

        world.Crash(1);
        world.Invoke(0, true, "k", "send 2 {note gone}; reply");
        world.Quiet(10);
        world.Restart(1);
        world.Invoke(0, true, "k", "send 2 {note here}; reply");
        world.Quiet(10);
    });

    EXPECT_EQ(Notes(trace, 2), std::vector<std::string>{"here"});
    EXPECT_EQ(Messages(trace)[0].lost, "down");
}

// ---- Cuts ----

// Applies `cut`, makes every node send to every other node, and returns the
// (sender, receiver) pairs whose messages arrived.
std::set<std::pair<uint64_t, uint64_t>>
Reached(const std::function<void(World *)> &cut)
{
    std::set<std::pair<uint64_t, uint64_t>> reached;
    const Trace trace = TraceOf(Choices(1), [&](Trial &t) {
        World world(t, ScriptedSetup(3));

        cut(&world);
        for (uint32_t node = 0; node < 3; node++)
            world.Invoke(node, true, "k",
                         "send 1 {}; send 2 {}; send 3 {}; reply");
        world.Quiet(100);
    });

    for (const Sent &sent : Messages(trace))
        if (sent.send.n != sent.send.to && !sent.received_us.empty())
            reached.emplace(*sent.send.n, *sent.send.to);
    return reached;
}

TEST(Cuts, LoseOneWayOrBothAndNothingElse)
{
    // A cut must drop all messages in the given direction, and no others.
    using Pairs = std::set<std::pair<uint64_t, uint64_t>>;

    EXPECT_EQ(Reached([](World *) {}),
              (Pairs{{1, 2}, {1, 3}, {2, 1}, {2, 3}, {3, 1}, {3, 2}}));
    EXPECT_EQ(Reached([](World *world) { world->Cut(0, 1); }),
              (Pairs{{1, 3}, {2, 1}, {2, 3}, {3, 1}, {3, 2}}));
    EXPECT_EQ(Reached([](World *world) {
                  world->Cut(0, 1);
                  world->Cut(1, 0);
                  world->Cut(1, 0);
              }),
              (Pairs{{1, 3}, {2, 3}, {3, 1}, {3, 2}}));
    EXPECT_EQ(Reached([](World *world) {
                  world->Cut(0, 1);
                  world->Cut(1, 0);
                  world->Join(0, 1);
              }),
              (Pairs{{1, 2}, {1, 3}, {2, 3}, {3, 1}, {3, 2}}));
}

TEST(Cuts, DoNotDropMessagesInFlight)
{
    // A cut affects only the messages that are sent after it begins.
    const Trace trace = TraceOf(Choices(1), [](Trial &t) {
        World world(t, ScriptedSetup(2));

        world.Invoke(0, true, "k", "send 2 {note here}; reply");
        world.Cut(0, 1);
        world.Quiet(10);
    });

    EXPECT_EQ(Notes(trace, 2), std::vector<std::string>{"here"});
}

TEST(Cuts, RandomCutsDropOnlyMessagesOnCutLinks)
{
    // A link must drop messages only between its "cut" and "join" events.
    auto setup = ScriptedSetup(3);
    setup.faults.strike = 200;
    setup.faults.cuts = setup.faults.one_way_cuts = true;
    uint64_t lost = 0, delivered = 0, repaired = 0;

    for (uint64_t seed = 1; seed <= 20; seed++) {
        const std::string talk =
            "every 3 {send 1 {}; send 2 {}; send 3 {}}; timer 500 {reply}";
        const Trace trace = TraceOf(Choices(seed), [&](Trial &t) {
            World world(t, setup);
            for (uint32_t node = 0; node < 3; node++)
                world.Client({ScriptOp(node, talk)});
            world.Run();
        });
        std::set<std::pair<uint64_t, uint64_t>> cut;
        std::set<uint64_t> expected, seen;

        for (const TraceEvent &event : trace.events) {
            if (event.kind == "cut")
                cut.emplace(*event.from, *event.to);
            else if (event.kind == "join")
                repaired += cut.erase({*event.from, *event.to});
            else if (event.kind == "send" &&
                     cut.contains({*event.n, *event.to}))
                expected.insert(*event.m);
            else if (event.kind == "send")
                delivered++;
            else if (event.kind == "lose")
                seen.insert(*event.m);
        }
        EXPECT_EQ(seen, expected);
        lost += seen.size();
    }
    EXPECT_GT(lost, 1000u);
    EXPECT_GT(delivered, 1000u);
    EXPECT_GT(repaired, 20u);
}

// ---- Latency ----

TEST(Latencies, AreDrawnUniformlyForEachMessageKind)
{
    // The predictions of staleness.c can be compared with the simulation only
    // if both use the same latency distribution.
    auto setup = ScriptedSetup(2);
    setup.latencies_us[MESSAGE_STORE] = {500, 2000, 7000};
    setup.latencies_us[MESSAGE_READ] = {300};
    std::map<std::string, std::map<uint64_t, int>> taken;

    const Trace trace = TraceOf(
        Choices(1),
        OneClient(setup, {ScriptOp(0, "times 300 {say 2 1 0; say 2 3 0; "
                                      "say 2 5 0; say 2 6 0}; reply"),
                          ScriptOp(0, "reply", 100)}));

    for (const Sent &sent : Messages(trace))
        taken[*sent.send.label][sent.received_us.at(0) - sent.send.time_us]++;
    EXPECT_EQ(taken["read?"], (std::map<uint64_t, int>{{300, 300}}));
    EXPECT_EQ(taken["version?"], (std::map<uint64_t, int>{{1000, 300}}));
    EXPECT_EQ(taken["value"], (std::map<uint64_t, int>{{1000, 300}}));
    ASSERT_EQ(taken["store"].size(), 3u);
    for (const uint64_t latency : setup.latencies_us[MESSAGE_STORE])
        EXPECT_NEAR(taken["store"][latency], 100, 33);
}

TEST(Faults, AreDrawnBetweenZeroAndTheLimit)
{
    // Some cases must have only one kind of fault, and some must reach the
    // maximum rates.
    Faults limits;
    limits.loss = 10;
    limits.strike = 4;
    limits.crashes = true;
    std::set<uint32_t> losses, strikes;
    int alone = 0;

    for (uint64_t seed = 0; seed < 1000; seed++) {
        Trial trial(nullptr, Choices(seed));
        const Faults drawn = DrawFaults(trial, limits);

        EXPECT_EQ(drawn.copy + drawn.late + drawn.jitter_us, 0u);
        EXPECT_TRUE(drawn.crashes);
        EXPECT_FALSE(drawn.cuts);
        losses.insert(drawn.loss);
        strikes.insert(drawn.strike);
        alone += (drawn.loss == 0) != (drawn.strike == 0);
    }
    EXPECT_EQ(losses.size(), 11u);
    EXPECT_EQ(*losses.rbegin(), 10u);
    EXPECT_EQ(strikes, (std::set<uint32_t>{0, 1, 2, 3, 4}));
    EXPECT_GT(alone, 300);
}

} // namespace
} // namespace judge
