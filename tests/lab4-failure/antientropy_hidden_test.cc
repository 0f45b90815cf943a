// antientropy_hidden_test.cc: hidden graded tests for anti-entropy.
#include "harness/world/single_node.h"
#include "lab4-failure/antientropy_model.h"

#include <algorithm>
#include <optional>

namespace judge
{
namespace
{

// ---- Part E ----

GRADED_WORLD(Tree, IsToldToItsOwnersAlone, 1, 0,
             "A node replies to \"tree?\" only if the range and path are "
             "valid and both the node and the sender own the range.")
{
    const Setup setup = SyncedStoreOf(5, 3, 2, 2);
    Replica replica(t, setup, 2);
    const std::string range = RangeName({1, 2, 3}),
                      digit = std::string(1, '\x0f');

    replica.Merge(replica.KeysOf(OwnersOf(setup, ManyKey(0)), 1)[0],
                  SetNumber(1));
    replica.ExpectNoTree(4, range, "", "if the sender does not own the range");
    replica.ExpectNoTree(3, RangeName({1, 3, 4}), "",
                         "if the receiver does not own the range");
    replica.ExpectNoTree(1, RangeName({1, 2}), "",
                         "if the range has too few owners");
    replica.ExpectNoTree(1, RangeName({1, 2, 3, 4}), "",
                         "if the range has too many owners");
    replica.ExpectNoTree(1, RangeName({2, 1, 3}), "",
                         "if the owners are not in ascending order");
    replica.ExpectNoTree(1, RangeName({1, 2, 2}), "",
                         "if the range lists an owner twice");
    replica.ExpectNoTree(1, RangeName({1, 3, 2}), "",
                         "if the last two owners are in descending order");
    replica.ExpectNoTree(1, range + '\0', "",
                         "if the range's name has a trailing byte");
    replica.ExpectNoTree(1, range, digit + '\x10',
                         "if the second digit of the path is 16");
    replica.ExpectNoTree(1, range.substr(1), "",
                         "if the range's name is truncated");
    replica.ExpectNoTree(1, range, std::string(1, '\x10'),
                         "if the path contains the digit 16");
    replica.ExpectNoTree(1, range, std::string(33, '\0'),
                         "if the path has 33 digits");
    // The node must still reply if the path has the maximum length or the hash
    // has the wrong size.
    Digest other = {};
    MerkleNode deep;
    other[0] = 1;
    deep.depth = 32;
    deep.path.fill(0xff);
    replica.ExpectTree({1, 2, 3}, deep, other, MerkleModel().Describe(deep));
    // The subtree is empty, so its hash is 16 zero bytes.
    for (const size_t size : {0, 5, 15, 17}) {
        const SentMessages sent = replica.AskTree(
            1, range, digit + digit + digit, std::string(size, '\0'));

        t.Expect(sent.size() == 1 && !sent[0].second.tree.empty(),
                 "the reply describes the subtree, because a hash of " +
                     std::to_string(size) + " bytes never matches",
                 sent.empty()
                     ? "no reply"
                     : "an empty description, or more than one message");
    }
    replica.node.Close();
}

GRADED_WORLD(Comparison, BelievesOnlyWhatItHasAskedFor, 1, 0,
             "A node ignores invalid and unsolicited replies, and skips keys "
             "that are outside the range.")
{
    const Setup setup = SyncedStoreOf(4, 3, 2, 2);
    Replica replica(t, setup, 2);
    const Owners owners = {1, 2, 3};
    const std::vector<std::string> keys = replica.KeysOf(owners, 3);
    const std::string foreign = replica.KeysOf({2, 3, 4}, 1)[0];
    MerkleModel theirs;

    replica.Merge(keys[0], SetNumber(1));
    const Digest hash = TreeOf(setup, owners, replica.holds).Hash({});
    const OwnedMessage asked = replica.ExpectTreeRequest(
        replica.RunRound(), 1, owners, {}, hash, "in the first round");
    theirs.Put(keys[1], "another");
    theirs.Put(foreign, "of another range");
    const std::string tree = theirs.Describe({});
    OwnedMessage wrong = asked;
    wrong.operation++;
    replica.ExpectNothing(
        replica.Answer(1, wrong, tree),
        "after a \"tree\" message with the wrong operation number");
    wrong = asked;
    wrong.range = RangeName({1, 2, 4});
    replica.ExpectNothing(replica.Answer(1, wrong, tree),
                          "after a \"tree\" message for a different range");
    wrong = asked;
    wrong.path = std::string(1, '\0');
    replica.ExpectNothing(replica.Answer(1, wrong, MerkleModel().Describe({})),
                          "after a \"tree\" message for a different subtree");
    replica.ExpectNothing(replica.Answer(3, asked, tree),
                          "after a \"tree\" message from a different node");
    for (const std::string &none : {std::string("L"), std::string("X"),
                                    tree + "x", std::string("N") + tree})
        replica.ExpectNothing(
            replica.Answer(1, asked, none),
            "after a \"tree\" message with an invalid description");
    // Now send the valid reply.
    SentMessages sent = replica.Answer(1, asked, tree);
    // Each request may have its own operation number.
    std::map<std::string, uint64_t> operations;
    for (const auto &[to, message] : sent)
        operations[message.key] = message.operation;
    t.Expect(operations.size() == 2 && operations.count(keys[0]) == 1 &&
                 operations.count(keys[1]) == 1 && sent.size() == 2,
             "the node requests the two keys that are in the range, but not "
             "the key from another range",
             std::to_string(sent.size()) + " messages");
    replica.ExpectNothing(replica.Answer(1, asked, tree),
                          "after a duplicate of the same \"tree\"");
    const uint64_t operation = operations[keys[1]];
    const std::string set = SetNumber(7);
    const auto expect_ignored = [&](node_id from, const OwnedMessage &reply,
                                    const std::string &why) {
        const Entries before = replica.node.Stored();
        const std::string what = DescribeMessage(reply) + " from node " +
                                 std::to_string(from) + ", because " + why;

        replica.ExpectNothing(
            Replica::AntiEntropyMessages(replica.node.Tell(from, reply)),
            "after " + what);
        t.Expect(replica.node.Stored() == before, "the node ignores " + what,
                 "the node stored the versions in the reply");
    };
    const OwnedMessage valid =
        MessageOf(MESSAGE_VERSIONS, operation, keys[1], set);
    expect_ignored(3, valid, "the request was sent to node 1");
    expect_ignored(1, MessageOf(valid.kind, operation + 1, keys[1], set),
                   "the request has another operation number");
    expect_ignored(1, MessageOf(valid.kind, operation, keys[2], set),
                   "that key was not requested");
    expect_ignored(1, MessageOf(valid.kind, operation, keys[1], "no set"),
                   "its set is invalid");
    replica.ExpectNothing(
        Replica::AntiEntropyMessages(replica.node.Tell(1, valid)),
        "if the peer already has all of this node's versions and another "
        "request is still outstanding");
    ExpectSet(t, replica.Held(keys[1]), set,
              "after a valid reply, the node's set");
    replica.node.Close();
}

GRADED_WORLD(
    Comparison, IsRightForAnyTwoReplicas, 4, 0,
    "After a comparison, both replicas hold the same versions, and no key "
    "was requested that was already identical on both.")
{
    const Setup setup =
        SyncedStoreOf(static_cast<uint32_t>(t.Between(3, 5)), 3, 2, 2);
    const node_id self = static_cast<node_id>(t.Between(1, setup.nodes));
    Replica replica(t, setup, self);
    std::map<node_id, std::map<std::string, std::string>> theirs;
    std::map<std::string, std::string> all;
    const uint64_t count = t.Between(1, 150), same = t.Choose(10);

    for (uint64_t i = 0; i < count; i++) {
        const std::string key = ManyKey(i);
        const Owners owners = OwnersOf(setup, key);

        if (std::find(owners.begin(), owners.end(), self) == owners.end())
            continue;
        for (const node_id owner : owners) {
            const uint64_t which = t.Choose(10) < same ? 0 : t.Choose(4);

            if (which == 3)
                continue; // This owner lacks the key.
            const std::string set = SetNumber(which * 1000 + i);
            if (owner == self)
                replica.Merge(key, set);
            else
                theirs[owner][key] = set;
            all[key] = all.count(key) > 0 ? MergedSets(t, all[key], set) : set;
        }
    }
    // Compare with each peer twice. If only the peer holds keys in a range, it
    // is up to the peer to start the comparison of that range.
    std::map<std::string, std::string> held = replica.holds;
    for (uint32_t round = 0; round < 2 * setup.nodes; round++) {
        const SentMessages sent = replica.RunRound();

        if (sent.empty())
            continue;
        std::map<std::string, std::string> &peers = theirs[sent[0].first];
        auto before = peers;
        for (const std::string &key :
             replica.ActAsPeer(sent[0].first, &peers, sent).keys) {
            t.Expect(
                held[key] != before[key],
                "\"" + key +
                    "\" is not requested, because both nodes hold the same set",
                "the key was requested");
            held[key] = peers[key];
        }
    }
    for (const auto &[key, set] : replica.holds) {
        t.Expect(replica.Held(key) == all[key],
                 "the node holds all versions of \"" + key + "\"",
                 "the node holds a different set");
        for (const node_id owner : OwnersOf(setup, key))
            t.Expect(owner == self || theirs[owner][key] == all[key],
                     "node " + std::to_string(owner) +
                         " has received all versions of \"" + key + "\"",
                     "that node does not hold the merged set");
    }
    replica.node.Close();
}

// Traffic should be proportional to the number of differing keys and
// logarithmic in the total number of keys.
GRADED_WORLD(Comparison, CostsWhatTheDifferenceIsWorth, 1, 0,
             "The traffic of a comparison grows with the number of differing "
             "keys, and only slightly with the number of identical keys.")
{
    const auto bytes = [&](size_t count, size_t differ) {
        const Setup setup = SyncedStoreOf(3, 3, 2, 2);
        Replica replica(t, setup, 2);
        std::map<std::string, std::string> theirs;

        for (size_t i = 0; i < count; i++) {
            const std::string key = ManyKey(i);

            replica.Merge(key, SetNumber(1));
            theirs[key] = SetNumber(i % (count / differ) == 1 ? 2 : 1);
        }
        const Replica::Traffic traffic =
            replica.ActAsPeer(1, &theirs, replica.RunRound());
        t.Expect(traffic.keys.size() == differ,
                 std::to_string(differ) + " keys are requested",
                 std::to_string(traffic.keys.size()));
        replica.node.Close();
        return traffic.bytes;
    };
    const uint64_t few = bytes(256, 4), many = bytes(4096, 4),
                   more = bytes(4096, 16);

    t.Expect(few <= 4000,
             "finding 4 differing keys among 256 takes at most 4,000 bytes",
             std::to_string(few));
    // The path to each key is one level longer, which adds at most 16 hashes.
    t.Expect(many <= few + 4 * 800,
             "with 16 times as many keys, repair sends at most 800 more bytes "
             "per differing key, or " +
                 std::to_string(few + 4 * 800) + " bytes in total",
             std::to_string(many) + " bytes, up from " + std::to_string(few));
    t.Expect(
        more <= 4 * many + 1000,
        "4 times as many differing keys take at most about 4 times as many "
        "bytes, for a limit of " +
            std::to_string(4 * many + 1000),
        std::to_string(more));
}

// Measures the traffic as one replica accumulates keys. The peer lacks some of
// those keys, has different versions of others, and has some extra keys.
GRADED_WORLD(
    Comparison, GrowsWithTheDifferenceAndNotWithTheRange, 1, 0,
    "The traffic between two replicas grows with the number of differing "
    "keys, and only logarithmically with the total number of keys.")
{
    const Setup setup = SyncedStoreOf(3, 3, 2, 2);
    const Owners owners = {1, 2, 3};
    Replica replica(t, setup, 2);
    std::map<std::string, std::string> theirs;
    Replica::Trees trees;
    MerkleModel &tree = trees[owners];
    uint64_t count = 0, edition = 1;
    const auto expect = [&](const Replica::Traffic &traffic, uint64_t differ,
                            uint64_t max_bytes, const std::string &what) {
        const std::string prefix = "when " + std::to_string(differ) +
                                   " of the " + std::to_string(theirs.size()) +
                                   " keys in a range differ, ";

        t.Expect(traffic.keys.size() == differ,
                 prefix + "exactly those keys are found",
                 std::to_string(traffic.keys.size()) + " keys were found");
        t.Expect(traffic.wire <= max_bytes,
                 prefix + "all messages together take at most " +
                     std::to_string(max_bytes) + " bytes " + what,
                 std::to_string(traffic.wire) + " bytes, for " +
                     std::to_string(traffic.trees) + " \"tree?\" and " +
                     std::to_string(traffic.versions) +
                     " \"versions?\" requests");
    };

    for (const uint64_t keys : {1000, 6000, 36000}) {
        replica.MergeMany(count, keys - count);
        for (; count < keys; count++)
            tree.Put(ManyKey(count), theirs[ManyKey(count)] = SetNumber(count));
        for (const uint64_t differ : {1, 10, 100, 1000}) {
            size_t set_size = 0;

            for (uint64_t i = 0; i < differ; i++) {
                const std::string key = ManyKey(i * (keys / differ));

                edition++;
                if (i % 3 == 0) {
                    theirs.erase(key);
                    tree.Remove(key);
                } else {
                    const std::string other =
                        i % 3 == 1 ? key : "more-" + std::to_string(edition);
                    tree.Put(other,
                             theirs[other] = SetNumber(1000000 + edition));
                }
            }
            const SentMessages asked = replica.RunRound();
            t.Expect(!asked.empty(), "a comparison starts after sync_ms",
                     "the node sent no request");
            const Replica::Traffic traffic =
                replica.ActAsPeer(asked[0].first, &theirs, asked, &trees);
            for (const std::string &key : traffic.keys)
                set_size = std::max(set_size, theirs[key].size());
            const ByteBudget budget =
                BudgetOf(setup.n, theirs.size(), differ, 11, set_size);
            expect(traffic, differ, budget.trees + budget.versions,
                   "if the node starts the comparison (one path, one leaf "
                   "and the versions for each differing key)");
        }
        // Compare again, now that the replicas are identical.
        const SentMessages asked = replica.RunRound();
        t.Expect(!asked.empty(), "a comparison starts after sync_ms",
                 "the node sent no request");
        expect(replica.ActAsPeer(asked[0].first, &theirs, asked, &trees), 0,
               BudgetOf(setup.n, theirs.size(), 0, 11, 0).trees,
               "if the node starts the comparison (a single hash)");
        // Reverse the roles and measure the node's replies to a peer that has
        // different versions.
        MerkleModel asker = tree;
        for (uint64_t i = 0; i < 100; i++)
            asker.Put(ManyKey(i * (keys / 100)), "other versions");
        expect(replica.ActAsRequester(owners, asker), 100,
               BudgetOf(setup.n, theirs.size(), 100, 11, 0).trees,
               "if the peer starts the comparison");
    }
    replica.node.Close();
}

} // namespace
} // namespace judge
