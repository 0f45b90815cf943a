// disk_test.cc: tests the simulation of lost disks, full disks and failed
// syncs.
#include "kit/simulator/toy_world.h"

#include <gtest/gtest.h>

namespace judge
{
namespace
{

// Returns a setup that injects a fault every 5 ms, up to `strikes` times. The
// caller enables the disk faults that it needs.
Setup DiskWorld(uint32_t nodes, uint32_t strikes)
{
    auto setup = ScriptedSetup(nodes);

    setup.faults.strike = 1000;
    setup.faults.max_strikes = strikes;
    return setup;
}

// Sets Setup::held so that a node counts as holding the value `script` if its
// store contains the key "mark".
void HoldsByMark(Setup *setup, const std::string &script)
{
    setup->held = [script](const NodeSetup &, const Entries &disk,
                           const std::vector<std::string> &keys) {
        return std::vector<std::vector<std::string>>(
            keys.size(), disk.contains("mark")
                             ? std::vector<std::string>{script}
                             : std::vector<std::string>{});
    };
}

TEST(LostDisk, IsReplacedByAnEmptyDisk)
{
    // After a wipe, the node must have an empty store and a higher disk number.
    auto setup = DiskWorld(1, 1);
    setup.faults.wipes = 1;
    HoldsByMark(&setup, "");
    Trial trial(nullptr, Choices(1));
    World world(trial, setup);

    world.Invoke(0, true, "k", "put a 1; reply");
    world.Client({ScriptOp(0, "reply", 400)});
    world.Run();

    EXPECT_EQ(world.DiskOf(0), 2u);
    EXPECT_EQ(world.Stored(0), Entries{});
    // The node has restarted.
    EXPECT_TRUE(Succeeded(world.Operations().back()));
}

TEST(LostDisk, NeverHoldsTheLastCopyOfAnAcknowledgedPut)
{
    // No store can survive the loss of every copy, so the simulator must never
    // wipe the last one.
    const std::string script = "put mark 1; send 2 {put mark 1}; reply";
    uint32_t lost = 0, holders = 0;

    for (uint64_t seed = 0; seed < 200; seed++) {
        auto setup = DiskWorld(3, 100);
        setup.faults.wipes = 4;
        HoldsByMark(&setup, script);
        Trial trial(nullptr, Choices(seed));
        World world(trial, setup);
        uint32_t marks = 0;

        world.Client({ScriptOp(0, script), ScriptOp(2, "reply", 1000)});
        world.Run();
        for (uint32_t node = 0; node < 3; node++) {
            lost += world.DiskOf(node) - 1;
            marks += world.Stored(node).count("mark");
        }
        ASSERT_TRUE(Succeeded(world.Operations()[0]));
        EXPECT_GT(marks, 0u) << seed;
        holders += marks == 1;
    }
    EXPECT_GT(lost, 400u);
    EXPECT_GT(holders, 100u); // in many runs, only the last copy survived
}

TEST(LostDisk, NeverHoldsTheLastCopyOfAPendingPut)
{
    // If the last copy could be wiped, a correct coordinator might acknowledge
    // a put that no replica holds.
    const std::string script = "send 2 {put mark 1}; timer 300 {reply}";
    uint32_t acknowledged = 0, lost = 0;

    for (uint64_t seed = 0; seed < 200; seed++) {
        auto setup = DiskWorld(3, 100);
        setup.faults.wipes = 1;
        HoldsByMark(&setup, script);
        Trial trial(nullptr, Choices(seed));
        World world(trial, setup);

        world.Client({ScriptOp(0, script), ScriptOp(2, "reply", 1000)});
        world.Run();
        lost += world.DiskOf(0) + world.DiskOf(1) + world.DiskOf(2) - 3;
        if (!Succeeded(world.Operations()[0]))
            continue;
        acknowledged++;
        EXPECT_EQ(world.Stored(1).count("mark"), 1u) << seed;
    }
    EXPECT_GT(acknowledged, 50u);
    EXPECT_GT(lost, 150u);
}

TEST(LostDisk, MayHoldAValueThatWasSupersededElsewhere)
{
    // If superseded values were protected too, hardly any disk could be wiped
    // in a run where clients keep overwriting values.
    const std::string a = "times 1 {reply; note a}",
                      b = "times 1 {reply; note b}";
    auto setup = DiskWorld(2, 1);
    setup.held = [&](const NodeSetup &node, const Entries &,
                     const std::vector<std::string> &keys) {
        return std::vector<std::vector<std::string>>(keys.size(),
                                                     {node.self == 1 ? a : b});
    };
    setup.faults.wipes = 1;
    for (const bool read : {false, true}) {
        uint32_t lost = 0;

        for (uint64_t seed = 0; seed < 20; seed++) {
            Trial trial(nullptr, Choices(seed));
            World world(trial, setup);

            world.Invoke(0, true, "k", "put k " + a + "; reply");
            world.Invoke(0, true, "k", a);
            const int get = world.Invoke(0, false, "k", "");
            if (read)
                world.PutAfter(1, "k", b, get);
            world.Client({ScriptOp(1, "reply", 400)});
            world.Run();
            lost += world.DiskOf(0) - 1;
        }
        EXPECT_EQ(lost > 0, read);
    }
}

TEST(LostDisk, DropsTheNodesMessagesInFlight)
{
    // A late acknowledgement from the wiped node could cause another node to
    // delete its copy. In this test, one message is in flight and two are
    // queued at paused nodes.
    const Trace trace = TraceOf(Choices(1), [](Trial &t) {
        World world(t, ScriptedSetup(4));

        world.Pause(2);
        world.Pause(3);
        world.Invoke(0, true, "k",
                     "send 3 {put told yes}; send 4 {put told yes}; reply");
        world.Quiet(2);
        world.Invoke(0, true, "k", "send 2 {put told yes}; reply");
        world.Invoke(1, true, "k", "send 1 {put told yes}; reply");
        world.RestartEmpty(0);
        world.Resume(2);
        world.Crash(3);
        world.Restart(3);
        world.Quiet(10);
        EXPECT_EQ(world.Stored(1).count("told"), 0u);
        EXPECT_EQ(world.Stored(2).count("told"), 0u);
        EXPECT_EQ(world.Stored(3).count("told"), 0u);
        // Messages addressed to the wiped node are still delivered.
        EXPECT_EQ(world.Stored(0).count("told"), 1u);
    });

    for (size_t i = 0; i < 3; i++)
        EXPECT_EQ(Messages(trace)[i].lost, "wipe");
}

TEST(LostDisk, RespectsTheLimitAndRequiresTheHeldCallback)
{
    // Without the limit, a node could run out of disk numbers. Without
    // Setup::held, a wipe could destroy the last copy of an acknowledged write.
    for (uint64_t seed = 0; seed < 50; seed++)
        for (const bool known : {false, true}) {
            auto setup = DiskWorld(3, 100);
            setup.faults.wipes = 2;
            if (known)
                HoldsByMark(&setup, "");
            const Trace trace = TraceOf(
                Choices(seed), OneClient(setup, {ScriptOp(0, "reply"),
                                                 ScriptOp(1, "reply", 900)}));

            EXPECT_EQ(OfKind(trace, "wipe").size(), known ? 2u : 0u);
        }
}

TEST(LostDisk, DoesNotOccurWhenAllChoicesAreZero)
{
    // Shrinking removes irrelevant disk faults by setting their choices to 0.
    auto setup = DiskWorld(2, 100);
    setup.faults.wipes = 2;
    setup.faults.full_disks = setup.faults.write_errors = true;
    setup.faults.strike = 500;
    HoldsByMark(&setup, "");
    const Trace trace =
        TraceOf(Choices(std::vector<uint64_t>{}),
                OneClient(setup, {ScriptOp(0, "put a 1; reply", 900)}));

    EXPECT_EQ(OfKind(trace, "wipe").size() + OfKind(trace, "full").size() +
                  OfKind(trace, "crash").size(),
              0u);
}

// ---- Full disks ----

TEST(FullDisk, KillsAWriterWithoutApplyingItsEffects)
{
    // If the handler's effects were applied, the node would acknowledge a put
    // that it could not store.
    auto setup = DiskWorld(2, 100);
    setup.faults.full_disks = true;
    uint64_t ended = 0, served = 0;

    for (uint64_t seed = 0; seed < 100; seed++) {
        const Trace trace = TraceOf(
            Choices(seed),
            OneClient(setup, {ScriptOp(0, "send 2 {}; note read; reply", 100),
                              ScriptOp(0, "put a 1; send 2 {}; reply"),
                              ScriptOp(1, "reply", 600)}));
        bool full = false;
        size_t done = 0; // effects applied in the current handler

        for (const TraceEvent &event : trace.events) {
            if (event.n != 1u)
                continue;
            if (event.kind == "full" || event.kind == "room")
                full = event.kind == "full";
            if (IsHandler(event))
                done = 0;
            if (event.kind == "put" || event.kind == "send")
                done++;
            if (event.kind == "note")
                served += full;
            if (event.kind == "put") {
                EXPECT_FALSE(full);
            }
            if (event.kind == "fail") {
                ended++;
                EXPECT_TRUE(full);
                EXPECT_EQ(done, 0u);
                EXPECT_EQ(trace.events[event.number + 1].kind, "crash");
            }
        }
    }
    EXPECT_GT(ended, 20u);
    EXPECT_GT(served, 20u); // reads still work on a full disk
}

TEST(FullDisk, IsClearedInTheHealingPhase)
{
    // If a disk stayed full, operations could not finish in the healing phase.
    for (uint64_t seed = 0; seed < 20; seed++) {
        auto setup = DiskWorld(1, 10000);
        setup.faults.full_disks = true;
        Trial trial(nullptr, Choices(seed));
        World world(trial, setup);

        // The first operation starts in the fault phase and ends in the healing
        // phase.
        world.Client({ScriptOp(0, "timer 20100 {reply}"),
                      ScriptOp(0, "put a 1; reply")});
        world.Run();
        EXPECT_EQ(world.Stored(0).count("a"), 1u);
    }
}

// ---- Write errors ----

TEST(WriteError, KillsTheNodeBeforeADependentSendOrReply)
{
    // A node must never acknowledge a write that did not reach its disk.
    auto setup = DiskWorld(2, 100);
    setup.faults.write_errors = true;
    uint64_t failed = 0;

    for (uint64_t seed = 0; seed < 100; seed++) {
        Trial trial(nullptr, Choices(seed));
        trial.Trace("");
        {
            World world(trial, setup);

            world.Client({ScriptOp(0, "put a 1; send 2 {}; put b 1; reply", 50),
                          ScriptOp(1, "reply", 600)});
            world.Run();
            const Entries &stored = world.Stored(0);
            // The send requires "a" to be durable, and the reply requires both
            // keys.
            if (Succeeded(world.Operations()[0])) {
                EXPECT_EQ(stored.size(), 2u);
            }
            EXPECT_EQ(stored.count("b"),
                      Succeeded(world.Operations()[0]) ? 1u : 0u);
        }
        const Trace trace = ReadTrace(trial.TheTrace());
        const auto fails = OfKind(trace, "fail");
        failed += fails.size();
        for (const TraceEvent &event : fails)
            EXPECT_EQ(trace.events[event.number + 1].kind, "crash");
    }
    EXPECT_GT(failed, 50u);
}

TEST(WriteError, PreservesSyncedWrites)
{
    // If a write error destroyed synced writes, a correct node would appear to
    // lose durable data.
    auto setup = DiskWorld(1, 100);
    setup.faults.write_errors = true;

    for (uint64_t seed = 0; seed < 50; seed++) {
        Trial trial(nullptr, Choices(seed));
        World world(trial, setup);

        world.Invoke(0, true, "k", "put a 1; reply");
        world.Client(
            {ScriptOp(0, "put b 1; reply", 50), ScriptOp(0, "reply", 400)});
        world.Run();
        EXPECT_EQ(world.Stored(0).count("a"), 1u);
    }
}

} // namespace
} // namespace judge
