// register_keys_public_test.cc: tests the register (part B) with more keys than
// a small cache can hold, some of which collide in any small hash table.
#include "consistency/linearizable.h"
#include "judge/api/placement_model.h"
#include "lab2-quorum/script_fixture.h"
#include "simulator/colliding_keys.h"

namespace judge
{
namespace
{

// ---- Part B ----

constexpr size_t kManyKeys = 300;

using Copies = std::vector<std::pair<std::string, Copy>>;

// Sends a replica a "store" for each key.
void StoreAll(Trial &t, SingleNode *node, node_id from, const Copies &copies)
{
    std::vector<OwnedMessage> stores;

    for (const auto &[key, copy] : copies)
        stores.push_back(
            {MESSAGE_STORE, t.NextMoment(), key, copy.stamp, copy.value});
    (void)node->DeliverMany(from, stores,
                            NodeName(from) + " sends \"store\" for " +
                                Count(copies.size(), "key"));
}

// Queries every key of a replica, and checks the replies.
void ExpectHoldsAll(Trial &t, SingleNode *node, node_id from,
                    const Copies &copies)
{
    for (const message_kind kind : {MESSAGE_READ, MESSAGE_ASK_VERSION}) {
        std::vector<OwnedMessage> queries;
        std::map<std::string, OwnedMessage> replies;

        for (const auto &[key, copy] : copies)
            queries.push_back({kind, t.NextMoment(), key});
        for (const auto &[to, message] : node->DeliverMany(
                 from, queries,
                 Format("{} sends {} for each key", NodeName(from),
                        Quoted(message_label(kind)))))
            if (message.kind == ReplyKindOf(kind))
                replies[message.key] = message;
        for (const auto &[key, copy] : copies) {
            if (!replies.contains(key))
                t.Fail("a replica replies to a request immediately",
                       "the node sent no reply for the key " + Quoted(key));
            ExpectReports(t, replies[key], copy);
        }
    }
}

// Catches a replica that stores or caches a version under the hash of its key,
// or that forgets a key's version when it evicts the key from a cache.
GRADED_TEST(Replica, KeepsManyKeysApart,
            "A replica keeps the highest version of each of many keys, "
            "whatever the versions of the other keys.")
{
    const Setup setup = RegisterOf(/*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2);
    SingleNode node(t, NodeOf(setup, /*self=*/1));
    Copies newest, outdated;

    // Each key has a lower version than the keys before it.
    for (const std::string &key : CollidingKeys(kManyKeys)) {
        const uint64_t counter = 2 * (kManyKeys - newest.size());

        newest.push_back({key, {{counter, 2}, ValueName(newest.size())}});
        outdated.push_back({key, {{counter - 1, 3}, "outdated"}});
    }
    StoreAll(t, &node, /*from=*/2, newest);
    StoreAll(t, &node, /*from=*/3, outdated);
    ExpectHoldsAll(t, &node, /*from=*/3, newest);
    Restart(&node);
    StoreAll(t, &node, /*from=*/3, outdated);
    ExpectHoldsAll(t, &node, /*from=*/3, newest);
    node.Close();
}

// Runs an operation on node 1 of three replicas, while only node 2 is
// reachable. Checks that node 2 then holds `value`.
void ExpectStoredOnPeer(Trial &t, ScriptedOperation *op, const Setup &setup,
                        bool is_put, const std::string &key,
                        const std::string &value)
{
    constexpr node_id kPeer = 2;

    t.Concerns(key);
    op->Begin(is_put, value, key);
    op->ReachOnly({kPeer});
    op->Run(BudgetMs(setup));
    op->ExpectResult(t, DYN_OK,
                     "an operation completes if it can reach max(R, W) "
                     "replicas");
    if (!is_put)
        op->ExpectLatest(t, value, "The node holds that value itself");
    t.Guards(Harm::Unsafe);
    t.Expect(op->CopyOf(kPeer, key).value == value,
             is_put ? "a put succeeds only after W distinct replicas have "
                      "acknowledged its version"
                    : "a get returns a value only after N - R + 1 replicas are "
                      "known to hold it, so that no later get can miss it",
             "the operation succeeded, although no other replica held " +
                 Quoted(value) + " for the key " + Quoted(key) +
                 ". The node had served many other keys before");
    t.Guards(Harm::None);
}

// Catches a coordinator that skips the second phase because of cached state
// that belongs to another key.
GRADED_TEST(Register, GetWritesBackEachOfManyKeys,
            "A get writes its result back, whatever versions of other keys are "
            "already stored on a quorum.")
{
    const Setup setup = RegisterOf(/*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2);
    SingleNode node(t, NodeOf(setup, /*self=*/1));
    ScriptedOperation op(&node);
    Copies unfinished;

