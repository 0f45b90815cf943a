// quorum_public_test.cc: public tests of which replies count towards a quorum,
// for all quorum sizes and with many requests in progress.
#include "lab3-vclock/harm_fixture.h"
#include "simulator/power_failure.h"

#include <algorithm>

namespace judge
{
namespace
{

void ExpectOneReplicaSuffices(Trial &t, const std::string &rule)
{
    const Setup setup = StoreOf("vclock", /*nodes=*/3, kN1R1W1);
    World world(t, setup);
    StoreClient client{t, &world, rule, kRelaxedMs};
    int get = client.ExpectLatest(Node(1), "x", {});

    for (const uint32_t node : AllNodes(setup)) {
        const std::string value = Format("a{}", node);

        client.Put(node, "x", value, get);
        get = client.ExpectLatest(node, "x", {value});
    }
    world.Close();
}

// Catches an implementation that stores a key on the wrong nodes, or that
// counts a non-replica coordinator towards a quorum.
GRADED_WORLD(StorePlacement, FollowsPreferenceList, /*cases=*/4, /*explored=*/0,
             "A key is stored on the first N nodes of its preference list. "
             "No other node is needed, no matter which node the client "
             "contacts.")
{
    const std::string rule =
        "an operation needs only its coordinator and the key's replicas";
    const Setup setup = StoreOf("vclock", /*nodes=*/6, kN3R2W2);

    ExpectOneReplicaSuffices(t, rule);
    World world(t, setup);
    StoreClient client{t, &world, rule, kRelaxedMs};

    for (uint64_t i = 0; i < 4; i++) {
        const std::string key = Format("key{}", 1000 * i + t.Choose(1000));
        const std::vector<uint32_t> replicas = ReplicasOf(setup, key),
                                    others = OthersThan(setup, replicas);
        const uint32_t other = others[t.Choose(others.size())];

        for (const uint32_t node : others)
            CutFromAll(&world, node);
        int get = client.ExpectLatest(replicas[t.Choose(3)], key, {});
        client.Put(replicas[t.Choose(3)], key, Format("a{}", i), get);
        JoinTo(&world, other, replicas);
        get = client.ExpectLatest(other, key, {Format("a{}", i)});
        client.Put(other, key, Format("b{}", i), get);
        client.ExpectLatest(replicas[t.Choose(3)], key, {Format("b{}", i)});
        // The coordinator is not a replica and can now reach only one replica.
        CutFrom(&world, other, {replicas[0], replicas[1]});
        const int few = world.BeginGet(other, key);
        world.Quiet(6 * setup.retry_ms);
        ExpectWaiting(t, &world, few, "a get waits for R replicas");
        world.Quiet(setup.give_up_ms);
        JoinAll(&world);
    }
    world.Close();
}

// Starts an operation while the replicas are paused, and resumes them one at a
// time. The operation must complete as soon as it has a quorum.
int RunWithLateReplicas(Trial &t, World *world, const Setup &setup,
                        uint32_t entry, const std::function<int()> &invoke)
{
    constexpr uint64_t kTwoRoundTripsMs = 4;
    const std::string rule =
        Format("with N = {}, a get completes once R = {} replicas have "
               "replied, and a put once W = {} replicas have stored it",
               setup.n, setup.r, setup.w);
    // The first replica keeps running. It may be the entry node.
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");

    for (size_t i = 1; i < replicas.size(); i++)
        world->Pause(replicas[i]);
    const int op = invoke();
    const uint32_t needed = OperationOf(*world, op).is_put ? setup.w : setup.r;
    world->Quiet(entry == replicas[0] ? 0 : kTwoRoundTripsMs);
    for (uint32_t running = 1; running <= setup.n; running++) {
        if (running > 1)
            world->Resume(replicas[running - 1]);
        world->Quiet(kTwoRoundTripsMs);
        if (running < needed)
            ExpectWaiting(t, world, op, rule);
        else
            ExpectReplyCode(world, op, DYN_OK, rule);
    }
    world->Quiet(kTwoRoundTripsMs);
    return op;
}

// Gives every replica a different version. A get then collects and repairs
// them, and a put supersedes them.
void ExpectQuorumsRespected(Trial &t, Setup setup, bool through_replica)
{
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const uint32_t entry = through_replica || setup.n == setup.nodes
                               ? replicas[0]
                               : OthersThan(setup, replicas)[0];
    std::vector<std::string> values;
    std::vector<int> puts;

    setup.give_up_ms = setup.retry_ms + 20;
    World world(t, setup);
    for (const uint32_t node : replicas) {
        CutFromAll(&world, node);
        values.push_back(values.empty() ? "" : ValueName(values.size()));
        puts.push_back(world.BeginPut(node, "x", values.back()));
    }
    world.Quiet(setup.give_up_ms + 2 * setup.retry_ms + 1);
    for (const int put : puts) {
        if (setup.w > 1 && Succeeded(OperationOf(world, put)))
            t.Guards(Harm::Unsafe);
        ExpectReplyCode(&world, put, setup.w == 1 ? DYN_OK : DYN_EUNAVAILABLE,
                        "a put at an isolated replica succeeds if W = 1, and "
                        "times out otherwise");
    }
    JoinAll(&world);
    const int first = RunWithLateReplicas(
        t, &world, setup, entry, [&] { return world.BeginGet(entry, "x"); });
    for (uint32_t i = 0; i < setup.r; i++) {
        const Operation &get = OperationOf(world, first);

        if (std::ranges::count(get.values, values[i]) == 1)
            continue;
        t.Guards(Harm::Unsafe);
        world.Break("a get returns the versions of all replicas that replied",
                    Format("{} returned {}, but node {} had replied with {}",
                           DescribeOperation(get), Outcome(get),
                           IdOf(replicas[i]), Quoted(values[i])),
                    {first, puts[i]});
    }
    world.Quiet(RepairMs(setup));
    StoreClient client{t, &world,
                       "after read repair, every replica holds the "
                       "versions from all replies",
                       kGetMs};
    const int all = client.ExpectGet(replicas.back(), "x", values, {first});
    const int put = RunWithLateReplicas(t, &world, setup, entry, [&] {
        return world.PutAfter(entry, "x", "all", all);
    });
    client.rule = "a put reaches all N replicas, and supersedes the values "
                  "that it has read";
    client.ExpectGet(replicas.back(), "x", {"all"}, {put});
    world.Close();
}

GRADED_WORLD(Quorums, SupportsAllQuorumSizes, /*cases=*/1, /*explored=*/0,
             "For every N, R and W with up to five nodes, a get waits for "
             "exactly R replicas and a put for exactly W. Both eventually "
             "update all N replicas.")
{
    const uint64_t phase = t.Choose(2);

    for (uint32_t n = 1; n <= 5; n++)
        for (uint32_t r = 1; r <= n; r++)
            for (uint32_t w = 1; w <= n; w++)
                for (uint32_t role = 0; role < 2; role++)
                    // Larger clusters alternate between roles to save time.
                    if (n <= 2 || role == (r + w + phase) % 2)
                        ExpectQuorumsRespected(
                            t,
                            StoreOf("vclock", /*nodes=*/std::min(n + 1, 5u), n,
                                    r, w),
                            /*through_replica=*/role == 0);
}

enum class EarlierRequest { IsPending, HasTimedOut, WasLostInACrash };

// Delays the replies to a first request until a second request for the same key
// is in progress. The node's messages for the second request are lost, so that
// request must not succeed.
void ExpectEarlierRepliesIgnored(Trial &t, const std::string &program,
                                 bool through_replica, bool first_is_put,
                                 bool is_put, EarlierRequest earlier)
{
    constexpr uint32_t kDelayMs = 30;
    Setup setup = StoreOf(program, /*nodes=*/4, kN3R2W2);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const uint32_t entry =
        through_replica ? replicas[0] : OthersThan(setup, replicas)[0];
    const message_kind delayed = !first_is_put     ? MESSAGE_VERSIONS
                                 : through_replica ? MESSAGE_MERGED
                                                   : MESSAGE_FORWARDED;

    setup.latencies_us[delayed] = {kDelayMs * 1000};
    if (earlier == EarlierRequest::HasTimedOut)
        setup.give_up_ms = kDelayMs - 5;
    World world(t, setup);
    const int first = world.Invoke(entry, first_is_put, "x", "a");
    world.Quiet(kDelayMs - 4);
    if (earlier == EarlierRequest::WasLostInACrash) {
        world.Crash(entry);
        world.Restart(entry);
    }
    // A second put may find its coordinator, but its "forward" is lost.
    const bool forwards = is_put && delayed == MESSAGE_FORWARDED;
    int second = forwards ? world.BeginPut(entry, "x", "b") : -1;
    world.Quiet(/*ms=*/1);
    for (const uint32_t node : OthersThan(setup, {entry}))
        world.Cut(entry, node);
    if (!forwards)
        second = world.Invoke(entry, is_put, "x", "b");
    world.Quiet(/*ms=*/15);
    if (Succeeded(OperationOf(world, second)))
        t.Guards(Harm::Unsafe);
    ExpectPending(&world, second,
                  "replies to an earlier request do not count towards the "
                  "quorum of a later request",
                  first);
    world.Close();
}

// A reply that arrived before a get began may miss an acknowledged put, so the
// get must not inherit it from another get.
void ExpectCollectedRepliesIgnored(Trial &t, const std::string &program)
{
    const Setup setup = StoreOf(program, /*nodes=*/4, kN3R2W2);
    const Roles roles = RolesOf(setup, "x");
    SingleNode node(t, NodeOf(setup, roles.others[0]));
    Peers peers(&node);

    peers.silent = {roles.replicas[1], roles.replicas[2]};
    peers.Answer(node.Get("x"));
    node.Wait(setup.give_up_ms - 2);
    peers.silent = {roles.replicas[0], roles.replicas[2]};
    peers.Hold();
    peers.Answer(node.Get("x"));
    // Let the first get time out, because it may use the second get's replies.
    node.Wait(3 * setup.retry_ms);
    peers.Release();
    t.Guards(Harm::Unsafe);
    t.Expect(peers.replied != DYN_OK,
             "replies to an earlier get do not count towards the quorum of a "
             "later get",
             "the second get succeeded with one reply, and R = 2");
    t.Guards(Harm::None);
    node.Close();
}

void ExpectEarlierRepliesIgnored(Trial &t, const std::string &program)
{
    ExpectCollectedRepliesIgnored(t, program);
    for (const EarlierRequest earlier :
         {EarlierRequest::IsPending, EarlierRequest::HasTimedOut,
          EarlierRequest::WasLostInACrash})
        for (const bool through_replica : {true, false})
            for (const bool first_is_put : {false, true})
                for (const bool is_put : {false, true})
                    ExpectEarlierRepliesIgnored(t, program, through_replica,
                                                first_is_put, is_put, earlier);
}

GRADED_WORLD(Quorums, IgnoresRepliesToEarlierRequests, /*cases=*/1,
             /*explored=*/0,
             "A reply counts only for the request that caused it, even if "
             "that request has timed out or the node has restarted since.")
{
    ExpectEarlierRepliesIgnored(t, "vclock");
}

GRADED_WORLD(Store, SurvivesACrashAfterEachEffect, /*cases=*/1, /*explored=*/0,
             "No put is lost or duplicated, no matter after which effect a "
             "coordinator, a replica or a forwarding node crashes.")
{
    for (const NodeRole role :
         {NodeRole::PutCoordinator, NodeRole::Replica, NodeRole::ForwardingNode,
          NodeRole::ForwardedCoordinator, NodeRole::GetCoordinator})
        ExpectSurvivesCrashAfterEachEffect(
            t, StoreOf("vclock", /*nodes=*/4, kN3R2W2), role);
}

GRADED_WORLD(
    Store, KeepsEveryKeyWhenAllNodesCrash, /*cases=*/0, /*explored=*/0,
    "After all nodes have crashed, every key still has its last "
    "acknowledged value, whatever the size and number of keys and values.")
{
    ExpectEveryKeySurvivesPowerFailure(t, "vclock");
}

// Catches a table of operations that has a fixed size, and client keys that
// collide with the node's own records in its store.
GRADED_WORLD(Store, KeysAreIndependent, /*cases=*/1, /*explored=*/0,
             "A node can handle many requests at once. Every key has its own "
             "set, even if a node uses the same bytes as a key in its store.")
{
    constexpr size_t kRequests = 70, kMaxKeys = 12;
    const std::string rule = "a get returns only what was put for its key";
    const Setup setup =
        StoreOf("vclock", /*nodes=*/3, /*n=*/2, /*r=*/1, /*w=*/2);
    std::set<std::string> keys;
    World world(t, setup);

    for (const bool is_put : {true, false}) {
        std::vector<int> ops;

        for (size_t i = 0; i < kRequests; i++)
            ops.push_back(world.Invoke(
                Node(1), is_put, "client key " + ValueName(i), ValueName(i)));
        world.Quiet(2 * kSlackMs);
        for (size_t i = 0; i < kRequests; i++) {
            ExpectReplyCode(&world, ops[i], DYN_OK,
                            "a node handles any number of requests at once");
            t.Guards(Harm::Unsafe);
            if (!is_put)
                ExpectFound(&world, ops[i], ValueName(i), rule);
            t.Guards(Harm::None);
        }
    }
    // Collect the keys of the nodes' own records, with and without a prefix
    // byte.
    for (const uint32_t node : AllNodes(setup))
        for (const auto &[key, value] : world.Stored(node))
            if (!key.contains("client key"))
                for (const std::string &part : {key, key.substr(1)})
                    if (!part.empty() && part.size() <= KEY_SIZE_MAX &&
                        keys.size() < kMaxKeys)
                        keys.insert(part);
    StoreClient client{t, &world, rule, 2 * kSlackMs, kGetMs};
    for (const std::string &key : keys)
        client.Put(Node(1), key, "a", client.ExpectLatest(Node(2), key, {}));
    for (const uint32_t node : AllNodes(setup)) {
        world.Crash(node);
        world.Restart(node);
    }
    for (const std::string &key : keys)
        client.ExpectLatest(Node(1), key, {"a"});
    world.Close();
}

} // namespace
} // namespace judge
