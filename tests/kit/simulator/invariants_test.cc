// invariants_test.cc: tests a lab's invariants, and the values that its nodes
// report.
#include "kit/simulator/toy_world.h"
#include "scenario/fault_interpreter.h"
#include "simulator/invariant.h"
#include "simulator/step_control.h"

#include <gmock/gmock.h>

namespace judge
{
namespace
{

using testing::ElementsAre;
using testing::HasSubstr;

std::function<void(CheckedRun &)> toy_invariant;

LAB_INVARIANT("reporter", Harm::Unsafe, "the toy invariant holds")
{
    if (toy_invariant)
        toy_invariant(run);
}

class Invariants : public testing::Test
{
  protected:
    void SetUp() override
    {
        program_facts row = {};

        row.name = "reporter";
        row.lab = "toys";
        row.reports = "role";
        if (!FactsOf(row.name).is_declared)
            program_declare(row);
        setup_.program = row.name;
    }
    void TearDown() override
    {
        toy_invariant = nullptr;
    }

    RunResult RunWorld(const std::function<void(World &)> &steps,
                       bool is_monitored = true)
    {
        return RunOf(Choices(1), [&](Trial &t) {
            t.SetMonitored(is_monitored);
            World world(t, setup_);

            steps(world);
        });
    }

    // Returns FaultFreeMs(max_down) as of the last check in a run.
    uint64_t FaultFreeMsAfter(const std::function<void(World &)> &steps,
                              size_t max_down = 0)
    {
        uint64_t ms = kNever;

        toy_invariant = [&](CheckedRun &run) {
            ms = run.FaultFreeMs(max_down);
        };
        EXPECT_FALSE(RunWorld(steps).violation);
        return ms;
    }