    // Node 3 has crashed during a put of each key, which reached only node 1.
    // All of these puts have the same version, which is lower than any other.
    for (const std::string &key : CollidingKeys(kManyKeys))
        unfinished.push_back({key, {{1, 3}, ValueName(unfinished.size())}});
    StoreAll(t, &node, /*from=*/3, unfinished);
    // After two puts, these keys have higher versions than the unfinished puts,
    // even if the node keeps a separate counter for each key.
    for (size_t i = 0; i < kManyKeys / 10; i++)
        for (const char *value : {"first", "second"})
            ExpectStoredOnPeer(t, &op, setup, /*is_put=*/true,
                               Format("written{}", i), value);
    for (const auto &[key, copy] : unfinished)
        ExpectStoredOnPeer(t, &op, setup, /*is_put=*/false, key, copy.value);
    node.Close();
}

// Catches a coordinator that keeps per-key counters in a cache, and loses a
// counter when it is evicted.
GRADED_TEST(Register, NeverReusesVersionsOfManyKeys,
            "A put never gets the version of an earlier put that timed out, "
            "however many other keys were written in between.")
{
    const Setup setup = SingleReplicaOf(/*nodes=*/8);
    const NodeSetup config = NodeOf(setup, /*self=*/1);
    const Placement placement(config.ring, config.members);
    SingleNode node(t, config);
    struct LostPut {
        std::string key;
        Copy held;
        version stamp;
    };
    std::vector<LostPut> puts;

    // Each key has a lower version than the keys before it, so a counter that
    // two keys share can go backwards.
    for (const std::string &key : CollidingKeys(kManyKeys + kManyKeys / 8)) {
        const Copy held = {{2 * kManyKeys - puts.size(), 2}, "old"};

        if (placement.Owners(key, setup.n)[0] == config.self)
            continue;
        puts.push_back({key, held,
                        RunScriptedPut(t, &node, setup, key, "lost", held,
                                       /*is_lost=*/true)});
        (void)node.Wait(setup.give_up_ms + 2 * setup.retry_ms);
    }
    // Half of the keys are written again before a restart, and half after it.
    for (const bool restarts : {false, true}) {
        if (restarts)
            Restart(&node);
        for (size_t i = 0; i < puts.size(); i++)
            if ((i / 2 % 2 == 1) == restarts)
                ExpectNewVersion(t, puts[i].stamp,
                                 RunScriptedPut(t, &node, setup, puts[i].key,
                                                "new", puts[i].held,
                                                /*is_lost=*/false),
                                 "The node wrote many other keys in between");
    }
    node.Close();
}

// Catches a table of operations that has a fixed size, and a coordinator that
// combines the operations of different keys.
GRADED_WORLD(Register, ServesManyKeysConcurrently, /*cases=*/1, /*explored=*/0,
             "Hundreds of concurrent operations on different keys all succeed, "
             "and each get returns the value of its own key.")
{
    const Setup setup = RegisterOf(/*nodes=*/4, /*n=*/1, /*r=*/1, /*w=*/1);

    t.SetMonitored(false); // monitors are slow with this many keys
    World world(t, setup);
    RunConcurrently(&world, setup, CollidingKeys(kManyKeys),
                    /*written=*/kManyKeys / 3);
    world.Expect(Linearizable(world.Operations()));
    world.Close();
}

} // namespace
} // namespace judge
