// fault_script_test.cc: tests that the simulator executes fault scripts, and
// that it records the faults of a run as a script.
#include "kit/simulator/toy_world.h"
#include "scenario/commands.h"

#include <algorithm>
#include <gtest/gtest.h>
#include <set>

namespace judge
{
namespace
{

std::shared_ptr<const Nemesis> Script(const std::string &text)
{
    return std::make_shared<const Nemesis>(ParseNemesis(text, "f.nemesis"));
}

// Returns a test body in which the nodes exchange messages continuously for
// `ms` while the fault script runs.
Body Busy(const std::string &script, uint32_t nodes = 3, uint32_t ms = 900)
{
    return [=](Trial &t) {
        auto setup = ScriptedSetup(nodes);

        setup.faults.script = Script(script);
        World world(t, setup);
        for (uint32_t node = 0; node < nodes; node++) {
            const std::string next = std::to_string((node + 1) % nodes + 1);

            world.Client(
                {ScriptOp(node, "put boot every 7 {send " + next +
                                    " {put a b}; now}; every 7 {send " + next +
                                    " {put a b}; now}; put a 1; reply"),
                 ScriptOp(node, "timer 5 {reply}", ms)});
        }
        world.Run();
        world.Close();
    };
}

const std::string kCommandPrefix = "administrator command: ";

// Returns the node and link events of the fault phase in order, as strings such
// as "crash 3 at 120".
std::vector<std::string> FaultEvents(const Trace &trace)
{
    std::vector<std::string> events;
    bool healing = false;

    for (const TraceEvent &event : trace.events) {
        const std::string at = Format(" at {}", event.time_us / 1000);

        healing |= event.kind == "phase" && event.name == "calm";
        if (healing)
            break;
        if (event.kind == "cut" || event.kind == "join")
            events.push_back(
                Format("{} {}>{}{}", event.kind, *event.from, *event.to, at));
        for (const char *kind : {"crash", "pause", "resume", "slow", "skew",
                                 "wipe", "full", "room", "fail"})
            if (event.kind == kind)
                events.push_back(Format("{} {}{}", event.kind, *event.n, at));
        if (event.kind == "note" && event.text &&
            event.text->starts_with(kCommandPrefix))
            events.push_back(Format("{} receives: {}{}", *event.n,
                                    event.text->substr(kCommandPrefix.size()),
                                    at));
        if (event.kind == "open" && event.time_us > 0)
            events.push_back(Format("open {}{}", *event.n, at));
    }
    return events;
}

std::vector<std::string> EventsOfScript(const std::string &script,
                                        uint32_t nodes = 3)
{
    return FaultEvents(TraceOf(Choices(1), Busy(script, nodes)));
}

using EventList = std::vector<std::string>;

TEST(Nemesis, EndsFaultsWithRestartResumeAndHeal)
{
    EXPECT_EQ(EventsOfScript("at 10 crash 1\nat 20 restart 1 2"),
              (EventList{"crash 1 at 10", "open 1 at 20"}));
    EXPECT_EQ(EventsOfScript("at 10 pause 2\nat 20 resume all"),
              (EventList{"pause 2 at 10", "resume 2 at 20"}));
    EXPECT_EQ(EventsOfScript("at 10 crash 1\nat 10 cut 2 to 3\nat 70 heal"),
              (EventList{"crash 1 at 10", "cut 2>3 at 10", "join 2>3 at 70",
                         "open 1 at 70"}));
}

TEST(Nemesis, RunsEveryVerbAtItsScheduledTime)
{
    // Each verb must inject the fault that it names, at the given time.
    EXPECT_EQ(EventsOfScript("at 120 crash 3 for 200"),
              (EventList{"crash 3 at 120", "open 3 at 320"}));
    EXPECT_EQ(EventsOfScript("at 120 crash 3"), EventList{"crash 3 at 120"});
    EXPECT_EQ(EventsOfScript("at 300 cut 1 from 2 3 for 150"),
              (EventList{"cut 1>2 at 300", "cut 1>3 at 300", "cut 2>1 at 300",
                         "cut 3>1 at 300", "join 1>2 at 450", "join 1>3 at 450",
                         "join 2>1 at 450", "join 3>1 at 450"}));
    EXPECT_EQ(EventsOfScript("from 310 to 390 cut 3 to 2"),
              (EventList{"cut 3>2 at 310", "join 3>2 at 390"}));
    EXPECT_EQ(EventsOfScript("at 1 cut 2 from others", 2),
              (EventList{"cut 1>2 at 1", "cut 2>1 at 1"}));
    EXPECT_EQ(EventsOfScript("at 400 pause 2 for 100"),
              (EventList{"pause 2 at 400", "resume 2 at 500"}));
    EXPECT_EQ(EventsOfScript("at 500 slow 1 2 by 10 for 300"),
              (EventList{"slow 1 at 500", "slow 2 at 500", "slow 1 at 800",
                         "slow 2 at 800"}));
    EXPECT_EQ(EventsOfScript("at 600 skew 3 by -500 for 50"),
              (EventList{"skew 3 at 600", "skew 3 at 650"}));
    EXPECT_EQ(EventsOfScript("at 700 wipe 2 for 10"),
              (EventList{"crash 2 at 700", "wipe 2 at 700", "open 2 at 710"}));
    EXPECT_EQ(EventsOfScript("at 700 fill 2 for 10"),
              (EventList{"full 2 at 700", "fail 2 at 701", "crash 2 at 701",
                         "room 2 at 710", "open 2 at 801"}));
    EXPECT_EQ(EventsOfScript("at 700 fail 2"),
              (EventList{"fail 2 at 700", "crash 2 at 700", "open 2 at 800"}));
    EXPECT_EQ(EventsOfScript("at 700 leave 2 for 50"),
              (EventList{"2 receives: 2 leaves at 700",
                         "2 receives: 2 joins, weight 1 at 750"}));
    EXPECT_EQ(
        EventsOfScript("at 10 crash 2\nat 700 join 2"),
        (EventList{"crash 2 at 10", "3 receives: 2 joins, weight 1 at 750"}));
    EXPECT_EQ(EventsOfScript("every 100 from 100 to 500 pause each for 10"),
              (EventList{"pause 1 at 100", "resume 1 at 110", "pause 2 at 200",
                         "resume 2 at 210", "pause 3 at 300", "resume 3 at 310",
                         "pause 1 at 400", "resume 1 at 410"}));
    EXPECT_EQ(EventsOfScript("at 50 crash all for 1", 2),
              (EventList{"crash 1 at 50", "crash 2 at 50", "open 1 at 51",
                         "open 2 at 51"}));
}

TEST(Nemesis, RunsTheExampleOfEveryFault)
{
    for (const CommandSpec &command : AllCommands())
        if (command.kind == CommandKind::Fault) {
            const std::string time = command.Has(kNeedsInterval) ? "" : "at 9 ";

            EXPECT_NO_THROW(EventsOfScript(time + command.example, 5))
                << command.example;
        }
}

TEST(Nemesis, EndingOneFaultDoesNotEndAnother)
{
    EXPECT_EQ(EventsOfScript("at 10 cut 1 to 2 for 20\nat 30 cut 1 to 2 for 5"),
              (EventList{"cut 1>2 at 10", "join 1>2 at 35"}));
    EXPECT_EQ(EventsOfScript("at 10 crash 1 for 50\nat 20 crash 1 for 5"),
              (EventList{"crash 1 at 10", "open 1 at 60"}));
    EXPECT_EQ(EventsOfScript("at 10 pause 1 for 50\nat 20 heal\nat 30 pause 1"),
              (EventList{"pause 1 at 10", "resume 1 at 20", "pause 1 at 30"}));
    // The restart after a disk error must not end the later crash.
    EXPECT_EQ(EventsOfScript("at 700 fail 2\nat 750 crash 2"),
              (EventList{"fail 2 at 700", "crash 2 at 700"}));
}

TEST(Nemesis, ReplaysOverlappingCutsAsTheyWereRecorded)
{
    const std::string script =
        "drawn A.B\nat 10 cut 1 to 2 for 20\nat 20 cut 1 to 2 for 50\n";

    EXPECT_EQ(EventsOfScript(script).back(), "join 1>2 at 30");
    EXPECT_EQ(EventsOfScript(script + "scripted").back(), "join 1>2 at 70");
}

TEST(Nemesis, RunsTheWholeScript)
{
    // Faults that are scheduled after the last client operation must still be
    // injected.
    EXPECT_EQ(
        EventsOfScript("at 5000 crash 1 for 10\nat 6000 pause 2 for 1"),
        (EventList{"crash 1 at 5000", "open 1 at 5010", "pause 2 at 6000"}));
}

TEST(Nemesis, AppliesMessageFaultsOnlyDuringTheirInterval)
{
    // Messages that are sent outside the given intervals must be unaffected.
    const Trace trace =
        TraceOf(Choices(1), Busy("from 100 to 200 lose 1000\n"
                                 "from 300 to 400 copy 1000 by 3\n"
                                 "from 500 to 600 delay 1000 by 50\n"));

    for (const Sent &sent : Messages(trace)) {
        const uint64_t ms = sent.send.time_us / 1000;
        const bool within = sent.send.n != sent.send.to;

        EXPECT_EQ(sent.lost.has_value(), within && ms >= 100 && ms < 200) << ms;
        EXPECT_EQ(sent.copied, within && ms >= 300 && ms < 400) << ms;
        if (within && !sent.received_us.empty() && (ms < 500 || ms >= 600)) {
            EXPECT_EQ(sent.received_us[0], sent.send.time_us + 1000) << ms;
        }
    }
}

TEST(Nemesis, InjectsOnlyTheNamedFaultsDuringTheirInterval)
{
    // A script can enable selected kinds of random fault for a limited
    // interval.
    std::set<std::string> kinds;

    for (uint64_t seed = 1; seed <= 20; seed++)
        for (const std::string &what : FaultEvents(TraceOf(
                 Choices(seed), Busy("from 100 to 200 strike 200 pause slow\n"
                                     "from 400 to 420 strike 300 skew")))) {
            const uint64_t at = std::stoull(what.substr(what.find(" at ") + 4));
            const std::string kind = what.substr(0, what.find(' '));

            kinds.insert(kind);
            if (kind == "pause" || kind == "slow") {
                EXPECT_TRUE(at >= 100 && at <= 200) << what;
            }
            if (kind == "skew") {
                EXPECT_TRUE(at >= 400 && at <= 420) << what;
            }
        }
    EXPECT_EQ(kinds,
              (std::set<std::string>{"pause", "resume", "skew", "slow"}));
}

TEST(Nemesis, SameSeedAndScriptGiveTheSameTrace)
{
    // A failure that was found with a fault script must be reproducible.
    const std::string script = "at 50 crash any for 100\n"
                               "from 0 to 800 lose 50 copy 50 delay 50\n"
                               "from 0 to 800 strike 100 crash cut pause\n";
    const std::string once = RunOf(Choices(1), Busy(script)).text;

    EXPECT_EQ(RunOf(Choices(1), Busy(script)).text, once);
    EXPECT_NE(RunOf(Choices(2), Busy(script)).text, once);
}

TEST(Nemesis, CrashesMidHandlerAndKeepsTheGivenWrites)
{
    // Scripts need "after" and "keep" to reproduce a crash between two effects.
    const auto held = [](const std::string &how) {
        return Notes(TraceOf(Choices(1),
                             [&](Trial &t) {
                                 auto setup = ScriptedSetup(1);

                                 setup.faults.script =
                                     Script("at 10 crash 1 for 5 " + how);
                                 World world(t, setup);
                                 world.Client(
                                     {ScriptOp(0, "put boot dump; reply"),
                                      ScriptOp(0,
                                               "put a 1; put b 2; put c "
                                               "3; timer 1 {}",
                                               20)});
                                 world.Run();
                             }),
                     1)
            .at(0);
    };

    EXPECT_EQ(held("after 0"), "holds ");
    EXPECT_EQ(held("after 2 keep 9"), "holds a=1 b=2");
    EXPECT_EQ(held("after 3 keep 1"), "holds a=1");
    EXPECT_EQ(held("after 3"), "holds ");
}

TEST(Nemesis, RejectsAnUnknownNode)
{
    // If unknown nodes were ignored, a script written for five nodes would
    // appear harmless on a three-node cluster.
    try {
        EventsOfScript("\nat 5 cut 1 from 2 4");
        ADD_FAILURE();
    } catch (const NemesisError &error) {
        EXPECT_STREQ(
            error.what(),
            "f.nemesis:2: node 4 does not exist; this run has nodes 1 to 3");
    }
}

TEST(Nemesis, RecordedScriptReproducesTheRun)
{
    // The script in a failure report must reproduce the run exactly. This test
    // uses unshrunk runs with network, node and disk faults, in which every
    // message has jitter and any disk may be wiped.
    Faults limits;
    size_t fault_count = 0;

    limits.loss = limits.copy = limits.late = 100;
    limits.jitter_us = 500;
    limits.strike = 200;
    limits.crashes = limits.cuts = limits.one_way_cuts = limits.pauses =
        limits.slow = limits.skew = limits.full_disks = limits.write_errors =
            true;
    limits.wipes = 3;
    const auto body = [&](const std::shared_ptr<const Nemesis> &script,
                          Trial &t) {
        auto setup = ScriptedSetup(3);

        setup.faults = limits;
        setup.faults.script = script;
        setup.held = [](const NodeSetup &, const Entries &,
                        const std::vector<std::string> &keys) {
            return std::vector<std::vector<std::string>>(keys.size());
        };
        World world(t, setup);
        for (uint32_t node = 0; node < 3; node++)
            world.Client(
                {ScriptOp(node,
                          "put boot every 9 {now; send 1 {put a b; "
                          "count}; send 2 {back {count}}; send 3 {put c "
                          "d}}; reply",
                          static_cast<uint32_t>(t.Choose(20))),
                 ScriptOp(node, "timer 400 {reply}"),
                 ScriptOp(node, "reply", 90)});
        world.Run();
        world.Close();
    };
    for (uint64_t seed = 1; seed <= 60; seed++) {
        Trial first(nullptr, Choices(seed));
        first.Trace("");
        body(nullptr, first);
        const std::vector<uint64_t> all = first.TheChoices().Taken();
        const std::vector<uint64_t> drawn(
            all.begin(),
            all.begin() + static_cast<std::ptrdiff_t>(first.DrawnBeforeRun()));
        Trial again((nullptr), Choices(drawn));
        again.Trace("");
        body(Script("drawn A.B\n" + first.TheFaults()), again);

        fault_count +=
            static_cast<size_t>(std::ranges::count(first.TheFaults(), '\n'));
        ASSERT_EQ(again.TheTrace(), first.TheTrace()) << first.TheFaults();
        ASSERT_EQ(again.TheFaults(), first.TheFaults());
    }
    EXPECT_GT(fault_count, 1000u);
}

} // namespace
} // namespace judge
