// determinism_test.cc: tests that simulated runs are reproducible.
#include "kit/simulator/toy_world.h"

#include <gtest/gtest.h>
#include <set>

namespace judge
{
namespace
{

Faults AllFaults()
{
    Faults faults;

    faults.loss = faults.copy = faults.late = 100;
    faults.jitter_us = 500;
    faults.strike = 300;
    faults.crashes = faults.cuts = faults.one_way_cuts = faults.pauses =
        faults.slow = faults.skew = true;
    return faults;
}

// Runs three nodes that exchange messages for half a second, with network and
// node faults enabled.
void RunChattyCluster(Trial &t, uint64_t *digest)
{
    auto setup = ScriptedSetup(3);

    setup.faults = AllFaults();
    World world(t, setup);
    for (uint32_t node = 0; node < 3; node++)
        world.Client(
            {ScriptOp(node, "put boot every 9 {random; now; send 1 {put a "
                            "b; count}; send 2 {back {count}}; send 3 "
                            "{put c d}}; reply"),
             ScriptOp(node, "timer 400 {reply}"), ScriptOp(node, "reply", 90)});
    world.Run();
    world.Close();
    *digest = world.Digest();
}

TEST(Determinism, SameChoicesGiveTheSameTraceAndDigest)
{
    // Determinism is required both to reproduce a failure from its seed and to
    // shrink the failing case.
    std::set<std::string> traces;
    std::set<uint64_t> digests;

    for (uint64_t seed = 1; seed <= 20; seed++) {
        uint64_t first = 0, again = 0, replayed = 0;
        const auto into = [](uint64_t *digest) {
            return [digest](Trial &t) { RunChattyCluster(t, digest); };
        };
        const RunResult result = RunOf(Choices(seed), into(&first));

        EXPECT_FALSE(result.violation);
        EXPECT_EQ(RunOf(Choices(seed), into(&again)).text, result.text);
        EXPECT_EQ(RunOf(Choices(result.choices), into(&replayed)).text,
                  result.text);
        EXPECT_EQ(first, again);
        EXPECT_EQ(first, replayed);
        traces.insert(result.text);
        digests.insert(first);
    }
    EXPECT_EQ(traces.size(), 20u);
    EXPECT_GT(digests.size(), 10u); // the digest does not include times
}

TEST(Determinism, TracingDoesNotChangeTheRun)
{
    // If tracing changed the run, the trace of a failing case would not show
    // the run that failed.
    for (uint64_t seed = 1; seed <= 20; seed++) {
        uint64_t traced = 0, untraced = 0;
        Trial trial(nullptr, Choices(seed));

        RunOf(Choices(seed), [&](Trial &t) { RunChattyCluster(t, &traced); });
        RunChattyCluster(trial, &untraced);

        EXPECT_EQ(traced, untraced);
        EXPECT_EQ(trial.TheTrace(), "");
    }
}

TEST(Determinism, DigestCoversEveryEffect)
{
    // If the digest ignored an effect, two different runs could pass the
    // determinism check.
    std::set<uint64_t> digests;
    const std::vector<std::string> scripts = {"reply",
                                              "put a b; reply",
                                              "put a c; reply",
                                              "put b b; reply",
                                              "del a; reply",
                                              "send 1 {}; reply",
                                              "send 2 {}; reply",
                                              "send 2 {note}; reply",
                                              "timer 5 {}; reply",
                                              "timer 6 {}; reply",
                                              "timer 5 {}; cancel 1; reply",
                                              "timer 5 {}; cancel 2; reply",
                                              "every 5 {}; reply"};

    const auto run = [&](const std::vector<ClientOperation> &operations) {
        Trial trial(nullptr, Choices(1));
        World world(trial, ScriptedSetup(2));

        world.Client(operations);
        world.Run();
        digests.insert(world.Digest());
    };

    for (const std::string &script : scripts)
        run({ScriptOp(0, script)});
    // These replies differ only in their values.
    for (const char *const key : {"a", "b", "none"})
        run({ScriptOp(0, "put a x; put b y; reply"), {false, key, "", 0, 0}});

    EXPECT_EQ(digests.size(), scripts.size() + 3);
}

TEST(Determinism, RestartedNodeDrawsNewRandomNumbers)
{
    // If the random sequence repeated after a restart, a node would reuse its
    // random operation numbers. This does not happen on a real node.
    const RunResult result =
        RunOf(Choices(std::vector<uint64_t>{}), [](Trial &t) {
            World world(t, ScriptedSetup(2));

            for (uint32_t node = 0; node < 2; node++)
                world.Invoke(node, true, "k", "put boot random; reply; random");
            for (int life = 0; life < 10; life++)
                for (uint32_t node = 0; node < 2; node++) {
                    world.Crash(node);
                    world.Restart(node);
                }
        });
    std::set<uint64_t> drawn;

    for (uint64_t node = 1; node <= 2; node++)
        for (const uint64_t number : Numbers(result.trace, node, "random"))
            drawn.insert(number);

    EXPECT_EQ(drawn.size(), 2 * 11u);
}

TEST(Determinism, AllZeroChoicesInjectNoFaults)
{
    // Shrinking moves choices towards 0, so choice 0 must never inject a fault.
    uint64_t digest = 0;
    const Trace trace =
        TraceOf(Choices(std::vector<uint64_t>{}),
                [&](Trial &t) { RunChattyCluster(t, &digest); });

    for (const char *fault :
         {"lose", "copy", "crash", "cut", "pause", "slow", "skew"})
        EXPECT_TRUE(OfKind(trace, fault).empty()) << fault;
    for (const Sent &sent : Messages(trace))
        for (const uint64_t received : sent.received_us)
            EXPECT_EQ(received - sent.send.time_us,
                      sent.send.n == sent.send.to ? 0u : 1000u);
}

} // namespace
} // namespace judge
