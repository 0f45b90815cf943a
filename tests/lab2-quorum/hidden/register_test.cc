// register_test.cc: hidden tests of the register (part B).
#include "consistency/acknowledged.h"
#include "consistency/invented_values.h"
#include "consistency/linearizable.h"
#include "lab2-quorum/register_fixture.h"
#include "simulator/ageing.h"
#include "simulator/single_node.h"

namespace judge
{
namespace
{

// Catches an implementation that stores a key on the wrong nodes, or that
// counts a non-replica coordinator towards a quorum.
GRADED_WORLD(RegisterPlacement, FollowsThePreferenceList, /*cases=*/4,
             /*explored=*/0,
             "A key is stored on the first N nodes of its preference list. "
             "No other node is needed, no matter which node coordinates the "
             "request.")
{
    const char *const rule =
        "an operation completes if its coordinator can reach the key's "
        "replicas";
    const Setup setup = RegisterOf(/*nodes=*/6, /*n=*/3, /*r=*/2, /*w=*/2);
    World world(t, setup);
    RegisterClient client{&world, rule, BudgetMs(setup)};

    for (int i = 0; i < 4; i++) {
        const std::string key = Format("key{}", t.Choose(1000));
        const std::vector<uint32_t> replicas = ReplicasOf(setup, key);
        const std::vector<uint32_t> others = OthersThan(setup, replicas);
        const uint32_t other = others[t.Choose(others.size())];
        const std::string first = ValueName(uint64_t(i) * 2),
                          second = ValueName(uint64_t(i) * 2 + 1);

        // Operations must succeed while all non-replicas are unreachable.
        for (const uint32_t node : others)
            CutFromAll(&world, node);
        client.Put(replicas[t.Choose(3)], key, first);
        client.ExpectGet(replicas[t.Choose(3)], key, first);
        // Now coordinate through a node that is not a replica.
        JoinTo(&world, other, replicas);
        client.ExpectGet(other, key, first);
        client.Put(other, key, second);
        // The coordinator is not a replica, so it must not count towards the
        // quorum of two. A single replica is not enough.
        const int put =
            StartStalledPut(&world, setup, other, key, "broken off " + first,
                            /*reached=*/{replicas[2]});
        world.Quiet(6 * setup.retry_ms);
        ExpectPending(&world, put, "a put waits for W replicas");
        CutFrom(&world, other, {replicas[0], replicas[1]});
        const int get = world.BeginGet(other, key);
        world.Quiet(6 * setup.retry_ms);
        ExpectPending(&world, get, "a get waits for R replicas");
        world.Quiet(setup.give_up_ms);
        JoinAll(&world);
        // Do not check the value that the get returns. The interrupted put may
        // have a higher version than this put, in which case its value may
        // reappear.
        client.Put(other, key, second);
        const int last = world.BeginGet(others[0], key);
        world.Quiet(BudgetMs(setup));
        ExpectReplyCode(&world, last, DYN_OK, rule);
    }
    world.Expect(Linearizable(world.Operations()));
    world.Close();
}

// Issues gets through each replica while only one other replica is reachable,
// so that the caller can check that the results agree. The coordinator might
// not contact the reachable replica until it retries. The get then needs two
// round trips, at up to 21 ms per message.
void ReadInPairs(World *world, const Setup &setup,
                 const std::vector<uint32_t> &replicas)
{
    const uint64_t wait_ms = BudgetMs(setup) + 100;

    for (int round = 0; round < 2; round++)
        for (size_t i = 0; i < 3; i++)
            for (const size_t far : {(i + 1) % 3, (i + 2) % 3}) {
                CutFromAll(world, replicas[far]);
                const int get = world->BeginGet(replicas[i], "x");
                world->Quiet(wait_ms);
                ExpectReplyCode(world, get, DYN_OK,
                                "a get that reaches R replicas succeeds");
                JoinAll(world);
            }
}

// Catches an implementation that assigns the same version to two concurrent
// puts. The replicas then hold different values with no way to order them.
GRADED_WORLD(Register, ConcurrentPutsGetUniqueVersions, /*cases=*/16,
             /*explored=*/0,
             "Concurrent puts of the same key through the same node get "
             "different versions, so that all replicas order them the same "
             "way.")
{
    Setup setup = RegisterOf(/*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/2);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const uint32_t coordinator = DrawNode(t, setup);

    setup.faults.jitter_us = 20000;
    World world(t, setup);
    for (uint64_t i = 0; i < 3; i++)
        world.BeginPut(coordinator, "x", ValueName(i));
    world.Quiet(/*ms=*/400);
    for (int op = 0; op < 3; op++)
        ExpectReplyCode(&world, op, DYN_OK, "concurrent puts all succeed");
    ReadInPairs(&world, setup, replicas);
    world.Expect(Linearizable(world.Operations()));
    world.Close();
}

// Catches an implementation that derives its counter only from R replies. After
// a crash, it can reuse the version of an interrupted put that reached a
// different replica.
GRADED_WORLD(Register, NeverReusesVersionsAfterARestart, /*cases=*/2,
             /*explored=*/0,
             "A node that crashes during a put never reuses that put's "
             "version for another put.")
{
    const Setup setup = RegisterOf(/*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/2);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const uint32_t other = OthersThan(setup, replicas)[0];
    uint64_t number = 0;
    World world(t, setup);
    RegisterClient healthy{&world, kHealthyPutRule, kHealthyMs};

    if (t.Choose(2) == 0)
        healthy.Put(other, "x", ValueName(number++));
    RegisterClient client{&world, "a put that reaches W replicas succeeds",
                          BudgetMs(setup)};
    for (int life = 0; life < 3; life++) {
        // The put reaches a single replica, and then its coordinator crashes.
        const uint32_t reached = replicas[t.Choose(3)];

        StartStalledPut(&world, setup, other, "x", ValueName(number++),
                        /*reached=*/{reached});
        world.Crash(other);
        JoinAll(&world);
        world.Restart(other);
        CutFromAll(&world, reached);
        client.Put(other, "x", ValueName(number++));
        JoinAll(&world);
        world.Quiet(BudgetMs(setup));
        ReadInPairs(&world, setup, replicas);
    }
    world.Expect(Linearizable(world.Operations()));
    world.Close();
}

// Catches an implementation that waits for more than R replicas. With R = W =
// 1, the register is supposed to trade consistency for availability.
GRADED_WORLD(RegisterSizes, WeakQuorumsStayAvailableDuringAPartition,
             /*cases=*/1, /*explored=*/0,
             "With R = W = 1, an isolated replica serves puts and gets by "
             "itself, and does not see puts made through other nodes.")
{
    const char *const rule = "with R = W = 1, a single replica is enough";
    const Setup setup = RegisterOf(/*nodes=*/3, /*n=*/3, /*r=*/1, /*w=*/1);

    {
        World world(t, setup);
        RegisterClient client{&world, rule, BudgetMs(setup)};

        CutFromAll(&world, Node(3));
        client.Put(Node(3), "y", "c");
        client.ExpectGet(Node(3), "y", "c");
        world.Close();
    }
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    World world(t, setup);
    RegisterClient client{&world, rule, BudgetMs(setup)};
    client.Put(replicas[0], "x", "a");
    world.Quiet(setup.give_up_ms); // wait for the put to reach all replicas
    CutFromAll(&world, replicas[2]);
    client.Put(replicas[0], "x", "b");
    client.rule = "a put reaches all N replicas even if W = 1, and a get needs "
                  "only one reply if R = 1";
    client.ExpectGet(replicas[2], "x", "a");
    world.Close();
}

// Catches an implementation that cannot recover from a crash or a lost message
// at one specific point.
GRADED_SCHEDULES(Register, IsLinearizableUnderAnySingleFault, /*turns=*/1,
                 /*cases=*/1500, /*turns_explored=*/0, /*explored=*/0,
                 "The register stays linearizable no matter when a node "
                 "crashes or which message is lost.")
{
    Setup setup = RegisterOf(/*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2);

    setup.order = Order::Chosen;
    setup.max_losses = setup.max_crashes = 1;
    ExpectLinearizable(t, setup,
                       {{PutVia(Node(1), "x", "a"), PutVia(Node(1), "x", "b")},
                        {GetVia(Node(3), "x")}});
}

// Catches an implementation that starts with an invalid configuration or local
// store and misbehaves later.
GRADED_TEST(RegisterOpen, RejectsInvalidConfigOrStore,
            "open returns DYN_EINVAL for an out-of-range configuration, and "
            "DYN_ECORRUPT for a local store written by another program.")
{
    const NodeSetup good =
        NodeOf(RegisterOf(/*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/2), /*self=*/2);

    ExpectOpenValidatesConfig(t, good);
    for (const uint32_t partitions : {4, 3}) {
        NodeSetup table = good;

        table.ring = {RING_PARTITIONS, 0, partitions, 1};
        t.ExpectCode(
            partitions == 4 ? DYN_OK : DYN_EINVAL, CodeOfOpen(table),
            Format("open with 4 members and a strategy 3 ring of {} partitions",
                   partitions));
    }
    t.ExpectCode(DYN_ECORRUPT, CodeOfOpen(good, {{"?", "rubbish"}}),
                 "open with a local store that contains only the value "
                 "\"rubbish\" under the key \"?\"");
}

// Catches nodes that do not reset their backoff between requests, or that
// permanently stop contacting an unresponsive replica.
GRADED_WORLD(Register, MeetsLivenessBudgetAtAnyAge, /*cases=*/0, /*explored=*/0,
             "Requests meet the liveness budget of register.h, however long "
             "the node has been idle, busy or cut off.")
{
    ExpectLivenessAtAnyAge(t, "register");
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
    {
        World world(t, setup);

        world.BeginGet(other, "x");
        world.Quiet(kSlackMs);
        world.Crash(other);
        const int put = world.BeginPut(replicas[0], "x", "a");
        Await(&world, put, setup.give_up_ms);
        ExpectReplyCode(&world, put, DYN_OK,
                        "a put that reaches all replicas succeeds");
        world.Restart(other);
        const int get = world.BeginGet(other, "x");
        world.Quiet(/*ms=*/500);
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

} // namespace
} // namespace judge
