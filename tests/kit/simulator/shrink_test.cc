// shrink_test.cc: tests that the search finds a bug that a single fault
// triggers, and that shrinking removes all other faults. The buggy programs are
// in toy_faulty.h.
#include "consistency/linearizable.h"
#include "judge/cases/shrink.h"
#include "kit/simulator/toy_world.h"

#include <gtest/gtest.h>

namespace judge
{
namespace
{

constexpr uint64_t kMaxCases = 300;
constexpr int kAttempts = 40000; // enough for shrinking to reach a minimum

Setup FaultyWorld(Trial &t, const std::string &program, uint32_t nodes)
{
    Setup setup;
    Faults limit;

    limit.loss = limit.copy = limit.late = 100;
    limit.jitter_us = 1000;
    limit.strike = 300;
    limit.crashes = limit.cuts = limit.one_way_cuts = limit.pauses =
        limit.slow = true;
    setup.program = program;
    setup.nodes = nodes;
    setup.faults = DrawFaults(t, limit);
    setup.read_at_the_end = false;
    return setup;
}

// Adds two clients that issue random puts and gets.
void AddLoad(Trial &t, World *world, uint64_t limit)
{
    uint64_t number = 0;

    for (int client = 0; client < 2; client++) {
        std::vector<ClientOperation> operations;
        const uint64_t count = t.Choose(limit + 1);

        for (uint64_t i = 0; i < count; i++)
            operations.push_back(
                {t.Choose(2) == 1, "x", ValueName(number++),
                 static_cast<uint32_t>(t.Choose(world->Nodes().size())),
                 static_cast<uint32_t>(t.Choose(100))});
        world->Client(operations);
    }
}

// Finds the first case that violates a rule, shrinks it, and returns the shrunk
// run.
RunResult FindAndShrink(const Body &body)
{
    for (uint64_t seed = 1; seed <= kMaxCases; seed++) {
        const RunResult found = RunOf(Choices(seed), body);
        int steps = 0;

        if (!found.violation)
            continue;
        const std::vector<uint64_t> best =
            Shrink(found.choices, kAttempts, &steps,
                   [&](std::vector<uint64_t> &candidate) {
                       Trial trial(nullptr, Choices(candidate));
                       bool broken = false;

                       try {
                           body(trial);
                       } catch (const Violation &violation) {
                           broken =
                               violation.expected == found.violation->expected;
                       }
                       candidate = trial.TheChoices().Taken();
                       return broken;
                   });
        return RunOf(Choices(best), body);
    }
    return {};
}

size_t CountOf(const Trace &trace, const char *kind)
{
    return OfKind(trace, kind).size();
}

// Returns the names of the faults that occurred in a run.
std::vector<std::string> FaultsOf(const Trace &trace)
{
    std::vector<std::string> faults;

    for (const TraceEvent &event : trace.events)
        for (const char *kind : {"crash", "cut", "pause", "slow", "copy"})
            if (event.kind == kind)
                faults.push_back(kind);
    for (const TraceEvent &event : OfKind(trace, "lose"))
        if (event.why == "loss")
            faults.push_back("loss");
    return faults;
}

size_t HandlersOf(const Trace &trace)
{
    size_t count = 0;

    for (const TraceEvent &event : trace.events)
        count += IsHandler(event);
    return count;
}

TEST(Shrinking, ReducesAnEarlyAcknowledgementToOneCrash)
{
    // The report should show one put, one crash and one get, rather than dozens
    // of operations and faults.
    const RunResult result = FindAndShrink([](Trial &t) {
        World world(t, FaultyWorld(t, "hasty", 1));
        AddLoad(t, &world, 5);
        world.Run();
        world.Expect(Linearizable(world.Operations()));
    });

    ASSERT_TRUE(result.violation);
    ASSERT_EQ(FaultsOf(result.trace), std::vector<std::string>{"crash"});
    ASSERT_EQ(CountOf(result.trace, "invoke"), 2u);
    EXPECT_EQ(HandlersOf(result.trace), 2u);
    const TraceEvent crash = OfKind(result.trace, "crash")[0];
    EXPECT_GT(crash.number, OfKind(result.trace, "return")[0].number);
    EXPECT_LT(crash.number, OfKind(result.trace, "invoke")[1].number);
}

TEST(Shrinking, ReducesDoubleCountingToOneDuplicate)
{
    // The report should show only the duplicate that triggers the bug.
    const RunResult result = FindAndShrink([](Trial &t) {
        World world(t, FaultyWorld(t, "adder", 2));
        AddLoad(t, &world, 5);
        world.Run();
        world.Quiet(1000); // duplicates may still be in flight
        int puts = 0;
        for (const Operation &operation : world.Operations())
            puts += operation.is_put;
        const auto sum = world.Stored(0).find("sum");
        if (sum != world.Stored(0).end() && sum->second[0] - '0' > puts)
            world.Break("each put counts once", "a put was counted twice");
    });

    ASSERT_TRUE(result.violation);
    EXPECT_EQ(FaultsOf(result.trace), std::vector<std::string>{"copy"});
    EXPECT_EQ(CountOf(result.trace, "invoke"), 1u);
    EXPECT_LE(HandlersOf(result.trace), 6u);
}

TEST(Shrinking, ReducesDiskLossToOneWipe)
{
    // The report should show a single wipe, without unrelated crashes or disk
    // faults.
    const RunResult result = FindAndShrink([](Trial &t) {
        auto setup = FaultyWorld(t, "scripted", 3);
        setup.faults.wipes = 3;
        setup.faults.full_disks = setup.faults.write_errors = true;
        setup.held = [](const NodeSetup &, const Entries &,
                        const std::vector<std::string> &keys) {
            return std::vector<std::vector<std::string>>(keys.size());
        };
        World world(t, setup);
        world.Client({{true, "x", "put a 1; reply", 0, 100}});
        world.Run();
        for (uint32_t node = 0; node < 3; node++)
            if (world.DiskOf(node) > 1)
                world.Break("no disk is lost", "a disk was lost");
    });

    ASSERT_TRUE(result.violation);
    EXPECT_EQ(CountOf(result.trace, "wipe"), 1u);
    EXPECT_EQ(CountOf(result.trace, "full"), 0u);
    EXPECT_EQ(CountOf(result.trace, "fail"), 0u);
    EXPECT_EQ(FaultsOf(result.trace), std::vector<std::string>{"crash"});
}

TEST(Shrinking, ReducesSplitBrainToOneOneWayCut)
{
    // The report should show that a single one-way cut triggers the bug.
    const RunResult result = FindAndShrink([](Trial &t) {
        World world(t, FaultyWorld(t, "pair", 2));
        world.Client({{true, "x", "a", 0, 200 + uint32_t(t.Choose(200))}});
        world.Run();
        if (world.Stored(0).contains("leads") &&
            world.Stored(1).contains("leads"))
            world.Break("there is at most one leader",
                        "both nodes are leaders");
    });

    ASSERT_TRUE(result.violation);
    ASSERT_EQ(FaultsOf(result.trace), std::vector<std::string>{"cut"});
    EXPECT_EQ(OfKind(result.trace, "cut")[0].from, 1u);
    EXPECT_EQ(OfKind(result.trace, "cut")[0].to, 2u);
}

} // namespace
} // namespace judge
