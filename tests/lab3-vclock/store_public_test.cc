// store_public_test.cc: public tests of vclock_program.
#include "judge/api/contract_checks.h"
#include "judge/support/bytes.h"
#include "lab3-vclock/deadline_fixture.h"
#include "lab3-vclock/harm_fixture.h"

namespace judge
{
namespace
{

// ---- Part C ----

GRADED_WORLD(Store, GetReturnsLatestPut, /*cases=*/2, /*explored=*/0,
             "A get through any node returns the value of the last put. Keys "
             "are 1 to 256 arbitrary bytes. An empty value counts as a "
             "value, and a key that was never written has no values.")
{
    Setup setup = StoreOf("vclock", /*nodes=*/4, kN3R2W2);
    World world(t, setup);
    const std::string rule = "if operations do not overlap and there are no "
                             "faults, a get returns the value of the last put";
    StoreClient client{t, &world, rule, kPutMs, kGetMs};
    const std::string long_value(100000, 'v');
    int get = client.ExpectLatest(Node(1), "x", {});

    for (const std::string &value : {std::string("a"), std::string(),
                                     std::string("\0\xff", 2), long_value}) {
        client.Put(DrawNode(t, setup), "x", value, get);
        for (const uint32_t node : AllNodes(setup))
            get = client.ExpectLatest(node, "x", {value});
    }
    client.ExpectLatest(Node(1), "y", {});
    world.Close();
    // Write each unusual key through every node, including the node that is not
    // a replica.
    const std::string zero("\0", 1), longest(KEY_SIZE_MAX, 'k');
    World second_world(t, setup);
    StoreClient second_client{t, &second_world, rule, kPutMs, kGetMs};
    for (const std::string &key :
         {zero, "x" + zero, longest, longest.substr(1) + "l"}) {
        get = kWithoutContext;
        for (const uint32_t node : AllNodes(setup)) {
            const std::string value = ValueName(node);

            second_client.Put(node, key, value, get);
            get = second_client.ExpectLatest(NodeAfter(setup, node), key,
                                             {value});
        }
    }
    second_world.Close();
}

// This is the paper's example from section 4.4, in which two clients update the
// same version through different nodes.
GRADED_WORLD(Store, KeepsConcurrentVersionsUntilReconciled, /*cases=*/1,
             /*explored=*/0,
             "A get returns all concurrent versions with a single context, "
             "and a put with that context supersedes them.")
{
    Setup setup = StoreOf("vclock", /*nodes=*/3, kN3R2W2);
    World world(t, setup);
    const std::string rule =
        "concurrent versions are kept as siblings until a put that has read "
        "them supersedes them";
    StoreClient client{t, &world, rule, kPutMs, kGetMs};

    const int empty = client.ExpectLatest(Node(1), "x", {});
    client.Put(Node(1), "x", "old", empty);
    const int first = client.ExpectLatest(Node(2), "x", {"old"});
    const int second = client.ExpectLatest(Node(3), "x", {"old"});
    client.Put(Node(2), "x", "b", first);
    client.Put(Node(3), "x", "c", second);
    int both = kWithoutContext;
    for (const uint32_t node : AllNodes(setup))
        both = client.ExpectLatest(node, "x", {"b", "c"});
    client.Put(Node(1), "x", "all", both);
    for (const uint32_t node : AllNodes(setup))
        client.ExpectLatest(node, "x", {"all"});
    // Writing the same value again still creates a new version.
    const int last = client.ExpectLatest(Node(3), "x", {"all"});
    client.Put(Node(1), "x", "all", last);
    client.Put(Node(2), "x", "d", last);
    client.ExpectLatest(Node(3), "x", {"all", "d"});
    world.Close();
}

// Catches an implementation that reuses a counter and therefore loses the later
// of two puts. Losing the earlier put is allowed, because the paper's clocks
// use a single entry for both puts. Part E fixes that flaw, and an
// implementation that already keeps both puts also passes this test.
GRADED_WORLD(Store, KeepsLaterPutWhenContextIsReused, /*cases=*/1,
             /*explored=*/0,
             "After two puts with the same context through the same "
             "coordinator, a get returns the value of the later put. It does "
             "not return any value that either put superseded.")
{
    Setup setup = StoreOf("vclock", /*nodes=*/3, kN3R2W2);
    World world(t, setup);
    const std::string rule = "a new version's clock is the put's context, "
                             "updated with the coordinator's next counter";
    StoreClient client{t, &world, rule, kPutMs, kGetMs};

    client.Put(Node(1), "x", "old");
    const int get = client.ExpectLatest(Node(2), "x", {"old"});
    client.Put(Node(1), "x", "earlier", get);
    client.Put(Node(1), "x", "later", get);
    const int found = world.BeginGet(Node(3), "x");
    Await(&world, found, kGetMs);
    const std::vector<std::string> values = OperationOf(world, found).values;
    const bool both = std::ranges::contains(values, "earlier");
    client.ExpectLatest(Node(3), "x",
                        both ? std::vector<std::string>{"earlier", "later"}
                             : std::vector<std::string>{"later"});
    world.Close();
}

GRADED_WORLD(Store, NoLostWritesUnderReordering, /*cases=*/16, /*explored=*/120,
             "No acknowledged put is lost, regardless of the order in which "
             "messages arrive.")
{
    Setup setup = StoreOf("vclock", /*nodes=*/3, kN3R2W2);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");

    setup.order = Order::Chosen;
    World world(t, setup);
    // Two clients read the key, and then write it through different replicas.
    const auto put_via = [](uint32_t replica, const std::string &value) {
        return PutVia(replica, "x", value)
            .WithContext()
            .OnlyAfterARead()
            .WithoutFailover();
    };
    world.Client({GetVia(Node(1), "x"), put_via(replicas[0], "a")});
    world.Client({GetVia(Node(2), "x"), put_via(replicas[1], "b")});
    world.Client({GetVia(Node(3), "x"), GetVia(Node(3), "x")});
    world.Run();
    world.Expect(NothingIsLost(world.Operations(), {}));
    world.Close();
}

// Isolates the client's node `after_ms` into a request, for `outage_ms`.
void ExpectRecovers(Trial &t, bool is_put, bool through_replica,
                    uint64_t after_ms, uint64_t outage_ms)
{
    const Setup setup = StoreOf("vclock", /*nodes=*/4, kN3R2W2);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const uint32_t entry =
        through_replica ? replicas[0] : OthersThan(setup, replicas)[0];
    World world(t, setup);

    // Retries must not depend on any particular replica.
    world.Crash(replicas[t.Between(1, 2)]);
    if (after_ms == 0)
        CutFromAll(&world, entry);
    const int op = world.Invoke(entry, is_put, "x", "a");
    if (after_ms > 0) {
        world.Quiet(after_ms);
        CutFromAll(&world, entry);
    }
    world.Quiet(outage_ms);
    JoinAll(&world);
    // In short runs, check that other requests do not postpone the retries.
    const uint64_t step_ms = setup.retry_ms / 2;
    for (uint64_t ms = 0; ms < RecoveryMs(setup, after_ms + outage_ms);
         ms += step_ms) {
        if (outage_ms < setup.retry_ms)
            world.BeginGet(entry, "y");
        world.Quiet(step_ms);
    }
    ExpectReplyCode(&world, op, DYN_OK,
                    "a request succeeds soon after the network heals, because "
                    "lost messages are retransmitted");
    world.Close();
}

GRADED_WORLD(Store, RetransmitsLostMessages, /*cases=*/2, /*explored=*/0,
             "If messages are lost for T ms, a request still succeeds within 3 "
             "* T + 4 * retry_ms.")
{
    for (const uint64_t outage_ms : {20, 320}) {
        for (const bool is_put : {true, false})
            for (const bool through_replica : {true, false})
                ExpectRecovers(t, is_put, through_replica, /*after_ms=*/0,
                               outage_ms);
        // Lose the "forward", and then the "forwarded".
        for (const uint64_t after_ms : {1, 3})
            ExpectRecovers(t, /*is_put=*/true, /*through_replica=*/false,
                           after_ms, outage_ms);
    }
}

// Keeps a request one reply short of its quorum until it times out, while the
// other replies arrive one by one and are duplicated. The monitors check that
// these replies do not postpone the timeout.
void ExpectScheduleKept(Trial &t, bool is_put, bool through_replica)
{
    Setup setup = StoreOf("vclock", /*nodes=*/5, /*n=*/4, /*r=*/4, /*w=*/4);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const uint32_t entry =
        through_replica ? replicas[0] : OthersThan(setup, replicas)[0];

    setup.retry_ms = 40;
    setup.give_up_ms = 300;
    setup.faults.copy = 1000; // duplicate every message
    setup.faults.late_ms = 250;
    World world(t, setup);
    CutFromAll(&world, replicas[3]);
    world.Slow(replicas[1], /*factor=*/15);
    world.Slow(replicas[2], /*factor=*/70);
    const int op = world.Invoke(entry, is_put, "x", "a");
    world.Quiet(setup.give_up_ms - kSlackMs);
    ExpectWaiting(t, &world, op, "a request waits for its whole quorum");
    world.Quiet(4 * setup.retry_ms);
    ExpectReplyCode(&world, op, DYN_EUNAVAILABLE,
                    "a request that cannot reach a quorum times out");
    world.Close();
}

GRADED_WORLD(
    Store, TimesOutWithoutAQuorum, /*cases=*/1, /*explored=*/0,
    "A request fails with DYN_EUNAVAILABLE if too few replicas have replied "
    "after give_up_ms. Until then, a reply still counts, and the timers of "
    "one request never affect another.")
{
    Setup setup = StoreOf("vclock", /*nodes=*/4, kN3R2W2);
    World world(t, setup);
    const std::string rule = "a request that cannot reach a quorum fails with "
                             "DYN_EUNAVAILABLE after give_up_ms, and no sooner";

    for (const uint32_t node : AllNodes(setup))
        CutFromAll(&world, node);
    for (const bool is_put : {true, false})
        for (const uint32_t node : AllNodes(setup)) {
            const int op = world.Invoke(node, is_put, "x", "a");

            world.Quiet(setup.give_up_ms - kSlackMs);
            ExpectPending(&world, op, rule);
            world.Quiet(2 * setup.retry_ms + 2 * kSlackMs);
            ExpectReplyCode(&world, op, DYN_EUNAVAILABLE, rule);
        }
    world.Close();
    for (const bool is_put : {true, false})
        for (const bool through_replica : {true, false})
            ExpectScheduleKept(t, is_put, through_replica);
    ExpectDeadlinesKept(t);
}

GRADED_WORLD(StoreQuorums, WaitsForReadAndWriteQuorums, /*cases=*/1,
             /*explored=*/0,
             "For any R and W, a get completes once R replicas have replied, "
             "and a put once W replicas have stored it, even if every "
             "message is duplicated.")
{
    const std::string rule = "a get waits for R replicas and a put waits for "
                             "W, including the coordinator";

    // Start with the largest quorum, because too small a quorum is the more
    // harmful mistake.
    for (uint32_t size = 3; size >= 1; size--)
        for (const bool is_put : {true, false}) {
            Setup setup =
                StoreOf("vclock", /*nodes=*/3, /*n=*/3, /*r=*/is_put ? 1 : size,
                        /*w=*/is_put ? size : 1);
            setup.faults.copy = 1000; // duplicate every message
            setup.faults.late_ms = 1;
            World world(t, setup);
            const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");

            // Try first with one replica too few, and then with exactly enough
            // replicas.
            for (uint32_t up = size - 1; up <= size; up++) {
                if (up == 0)
                    continue;
                for (uint32_t i = up; i < 3; i++)
                    CutFromAll(&world, replicas[i]);
                const int op =
                    world.Invoke(replicas[0], is_put, "x", std::to_string(up));
                world.Quiet(kPutMs);
                if (up < size)
                    ExpectWaiting(t, &world, op, rule);
                else
                    ExpectReplyCode(&world, op, DYN_OK, rule);
                JoinAll(&world);
                world.Quiet(setup.give_up_ms + kSlackMs);
            }
            world.Close();
        }
    // A put must reach all N replicas, even though the coordinator waits for
    // only W.
    for (uint32_t w = 1; w <= 2; w++) {
        const std::string all =
            "a put is sent to all N replicas, regardless of W";
        const Setup setup = StoreOf("vclock", /*nodes=*/3, /*n=*/3, /*r=*/1, w);
        World world(t, setup);
        StoreClient client{t, &world, all, kPutMs, kGetMs};

        client.Put(Node(1), "x", "a");
        for (const uint32_t node : AllNodes(setup))
            CutFromAll(&world, node);
        for (const uint32_t node : AllNodes(setup))
            client.ExpectGet(node, "x", {"a"});
        world.Close();
    }
}

// Runs a get that completes without one replica, and then `count` gets of other
// keys. Returns whether the node repairs that replica when it finally replies.
bool OutlastsOtherGets(Trial &t, int count)
{
    const Setup setup = StoreOf("vclock", /*nodes=*/4, kN3R2W2);
    const Roles roles = RolesOf(setup, "x");
    const std::string set =
        VersionSet("vclock").Put({}, /*node=*/3, /*time_ms=*/5, "a").Bytes();
    SingleNode node(t, NodeOf(setup, roles.others[0]));
    Peers peers(&node);

    peers.sets["x"] = {{roles.replicas[0], set}, {roles.replicas[1], set}};
    peers.Hold([&](node_id to, const OwnedMessage &request) {
        return to == roles.replicas[2] && request.key == "x";
    });
    peers.Answer(node.Get("x"));
    peers.lost_keys = {"x"}; // so that the node cannot read the set again
    node.Wait(100 * setup.give_up_ms);
    for (int i = 0; i < count; i++) {
        const std::string key = Format("key{}", i);

        for (const node_id peer : roles.replicas)
            peers.sets[key][peer] = set;
        peers.Answer(node.Get(key));
    }
    peers.history.clear();
    peers.Release();
    node.Close();
    return !Carrying(peers.history, MESSAGE_MERGE, "a").empty();
}

// Checks that a coordinator eventually frees the state of a completed get.
// Otherwise, its memory would grow for as long as a replica is down.
void ExpectGetStateFreed(Trial &t)
{
    // A node may keep recent sets in a cache of bounded size.
    if (!OutlastsOtherGets(t, 0) || !OutlastsOtherGets(t, 1100))
        return;
    // Repeat the short run, for the failure report.
    t.Expect(!OutlastsOtherGets(t, 0),
             "a node frees the state of a get even if a replica never replies",
             "the node still had the get's set after 100 * give_up_ms");
}

// Read repair delivers the puts that a replica missed while it was unreachable.
GRADED_WORLD(ReadRepair, UpdatesStaleReplicas, /*cases=*/2, /*explored=*/0,
             "After a get, missing versions are sent to every stale replica, "
             "including the coordinator and replicas that reply late. The "
             "coordinator eventually frees the get's state.")
{
    ExpectGetStateFreed(t);
    const Setup setup =
        StoreOf("vclock", /*nodes=*/4, /*n=*/3, /*r=*/1, /*w=*/1);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const uint32_t away = replicas[t.Choose(3)],
                   writer = away == replicas[0] ? replicas[1] : replicas[0];
    const std::string rule = "a get repairs every stale replica that replies";

    for (const uint32_t reader : AllNodes(setup)) {
        World world(t, setup);
        StoreClient client{t, &world, rule, kPutMs, kGetMs};

        CutFromAll(&world, away);
        const int put = client.Put(writer, "x", "a");
        // Restart the writer so that it stops retrying the put. Only read
        // repair can then update the stale replica.
        world.Crash(writer);
        world.Restart(writer);
        JoinAll(&world);
        // All replicas reply to this get, so the order of their replies must
        // not matter.
        const int get = world.BeginGet(reader, "x");
        world.Quiet(RepairMs(setup));
        ExpectReplyCode(&world, get, DYN_OK, rule);
        for (const uint32_t node : replicas)
            CutFromAll(&world, node);
        for (const uint32_t node : replicas)
            client.ExpectGet(node, "x", {"a"}, {put, get});
        world.Close();
    }
}

GRADED_WORLD(Context, RejectsCorruptContext, /*cases=*/1, /*explored=*/0,
             "Every node rejects a put with DYN_ECORRUPT, and stores "
             "nothing, if the context has been modified or truncated or "
             "belongs to another key.")
{
    Setup setup = StoreOf("vclock", /*nodes=*/4, kN3R2W2);
    World world(t, setup);
    const std::string rule = "a put with a corrupt context is rejected";
    StoreClient client{t, &world, rule, kRelaxedMs, kGetMs};
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const uint32_t other = OthersThan(setup, replicas)[0];

    client.Put(Node(1), "x", "a");
    client.Put(Node(1), "y", "b");
    const std::string good =
        world.ContextOf(client.ExpectGet(Node(1), "x", {"a"}));
    const std::string of_y =
        world.ContextOf(client.ExpectGet(Node(1), "y", {"b"}));
    std::vector<std::pair<std::string, std::string>> bad = {
        {of_y, "belongs to key \"y\""},
        {good + "x", "has a trailing byte"},
        {good + good, "is a valid context repeated twice"},
        {"x", "is the single byte \"x\""},
        {std::string(16, '\0'), "is 16 zero bytes"},
        {std::string(20, '\0'), "is 20 zero bytes"}};
    if (good.size() > 1000)
        world.Break(
            "the context of a single version is at most 1000 bytes long",
            Format("the context has {} bytes", good.size()));
    for (size_t i = 0; i < good.size(); i++) {
        std::string changed = good;

        changed[i] = static_cast<char>(changed[i] ^ 1);
        bad.emplace_back(changed, Format("has a flipped bit in byte {}", i));
        if (i > 0)
            bad.emplace_back(good.substr(0, i),
                             Format("is truncated to {} bytes", i));
    }
    for (const uint32_t node : {replicas[0], other})
        for (const auto &[context, damage] : bad) {
            const int op = world.PutWith(node, "x", "c", context);

            world.Quiet(2 * kSlackMs);
            ExpectReplyCode(
                &world, op, DYN_ECORRUPT, rule,
                Format("The put's context {}. The valid context is {}", damage,
                       ShowContext("x", good)));
        }
    client.ExpectGet(Node(2), "x", {"a"});
    world.Close();
}

// Different implementations must interoperate in one cluster, so they must
// agree on the context format.
GRADED_WORLD(Context, MatchesWireFormat, /*cases=*/3, /*explored=*/0,
             "A context consists of the merged clock, as encoded by "
             "vclock_encode, followed by an MD5 checksum of the key and the "
             "clock.")
{
    Setup setup = StoreOf("vclock", /*nodes=*/3, /*n=*/3, /*r=*/3, /*w=*/3);
    World world(t, setup);
    const std::string rule =
        "contexts have the format specified in coordinator.h";
    Clock clock;
    StoreClient client{t, &world, rule, kGetMs};

    for (uint32_t i = 0; i < 3; i++) {
        const uint32_t node = DrawNode(t, setup);
        const std::string context = ContextBytes("x", clock);
        const int op = world.PutWith(node, "x", ValueName(i), context);

        world.Quiet(kPutMs);
        ExpectReplyCode(&world, op, DYN_OK, rule,
                        "The put used this context, built by the test: " +
                            ShowContext("x", context));
        clock[IdOf(node)].counter++;
        const int get = client.ExpectGet(Node(1), "x", {ValueName(i)});
        const std::string seen = world.ContextOf(get);
        // The coordinator chooses the timestamps, so copy them from the
        // returned context.
        for (auto &[of, stamp] : clock)
            if (seen.size() == ContextBytes("x", clock).size()) {
                size_t at = 4;
                for (const auto &[before, unused] : clock)
                    at += before < of ? 20 : 0;
                stamp.time_ms = FromBigEndian(seen.substr(at + 12, 8));
            }
        if (seen != ContextBytes("x", clock))
            world.Break(rule,
                        Format("the context is {}; expected {}",
                               ShowContext("x", seen),
                               ShowContext("x", ContextBytes("x", clock))),
                        {get});
    }
    world.Close();
}

GRADED_WORLD(Forward, RoutesPutsToALiveReplica, /*cases=*/4, /*explored=*/0,
             "A node that is not a replica of the key forwards a put to any "
             "live replica, which then coordinates the put.")
{
    Setup setup = StoreOf("vclock", /*nodes=*/5, kN3R2W2);
    World world(t, setup);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const uint32_t other = OthersThan(setup, replicas)[t.Choose(2)],
                   down = replicas[t.Choose(3)];
    const std::string rule = "requests through any node succeed as long as "
                             "max(R, W) replicas are reachable";
    StoreClient client{t, &world, rule, kRelaxedMs};

    client.Put(other, "x", "a");
    world.Crash(down);
    const int get = client.ExpectLatest(other, "x", {"a"});
    client.Within(2 * setup.retry_ms + 2 * kSlackMs).Put(other, "x", "b", get);
    client.ExpectLatest(other, "x", {"b"});
    world.Restart(down);
    world.Close();
}

} // namespace
} // namespace judge