    judge::Setup setup_ = ScriptedSetup(3);
};

void RunScript(World &world, uint32_t node, const std::string &script)
{
    world.Invoke(node, true, "k", script);
}

void ApplyFault(World &world, const std::string &line)
{
    static std::vector<Nemesis> scripts; // lines must outlive the world

    scripts.push_back(ParseNemesis(line, ""));
    world.ScriptedFaults().Apply(scripts.back().lines.at(0), 0, nullptr);
}

TEST_F(Invariants, TheFirstViolationStopsTheRun)
{
    const auto steps = [](World &world) {
        RunScript(world, 1, "put role leader");
        RunScript(world, 2, "put role leader; note second");
        RunScript(world, 0, "note third");
    };

    toy_invariant = [](CheckedRun &run) {
        if (run.Reported(2, "role") == "leader" &&
            run.Stored(3).contains("role"))
            run.Break("two leaders");
    };
    const RunResult result = RunWorld(steps);

    ASSERT_TRUE(result.violation);
    EXPECT_EQ(result.violation->rule, "the toy invariant holds");
    EXPECT_EQ(result.violation->harm, Harm::Unsafe);
    EXPECT_THAT(Notes(result.trace, 3),
                ElementsAre("second", "reports: role=leader"));
    EXPECT_THAT(Notes(result.trace, 1), ElementsAre());
    EXPECT_EQ(result.trace.events.back().n, 3u);
    EXPECT_FALSE(result.trace.events.back().at) << "no step is blamed";
    EXPECT_FALSE(RunWorld(steps, /*is_monitored=*/false).violation);
}

TEST_F(Invariants, EachMessageIsSeenOnceEvenIfItsHandlerCrashes)
{
    std::vector<SentMessage> seen;

    toy_invariant = [&](CheckedRun &run) {
        for (const SentMessage &sent : run.Sent(MESSAGE_STORE))
            seen.push_back(sent);
    };
    const RunResult result = RunWorld([](World &world) {
        ApplyFault(world, "crash 1 after 1");
        RunScript(world, 0, "send 2 {note a}; send 3 {note b}");
        world.Quiet(10);
    });

    ASSERT_EQ(seen.size(), 1u);
    EXPECT_EQ(std::pair(seen[0].from, seen[0].to), std::pair(1u, 2u));
    EXPECT_EQ(seen[0].event, OfKind(result.trace, "send").at(0).number);
}

TEST_F(Invariants, StateBelongsToOneRun)
{
    struct Checks {
        int count = 0;
    };
    int count = 0;

    toy_invariant = [&](CheckedRun &run) {
        count = ++run.State<Checks>().count;
    };
    for (int i = 0; i < 2; i++) {
        RunWorld([](World &) {});
        EXPECT_EQ(count, 3) << "one check for each node's open";
    }
}

TEST_F(Invariants, EveryFaultResetsTheFaultFreeTime)
{
    for (const std::string fault :
         {"crash 2", "pause 2", "cut 1 to 2", "slow 2 by 5", "fill 2"})
        for (const bool is_healed : {false, true})
            EXPECT_EQ(FaultFreeMsAfter([&](World &world) {
                          world.Quiet(100);
                          ApplyFault(world, fault);
                          world.Quiet(30);
                          if (is_healed)
                              ApplyFault(world, "heal");
                          world.Quiet(7);
                      }),
                      is_healed ? 7u : 0u)
                << fault;
}

TEST_F(Invariants, AClockThatWasSetBackIsAFaultUntilItAdvances)
{
    EXPECT_EQ(FaultFreeMsAfter([](World &world) {
                  ApplyFault(world, "skew 2 by -100");
                  for (int i = 0; i < 13; i++)
                      world.Quiet(10);
              }),
              30u);
}

TEST_F(Invariants, ALostOrDelayedMessageIsAFault)
{
    const auto after = [&](const std::function<void(StepControl)> &fault) {
        return FaultFreeMsAfter([&](World &world) {
            world.Quiet(100);
            RunScript(world, 0, "send 2 {note a}");
            fault(StepControl(world));
            world.Quiet(50);
        });
    };

    EXPECT_EQ(after([](StepControl) {}), 150u);
    EXPECT_EQ(after([](StepControl steps) { steps.Drop(1); }), 50u);
    EXPECT_EQ(after([](StepControl steps) { steps.Postpone(1, 20'000); }), 30u);
    EXPECT_EQ(after([](StepControl steps) { steps.SetHeld(true); }), 0u);
    for (const auto &[line, ms] : {std::pair{"lose message 1", 50u},
                                   {"delay message 1 by 9", 40u},
                                   {"copy message 1 by 19", 30u}}) {
        setup_.faults.script =
            std::make_shared<Nemesis>(ParseNemesis(line, "file"));
        EXPECT_EQ(after([](StepControl) {}), ms) << line;
    }
}

TEST_F(Invariants, TheFaultFreeTimeCanTolerateCrashedNodes)
{
    const auto steps = [](World &world) {
        world.Quiet(100);
        world.Crash(1);
        world.Quiet(10);
        RunScript(world, 0, "send 2 {note a}");
        world.Crash(2);
        world.Quiet(40);
    };

    EXPECT_EQ(FaultFreeMsAfter(steps, 1), 0u);
    EXPECT_EQ(FaultFreeMsAfter(steps, 2), 40u);
}

// ---- Reported values ----

using Reports = Invariants;

TEST_F(Reports, OnlyChangesAreTraced)
{
    const RunResult result = RunWorld([](World &world) {
        for (const char *script :
             {"put role a", "put role a", "put role b; reply"})
            RunScript(world, 0, script);
        world.Crash(0);
        EXPECT_THAT(world.ValuesOf(0), ElementsAre());
        world.Restart(0);
    });

    EXPECT_THAT(
        Notes(result.trace, 1),
        ElementsAre("reports: role=a", "reports: role=b", "reports: role=b"));
}

TEST_F(Reports, AStatusHandlerMayOnlyReply)
{
    const auto steps = [](World &world) {
        RunScript(world, 0, "put status timer 5 {note late}");
    };
    const RunResult result = RunWorld(steps);

    ASSERT_TRUE(result.violation);
    EXPECT_THAT(result.violation->rule, HasSubstr("status?"));
    EXPECT_FALSE(RunWorld(steps, /*is_monitored=*/false).violation);
}

TEST_F(Reports, AFaultSelectsNodesByValue)
{
    RunWorld([](World &world) {
        RunScript(world, 1, "put role leader");
        EXPECT_THAT(world.NodesWith("role=leader"), ElementsAre(1));
        EXPECT_THAT(world.NodesWith("role=lead"), ElementsAre());
        ApplyFault(world, "cut 1 to role=leader");
        EXPECT_EQ(world.ScriptedFaults().CutLinks(), (DirectedLinks{{1, 2}}));
        ApplyFault(world, "crash role=leader");
        EXPECT_TRUE(world.IsUp(0) && !world.IsUp(1) && world.IsUp(2));
        ApplyFault(world, "cut role=leader from others");
        EXPECT_EQ(world.ScriptedFaults().TakeProblems().at(0).text,
                  "no node reports 'role=leader'");
    });
}

TEST_F(Reports, RandomFaultsCanPreferANodeAndLastLonger)
{
    size_t hits = 0;
    uint64_t longest_us = 0;

    setup_.faults.strike = 1000;
    setup_.faults.max_strikes = 1;
    setup_.faults.pauses = true;
    setup_.faults.prefer = "role=leader";
    setup_.faults.strike_ms = 2000;
    for (uint64_t seed = 0; seed < 100; seed++) {
        const Trace trace = TraceOf(
            Choices(seed),
            OneClient(setup_,
                      {ScriptOp(1, "put role leader; timer 3000 {reply}")}));
        const TraceEvent pause = OfKind(trace, "pause").at(0);

        hits += pause.n == 2u;
        longest_us = std::max(
            longest_us, OfKind(trace, "resume").at(0).time_us - pause.time_us);
    }
    EXPECT_NEAR(hits, 83, 12); // 3/4, plus a third of the rest
    EXPECT_NEAR(longest_us, 1'900'000, 100'000);
}

TEST_F(Reports, ValuesAreSafeToPrint)
{
    const auto parsed = [](const std::string &status) {
        return FormatValues(ParseReportedValues("reporter", status));
    };

    EXPECT_EQ(parsed("other role: x\nrole:  a b \r\nterm: 1"), "role=a b");
    EXPECT_EQ(parsed("role:"), "");
    EXPECT_EQ(parsed("role: \x1b[2J"), "role=\\x1b[2J");
    EXPECT_EQ(parsed("role: " + std::string(5000, 'x')),
              "role=" + std::string(60, 'x') + "...");
}

} // namespace
} // namespace judge
