// keys_public_test.cc: public tests of nodes that handle many keys, including
// keys that collide in a hash table.
#include "lab3-vclock/harm_fixture.h"
#include "simulator/ageing.h"
#include "simulator/colliding_keys.h"

namespace judge
{
namespace
{

// Returns a set whose only version was written through `node`.
VersionSet SetOfOneValue(node_id node, const std::string &value)
{
    return VersionSet("vclock").Put({}, node, /*time_ms=*/5, value);
}

// Sends a replica one request for each key, and returns the sets in its
// replies. The operation numbers need more than 32 bits.
std::vector<std::string>
AskForEachKey(Trial &t, SingleNode *node, message_kind kind,
              const std::vector<std::string> &keys,
              const std::function<std::string(size_t)> &set_of)
{
    constexpr node_id kPeer = 2;
    const std::string label = Quoted(message_label(kind));
    std::vector<OwnedMessage> requests;
    std::map<std::string, SentMessages> sent; // by key
    std::vector<std::string> sets;

    for (size_t i = 0; i < keys.size(); i++)
        requests.push_back(
            MessageOf(kind, (t.NextMoment() << 32) + 1, keys[i], set_of(i)));
    for (const auto &each : node->DeliverMany(
             kPeer, requests,
             "node 2 sends " + label + " for " + Count(keys.size(), "key")))
        sent[each.second.key].push_back(each);
    for (const OwnedMessage &request : requests) {
        const auto reply = FindReply(sent[request.key], kPeer, request);

        if (!reply)
            t.Fail("a replica replies to " + label +
                       ", and echoes the operation number and the key",
                   Format("no such reply for operation {} and key {}",
                          request.operation, Quoted(request.key)));
        sets.push_back(reply->versions);
    }
    return sets;
}

void ExpectReplicaKeepsKeysApart(Trial &t)
{
    const std::vector<std::string> keys = CollidingKeys(/*count=*/700);
    const std::string shared = SetOfOneValue(/*node=*/2, "shared").Bytes();
    SingleNode node(t, NodeOf(StoreOf("vclock", /*nodes=*/3, kN3R2W2),
                              /*self=*/1));

    AskForEachKey(t, &node, MESSAGE_MERGE, keys,
                  [&](size_t) { return shared; });
    AskForEachKey(t, &node, MESSAGE_MERGE, keys, [](size_t i) {
        return SetOfOneValue(/*node=*/3, ValueName(i)).Bytes();
    });
    const std::vector<std::string> sets = AskForEachKey(
        t, &node, MESSAGE_ASK_VERSIONS, keys, [](size_t) { return ""; });
    for (size_t i = 0; i < keys.size(); i++) {
        const std::multiset<std::string> values = {"shared", ValueName(i)};

        if (ValuesOf(sets[i]) == values)
            continue;
        t.Guards(Harm::Unsafe);
        t.Fail(Format("key {} has the values that were merged for it: {}",
                      Quoted(keys[i]), ShowValues(values)),
               "its set is " + ShowSet(sets[i]));
    }
    node.Close();
}

// Catches a cache or a store key that identifies a key by its hash or its first
// bytes.
GRADED_TEST(Replica, KeepsManyKeysApart,
            "A replica stores a separate set for each key, however many keys "
            "there are and however similar they are.")
{
    RunAged(t,
            "For each of hundreds of keys, the replica was sent one set that "
            "all keys share, and then a concurrent version with its own value.",
            [&] { ExpectReplicaKeepsKeysApart(t); });
}

void ExpectEveryKeyRepaired(Trial &t)
{
    const std::vector<std::string> keys = CollidingKeys(/*count=*/270);
    const Setup setup =
        StoreOf("vclock", /*nodes=*/2, /*n=*/2, /*r=*/2, /*w=*/1);
    const std::string set = SetOfOneValue(/*node=*/1, "a").Bytes();
    constexpr node_id kStale = 2;
    SingleNode node(t, NodeOf(setup, /*self=*/1));
    Peers peers(&node);

    AskForEachKey(t, &node, MESSAGE_MERGE, keys, [&](size_t) { return set; });
    peers.Hold();
    for (const std::string &key : keys)
        peers.Answer(node.Get(key));
    peers.Release();
    peers.Run(RepairMs(setup));
    for (const std::string &key : keys)
        t.Expect(ValuesOf(peers.sets[key][kStale]).contains("a"),
                 "read repair sends \"a\" to node 2 for each of the keys",
                 "node 2 was not sent the set of " + Quoted(key));
    node.Close();
}

// Catches a coordinator that skips a repair because it has just repaired
// another key with the same hash, or that has room for only 256 gets.
GRADED_TEST(ReadRepair, RepairsManyKeys,
            "Each get repairs its own key, even if many similar keys are read "
            "at once.")
{
    RunAged(t,
            "The node held \"a\" for hundreds of keys, and clients read them "
            "all at once. Node 2 replied to each get with an empty set.",
            [&] { ExpectEveryKeyRepaired(t); });
}

// Drops the initial messages of the requests for half of the keys, while the
// requests for the other half complete. The node replicates only some keys.
void ExpectStalledKeysUnaffected(Trial &t, bool is_put)
{
    const std::vector<std::string> keys = CollidingKeys(/*count=*/140);
    const std::string kind = is_put ? "put" : "get";
    Setup setup = StoreOf("vclock", /*nodes=*/3, /*n=*/2, /*r=*/2, /*w=*/2);
    // The stalled requests wait for at most twice this time, so the liveness
    // limit of coordinator.h is 3 * 2 * stall_ms + stall_ms.
    const uint64_t stall_ms = 4 * setup.retry_ms, limit_ms = 7 * stall_ms;

    setup.give_up_ms = 10 * limit_ms;
    SingleNode node(t, NodeOf(setup, /*self=*/1));
    Peers peers(&node);
    std::vector<request_id> requests(keys.size());
    const auto begin = [&](size_t i) {
        if (!is_put)
            for (const node_id peer : {2, 3})
                peers.sets[keys[i]][peer] =
                    SetOfOneValue(/*node=*/2, ValueName(i)).Bytes();
        const SentMessages sent =
            is_put ? node.Put(keys[i], ValueName(i)) : node.Get(keys[i]);

        requests[i] = node.LatestRequest();
        peers.Answer(sent);
    };
    const auto expect_success = [&](size_t i) {
        const std::string request = "the " + kind + " of " + Quoted(keys[i]);
        const ClientReply *reply = node.ReplyTo(requests[i]);

        t.Expect(reply != nullptr && reply->code == DYN_OK,
                 request + " is sent to its replicas until they reply, and "
                           "then succeeds",
                 reply ? CodeName(reply->code) : "it did not complete");
        t.Guards(Harm::Unsafe);
        t.Expect(is_put || (reply->count == 1 && reply->value == ValueName(i)),
                 request + " returns only " + Quoted(ValueName(i)),
                 Count(reply->count, "value") + ", starting with " +
                     Quoted(reply->value));
        t.Guards(Harm::None);
    };
    const auto complete_from = [&](size_t first, uint64_t ms) {
        size_t next = first;

        peers.Run(ms, [&] {
            while (next < keys.size() && node.ReplyTo(requests[next]))
                next += 2;
            return next >= keys.size();
        });
        for (size_t i = first; i < keys.size(); i += 2)
            expect_success(i);
    };

    for (size_t i = 0; i < keys.size(); i += 2) {
        peers.lost_keys.insert(keys[i]);
        begin(i);
    }
    for (size_t i = 1; i < keys.size(); i += 2)
        begin(i);
    complete_from(/*first=*/1, stall_ms);
    peers.Run(stall_ms);
    for (size_t i = 0; i < keys.size(); i += 2)
        if (const ClientReply *reply = node.ReplyTo(requests[i])) {
            t.Guards(reply->code == DYN_OK ? Harm::Unsafe : Harm::None);
            t.Fail("a " + kind + " waits for its own quorum, even if a " +
                       kind + " of another key has completed",
                   "the node replied to the " + kind + " of " +
                       Quoted(keys[i]) + ", whose messages were all lost");
        }
    peers.lost_keys.clear();
    complete_from(/*first=*/0, limit_ms);
    node.Close();
}

// Catches a node that tracks the progress of requests by key hash. One request
// can then cause another to succeed early or to stop retrying.
GRADED_TEST(Store, RetriesCollidingKeysSeparately,
            "A request is retried until it has its own quorum, however many "
            "requests for similar keys complete in the meantime.")
{
    for (const bool is_put : {true, false})
        RunAged(t,
                "The first messages for half of the keys were lost, while the "
                "requests for the other keys completed.",
                [&] { ExpectStalledKeysUnaffected(t, is_put); });
}

// Catches coordinators and forwarding nodes that find a request or a cached set
// by the hash of its key.
GRADED_WORLD(Store, KeepsCollidingKeysApart, /*cases=*/0, /*explored=*/0,
             "Requests for different keys never affect each other, even if "
             "they overlap and their keys are similar.")
{
    const std::vector<std::string> keys = CollidingKeys(/*count=*/40);
    const Setup setup =
        StoreOf("vclock", /*nodes=*/3, /*n=*/2, /*r=*/1, /*w=*/2);
    const std::string rule = "a get returns only what was put for its key";

    t.SetMonitored(false); // monitors are slow with this many keys
    World world(t, setup);
    for (const bool is_put : {true, false}) {
        std::vector<int> ops;

        for (size_t i = 0; i < keys.size(); i++)
            ops.push_back(world.Invoke(Node(1), is_put, keys[i], ValueName(i)));
        world.Quiet(2 * kSlackMs);
        for (size_t i = 0; i < keys.size(); i++) {
            ExpectReplyCode(&world, ops[i], DYN_OK,
                            "a node handles any number of requests at once");
            t.Guards(Harm::Unsafe);
            if (!is_put)
                ExpectFound(&world, ops[i], ValueName(i), rule);
            t.Guards(Harm::None);
        }
    }
    world.Close();
}

} // namespace
} // namespace judge
