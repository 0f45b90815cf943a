// random_public_test.cc: public tests that run parts B and C on random cases.
#include "consistency/safe.h"
#include "lab2-quorum/script_fixture.h"
#include "simulator/generator.h"
#include "simulator/power_failure.h"
#include "simulator/single_node.h"

namespace judge
{
namespace
{

// ---- Part B ----

// Catches an implementation that waits for one reply too few. That bug loses
// data only if a node crashes at the wrong moment, so it can go unnoticed for a
// long time.
GRADED_WORLD(RegisterSizes, WaitsForReadAndWriteQuorums, /*cases=*/8,
             /*explored=*/20,
             "A put completes only after W replicas have stored it, and a "
             "get only after R replicas have replied.")
{
    t.AssumeNoCrashes();
    ExpectGuarantees(t, {.setup = RegisterOf(/*nodes=*/3),
                         .faults = MessageFaultLimits(),
                         .features = kWeakQuorums | kRepeatedValues,
                         .always = kQuorums});
}

// Catches an implementation that waits for fewer than R or W replicas, so that
// a get can miss another client's put even without faults.
GRADED_WORLD(Register, IsLinearizableWithoutFaults, /*cases=*/8,
             /*explored=*/20,
             "If R + W > N, the register is linearizable: every get returns "
             "the value of the last put before it.")
{
    t.AssumeNoCrashes();
    ExpectGuarantees(t, {.setup = RegisterOf(/*nodes=*/3),
                         .faults = {.jitter_us = 20000},
                         .features = kBursts});
}

// Catches an implementation that matches a late reply to the wrong request, or
// counts a duplicated reply twice.
GRADED_WORLD(Register, IsLinearizableUnderNetworkFaults, /*cases=*/10,
             /*explored=*/40,
             "The register stays linearizable when messages are lost, "
             "duplicated, delayed or reordered.")
{
    t.AssumeNoCrashes();
    ExpectGuarantees(t, {.setup = RegisterOf(/*nodes=*/3),
                         .faults = MessageFaultLimits(),
                         .features = kSpareNodes | kSeveralKeys | kBursts});
}

// Catches an implementation that acknowledges a value before it is durable, or
// that reuses versions after a crash.
GRADED_WORLD(Register, IsLinearizableWhileNodesCrash, /*cases=*/12,
             /*explored=*/100,
             "The register stays linearizable when nodes crash at any point "
             "and restart from their local stores.")
{
    ExpectGuarantees(t, {.setup = RegisterOf(/*nodes=*/3),
                         .faults = Everything(),
                         .features = kSpareNodes | kSeveralKeys | kBursts});
}

// Catches an implementation that hard-codes R or W, or that always skips the
// write-back when R replies agree. Skipping the write-back is safe only if 2R >
// N.
GRADED_WORLD(RegisterSizes, IsLinearizableWithOverlappingQuorums, /*cases=*/10,
             /*explored=*/70,
             "The register is linearizable for any quorum sizes with R + W > "
             "N.")
{
    t.AssumeNoCrashes();
    ExpectGuarantees(t, {.setup = RegisterOf(/*nodes=*/3),
                         .faults = Everything(),
                         .always = kQuorums});
}

// Catches an implementation that mishandles a timeout in one particular phase,
// or replies that arrive around the timeout.
GRADED_WORLD(Register, IsLinearizableWhenRequestsTimeOut, /*cases=*/24,
             /*explored=*/40,
             "The register stays linearizable on a network that is so bad that "
             "many requests time out.")
{
    Setup setup = RegisterOf(/*nodes=*/4);

    setup.give_up_ms = 6 * setup.retry_ms;
    ExpectGuarantees(t, {.setup = setup,
                         .faults = {.loss = 500, .copy = 100, .late = 400},
                         .features = kLongOutages});
}

// Catches mistakes that need a particular combination of cluster, workload and
// faults.
GRADED_WORLD(RegisterSizes, IsLinearizableInAnyCluster, /*cases=*/100,
             /*explored=*/60,
             "The register is linearizable and meets its liveness budget in "
             "any cluster with R + W > N, under any workload and any faults.")
{
    ExpectGuarantees(t, {.setup = RegisterOf(/*nodes=*/3),
                         .faults = Everything(),
                         .features = kAllFeatures,
                         .steps = 40});
}

// ---- Part C ----

// Without crashes or message loss, a get may fail only if it overlaps a put.
void ExpectEveryGetIsSafe(Trial &t, const Setup &setup)
{
    const RandomCase drawn = DrawCase(
        t,
        {.setup = setup, .faults = {.jitter_us = 10000}, .features = kBursts});
    World world(t, drawn.setup);

    drawn.Run(&world);
    world.Expect(Safe(world.Operations(), GetFailurePolicy::UnlessOverlapped));
    world.Close();
}

// Catches an implementation that trusts a single replica, or that waits for the
// Byzantine replica to reply.
GRADED_WORLD(Masking, ToleratesOneByzantineNode, /*cases=*/8, /*explored=*/20,
             "No matter what a Byzantine replica does, a get that overlaps "
             "no put succeeds and returns the value of the last put.")
{
    ExpectEveryGetIsSafe(t, MaskingOf(/*n=*/5, /*quorum=*/4, /*f=*/1));
}

// Catches an implementation that hard-codes f = 1, or that trusts a value
// reported by only f replicas.
GRADED_WORLD(Masking, ToleratesTwoByzantineNodes, /*cases=*/8, /*explored=*/0,
             "Nine replicas tolerate two Byzantine nodes, just as five "
             "replicas tolerate one.")
{
    Setup setup = MaskingOf(/*n=*/9, /*quorum=*/7, /*f=*/2);

    setup.final_reads_must_succeed = false;
    ExpectGuarantees(
        t, {.setup = setup, .faults = MessageFaultLimits(), .steps = 16});
}

// Catches an implementation that is safe only as long as every correct replica
// replies.
GRADED_WORLD(Masking, IsSafeUnderCrashesAndMessageLoss, /*cases=*/10,
             /*explored=*/150,
             "A get that overlaps no put returns the value of the last put, "
             "even with a Byzantine replica, lost messages and crashes of "
             "correct replicas.")
{
    Setup setup = MaskingOf(/*n=*/5, /*quorum=*/4, /*f=*/1);

    // A put that is interrupted by a crash overlaps all later operations, so
    // later gets need not succeed.
    setup.final_reads_must_succeed = false;
    const RandomCase drawn =
        DrawCase(t, {.setup = setup,
                     .faults = Everything(),
                     .features = kTimers | kAnyWorkload | kLongOutages});
    World world(t, drawn.setup);
    drawn.Run(&world);
    world.Expect(drawn.Check(world.Operations()));
    ExpectPutSurvivesPowerFailure(
        t, &world, drawn.setup,
        drawn.setup.liars.contains(Node(1)) ? Node(2) : Node(1));
    world.Close();
}

// Runs two puts during which the first f replicas to reply forge the version in
// every reply. The correct replicas all report different counters.
void ExpectPutsIgnoreForgeries(Trial &t, Setup setup)
{
    constexpr uint64_t kForged = UINT64_MAX - 9;
    setup.nodes++;
    SingleNode node(t, NonReplicaOf(setup));
    ScriptedOperation put(&node);
    std::set<node_id> liars;

    for (const node_id id : IdsOf(ReplicasOf(setup, "x")))
        put.Store(id, {{id, id}, "old"});
    put.drops = [&](node_id to, const OwnedMessage &request) {
        t.Expect(request.version.counter < kForged,
                 "Byzantine nodes cannot exhaust the version counters",
                 "a put adopted a forged counter close to 2^64");
        if (liars.size() < setup.f)
            liars.insert(to);
        if (!liars.contains(to))
            return false;
        OwnedMessage reply = put.Reply(to, request);
        reply.version = {kForged, 1};
        put.Deliver(to, reply);
        return true;
    };
    for (const char *value : {"a", "b"}) {
        put.Begin(/*is_put=*/true, value);
        put.Run(BudgetMs(setup));
        put.ExpectResult(
            t, DYN_OK,
            "a put succeeds even if f replicas forge their versions");
    }
    node.Close();
}

// Catches an implementation that adopts the highest counter in any reply. Its
// counter overflows when a Byzantine node reports 2^64 - 1.
GRADED_WORLD(Masking, IgnoresForgedCounters, /*cases=*/4, /*explored=*/0,
             "A Byzantine replica cannot inflate a put's counter by "
             "reporting a forged version, and the put still waits for W "
             "replicas.")
{
    Setup setup = MaskingOf(/*n=*/6, /*quorum=*/4, /*f=*/1);

    ExpectPutsIgnoreForgeries(t, MaskingOf(/*n=*/5, /*quorum=*/4, /*f=*/1));
    ExpectPutsIgnoreForgeries(t, MaskingOf(/*n=*/9, /*quorum=*/7, /*f=*/2));
    // A coordinator that confuses R with W replies too early.
    setup.w = 5;
    ExpectEveryGetIsSafe(t, setup);
}

} // namespace
} // namespace judge
