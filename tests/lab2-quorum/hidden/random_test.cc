// random_test.cc: hidden tests that run part B on random cases.
#include "lab2-quorum/register_fixture.h"
#include "simulator/generator.h"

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
    // A register that stores nothing never invents a value either.
    ExpectHealthyGetSeesPut(t,
                            RegisterOf(/*nodes=*/3, /*n=*/3, /*r=*/1, /*w=*/1));
    ExpectGuarantees(t, {.setup = RegisterOf(/*nodes=*/3),
                         .faults = Everything(),
                         .features = kSpareNodes | kLongOutages,
                         .always = kWeakQuorums});
}

// Catches an implementation that counts a reply twice, or counts a reply to an
// earlier request.
GRADED_WORLD(RegisterSizes, CountsEachReplicaOnce, /*cases=*/16, /*explored=*/0,
             "A put completes only after W replicas have stored it, and a "
             "get only after R replicas have replied, regardless of message "
             "faults and crashes.")
{
    Faults faults = Everything();

    faults.copy = 500;
    faults.late_ms = 3; // duplicates arrive while their operation is pending
    ExpectGuarantees(t, {.setup = RegisterOf(/*nodes=*/3),
                         .faults = faults,
                         .features = kWeakQuorums | kTimers,
                         .always = kQuorums});
}

// Catches an implementation that works only if every node is a replica.
GRADED_WORLD(Register, IsLinearizableOnManyNodes, /*cases=*/8, /*explored=*/0,
             "The register stays linearizable with more nodes than replicas, "
             "several keys and every kind of fault.")
{
    ExpectGuarantees(t, {.setup = RegisterOf(/*nodes=*/5),
                         .faults = Everything(),
                         .features = kAllFeatures,
                         .always = kSeveralKeys,
                         .steps = 40});
}

// Catches an implementation that replies "stored" before it stores the value. A
// crash between the two steps loses an acknowledged put.
GRADED_WORLD(Register, AcknowledgedWritesAreDurable, /*cases=*/8,
             /*explored=*/0,
             "No acknowledged put is lost, even if nodes crash repeatedly.")
{
    const Setup setup = RegisterOf(/*nodes=*/4);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const uint32_t other = OthersThan(setup, replicas)[0];
    World world(t, setup);
    RegisterClient client{&world, "a put that reaches W replicas succeeds",
                          BudgetMs(setup)};

    // Crash a replica right after it has replied, so that it loses all state
    // that is not durable yet.
    CutFromAll(&world, replicas[0]);
    client.Put(other, "x", "a");
    world.Crash(replicas[1]);
    world.Restart(replicas[1]);
    JoinAll(&world);
    CutFromAll(&world, replicas[2]);
    client.rule = "a replica that has replied \"stored\" still holds the value "
                  "after a crash";
    client.ExpectGet(other, "x", "a");
    world.Close();
    ExpectGuarantees(t, {.setup = RegisterOf(/*nodes=*/3),
                         .faults = {.strike = 1, .crashes = true},
                         .always = kSeveralKeys,
                         .steps = 40});
}

} // namespace
} // namespace judge
