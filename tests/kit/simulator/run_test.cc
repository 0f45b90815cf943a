// run_test.cc: tests the healing phase and the rules that the simulator
// enforces in every run.
#include "kit/simulator/toy_world.h"
#include "simulator/single_node.h"

#include <gtest/gtest.h>
#include <set>

namespace judge
{
namespace
{

// ---- Healing phase ----

// Runs three nodes that exchange messages under network and node faults. The
// healing phase starts after 20 seconds, and the client issues its operation
// during that phase.
Trace RunIntoHealingPhase(uint64_t seed)
{
    Setup setup = ScriptedSetup(3);

    setup.faults.loss = setup.faults.copy = setup.faults.late = 200;
    setup.faults.jitter_us = 2000;
    setup.faults.tick_ms = 50;
    setup.faults.strike = 500;
    setup.faults.max_strikes = 1000;
    setup.faults.crashes = setup.faults.cuts = setup.faults.one_way_cuts =
        setup.faults.pauses = setup.faults.slow = true;
    return TraceOf(Choices(seed), [&](Trial &t) {
        World world(t, setup);

        for (uint32_t node = 0; node < 3; node++)
            world.Invoke(node, true, "k",
                         "put boot every 50 {send 1 {}; send 2 {}; send 3 {}}; "
                         "reply");
        for (uint32_t node = 0; node < 3; node++) { // restart to run "boot"
            world.Crash(node);
            world.Restart(node);
        }
        world.Client({ScriptOp(0, "reply", 21000)});
        world.Run();
    });
}

TEST(HealingPhase, EndsAllFaults)
{
    // If a fault outlasted the fault phase, a correct node could be blamed for
    // an operation that cannot finish.
    for (uint64_t seed = 0; seed < 6; seed++) {
        const Trace trace = RunIntoHealingPhase(seed);
        std::set<std::pair<uint64_t, uint64_t>> cut;
        std::set<uint64_t> down, paused, slow;
        const uint64_t healing_us = OfKind(trace, "phase").at(1).time_us;

        for (const TraceEvent &event : trace.events) {
            if (event.time_us > healing_us)
                break; // the faults must end immediately
            if (event.kind == "cut")
                cut.emplace(*event.from, *event.to);
            else if (event.kind == "join")
                cut.erase({*event.from, *event.to});
            else if (event.kind == "crash")
                down.insert(*event.n), paused.erase(*event.n);
            else if (event.kind == "open")
                down.erase(*event.n);
            else if (event.kind == "pause")
                paused.insert(*event.n);
            else if (event.kind == "resume")
                paused.erase(*event.n);
            else if (event.kind == "slow" && *event.factor > 1)
                slow.insert(*event.n);
            else if (event.kind == "slow")
                slow.erase(*event.n);
        }
        EXPECT_TRUE(cut.empty());
        EXPECT_TRUE(down.empty());
        EXPECT_TRUE(paused.empty());
        EXPECT_TRUE(slow.empty());
    }
}

TEST(HealingPhase, InjectsNoFaults)
{
    // Operations must succeed in the healing phase, which is fair only if that
    // phase has no faults.
    uint64_t sent = 0, before = 0;

    for (uint64_t seed = 0; seed < 6; seed++) {
        const Trace trace = RunIntoHealingPhase(seed);
        const uint64_t healing_event = OfKind(trace, "phase").at(1).number;
        const uint64_t end_us = trace.events.back().time_us;

        for (const TraceEvent &event : trace.events) {
            const bool fault = event.kind == "crash" || event.kind == "cut" ||
                               event.kind == "pause" || event.kind == "copy" ||
                               (event.kind == "slow" && event.factor > 1u);

            before += fault && event.number < healing_event;
            if (fault && event.number > healing_event)
                ADD_FAILURE() << event.kind << " in the healing phase";
        }
        for (const Sent &message : Messages(trace)) {
            if (message.send.number < healing_event ||
                message.send.time_us + 1000 >= end_us)
                continue;
            sent++;
            ASSERT_EQ(message.received_us.size(), 1u);
            EXPECT_EQ(message.received_us[0] - message.send.time_us,
                      message.send.n == message.send.to ? 0u : 1000u);
        }
    }
    EXPECT_GT(before, 1000u);
    EXPECT_GT(sent, 500u);
}

// ---- Rules ----

// Runs `script` in a simulation without faults, and returns the violation, if
// any. Tracing is off because some of these runs are long.
std::optional<Violation> ViolationOf(const std::string &script)
{
    Trial trial(nullptr, Choices(1));

    try {
        OneClient(ScriptedSetup(2), {ScriptOp(0, script)})(trial);
    } catch (const Violation &violation) {
        return violation;
    }
    return std::nullopt;
}

// Like ViolationOf, but throws if the script violates no rule.
Violation Broken(const std::string &script)
{
    return ViolationOf(script).value();
}

TEST(Rules, EveryOperationGetsAReply)
{
    // Without this rule, a node that hangs would pass, since a missing reply
    // violates no consistency rule.
    const Violation broken = Broken("note nothing");

    EXPECT_EQ(broken.kind, ViolationKind::Expectation);
    EXPECT_EQ(
        broken.expected,
        "every request gets a reply, at the latest once all faults have ended");
    EXPECT_EQ(broken.seen,
              "op 0 (put \"k\") at node 1 is still pending 60 seconds after "
              "all faults ended, and no messages or timers remain");
    // A late reply is acceptable.
    EXPECT_FALSE(ViolationOf("timer 59999 {reply}"));
}

TEST(Rules, NodesDoNotFloodTheNetwork)
{
    // Without this limit, a node that sends two messages for each one it
    // receives would exhaust the judge's memory.
    const Violation broken = Broken("times 60000 {send 2 {}}; reply");

    EXPECT_EQ(broken.kind, ViolationKind::Expectation);
    EXPECT_EQ(broken.expected, "nodes do not flood the network");
    EXPECT_EQ(broken.seen, "50000 messages are in flight at once");
    EXPECT_FALSE(ViolationOf("times 50000 {send 2 {}}; reply"));
}

TEST(Rules, MessagesGoToMembers)
{
    // Without this rule, a message with an invalid recipient would look like a
    // lost message.
    for (const char *to : {"0", "3", "4294967295"}) {
        const Violation broken =
            Broken(std::string("send ") + to + " {}; reply");

        EXPECT_EQ(broken.expected,
                  "messages are sent only to members of the cluster");
        EXPECT_EQ(broken.seen, std::string("node 1 sent a message to node ") +
                                   to + ", which does not exist");
    }
}

TEST(Rules, ANodeSetsFewTimers)
{
    // Without this limit, a node that leaks timers would exhaust the judge's
    // memory.
    const Violation broken = Broken("times 10001 {timer 5 {}}; reply");

    EXPECT_EQ(broken.expected, "a node has at most 10,000 pending timers");
    EXPECT_EQ(broken.seen,
              "node 1 set a timer while 10,000 others were pending");
    EXPECT_FALSE(ViolationOf("times 10000 {timer 5 {}}; reply"));
}

TEST(Rules, RunsEnd)
{
    // Without the event limit, a node that never becomes idle would hang the
    // judge.
    const Violation broken = Broken("times 9 {every 1 {}}");

    EXPECT_EQ(broken.expected,
              "a few operations finish within a few thousand events");
    EXPECT_TRUE(broken.seen.starts_with(
        "the run has not finished after 400000 events"));
}

TEST(Rules, PollingIsNotAnInfiniteLoop)
{
    auto setup = ScriptedSetup(1);
    setup.event_limit = 400;
    const auto violation = [&](const std::string &timers) {
        const auto op = ScriptOp(0, timers + "; timer 2000 {reply}");

        return RunOf(Choices(1), OneClient(setup, {op})).violation;
    };

    // One timer is allowed for the node, and one for the open request.
    EXPECT_FALSE(violation("times 2 {every 1 {}}"));
    EXPECT_TRUE(violation("times 3 {every 1 {}}"));
}

TEST(Rules, ARunStopsAtTheEventBudget)
{
    const auto op = ScriptOp(0, "every 1 {}; timer 2000 {reply}");
    const Body body = OneClient(ScriptedSetup(1), {op});
    const auto violation = [&](uint64_t budget) {
        const auto limited = [&](Trial &t) {
            t.SetEventBudget(budget);
            body(t);
        };

        return RunOf(Choices(1), limited).violation;
    };

    EXPECT_TRUE(violation(1000));
    EXPECT_FALSE(violation(100000));
}

TEST(Rules, ASingleNodeMayPollButNotSpin)
{
    const auto wait = [](const std::string &script, uint32_t retry_ms,
                         uint64_t ms) {
        Trial trial(nullptr, Choices(1));
        NodeSetup setup = NodeOf(ScriptedSetup(1), 1);
        setup.retry_ms = retry_ms;
        SingleNode node(trial, setup);

        node.Put("k", script + "; reply");
        node.Wait(ms);
    };

    // This many polls would exceed the limits on timers and on effects.
    EXPECT_NO_THROW(wait("every 1 {}", /*retry_ms=*/10, 550 * 1000));
    // This wait ends in time only because most of its polls are skipped.
    EXPECT_NO_THROW(
        wait("every 1 {}", /*retry_ms=*/180000, 1000 * 1000 * 1000));
    EXPECT_THROW(wait("every 0 {}", /*retry_ms=*/10, 1), Violation);
    EXPECT_THROW(wait("times 9 {every 1 {}}", /*retry_ms=*/10, 20000),
                 Violation);
}

TEST(Rules, NotesDoNotCountTowardsLimits)
{
    auto setup = ScriptedSetup(1);
    setup.event_limit = 4000;
    const std::string note = "note " + std::string(60, 'x');

    const Trace trace =
        TraceOf(Choices(1),
                OneClient(setup, {ScriptOp(0, "every 1 {times 90 {" + note +
                                                  "}}; timer 500 {reply}")}));

    EXPECT_TRUE(OfKind(trace, "violation").empty());
    EXPECT_EQ(OfKind(trace, "reply").size(), 1u);
    EXPECT_EQ(Notes(trace, 1).back(), "(further debug output is omitted)");
}

TEST(Rules, NotesKeep500Bytes)
{
    const std::string kept(500, 'x');
    const Trace trace = TraceOf(
        Choices(1), OneClient(ScriptedSetup(1),
                              {ScriptOp(0, "note " + kept + "y; reply")}));

    EXPECT_EQ(Notes(trace, 1), std::vector<std::string>{kept});
}

TEST(Rules, TimePasses)
{
    const Violation broken = Broken("every 0 {}");

    EXPECT_EQ(broken.expected, "simulated time keeps advancing");
    EXPECT_TRUE(broken.seen.starts_with(
        "more than 20000 events occurred at the same instant"));
}

TEST(Rules, RepliesAreValid)
{
    // A malformed reply must not count as a response.
    const Violation broken = Broken("garble"), full = Broken("reply x");

    EXPECT_EQ(broken.expected, "every reply is well formed");
    EXPECT_EQ(broken.seen, "node 1 sent a reply that cannot be decoded");
    EXPECT_EQ(full.expected, "the reply to a put contains no values");
    EXPECT_EQ(full.seen, "node 1 replied to a put with 1 value");
}

TEST(Rules, OpenSucceeds)
{
    // Without this rule, a node that rejects a valid configuration would merely
    // appear to be down.
    auto setup = ScriptedSetup(1);
    setup.f = 1;

    const RunResult result = RunOf(Choices(1), OneClient(setup, {}));

    ASSERT_TRUE(result.violation);
    EXPECT_EQ(result.violation->seen,
              "open on node 1 returned " + CodeName(DYN_EINVAL));
}

TEST(Rules, OperationsSucceedInTheHealingPhase)
{
    // Without this rule, a store that fails every request would pass.
    auto setup = ScriptedSetup(2);
    setup.program = "refuser";
    setup.read_at_the_end = true;

    const RunResult result =
        RunOf(Choices(1), OneClient(setup, {ScriptOp(0, "")}));
    setup.final_reads_must_succeed = false;
    const RunResult allowed =
        RunOf(Choices(1), OneClient(setup, {ScriptOp(0, "")}));

    ASSERT_TRUE(result.violation);
    EXPECT_EQ(result.violation->expected,
              "operations succeed once all faults have ended");
    EXPECT_EQ(result.violation->seen, "op 1 (get \"k\") at node 1 returned " +
                                          CodeName(DYN_EUNAVAILABLE));
    EXPECT_FALSE(allowed.violation);
}

TEST(Rules, FinalPutSucceeds)
{
    // Without the final put, a store that rejects every put would pass, since
    // it never loses a write.
    auto setup = ScriptedSetup(1);
    setup.n = 1;
    setup.read_at_the_end = true;
    setup.final_reads_must_succeed = false;
    setup.afterwards = "reply";

    const RunResult result = RunOf(Choices(1), OneClient(setup, {}));
    setup.program = "refuser";
    const RunResult refused = RunOf(Choices(1), OneClient(setup, {}));

    EXPECT_FALSE(result.violation);
    ASSERT_TRUE(refused.violation);
    EXPECT_EQ(refused.violation->seen,
              "op 0 (put \"afterwards\") at node 1 returned " +
                  CodeName(DYN_EUNAVAILABLE));
}

TEST(Rules, AllMemoryIsFreedByClose)
{
    // Leaks are detected when a node is closed. A crash discards the whole
    // heap, so it does not count as a leak.
    EXPECT_EQ(Broken("forget; reply").kind, ViolationKind::Leak);
    EXPECT_FALSE(ViolationOf("timer 99999 {}; reply"));
    TraceOf(Choices(1), [](Trial &t) {
        World world(t, ScriptedSetup(1));

        world.Invoke(0, true, "k", "forget; reply");
        world.Crash(0);
        world.Restart(0);
        world.Close();
    });
}

TEST(Rules, ViolationIsRecordedInTheTrace)
{
    // The trace viewer uses this event to show where the failure occurred.
    const RunResult result = RunOf(
        Choices(1), OneClient(ScriptedSetup(2), {ScriptOp(0, "send 9 {}", 7)}));
    const TraceEvent &last = result.trace.events.back();

    EXPECT_EQ(last.kind, "violation");
    EXPECT_EQ(last.time_us, 7000u);
    EXPECT_EQ(last.rule, result.violation->expected);
    EXPECT_EQ(last.text, result.violation->seen);
}

TEST(Rules, TraceComesFromTheLastActiveSimulation)
{
    // If a test has several simulations, it stops in the one that violates a
    // rule. The trace must therefore come from the last active simulation,
    // regardless of the order of destruction.
    for (const bool first_acts_last : {false, true}) {
        const Trace trace = TraceOf(Choices(1), [&](Trial &t) {
            World first(t, ScriptedSetup(1)), second(t, ScriptedSetup(2));

            first.Invoke(0, true, "k", "reply");
            second.Invoke(0, true, "k", "reply");
            if (first_acts_last)
                first.Invoke(0, true, "k", "reply");
        });
        EXPECT_EQ(OfKind(trace, "request").size(), first_acts_last ? 2u : 1u);
    }
}

} // namespace
} // namespace judge
