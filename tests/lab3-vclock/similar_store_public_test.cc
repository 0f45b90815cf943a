// similar_store_public_test.cc: public tests of nodes with sets, puts, keys and
// peers that are easy to mistake for each other. They use the checks of the
// files that precede this one in unit_public.cc.
#include "lab3-vclock/harm_fixture.h"
#include "simulator/messages/version_set.h"

namespace judge
{
namespace
{

// ---- Similar sets ----

// Two sets of the same size. The second has a version that the first lacks.
struct SimilarSets {
    std::string description;
    VersionSet first, second;
};

// Returns a set with a single version, written by `node` with this counter.
VersionSet NthWrite(const std::string &program, node_id node, uint64_t counter)
{
    const Clock read = counter > 1 ? Clock{{node, {counter - 1, 5}}} : Clock{};

    return VersionSet(program).Put(read, node, /*time_ms=*/5, "a");
}

std::vector<SimilarSets> SimilarSetsOf(const std::string &program)
{
    constexpr node_id kLast = 170;
    VersionSet large(program);
    std::vector<SimilarSets> pairs = {
        {"concurrent sets with the same bytes in a different order",
         NthWrite(program, /*node=*/11, /*counter=*/12),
         NthWrite(program, /*node=*/12, /*counter=*/11)},
        {"two successive versions with the same value",
         NthWrite(program, /*node=*/11, /*counter=*/1),
         NthWrite(program, /*node=*/11, /*counter=*/2)},
        {"versions with the counters 1 and 2^32 + 1",
         NthWrite(program, /*node=*/11, /*counter=*/1),
         NthWrite(program, /*node=*/11, (uint64_t{1} << 32) + 1)}};

    // The versions that both sets share take more than 2^16 bytes.
    for (node_id node = 101; node <= kLast; node++)
        large.Put({}, node, /*time_ms=*/5,
                  std::string(node == 101 ? 1 << 16 : 1, 'v'));
    pairs.push_back(
        {"large sets that differ only in their last version", large,
         VersionSet(large).Put({{kLast, {1, 5}}}, kLast, /*time_ms=*/5, "w")});
    return pairs;
}

void ExpectReplicaMergesSimilarSets(Trial &t, const std::string &program)
{
    for (const auto &[description, first, second] : SimilarSetsOf(program)) {
        SingleNode node(t, NodeOf(StoreOf(program, /*nodes=*/3, kN3R2W2),
                                  /*self=*/1));
        const std::string older = first.Bytes();
        VersionSet merged = first;

        merged.Merge(second);
        for (const std::string &set : {older, second.Bytes(), older})
            AskMerge(t, &node, /*from=*/2, "x", set);
        ExpectSameSet(t, AskVersions(t, &node, /*from=*/2, "x"), merged.Bytes(),
                      "the set after merging " + description);
        node.Close();
    }
}

// Catches a replica that skips a merge or a write because the new set has the
// same size, prefix, values or checksum as the old one.
GRADED_TEST(Replica, MergesSimilarSets,
            "A replica stores every new version, even if the received set is "
            "almost identical to its own.")
{
    ExpectReplicaMergesSimilarSets(t, "vclock");
}

void ExpectGetMergesSimilarSets(Trial &t, const std::string &program)
{
    for (const SimilarSets &sets : SimilarSetsOf(program))
        ExpectGetReturnsMerge(t, program, "x", {sets.first, sets.second});
}

// Catches a get that skips a reply because it looks like an earlier reply.
GRADED_TEST(Get, MergesSimilarReplies,
            "A get merges every reply, even if the replies are almost "
            "identical.")
{
    ExpectGetMergesSimilarSets(t, "vclock");
}

// Runs a get at a coordinator that holds the first set, as does one other
// replica. The third replica holds the second set.
void ExpectSimilarSetRepaired(Trial &t, const SimilarSets &sets)
{
    constexpr node_id kSelf = 1, kStale = 2, kFresh = 3;
    const Setup setup =
        StoreOf("vclock", /*nodes=*/3, /*n=*/3, /*r=*/3, /*w=*/1);
    const std::string first = sets.first.Bytes(), second = sets.second.Bytes();
    const std::string rule =
        "read repair updates a stale replica if the replies are " +
        sets.description;
    const auto is_repaired = [&](const std::string &set) {
        return stores::MergeEncoded(set, second) == set;
    };
    SingleNode node(t, NodeOf(setup, kSelf));
    Peers peers(&node);

    AskMerge(t, &node, kStale, "x", first);
    peers.sets["x"] = {{kStale, first}, {kFresh, second}};
    peers.Hold();
    peers.Answer(node.Get("x"));
    peers.Release(kStale);
    peers.Release();
    peers.Run(RepairMs(setup));
    t.Expect(is_repaired(peers.sets["x"][kStale]), rule,
             "node 2 was not sent the version that only node 3 has");
    t.Expect(is_repaired(AskVersions(t, &node, kStale, "x")), rule,
             "the coordinator still lacks the version that only node 3 had");
    node.Close();
}

// Catches a coordinator that compares sets only by their values, a prefix or a
// checksum. The replicas then never converge.
GRADED_TEST(ReadRepair, DistinguishesSimilarSets,
            "Read repair updates every replica that lacks a version, even if "
            "its set is almost identical to the merged set.")
{
    for (const SimilarSets &sets : SimilarSetsOf("vclock"))
        ExpectSimilarSetRepaired(t, sets);
}

// Catches the same mistakes in the code that connects dvv.h to the coordinator.
GRADED_TEST(DottedStore, MergesSimilarSets,
            "Replicas and gets of dvv_program merge sets that are almost "
            "identical.")
{
    ExpectReplicaMergesSimilarSets(t, "dvv");
    ExpectGetMergesSimilarSets(t, "dvv");
}

// ---- Repeated values ----

// Catches a coordinator that acknowledges a put early, or drops it, because the
// key already has that value.
GRADED_WORLD(Put, ReplicatesARepeatedValue, /*cases=*/0, /*explored=*/0,
             "A put creates a new version and waits for W replicas, even if "
             "the key already has the same value.")
{
    const Setup setup = StoreOf("vclock", /*nodes=*/3, kN3R2W2);
    const std::string rule = "a put of the key's current value creates a new "
                             "version, like any other put";
    World world(t, setup);
    StoreClient client{t, &world, rule, kPutMs, kGetMs};

    client.Put(Node(1), "x", "a");
    const int first = client.ExpectLatest(Node(1), "x", {"a"});
    client.Put(Node(1), "x", "a", first);
    // This client has read only the first "a", so the second one survives.
    client.Put(Node(2), "x", "b", first);
    client.ExpectLatest(Node(3), "x", {"a", "b"});
    client.Put(Node(3), "x", "a");
    const int all = client.ExpectLatest(Node(2), "x", {"a", "a", "b"});
    client.Put(Node(1), "x", "a", all);
    const int last = client.ExpectLatest(Node(1), "x", {"a"});
    CutFromAll(&world, Node(1));
    const int put = world.PutAfter(Node(1), "x", "a", last);
    world.Quiet(kPutMs);
    ExpectWaiting(t, &world, put,
                  "a put of the key's current value waits for W replicas");
    world.Close();
}

// Forwards the same value twice. Replies to the "merge" messages of the first
// put must not count as acknowledgements of the second.
void ExpectRepeatedValueCoordinated(Trial &t)
{
    const Setup setup = StoreOf("vclock", /*nodes=*/4, kN3R2W2);
    const Roles roles = RolesOf(setup, "x");
    const node_id self = roles.replicas[0], sender = roles.others[0];
    const OwnedMessage second = ForwardOf(
        /*operation=*/2, "x", "a", ContextBytes("x", {{self, {1, 1000}}}));
    SingleNode node(t, NodeOf(setup, self));
    Peers peers(&node);
    const auto succeeded = [&] {
        const auto reply = FindReply(peers.history, sender, second);

        return reply && reply->code == DYN_OK;
    };

    peers.Hold();
    peers.Answer(node.Tell(sender, ForwardOf(/*operation=*/1, "x", "a")));
    peers.Release(roles.replicas[1]);
    const SentMessages late = std::exchange(peers.held, {});
    peers.Hold();
    peers.Answer(node.Tell(sender, second));
    peers.Replay(late);
    t.Guards(Harm::Unsafe);
    t.Expect(!succeeded(),
             "a forwarded put of the key's current value waits for W replicas",
             "the second put succeeded, although the other replicas had "
             "acknowledged only the first");
    t.Guards(Harm::None);
    peers.Release(roles.replicas[1]);
    peers.Run(RecoveryMs(setup, /*outage_ms=*/0), succeeded);
    t.Expect(succeeded(),
             "a forwarded put of the key's current value is replicated, and "
             "succeeds once W replicas have stored it",
             "the second put did not succeed");
    node.Close();
}

// Puts the same value through a forwarding node, first to several keys at once,
// and then repeatedly to one key, with a get before each put.
void ExpectRepeatedValueForwarded(Trial &t)
{
    const Setup setup = StoreOf("vclock", /*nodes=*/2, kN1R1W1);
    const std::string rule = "every forwarded put creates a new version, even "
                             "if an earlier put had the same value";
    const uint32_t replica = ReplicasOf(setup, "x")[0],
                   other = OthersThan(setup, {replica})[0];
    std::vector<std::string> keys = {"x"};
    std::vector<int> puts;
    World world(t, setup);
    StoreClient client{t, &world, rule, kRelaxedMs, kGetMs};

    for (uint64_t i = 0; keys.size() < 3; i++)
        if (const std::string key = Format("x{}", i);
            ReplicasOf(setup, key)[0] == replica)
            keys.push_back(key);
    for (const std::string &key : keys)
        puts.push_back(world.BeginPut(other, key, "a"));
    world.Quiet(kRelaxedMs);
    for (size_t i = 0; i < keys.size(); i++) {
        ExpectReplyCode(&world, puts[i], DYN_OK, rule);
        client.ExpectLatest(other, keys[i], {"a"}, {puts[i]});
    }
    int get = client.ExpectLatest(other, "x", {"a"});
    for (uint64_t versions = 2; versions <= 3; versions++) {
        const int put = client.Put(other, "x", "a", get);

        get = client.ExpectLatest(other, "x", {"a"});
        const Clock clock = ClockInContext(world.ContextOf(get));
        t.Guards(Harm::Unsafe);
        if (CounterOf(clock, IdOf(replica)) < versions)
            world.Break(rule,
                        Format("after {}, the key's clock is {}",
                               Count(versions, "put"), Show(clock)),
                        {put, get});
        t.Guards(Harm::None);
    }
    world.Close();
}

// Catches nodes that recognize a duplicate, or a reply, by its value instead of
// its operation number.
GRADED_TEST(Forward, AppliesARepeatedValue,
            "Forwarded puts with different operation numbers are different "
            "puts, even if they have the same value.")
{
    ExpectRepeatedValueCoordinated(t);
    ExpectRepeatedValueForwarded(t);
}

// Repeats a put that is still in progress, after a get has read its version.
void ExpectIdenticalPutsKept(Trial &t, bool through_replica)
{
    const Setup setup = StoreOf("dvv", /*nodes=*/5, /*n=*/3, /*r=*/2, /*w=*/3);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x"),
                                others = OthersThan(setup, replicas);
    const uint32_t entry = through_replica ? replicas[0] : others[0];
    const std::string rule = "a put supersedes only the versions that it has "
                             "read, even if another version has the same value";
    World world(t, setup);
    StoreClient client{t, &world, rule, kRelaxedMs, kGetMs};

    world.Pause(replicas[2]);
    const int first = world.BeginPut(entry, "x", "a");
    world.Quiet(kSlackMs);
    const int get = client.ExpectGet(others[1], "x", {"a"}, {first});
    const int second = world.BeginPut(entry, "x", "a");
    world.Quiet(kSlackMs);
    world.Resume(replicas[2]);
    world.Quiet(RecoveryMs(setup, /*outage_ms=*/2 * kSlackMs + kGetMs));
    for (const int put : {first, second})
        ExpectReplyCode(&world, put, DYN_OK,
                        "a put succeeds once W replicas are reachable");
    client.Put(others[1], "x", "b", get);
    client.ExpectLatest(others[1], "x", {"a", "b"}, {get, second});
    world.Close();
}

// Catches a node that mistakes a put for a client's retry of an identical put.
GRADED_WORLD(DottedStore, KeepsIdenticalPuts, /*cases=*/0, /*explored=*/0,
             "Two puts create two versions, even if they overlap and have the "
             "same key, value and context.")
{
    for (const bool through_replica : {true, false})
        ExpectIdenticalPutsKept(t, through_replica);
}

// ---- Similar node IDs ----

// Catches a table or a bit mask of replicas that is indexed by node ID.
GRADED_TEST(Quorums, DistinguishesSimilarNodeIds,
            "Every replica counts once towards a quorum, whatever its ID is.")
{
    NodeSetup setup = NodeOf(
        StoreOf("vclock", /*nodes=*/4, /*n=*/4, /*r=*/4, /*w=*/4), /*self=*/1);

    setup.members.assign(std::begin(kCollidingIds), std::end(kCollidingIds));
    SingleNode node(t, setup);
    for (const bool is_put : {false, true}) {
        Peers peers(&node);

        peers.Hold();
        peers.Answer(is_put ? node.Put("x", "a") : node.Get("x"));
        for (size_t replied = 1; replied < setup.n; replied++) {
            t.Guards(peers.replied == DYN_OK ? Harm::Unsafe : Harm::None);
            t.Expect(!peers.replied, "a request waits for all 4 replicas",
                     "the node replied after " + Count(replied, "replica"));
            t.Guards(Harm::None);
            peers.Release(setup.members[replied]);
        }
        t.Expect(peers.replied == DYN_OK,
                 "a request succeeds once all 4 replicas have replied",
                 peers.replied ? CodeName(*peers.replied) : "no reply");
    }
    node.Close();
}

} // namespace
} // namespace judge
