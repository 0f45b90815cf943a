// random_public_test.cc: tests that run random workloads on simulated clusters.
#include "consistency/acknowledged.h"
#include "consistency/invented_values.h"
#include "consistency/linearizable.h"
#include "consistency/node_record.h"
#include "consistency/quorum_sizes.h"
#include "consistency/safe.h"
#include "judge/api/simpler_variant.h"
#include "lab2-quorum/register_fixture.h"
#include "lab2-quorum/script_fixture.h"
#include "simulator/any_cluster.h"
#include "simulator/peer_replies.h"
#include "simulator/power_failure.h"
#include "simulator/retries_under_load.h"
#include "simulator/single_node.h"
#include "simulator/student_program.h"
#include "wire/wire.h"

namespace judge
{
namespace
{

const ByzantineMode kLies[] = {ByzantineMode::Silent, ByzantineMode::Forge,
                               ByzantineMode::Equivocate,
                               ByzantineMode::Replay};

// Runs two puts during which the first f replicas to reply forge the version in
// every reply. The correct replicas all report different counters.
void ExpectPutsIgnoreForgeries(Trial &t, Setup setup)
{
    constexpr uint64_t kForged = UINT64_MAX - 9;
    setup.nodes++;
    SingleNode node(t, NonReplicaOf(setup));
    Replicas replicas;
    std::set<node_id> liars;

    for (const node_id id : IdsOf(ReplicasOf(setup, "x")))
        replicas.Store(id, {{id, id}, "old"});
    for (const char *value : {"a", "b"}) {
        ScriptedOperation put(&node, /*is_put=*/true, value);

        put.Run(BudgetMs(setup), [&](node_id to, const OwnedMessage &request) {
            OwnedMessage reply = replicas.Reply(to, request);

            t.Expect(request.version.counter < kForged,
                     "Byzantine nodes cannot exhaust the version counters",
                     "a put adopted a forged counter close to 2^64");
            if (liars.size() < setup.f)
                liars.insert(to);
            if (liars.contains(to))
                reply.version = {kForged, 1};
            put.Deliver(to, reply);
        });
        put.ExpectResult(
            t, DYN_OK,
            "a put succeeds even if f replicas forge their versions");
    }
    node.Close();
}

// Catches an implementation that trusts a single replica, or that waits for the
// Byzantine replica to reply.
GRADED_WORLD(Masking, ToleratesOneByzantineNode, /*cases=*/8, /*explored=*/30,
             "No matter what a Byzantine replica does, a get that overlaps "
             "no put succeeds and returns the value of the last put.")
{
    Setup setup = MaskingOf(/*n=*/5, /*quorum=*/4, /*f=*/1);
    Load load;

    load.pause_ms = 40;
    setup.liars = {{DrawNode(t, setup), kLies[t.Choose(4)]}};
    setup.faults.jitter_us = 10000;
    World world(t, setup);
    AddClients(t, &world, load);
    world.Run();
    world.Expect(Safe(world.Operations(), GetFailurePolicy::UnlessOverlapped));
    world.Close();
}

// Catches an implementation that hard-codes f = 1, or that trusts a value
// reported by only f replicas.
GRADED_WORLD(Masking, ToleratesTwoByzantineNodes, /*cases=*/12, /*explored=*/0,
             "Nine replicas tolerate two Byzantine nodes, just as five "
             "replicas tolerate one.")
{
    Setup setup = MaskingOf(/*n=*/9, /*quorum=*/7, /*f=*/2);
    const uint32_t first = DrawNode(t, setup);
    const uint32_t second = NodeAfter(setup, first, 1 + uint32_t(t.Choose(8)));
    // Usually make both Byzantine nodes behave the same way.
    const ByzantineMode lie = kLies[t.Choose(4)];

    setup.liars = {{first, lie},
                   {second, t.Choose(4) < 3 ? lie : kLies[t.Choose(4)]}};
    setup.faults.loss = 150;
    setup.faults.late = 150;
    setup.faults.jitter_us = 10000;
    setup.faults = DrawFaults(t, setup.faults);
    setup.final_reads_must_succeed = false;
    World world(t, setup);
    AddClients(t, &world, Load{});
    world.Run();
    world.Expect(Safe(world.Operations()));
    world.Close();
}

// Catches an implementation that is safe only as long as every correct replica
// replies.
GRADED_WORLD(Masking, IsSafeUnderCrashesAndMessageLoss, /*cases=*/8,
             /*explored=*/300,
             "A get that overlaps no put returns the value of the last put, "
             "even with a Byzantine replica, lost messages and crashes of "
             "correct replicas.")
{
    Setup setup = MaskingOf(/*n=*/5, /*quorum=*/4, /*f=*/1);
    const uint32_t liar = DrawNode(t, setup);

    setup.liars = {{liar, kLies[t.Choose(4)]}};
    // A put that is interrupted by a crash overlaps all later operations, so
    // later gets need not succeed.
    setup.final_reads_must_succeed = false;
    setup.faults = DrawFaults(t, Everything());
    World world(t, setup);
    AddClients(t, &world, Load{});
    world.Run();
    world.Expect(Safe(world.Operations()));
    ExpectPutSurvivesPowerFailure(t, &world, setup,
                                  OthersThan(setup, {liar})[0]);
    world.Close();
}

// Catches an implementation that adopts the highest counter in any reply. Its
// counter overflows when a Byzantine node reports 2^64 - 1.
GRADED_WORLD(Masking, IgnoresForgedCounters, /*cases=*/4, /*explored=*/0,
             "A Byzantine replica cannot inflate a put's counter by "
             "reporting a forged version, and the put still waits for W "
             "replicas.")
{
    EnableTracing(t);
    ExpectPutsIgnoreForgeries(t, MaskingOf(/*n=*/5, /*quorum=*/4, /*f=*/1));
    ExpectPutsIgnoreForgeries(t, MaskingOf(/*n=*/9, /*quorum=*/7, /*f=*/2));
    // Use different values for R and W, so that a coordinator that confuses
    // them replies too early.
    Setup setup = MaskingOf(/*n=*/6, /*quorum=*/4, /*f=*/1);
    const ByzantineMode lies[] = {ByzantineMode::Forge,
                                  ByzantineMode::Equivocate};
    const uint32_t liar = DrawNode(t, setup);
    QuorumSetting sizes;

    setup.w = 5;
    setup.liars = {{liar, lies[t.Choose(2)]}};
    setup.faults.jitter_us = 5000;
    World world(t, setup);
    AddClients(t, &world, Load{});
    world.Run();
    sizes.liars = {IdOf(liar)};
    world.Expect(QuorumSizes(ReadTrace(world.Trace().Text()), sizes));
    world.Expect(Safe(world.Operations(), GetFailurePolicy::UnlessOverlapped));
    world.Close();
}

// Catches assumptions that hold only for an odd N or for the default timers.
GRADED_WORLD(RegisterSizes, IsLinearizableInAnyCluster, /*cases=*/6,
             /*explored=*/30,
             "The register is linearizable for any cluster size, ring and "
             "timers, and any R + W > N.")
{
    const auto n = static_cast<uint32_t>(t.Between(1, kMaxDrawnReplicas));
    Setup setup = DrawCluster(t, "register", n);

    setup.faults = DrawFaults(t, Everything());
    ExpectLinearizable(t, setup);
}

// Catches an implementation that mishandles a timeout in one particular phase,
// or replies that arrive around the timeout.
GRADED_WORLD(Register, IsLinearizableWhenRequestsTimeOut, /*cases=*/6,
             /*explored=*/40,
             "The register stays linearizable on a network that is so bad that "
             "many requests time out.")
{
    Setup setup = RegisterOf(/*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/2);

    setup.give_up_ms = 6 * setup.retry_ms;
    setup.faults.loss = setup.faults.late = 400;
    setup.faults.copy = 100;
    ExpectLinearizable(t, setup);
}

// Catches an implementation that waits for one reply too few. That bug loses
// data only if a node crashes at the wrong moment, so it can go unnoticed for a
// long time.
GRADED_WORLD(RegisterSizes, WaitsForReadAndWriteQuorums, /*cases=*/8,
             /*explored=*/20,
             "A put completes only after W replicas have stored it, and a "
             "get only after R replicas have replied.")
{
    t.AssumeNoCrashes();
    EnableTracing(t);
    const uint32_t n = static_cast<uint32_t>(t.Between(1, 5));
    const uint32_t r = static_cast<uint32_t>(t.Between(1, n));
    const uint32_t w = static_cast<uint32_t>(t.Between(1, n));
    Setup setup = RegisterOf(/*nodes=*/n, n, r, w);

    setup.faults = DrawFaults(t, MessageFaultLimits());
    World world(t, setup);
    AddClients(t, &world, Load{});
    world.Run();
    world.Expect(QuorumSizes(ReadTrace(world.Trace().Text())));
    world.Expect(NoInventedValues(world.Operations()));
    world.Close();
}

// Catches an implementation that waits for fewer than R or W replicas, so that
// a get can miss another client's put even without faults.
GRADED_WORLD(Register, IsLinearizableWithoutFaults, /*cases=*/8,
             /*explored=*/30,
             "If R + W > N, the register is linearizable: every get returns "
             "the value of the last put before it.")
{
    t.AssumeNoCrashes();
    Setup setup = RegisterOf(/*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2);

    setup.faults.jitter_us = 20000;
    ExpectLinearizable(t, setup);
}

// Catches an implementation that matches a late reply to the wrong request, or
// counts a duplicated reply twice.
GRADED_WORLD(Register, IsLinearizableUnderNetworkFaults, /*cases=*/10,
             /*explored=*/50,
             "The register stays linearizable when messages are lost, "
             "duplicated, delayed or reordered.")
{
    t.AssumeNoCrashes();
    Setup setup = RegisterOf(/*nodes=*/static_cast<uint32_t>(t.Between(3, 5)),
                             /*n=*/3, /*r=*/2, /*w=*/2);
    Load load;

    load.keys = 2;
    setup.faults = DrawFaults(t, MessageFaultLimits());
    ExpectLinearizable(t, setup, load);
}

// Catches an implementation that acknowledges a value before it is durable, or
// that reuses versions after a crash.
GRADED_WORLD(Register, IsLinearizableWhileNodesCrash, /*cases=*/12,
             /*explored=*/150,
             "The register stays linearizable when nodes crash at any point "
             "and restart from their local stores.")
{
    Setup setup = RegisterOf(/*nodes=*/static_cast<uint32_t>(t.Between(3, 5)),
                             /*n=*/3, /*r=*/2, /*w=*/2);
    Load load;

    load.operations = 6;
    load.keys = 2;
    setup.faults = DrawFaults(t, Everything());
    ExpectLinearizable(t, setup, load);
}

// Catches an implementation that hard-codes R or W, or that always skips the
// write-back when R replies agree. Skipping the write-back is safe only if 2R >
// N.
GRADED_WORLD(RegisterSizes, IsLinearizableWithOverlappingQuorums, /*cases=*/10,
             /*explored=*/100,
             "The register is linearizable for any quorum sizes with R + W > "
             "N.")
{
    t.AssumeNoCrashes();
    struct {
        uint32_t n, r, w;
    } const sizes[] = {{3, 2, 2}, {3, 1, 3}, {3, 3, 1},
                       {5, 2, 4}, {5, 3, 3}, {5, 4, 2}};
    const auto &size = sizes[t.Choose(6)];
    Setup setup = RegisterOf(/*nodes=*/size.n, size.n, size.r, size.w);

    setup.faults = DrawFaults(t, Everything());
    ExpectLinearizable(t, setup);
}

} // namespace
} // namespace judge
