// steps_public_test.cc: short tests of the get, the put and retries. They pass
// before read repair and forwarding have been implemented.
#include "lab3-vclock/harm_fixture.h"
#include "lab3-vclock/store_fixture.h"

namespace judge
{
namespace
{

// ---- Part C ----

// Checks that a request at a replica completes when exactly `needed` replicas
// are reachable, and not with fewer. Every message is duplicated.
void ExpectExactQuorum(Trial &t, bool is_put, uint32_t n, uint32_t needed)
{
    const uint32_t r = is_put ? n + 1 - needed : needed, w = n + 1 - r;
    const std::string rule = Format("{}{} replicas, including its coordinator",
                                    is_put ? "a put waits for exactly W = "
                                           : "a get waits for exactly R = ",
                                    needed);
    Setup setup = StoreOf("vclock", /*nodes=*/n, n, r, w);

    setup.faults.copy = 1000;
    setup.faults.late_ms = 1;
    for (uint32_t up = std::max(needed - 1, 1u); up <= needed; up++) {
        World world(t, setup);

        for (uint32_t id = up + 1; id <= n; id++)
            world.Crash(Node(id));
        const int op = world.Invoke(Node(1), is_put, "x", "a");
        world.Quiet(kGetMs);
        if (up < needed)
            ExpectWaiting(t, &world, op, rule);
        else
            ExpectReplyCode(&world, op, DYN_OK, rule);
        world.Close();
    }
}

void ExpectOwnQuorum(Trial &t, bool is_put)
{
    for (const uint32_t needed : {2, 3, 1})
        ExpectExactQuorum(t, is_put, /*n=*/3, needed);
    ExpectExactQuorum(t, is_put, /*n=*/4, /*needed=*/4);
    ExpectEarlierRepliesIgnored(t, "vclock", /*through_replica=*/true,
                                /*first_is_put=*/is_put, is_put,
                                EarlierRequest::IsPending);
}

// Catches a get that waits for W replies or for a majority, counts messages
// instead of replicas, or matches replies by key.
GRADED_WORLD(Get, WaitsForReadQuorum, /*cases=*/1, /*explored=*/0,
             "A get returns once R distinct replicas have replied to it.")
{
    ExpectOwnQuorum(t, /*is_put=*/false);
}

// Catches the same mistakes in a put.
GRADED_WORLD(Put, WaitsForWriteQuorum, /*cases=*/1, /*explored=*/0,
             "A put succeeds once W distinct replicas have stored it.")
{
    ExpectOwnQuorum(t, /*is_put=*/true);
}

// Catches a put that derives its clock from the coordinator's set instead of
// the client's context, or that treats its value as a C string.
GRADED_WORLD(Put, SupersedesOnlyItsContext, /*cases=*/1, /*explored=*/0,
             "A put replaces exactly the versions that its context covers, and "
             "is rejected if that context is corrupt.")
{
    const std::string binary("b\0c", 3);
    World world(t, StoreOf("vclock", /*nodes=*/3, /*n=*/3, /*r=*/1, /*w=*/1));
    StoreClient client{t, &world,
                       "a put replaces exactly the versions that its client "
                       "has read",
                       kPutMs, kGetMs};

    world.Crash(Node(3));
    client.Put(Node(1), "x", "a");
    const int get = client.ExpectLatest(Node(1), "x", {"a"});
    client.Put(Node(2), "x", binary, kWithoutContext);
    client.ExpectLatest(Node(1), "x", {"a", binary});
    // Node 3 has neither version, so it knows of "a" only from the context.
    world.Restart(Node(3));
    client.Put(Node(3), "x", "d", get);
    world.Crash(Node(3));
    client.ExpectLatest(Node(1), "x", {binary, "d"});
    client.Put(Node(1), "x", "", get);
    client.ExpectLatest(Node(2), "x", {"", binary, "d"});
    const int corrupt = world.PutWith(Node(1), "x", "e", "not a context");
    world.Quiet(kPutMs);
    ExpectReplyCode(&world, corrupt, DYN_ECORRUPT,
                    "a put with a corrupt context is rejected");
    world.Close();
}

// Catches a node that retries only once, never times out, or reports success at
// the deadline.
GRADED_WORLD(Store, RetriesUntilTheDeadline, /*cases=*/1, /*explored=*/0,
             "A request is retried until it has a quorum. Without one, it "
             "fails with DYN_EUNAVAILABLE after give_up_ms.")
{
    Setup setup = StoreOf("vclock", /*nodes=*/3, kN3R2W2);

    for (const bool is_put : {false, true})
        ExpectRecovers(t, is_put, /*through_replica=*/true, /*after_ms=*/0,
                       /*outage_ms=*/2 * setup.retry_ms + kSlackMs);
    // A monitor would report a success at the deadline as a quorum mistake.
    t.SetMonitored(false);
    setup.give_up_ms = 3 * setup.retry_ms;
    for (const bool is_put : {false, true}) {
        World world(t, setup);

        world.Crash(Node(2));
        world.Crash(Node(3));
        const int op = world.Invoke(Node(1), is_put, "x", "a");
        world.Quiet(setup.give_up_ms + 2 * setup.retry_ms + kSlackMs);
        if (Succeeded(OperationOf(world, op)))
            t.Guards(Harm::Unsafe);
        ExpectReplyCode(&world, op, DYN_EUNAVAILABLE,
                        "a request without a quorum times out");
        world.Close();
    }
}

} // namespace
} // namespace judge
