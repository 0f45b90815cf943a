// antientropy_public_test.cc: public graded tests for anti-entropy.
#include "harness/world/single_node.h"
#include "lab4-failure/antientropy_model.h"
#include "lab4-failure/comparison_model.h"

#include <algorithm>

namespace judge
{
namespace
{

// ---- Part E ----

// Returns the ranges that a node owns, in ascending order of name.
std::vector<Owners> RangesOf(const Setup &setup, node_id self)
{
    std::set<Owners> found;

    for (uint64_t i = 0; i < 400; i++) {
        const Owners owners = OwnersOf(setup, ManyKey(i));

        if (std::find(owners.begin(), owners.end(), self) != owners.end())
            found.insert(owners);
    }
    return {found.begin(), found.end()};
}

// A hash that matches none of the node's trees.
const Digest other = {0xff};

GRADED_WORLD(
    Tree, IsOfWhatTheNodeHolds, 1, 0,
    "For each range that it owns, a node keeps a Merkle tree of the keys "
    "that it holds as an owner. The tree is always up to date, even after a "
    "crash.")
{
    const Setup setup = SyncedStoreOf(5, 3, 2, 2);
    Replica replica(t, setup, 2);
    const std::vector<Owners> ranges = RangesOf(setup, 2);
    const auto expect = [&] {
        for (size_t i = 0; i < 2; i++)
            replica.ExpectTreeOf(ranges[i],
                                 TreeOf(setup, ranges[i], replica.holds));
    };

    for (const std::string &key : replica.KeysOf(ranges[0], 40))
        replica.Merge(key, SetNumber(1));
    for (const std::string &key : replica.KeysOf(ranges[1], 3))
        replica.Merge(key, SetNumber(2));
    expect();
    for (const std::string &key : replica.KeysOf(ranges[0], 2))
        replica.Merge(key, SetNumber(4));
    expect();
    // A put and a read repair also modify the node's own sets.
    const std::vector<std::string> keys = replica.KeysOf(ranges[1], 5);
    (void)replica.node.Put(keys[3], "");
    for (const auto &[to, ask] : replica.node.Get(keys[4]))
        if (to != 2)
            (void)replica.node.Tell(to,
                                    MessageOf(MESSAGE_VERSIONS, ask.operation,
                                              ask.key, SetNumber(5)));
    for (const std::string &key : {keys[3], keys[4]})
        if (const std::string set = replica.Held(key); !set.empty())
            replica.holds[key] = set;
    expect();
    replica.node.CrashAndRestart();
    expect();
    Entries stored = replica.node.Stored();
    replica.node.Close();
    // Hints for other nodes are not part of the tree.
    const std::string key = replica.KeysOf(ranges[0], 1)[0];
    const node_id other = ranges[0][0] == 2 ? ranges[0][1] : ranges[0][0];
    stored[HintStoreKey(other, key)] = SetNumber(3);
    Replica holder(t, setup, 2, stored);
    holder.ExpectTreeOf(ranges[0], TreeOf(setup, ranges[0], replica.holds));
    holder.node.Close();
}

GRADED_WORLD(Tree, IsDescribedUnlessItIsTheSame, 1, 0,
             "A node replies to \"tree?\" with an empty description if the "
             "hash in the request matches its own hash. A node that has no "
             "keys in a range describes an empty tree.")
{
    const Setup setup = SyncedStoreOf(5, 3, 2, 2);
    Replica replica(t, setup, 3);
    const std::vector<Owners> ranges = RangesOf(setup, 3);

    for (const std::string &key : replica.KeysOf(ranges[0], 20))
        replica.Merge(key, SetNumber(1));
    const MerkleModel tree = TreeOf(setup, ranges[0], replica.holds), nothing;
    replica.ExpectTree(ranges[0], {}, tree.Hash({}), "");
    for (const MerkleNode &node : ChildrenOf({})) {
        replica.ExpectTree(ranges[0], node, tree.Hash(node), "");
        replica.ExpectTree(ranges[0], node, other, tree.Describe(node));
    }
    replica.ExpectTree(ranges[1], {}, nothing.Hash({}), "");
    replica.ExpectTree(ranges[1], {}, other, nothing.Describe({}));
    replica.node.Close();
}

// Checks the order of peers in a cluster of nodes 0, 2 and 5, where node 2 is
// under test. Zero is a valid node ID, so it must not be used to mean "no
// peer".
void ExpectLowestPeerFirst(Trial &t)
{
    const Setup setup = SyncedStoreOf(3, 3, 2, 2);
    NodeSetup self = NodeOf(setup, 2);
    self.members = {0, 2, 5};
    SingleNode node(t, self);
    OwnedMessage message;
    std::string asked;

    message.kind = MESSAGE_MERGE;
    message.operation = 1;
    message.key = "a";
    message.versions = SetNumber(1);
    (void)node.Ask(5, message, "the node replies to \"merge\"");
    for (int round = 0; round < 3; round++)
        for (const auto &[to, request] :
             Replica::AntiEntropyMessages(node.Wait(setup.sync_ms))) {
            asked += std::to_string(to) + " ";
            message = request;
            message.kind = MESSAGE_TREE; // no description: the hashes match
            (void)node.Tell(to, message);
        }
    t.Expect(asked == "0 5 0 ",
             "in a cluster of nodes 0, 2 and 5, node 2 chooses its peers "
             "round-robin, starting with the lowest ID: 0 5 0",
             asked);
    node.Close();
}

GRADED_WORLD(Comparison, GoesFromRangeToRangeAndFromPeerToPeer, 1, 0,
             "Every sync_ms, a node picks the next co-owner in round-robin "
             "order, starting with the lowest ID, and compares their shared "
             "ranges one at a time.")
{
    ExpectLowestPeerFirst(t);
    const Setup setup = SyncedStoreOf(5, 3, 2, 2);
    Replica replica(t, setup, 2);
    const std::vector<Owners> ranges = RangesOf(setup, 2);
    std::vector<Owners> held;

    replica.ExpectNothing(replica.RunRound(), "while the node holds no keys");
    for (size_t i = 0; i < ranges.size(); i++)
        if (i != 1) { // Leave one range empty.
            replica.Merge(replica.KeysOf(ranges[i], 1)[0], SetNumber(i));
            held.push_back(ranges[i]);
        }
    // Cycle through the peers twice, and start a third cycle.
    for (const node_id peer : {1, 3, 4, 5, 1, 3, 4, 5, 1}) {
        SentMessages sent = replica.RunRound();
        std::string when =
            "after another " + std::to_string(setup.sync_ms) + " ms";

        for (const Owners &owners : held) {
            if (std::find(owners.begin(), owners.end(), peer) == owners.end())
                continue;
            const OwnedMessage asked = replica.ExpectTreeRequest(
                sent, peer, owners, {},
                TreeOf(setup, owners, replica.holds).Hash({}), when);
            sent = replica.Answer(peer, asked, "");
            when = "after a reply that the previous range matches";
        }
        replica.ExpectNothing(
            sent, "between the last shared range and the next round");
    }
    replica.node.Close();
}

// Runs one comparison in which `differ` of the keys differ, and checks both its
// result and its cost.
void ExpectExchange(Trial &t, Replica *replica, const Owners &owners,
                    const std::vector<std::string> &keys, uint64_t differ)
{
    std::map<std::string, std::string> theirs, all;
    std::set<std::string> differing;
    const node_id peer = owners[0] == replica->self ? owners[1] : owners[0];

    // Cycle through three kinds of difference: the peer lacks the key, the node
    // lacks the key, and the two have different sets.
    for (size_t i = 0; i < keys.size(); i++) {
        const bool differs = differ > 0 && i % (keys.size() / differ) == 0 &&
                             differing.size() < differ;
        const uint64_t kind = differing.size() % 3;

        if (differs)
            differing.insert(keys[i]);
        if (!differs || kind != 1)
            replica->Merge(keys[i], SetNumber(i));
        if (!differs || kind != 0)
            theirs[keys[i]] = SetNumber(differs ? i + 1000000 : i);
    }
    all = theirs;
    for (const auto &[key, set] : replica->holds)
        all[key] = all.count(key) > 0 ? MergedSets(t, all[key], set) : set;
    const MerkleModel before = TreeOf(replica->setup, owners, replica->holds);
    SentMessages sent = replica->RunRound();
    // Peers are chosen round-robin, so skip ahead to `peer`.
    for (uint32_t others = replica->setup.nodes - 1;
         others > 1 && !sent.empty() && sent[0].first != peer; others--) {
        replica->ExpectNothing(
            replica->Answer(sent[0].first, sent[0].second, ""),
            "after a reply that the only shared range matches");
        sent = replica->RunRound();
    }
    (void)replica->ExpectTreeRequest(sent, peer, owners, {}, before.Hash({}),
                                     "after sync_ms");
    const Replica::Traffic traffic = replica->ActAsPeer(peer, &theirs, sent);
    t.Expect(traffic.keys == differing,
             "the node requests exactly the keys that differ, of which there "
             "are " +
                 std::to_string(differing.size()),
             std::to_string(traffic.keys.size()) + " keys were requested");
    for (const std::string &key : keys) {
        ExpectSet(t, replica->Held(key), all[key],
                  "after the comparison, the node's set for \"" + key + "\"");
        ExpectSet(t, theirs[key], all[key],
                  "after the comparison, the peer's set for \"" + key + "\"");
    }
    t.Expect(traffic.merges <= differing.size(),
             "the node sends at most one \"merge\" for each key that differs",
             std::to_string(traffic.merges) + " \"merge\" messages were sent");
    // Each differing key needs one request per level, down to its leaf.
    uint64_t depth = 1;
    for (size_t n = keys.size(); n > MERKLE_LEAF_MAX; n /= 16)
        depth++;
    const uint64_t max_requests = 1 + 2 * differ * depth;
    t.Expect(traffic.trees <= max_requests,
             "at most " + std::to_string(max_requests) +
                 " \"tree?\" requests are needed when " +
                 std::to_string(differ) + " of " + std::to_string(keys.size()) +
                 " keys differ",
             std::to_string(traffic.trees));
}

GRADED_WORLD(Comparison, BringsWhatEitherLacks, 3, 0,
             "A comparison descends into the subtrees whose hashes differ. "
             "Afterwards, both nodes hold all versions of every key.")
{
    const Setup setup = SyncedStoreOf(3, 3, 2, 2);
    Replica replica(t, setup, static_cast<node_id>(t.Between(1, 3)));
    const Owners owners = {1, 2, 3};
    const size_t count = t.Choose(2) == 0 ? 12 : 200;

    ExpectExchange(t, &replica, owners, replica.KeysOf(owners, count),
                   t.Between(1, 6));
    replica.node.Close();
}

GRADED_WORLD(Comparison, TellsThePeerWhatItLacksAlone, 1, 0,
             "After merging a peer's reply, a node sends its own set back "
             "only if it has versions that the reply lacked.")
{
    const Setup setup = SyncedStoreOf(3, 3, 2, 2);
    Replica replica(t, setup, 2);
    std::map<std::string, std::string> theirs = {
        {"a", MergedSets(t, SetNumber(1), SetNumber(2))},
        {"b", SetNumber(3)},
        {"c", SetNumber(4)},
        {"f", SetOf({{9, 1, "old"}})}};
    // This set supersedes the peer's, and has an encoding of the same size.
    const std::string newer = SetOf({{9, 2, "new"}});

    replica.Merge("a", SetNumber(1)); // the peer has more versions
    replica.Merge("b", MergedSets(t, SetNumber(3), SetNumber(5)));
    replica.Merge("d", SetNumber(6)); // the peer lacks this key
    replica.Merge("f", newer);
    // The peer's tree lists a key that the peer no longer holds.
    std::map<std::string, std::string> before = theirs;
    before["e"] = SetNumber(7);
    Replica::Trees trees = {{{1, 2, 3}, TreeOf(setup, {1, 2, 3}, before)}};
    const Replica::Traffic traffic =
        replica.ActAsPeer(1, &theirs, replica.RunRound(), &trees);
    t.Expect(
        traffic.merges == 3,
        "the node sends three \"merge\" messages, for \"b\", \"d\" and \"f\"",
        std::to_string(traffic.merges));
    t.Expect(theirs["b"] == MergedSets(t, SetNumber(3), SetNumber(5)) &&
                 theirs["d"] == SetNumber(6) && theirs["f"] == newer,
             "the peer has received all versions that this node holds",
             "the peer's set for \"b\", \"d\" or \"f\" is wrong or missing");
    for (const auto &[key, set] : theirs)
        t.Expect(replica.Held(key) == set,
                 "the node and its peer hold the same set for \"" + key + "\"",
                 "the two sets differ");
    replica.node.Close();
}

GRADED_WORLD(Comparison, AsksAgainAndThenGivesUp, 1, 0,
             "An unanswered request is retransmitted in each of the next "
             "ANTIENTROPY_AGAIN rounds. After that, the node moves on to the "
             "next peer.")
{
    const Setup setup = SyncedStoreOf(3, 3, 2, 2);
    Replica replica(t, setup, 2);
    const Owners owners = {1, 2, 3};
    // Send a "pong" from each peer before every round, so that the peers are
    // not suspected even though they never reply to requests.
    const auto round = [&] {
        OwnedMessage pong;

        pong.kind = MESSAGE_PONG;
        (void)replica.node.Tell(1, pong);
        (void)replica.node.Tell(3, pong);
        return replica.RunRound();
    };

    replica.Merge("a", SetNumber(1));
    const Digest hash = TreeOf(setup, owners, replica.holds).Hash({});
    for (const node_id peer : {1, 3, 1})
        for (int i = 0; i <= ANTIENTROPY_AGAIN; i++)
            (void)replica.ExpectTreeRequest(
                round(), peer, owners, {}, hash,
                i == 0
                    ? "in a round with no comparison in progress"
                    : "in a round in which the request is still outstanding");
    // A reply resets the retry count.
    SentMessages sent = round();
    const OwnedMessage asked = replica.ExpectTreeRequest(
        sent, 3, owners, {}, hash, "in the round that abandons a comparison");
    (void)round();
    (void)round();
    MerkleModel theirs;
    theirs.Put("b", "another");
    sent = replica.Answer(3, asked, theirs.Describe({}));
    const auto expect_open = [&](size_t open, const std::string &when) {
        size_t versions = 0;

        for (const auto &[to, message] : sent)
            versions += to == 3 && message.kind == MESSAGE_ASK_VERSIONS;
        t.Expect(
            versions == open && sent.size() == open,
            std::to_string(open) +
                (open == 1 ? " key is requested " : " keys are requested ") +
                when,
            std::to_string(versions) + " requested, in a total of " +
                std::to_string(sent.size()) +
                (sent.size() == 1 ? " message" : " messages"));
    };
    expect_open(2, "when the trees differ in \"a\" and \"b\"");
    // The peer will reply with an empty set.
    OwnedMessage versions = sent[0].second;
    // An invalid reply for the other key must not reset the retry count.
    const OwnedMessage invalid =
        MessageOf(MESSAGE_VERSIONS, sent[1].second.operation,
                  sent[1].second.key, "not a set");
    for (int i = 0; i < ANTIENTROPY_AGAIN; i++) {
        sent = round();
        expect_open(2, "again, because neither request was answered");
    }
    versions.kind = MESSAGE_VERSIONS;
    (void)replica.node.Tell(3, versions);
    for (int i = 0; i < ANTIENTROPY_AGAIN; i++) {
        sent = round();
        expect_open(1, "again after the reply for the other key, because each "
                       "reply resets the retry count");
        (void)replica.node.Tell(3, invalid);
    }
    sent = round();
    (void)replica.ExpectTreeRequest(sent, 1, owners, {}, hash,
                                    "in the round that abandons a comparison");
    replica.node.Close();
}

GRADED_WORLD(Comparison, PassesOverWhoIsSuspected, 1, 0,
             "A node does not start a comparison with a suspected peer, and "
             "abandons a comparison if its peer becomes suspected.")
{
    Setup setup = SyncedStoreOf(4, 3, 2, 2);
    setup.sync_ms = 3 * setup.retry_ms; // longer than the detector's timeout
    Replica replica(t, setup, 2);
    const std::vector<Owners> ranges = RangesOf(setup, 2);

    for (const Owners &owners : ranges)
        replica.Merge(replica.KeysOf(owners, 1)[0], SetNumber(1));
    // Nodes 1 and 4 never reply, so node 3 ends up as the only candidate.
    std::vector<node_id> asked;
    for (int round = 0; round < 6; round++) {
        SentMessages sent = replica.RunRound();

        for (size_t answered = 0; !sent.empty(); answered++) {
            asked.push_back(sent[0].first);
            if (sent[0].first != 3)
                break;
            t.Expect(answered < ranges.size(),
                     "in one round, node 3 receives only one request for "
                     "each range",
                     "node 3 received another request after " +
                         std::to_string(answered) +
                         " replies, although it holds the same versions as "
                         "this node");
            sent = replica.Answer(3, sent[0].second, "");
        }
    }
    std::string seen;
    for (size_t i = 0; i < asked.size(); i++)
        if (i == 0 || asked[i] != asked[i - 1] || asked[i] != 3)
            seen += std::to_string(asked[i]) + " ";
    t.Expect(seen == "1 3 4 3 ",
             "if peers 1 and 4 never reply, the node contacts 1, 3 and 4 in "
             "that order, and from then on only 3",
             seen);
    replica.node.Close();
}

GRADED_WORLD(Comparison, FollowsTheContractInAnyHistory, 24, 0,
             "After any sequence of rounds, writes and replies, a node has "
             "sent the requests that antientropy.h specifies. It ignores any "
             "reply that does not match an outstanding request.")
{
    ExpectComparisonsMatchModel(t);
}

GRADED_WORLD(Replicas, AgreeThoughNobodyReads, 3, 0,
             "A replica that was down or partitioned during some puts "
             "receives all of them soon after it recovers, without hints and "
             "without any get.")
{
    Setup setup = SyncedStoreOf(5, 3, 1, 1);
    World world(t, setup);
    const uint32_t absent = static_cast<uint32_t>(t.Choose(5));
    const bool dies = t.Choose(2) == 0;
    std::vector<std::string> keys;

    for (uint64_t i = 0; i < 20; i++)
        keys.push_back(KeyNumber(i));
    for (size_t i = 0; i < keys.size(); i++) {
        if (i == 5 && dies)
            world.Crash(absent);
        else if (i == 5)
            CutFromAll(&world, absent);
        PutValue(&world, (absent + 1) % 5, keys[i], ValueName(i), -1,
                 setup.give_up_ms + 10,
                 "a put succeeds if W owners are reachable");
    }
    JoinAll(&world);
    if (dies)
        world.Restart(absent);
    ExpectReplicasAgree(&world, setup, keys);
    world.Close();
}

// Without anti-entropy, a replica can stay stale forever.
GRADED_WORLD(
    Replicas, AgreeInTheEndWhateverFails, 6, 30,
    "Soon after all faults have ended, all replicas of every key hold the "
    "same versions (eventual consistency), and no acknowledged put is lost.")
{
    Setup setup =
        SyncedStoreOf(static_cast<uint32_t>(t.Between(3, 6)), 3, 1, 1);

    VaryQuorums(t, &setup);
    setup.faults = DrawFaults(t, Everything());
    // Drop at least one message in four, so that some replica always misses a
    // write.
    setup.faults.loss = std::max(setup.faults.loss, 250u);
    ExpectNothingIsLostInTheEnd(t, setup, {3, 4, 3, 60, false});
}

} // namespace
} // namespace judge
