// crash_test.cc: tests which parts of a node's state survive a simulated crash.
#include "kit/simulator/toy_world.h"

#include <gtest/gtest.h>
#include <set>

namespace judge
{
namespace
{

// Returns a setup with a single crash, which occurs in the victim's first
// handler after 5 ms.
Setup OneCrash(uint32_t nodes = 1)
{
    auto setup = ScriptedSetup(nodes);

    setup.faults.strike = 1000;
    setup.faults.max_strikes = 1;
    setup.faults.crashes = true;
    return setup;
}

bool IsEffect(const TraceEvent &event)
{
    for (const char *kind :
         {"send", "reply", "timer", "cancel", "put", "delete"})
        if (event.kind == kind)
            return true;
    return false;
}

TEST(Crash, CanOccurBetweenAnyTwoEffects)
{
    // Crashes must be possible between any two effects, to catch a node that
    // replies before it writes.
    std::map<std::vector<std::string>, int> seen;
    const std::vector<std::string> all = {"put",    "send",   "timer",
                                          "cancel", "delete", "reply"};

    for (uint64_t seed = 0; seed < 400; seed++) {
        const Trace trace = TraceOf(
            Choices(seed),
            OneClient(
                OneCrash(2),
                {ScriptOp(0,
                          "note a; put a b; send 2 {}; timer 5 {}; cancel 1; "
                          "del a; reply",
                          20)}));
        std::vector<std::string> applied;
        bool in_handler = false;

        for (const TraceEvent &event : trace.events) {
            in_handler |= event.kind == "request";
            if (in_handler && event.n == 1u && event.kind == "crash")
                seen[applied]++;
            if (in_handler && event.n == 1u && IsEffect(event))
                applied.push_back(event.kind);
        }
    }

    EXPECT_EQ(seen.size(), all.size() + 1);
    for (std::vector<std::string> first = all;; first.pop_back()) {
        EXPECT_GT(seen[first], 5) << first.size();
        if (first.empty())
            break;
    }
}

TEST(Crash, PositionDoesNotDependOnNotes)
{
    const auto without_notes = [](uint64_t seed, const std::string &script) {
        const Trace trace = TraceOf(
            Choices(seed), OneClient(OneCrash(2), {ScriptOp(0, script, 20)}));
        std::vector<std::string> kinds;

        for (const TraceEvent &event : trace.events)
            if (event.kind != "note")
                kinds.push_back(event.kind);
        return kinds;
    };

    for (uint64_t seed = 0; seed < 100; seed++)
        EXPECT_EQ(without_notes(seed, "put a b; send 2 {}; reply"),
                  without_notes(seed, "note a; put a b; times 300 {note b}; "
                                      "send 2 {note c}; reply; note d"))
            << seed;
}

TEST(Crash, PreservesOnlyTheStore)
{
    // If memory survived a crash, a node that never persists its state would
    // pass.
    const Trace trace = TraceOf(Choices(1), [](Trial &t) {
        World world(t, ScriptedSetup(1));
        const std::string script = "count; dump; put boot dump; put a b; reply";

        world.Invoke(0, true, "k", script);
        world.Invoke(0, true, "k", script);
        world.Crash(0);
        world.Restart(0);
        world.Invoke(0, true, "k", script);
    });

    EXPECT_EQ(Notes(trace, 1), (std::vector<std::string>{
                                   "count 1", "holds ", "count 2", "holds a=b",
                                   "holds a=b", "count 1", "holds a=b"}));
}

TEST(Crash, LosesAnySuffixOfUnsyncedWritesAndNothingElse)
{
    // A crash may lose the most recent writes, back to the last send or reply.
    // It must not lose any earlier writes.
    std::map<std::string, int> held;

    for (uint64_t seed = 0; seed < 400; seed++) {
        // The crash occurs in a later handler. After the restart, the node logs
        // the contents of its store.
        const Trace trace = TraceOf(
            Choices(seed),
            OneClient(
                OneCrash(),
                {ScriptOp(0, "put boot dump; put a 1; put b 1; reply; put a 2; "
                             "put c 2; del b; put a 3; timer 20 {}"),
                 ScriptOp(0, "reply", 400)}));

        ASSERT_EQ(OfKind(trace, "crash").size(), 1u);
        held[Notes(trace, 1).at(0)]++;
    }

    EXPECT_EQ(held.size(), 5u);
    for (const char *state :
         {"a=1 b=1", "a=2 b=1", "a=2 b=1 c=2", "a=2 c=2", "a=3 c=2"})
        EXPECT_GT(held[std::string("holds ") + state], 40) << state;
}

TEST(Crash, ExplicitCrashLosesAllUnsyncedWrites)
{
    // Tests that crash a node at a specific point rely on this behaviour to
    // detect a missing sync.
    Trial trial(nullptr, Choices(1));
    World world(trial, ScriptedSetup(1));

    world.Invoke(0, true, "k", "put a 1; reply; put a 2; put b 2; del a");
    EXPECT_EQ(world.Stored(0), (Entries{{"b", "2"}}));
    world.Crash(0);

    EXPECT_EQ(world.Stored(0), (Entries{{"a", "1"}}));
}

TEST(Crash, PreservesWritesThatPrecedeASendOrReply)
{
    // Writes that precede a send or reply must survive, or a correct node would
    // lose acknowledged data. Later writes must sometimes be lost, or a node
    // that acknowledges too early would pass.
    int delivered = 0, acknowledged = 0, lost_later = 0;

    for (uint64_t seed = 0; seed < 400; seed++) {
        auto setup = OneCrash(2);
        Trial trial(nullptr, Choices(seed));
        World world(trial, setup);

        world.Client({ScriptOp(0,
                               "put a 1; put a 2; send 2 {put told yes}; put b "
                               "3; reply; put c 4",
                               20),
                      ScriptOp(1, "reply", 400)});
        world.Run();

        const Entries &stored = world.Stored(0);
        if (world.Stored(1).contains("told")) {
            EXPECT_EQ(stored.count("a"), 1u);
            EXPECT_EQ(stored.at("a"), "2");
        }
        if (world.Operations()[0].returned != kNever) {
            EXPECT_EQ(stored.count("b"), 1u);
        }
        delivered += world.Stored(1).contains("told") && !stored.contains("b");
        acknowledged += world.Operations()[0].returned != kNever;
        lost_later += stored.contains("b") && !stored.contains("c");
    }
    EXPECT_GT(delivered,
              10); // some crashes occurred after the message was sent
    EXPECT_GT(acknowledged, 10);
    EXPECT_GT(lost_later, 10);
}

TEST(Crash, RepeatedCrashesPreserveSyncedWrites)
{
    // A second crash must not lose writes that survived the first.
    auto setup = ScriptedSetup(2);
    setup.faults.strike = 300;
    setup.faults.max_strikes = 100;
    setup.faults.crashes = true;
    uint64_t crashes = 0, lost = 0;

    for (uint64_t seed = 0; seed < 60; seed++) {
        const Trace trace = TraceOf(
            Choices(seed),
            OneClient(
                setup,
                {ScriptOp(0, "put boot every 4 {put a 1; put b 2; now; send 2 "
                             "{}; del a; put b 3; put c 4}; send 2 {}; timer "
                             "900 {reply}"),
                 ScriptOp(1, "reply", 900)}));
        std::vector<Entries> states = {{}}; // node 1's store after each write
        size_t synced = 0;

        for (const TraceEvent &event : trace.events) {
            if (event.n != 1u)
                continue;
            if (event.kind == "put" || event.kind == "delete") {
                states.push_back(states.back());
                states.back().erase(*event.key);
                if (event.kind == "put")
                    states.back()[*event.key] = *event.value;
            } else if (event.kind == "sync") {
                synced = states.size() - 1;
            } else if (event.kind == "crash") {
                crashes++;
                lost += *event.lost;
                ASSERT_LE(*event.lost, states.size() - 1 - synced);
                states.resize(states.size() - *event.lost);
                synced = states.size() - 1;
            }
        }
    }
    EXPECT_GT(crashes, 100u);
    EXPECT_GT(lost, 50u);
}

TEST(Crash, AbandonsPendingRequests)
{
    // A client must neither wait forever for a crashed node nor treat an
    // interrupted put as failed, since the put may have taken effect.
    auto setup = OneCrash();
    Trial trial(nullptr, Choices(1));
    World world(trial, setup);

    world.Client({ScriptOp(0, "timer 20 {}"), ScriptOp(0, "note fine; reply")});
    world.Run();

    const History &history = world.Operations();
    ASSERT_EQ(history.size(), 2u);
    EXPECT_EQ(history[0].returned, kNever);
    EXPECT_FALSE(Succeeded(history[0]));
    EXPECT_TRUE(Succeeded(history[1]));
    EXPECT_GT(history[1].invoked_us, 20000u);
}

TEST(Crash, AbandonsRequestsInArrivalOrder)
{
    // If the order came from a hash table, the same case could run differently
    // on another machine.
    const Trace trace = TraceOf(Choices(1), [](Trial &t) {
        World world(t, ScriptedSetup(1));

        for (int i = 0; i < 5; i++)
            world.Invoke(0, true, "k", "note");
        world.Crash(0);
    });
    std::vector<uint64_t> order;

    for (const TraceEvent &event : OfKind(trace, "abandon"))
        order.push_back(*event.op);

    EXPECT_EQ(order, (std::vector<uint64_t>{0, 1, 2, 3, 4}));
}

TEST(Crash, LateCrashIsFollowedByARestart)
{
    // A crash occurs only inside a handler, so an idle node may crash after its
    // planned restart time has passed. The node must still be restarted during
    // the fault phase.
    for (uint64_t seed = 0; seed < 50; seed++) {
        const Trace trace = TraceOf(
            Choices(seed), OneClient(OneCrash(), {ScriptOp(0, "timer 500 {}"),
                                                  ScriptOp(0, "reply")}));

        ASSERT_EQ(OfKind(trace, "crash").size(), 1u);
        EXPECT_LE(OfKind(trace, "open").back().time_us -
                      OfKind(trace, "crash")[0].time_us,
                  310000u);
    }
}

} // namespace
} // namespace judge
