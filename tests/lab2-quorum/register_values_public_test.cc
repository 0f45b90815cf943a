// register_values_public_test.cc: tests the register (part B) with values that
// repeat or are nearly equal. A put is identified by its version, and not by
// its value.
#include "consistency/linearizable.h"
#include "lab2-quorum/script_fixture.h"

namespace judge
{
namespace
{

// ---- Part B ----

// Catches a replica that omits the disk write if the value has not changed, and
// so falls back to the older version after a crash.
GRADED_TEST(Replica, StoresTheVersionOfARepeatedValue,
            "A replica stores a higher version durably, even if it already "
            "holds the same value.")
{
    const Setup setup = RegisterOf(/*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2);
    const Copy stores[] = {{{1, 2}, ""},
                           {{1, 3}, ""},
                           {{2, 2}, "a"},
                           {{4, 2}, "a"},
                           {{4, 3}, "a"}};
    SingleNode node(t, NodeOf(setup, /*self=*/1));
    uint64_t operation = 0;

    for (const Copy &copy : stores) {
        node.Tell(copy.stamp.writer,
                  {MESSAGE_STORE, ++operation, "x", copy.stamp, copy.value});
        ExpectHolds(t, &node, /*from=*/2, "x", copy);
        Restart(&node);
        ExpectHolds(t, &node, /*from=*/2, "x", copy);
    }
    node.Close();
}

// A cluster in which p, q and r are the replicas of "x", and s and u are not.
struct FiveNodes {
    FiveNodes()
    {
        setup.give_up_ms = 12 * setup.retry_ms;
    }

    Setup setup = RegisterOf(/*nodes=*/5, /*n=*/3, /*r=*/2, /*w=*/2);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const uint32_t p = replicas[0], q = replicas[1], r = replicas[2];
    const uint32_t s = OthersThan(setup, replicas)[0];
    const uint32_t u = OthersThan(setup, replicas)[1];
};

// Leaves `value` on p, "other" on r, and `oldest` on q, in descending order of
// version. Then runs `next` on the quorum of p and q, and a get on the quorum
// of q and r. The put of `value` never completes, so the get returns that value
// only if `next` has stored it on q.
void RunAfterUnfinishedPut(Trial &t, const std::optional<std::string> &oldest,
                           const std::string &value,
                           const ClientOperation &next)
{
    const FiveNodes c;
    World world(t, c.setup);

    if (oldest) {
        ExpectCompletes(&world, c.setup, PutVia(c.s, "x", *oldest));
        ExpectCompletes(&world, c.setup, GetVia(next.node, "x"));
    }
    CutFromAll(&world, c.q);
    ExpectCompletes(&world, c.setup, PutVia(c.s, "x", "other"));
    JoinAll(&world);
    StartStalledPut(&world, c.setup, c.s, "x", value, /*reached=*/{c.p});
    CutFromAll(&world, c.s);
    CutFromAll(&world, c.r);
    ExpectCompletes(&world, c.setup, next);
    CutFromAll(&world, c.p);
    JoinTo(&world, c.r, {c.q});
    ExpectCompletes(&world, c.setup, GetVia(c.r, "x"));
    world.Expect(Linearizable(world.Operations()));
    world.Close();
}

// Catches a get that compares values instead of versions to decide whether a
// replica needs the write-back.
GRADED_WORLD(Register, GetWritesBackARepeatedValue, /*cases=*/1, /*explored=*/0,
             "A get writes the newest version back, even if the other replicas "
             "hold the same value under an older version.")
{
    const FiveNodes c;

    t.AssumeNoCrashes();
    for (const uint32_t reader : {c.p, c.q, c.u})
        RunAfterUnfinishedPut(t, "a", "a", GetVia(reader, "x"));
    // A replica also reports an empty value if the key was never written.
    RunAfterUnfinishedPut(t, std::nullopt, "", GetVia(c.u, "x"));
}

// The state of a writer's first put when its second put arrives.
enum class FirstPut { Completed, Pending, TimedOut };

// Puts "a" through `writer` twice. In between, other values are written while
// that node is cut off.
void RepeatAfterOtherPuts(Trial &t, uint32_t writer, FirstPut first)
{
    const FiveNodes c;
    World world(t, c.setup);

    if (first == FirstPut::Completed)
        ExpectCompletes(&world, c.setup, PutVia(writer, "x", "a"));
    else
        StartStalledPut(&world, c.setup, writer, "x", "a", /*reached=*/{});
    CutFromAll(&world, writer);
    // The put of "c" gets a higher version than the stalled put.
    for (const char *value : {"b", "c"})
        ExpectCompletes(&world, c.setup, PutVia(c.q, "x", value));
    if (first == FirstPut::TimedOut)
        world.Quiet(c.setup.give_up_ms);
    JoinAll(&world);
    const int put = world.BeginPut(writer, "x", "a");
    Await(&world, put, c.setup.give_up_ms);
    ExpectReplyCode(&world, put, DYN_OK, kHealthyPutRule);
    ExpectCompletes(&world, c.setup, GetVia(c.r, "x"));
    world.Expect(Linearizable(world.Operations()));
    world.Close();
}

// Catches a put that is mistaken for a retry of an earlier put, or that is
// skipped because some replica already holds its value.
GRADED_WORLD(Register, PutOfARepeatedValueTakesEffect, /*cases=*/1,
             /*explored=*/0,
             "A put takes effect even if an earlier put wrote the same value, "
             "whether that put has completed, has failed or is still pending.")
{
    const FiveNodes c;

    for (const uint32_t writer : {c.p, c.u}) {
        for (const FirstPut first :
             {FirstPut::Completed, FirstPut::Pending, FirstPut::TimedOut})
            RepeatAfterOtherPuts(t, writer, first);
        RunAfterUnfinishedPut(t, "a", "a", PutVia(writer, "x", "a"));
    }
}

// Catches a node that detects an unchanged value by its hash or its prefix.
GRADED_WORLD(Register, DistinguishesSimilarValues, /*cases=*/1, /*explored=*/0,
             "A put replaces a value that differs from its own in any byte.")
{
    const Setup setup = RegisterOf(/*nodes=*/2, /*n=*/2, /*r=*/2, /*w=*/2);

    t.SetMonitored(false); // monitors are slow with long values
    World world(t, setup);
    for (const auto &[first, second] : SimilarValues()) {
        const std::string key = Format("x{}", world.Operations().size());

        ExpectCompletes(&world, setup, PutVia(Node(1), key, first));
        ExpectCompletes(&world, setup, PutVia(Node(1), key, second));
        ExpectCompletes(&world, setup, GetVia(Node(1), key));
    }
    world.Expect(Linearizable(world.Operations()));
    world.Close();
}

} // namespace
} // namespace judge
