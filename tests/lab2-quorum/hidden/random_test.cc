// random_test.cc: tests that run random workloads on simulated clusters.
#include "consistency/acknowledged.h"
#include "consistency/invented_values.h"
#include "consistency/linearizable.h"
#include "consistency/quorum_sizes.h"
#include "lab2-quorum/register_fixture.h"
#include "simulator/ageing.h"
#include "simulator/single_node.h"

namespace judge
{
namespace
{

void ExpectHealthyGetSeesPut(Trial &t, const Setup &setup)
{
    const char *const rule = "a get returns a put that all replicas have";
    World world(t, setup);
    RegisterClient client{&world, rule, BudgetMs(setup)};

    client.Put(Node(1), "x", "a");
    world.Quiet(setup.give_up_ms);
    client.ExpectGet(Node(1), "x", "a");
    world.Close();
}

// Catches an implementation that waits for more replies than configured, or
// that returns a value that was never written.
GRADED_WORLD(RegisterSizes, SupportsNonOverlappingQuorums, /*cases=*/12,
             /*explored=*/0,
             "If R + W <= N, a get may miss puts. Operations still complete "
             "after R or W replies, and a get returns only values that were "
             "written.")
{
    // Combine non-overlapping quorums with every kind of fault.
    struct {
        uint32_t n, r, w;
    } const sizes[] = {{3, 1, 1}, {3, 1, 2}, {3, 2, 1}, {5, 2, 2}, {5, 1, 3}};
    const auto &size = sizes[t.Choose(5)];
    Setup setup = RegisterOf(/*nodes=*/size.n, size.n, size.r, size.w);

    // A register that stores nothing never invents a value either.
    ExpectHealthyGetSeesPut(t, setup);
    setup.faults = DrawFaults(t, Everything());
    World world(t, setup);
    AddClients(t, &world, Load{});
    world.Run();
    world.Expect(NoInventedValues(world.Operations()));
    world.Close();
}

// Catches an implementation that reuses operation numbers after a restart, and
// so matches an old reply to a new request.
GRADED_WORLD(Register, IgnoresRepliesFromBeforeARestart, /*cases=*/1,
             /*explored=*/0,
             "After a restart, a node ignores replies to requests that it "
             "sent before the crash.")
{
    const char *const rule =
        "a node ignores replies to requests that it sent before a crash";
    Setup setup = RegisterOf(/*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/2);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const uint32_t other = OthersThan(setup, replicas)[0];

    // Delay replies until after the coordinator has restarted. The first
    // simulation delays "value" replies that report an unwritten key, and the
    // second delays "stored" replies.
    setup.latencies_us = {{MESSAGE_VALUE, {150 * 1000}}};
    EnableTracing(t);
    {
        World world(t, setup);

        const int before = world.BeginGet(other, "x");
        world.Quiet(kSlackMs);
        world.Crash(other);
        const int put = world.BeginPut(replicas[0], "x", "a");
        Await(&world, put, setup.give_up_ms);
        ExpectReplyCode(&world, put, DYN_OK,
                        "a put that reaches all replicas succeeds");
        world.Restart(other);
        const int get = world.BeginGet(other, "x");
        world.Quiet(/*ms=*/500);
        Finding finding = QuorumSizes(ReadTrace(world.Trace().Text()));
        finding.rule = rule;
        finding.operations.push_back(before);
        world.Expect(finding);
        ExpectFound(&world, get, "a", rule);
        world.Close();
    }
    setup.latencies_us = {{MESSAGE_STORED, {300 * 1000}}};
    World world(t, setup);
    world.BeginPut(other, "x", "a");
    world.Quiet(kSlackMs);
    world.Crash(other);
    world.Restart(other);
    const int put =
        StartStalledPut(&world, setup, other, "x", "b", /*reached=*/{});
    world.Quiet(/*ms=*/400);
    ExpectPending(&world, put, rule);
    world.Close();
}

// Catches an implementation that counts a reply twice, or counts a reply to an
// earlier request.
GRADED_WORLD(RegisterSizes, CountsEachReplicaOnce, /*cases=*/24, /*explored=*/0,
             "A put completes only after W replicas have stored it, and a "
             "get only after R replicas have replied, regardless of message "
             "faults and crashes.")
{
    EnableTracing(t);
    const uint32_t n = static_cast<uint32_t>(t.Between(2, 5));
    const uint32_t r = static_cast<uint32_t>(t.Between(1, n));
    const uint32_t w = static_cast<uint32_t>(t.Between(1, n));
    Setup setup = RegisterOf(/*nodes=*/n, n, r, w);

    setup.faults = Everything();
    setup.faults.copy = 300;
    setup.faults = DrawFaults(t, setup.faults);
    World world(t, setup);
    AddClients(t, &world, Load{});
    world.Run();
    world.Expect(QuorumSizes(ReadTrace(world.Trace().Text())));
    world.Close();
}

// Catches an implementation that works only if every node is a replica.
GRADED_WORLD(Register, IsLinearizableOnManyNodes, /*cases=*/16, /*explored=*/0,
             "The register stays linearizable with more nodes than replicas, "
             "several keys and every kind of fault.")
{
    const bool wide = t.Choose(2) == 1;
    Setup setup = wide ? RegisterOf(/*nodes=*/7, /*n=*/5, /*r=*/3, /*w=*/3)
                       : RegisterOf(/*nodes=*/6, /*n=*/3, /*r=*/2, /*w=*/2);
    Load load;

    load.operations = 6;
    load.keys = 3;
    setup.faults = DrawFaults(t, Everything());
    ExpectLinearizable(t, setup, load);
}

// Catches an implementation that replies "stored" before it stores the value. A
// crash between the two steps loses an acknowledged put.
GRADED_WORLD(Register, AcknowledgedWritesAreDurable, /*cases=*/8,
             /*explored=*/0,
             "No acknowledged put is lost, even if nodes crash repeatedly.")
{
    const Setup simple = RegisterOf(/*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/2);
    const std::vector<uint32_t> replicas = ReplicasOf(simple, "x");
    const uint32_t other = OthersThan(simple, replicas)[0];
    Setup setup = RegisterOf(/*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2);
    Load load;

    // Crash a replica right after it has replied, so that it loses all state
    // that is not durable yet.
    {
        World world(t, simple);
        RegisterClient client{&world, "a put that reaches W replicas succeeds",
                              BudgetMs(setup)};

        CutFromAll(&world, replicas[0]);
        client.Put(other, "x", "a");
        world.Crash(replicas[1]);
        world.Restart(replicas[1]);
        JoinAll(&world);
        CutFromAll(&world, replicas[2]);
        client.rule = "a replica that has replied \"stored\" still holds the "
                      "value after a crash";
        client.ExpectGet(other, "x", "a");
        world.Close();
    }
    load.readers = 0;
    load.operations = 8;
    load.keys = 4;
    load.pause_ms = 10;
    setup.faults.jitter_us = 3000;
    setup.faults.strike = 600;
    setup.faults.max_strikes = 40;
    setup.faults.crashes = true;
    World world(t, setup);
    AddClients(t, &world, load);
    world.Run();
    world.Expect(AcknowledgedSurvive(world.Operations()));
    world.Expect(NoInventedValues(world.Operations()));
    world.Close();
}

} // namespace
} // namespace judge
