// gossip_public_test.cc: public graded tests for gossip.
#include "lab4-failure/antientropy_fixture.h"
#include "lab4-failure/final_reads_fixture.h"
#include "lab4-failure/gossip_fixture.h"
#include "lab4-failure/peers_fixture.h"
#include "simulator/single_node.h"

#include "judge/support/bytes.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

// ---- Part F ----

// A node that starts with a different view than the others places keys on the
// wrong nodes.
GRADED_WORLD(Gossip, StartsWithTheSeedNodes, /*cases=*/1, /*explored=*/0,
             "Every new node, whether or not it is a seed, starts with a "
             "view in which all seeds have joined.")
{
    for (const node_id self : {1, 3, 5}) {
        GossipNode subject(t, GossipStoreOf(/*nodes=*/5, /*first=*/3), self);

        subject.ExpectReportsView("before any change");
        subject.node.Close();
    }
}

// A change that was acknowledged to the administrator must not be lost in a
// crash.
GRADED_WORLD(Gossip, PersistsJoinsAndLeaves, /*cases=*/1, /*explored=*/0,
             "An accepted join or leave is added to the node's view, is "
             "stored, and survives a crash. A rejected command changes "
             "nothing.")
{
    GossipNode subject(t, GossipStoreOf(/*nodes=*/6, /*first=*/4), /*self=*/2);

    subject.Joins(/*who=*/5);
    subject.ExpectStored("after a join");
    subject.ExpectReportsView("after a join");
    subject.Leaves(/*who=*/3);
    subject.ExpectStored("after a leave");
    subject.node.CrashAndRestart();
    subject.ExpectReportsView("after a crash");
    subject.Joins(/*who=*/5);
    subject.Leaves(/*who=*/3);
    subject.ExpectStored("after two rejected commands");
    subject.ExpectReportsView("after two rejected commands");
    subject.Joins(/*who=*/3, /*weight=*/2);
    subject.ExpectStored("after a join with weight 2");
    subject.ExpectReportsView("after a join with weight 2");
    subject.node.Close();
}

GRADED_WORLD(Gossip, RejectsACorruptStoredView, /*cases=*/1, /*explored=*/0,
             "gossip_open fails if the stored bytes are not a "
             "valid view.")
{
    Setup setup = GossipStoreOf(/*nodes=*/4, /*first=*/3);
    ViewModel view = FirstView(setup);

    setup.sync_ms = 0;
    (void)view.Join(/*by=*/2, /*node=*/4, /*weight=*/1);
    const std::string valid = view.Bytes();
    for (const std::string &bytes :
         {valid.substr(1), valid + '\0', std::string(1, '\x01')}) {
        Entries stored;
        const NodeSetup opened = NodeOf(setup, /*self=*/2);

        {
            SingleNode node(t, opened);
            stored = node.Stored();
            node.Close();
        }
        stored[ViewStoreKey()] = bytes;
        const int code = CodeOfOpen(opened, stored);
        t.Expect(code < 0,
                 "opening the node fails when GOSSIP_VIEW_KEY "
                 "holds " +
                     ShowBytes(bytes),
                 CodeName(code));
    }
}

// Checks that the node sends "view?" to every other member and seed.
void ExpectPeersAreChosen(Trial &t, GossipNode *subject)
{
    const std::vector<node_id> members = subject->view.Members();
    std::set<node_id> waiting(members.begin(), members.end());

    for (node_id seed = 1; seed <= subject->setup.first; seed++)
        waiting.insert(seed);
    waiting.erase(subject->self);
    for (int rounds = 0; rounds == 0 || (rounds < 2000 && !waiting.empty());
         rounds += 5)
        for (const auto &[to, message] : subject->RunRound(/*times=*/5)) {
            t.Expect(to >= 1 && to <= subject->setup.nodes,
                     "the node gossips only with nodes that exist",
                     GossipNode::ShowSent({{to, message}}));
            if (message.kind != MESSAGE_ASK_VIEW)
                continue;
            waiting.erase(to);
            t.Expect(message.hash == HashOf(subject->view),
                     "each \"view?\" carries the hash of the current view",
                     "a different hash");
        }
    t.Expect(waiting.empty(),
             "the node keeps sending \"view?\" to every other member and seed",
             "in 2,000 rounds, it sent none to " +
                 ShowNodes({waiting.begin(), waiting.end()}));
}

// If two nodes never gossip with each other, the failure of other nodes can
// keep a change from spreading.
GRADED_WORLD(Gossip, ContactsAllMembersAndSeeds, /*cases=*/1, /*explored=*/0,
             "A node keeps sending the hash of its view to the other members "
             "and seeds, with at most three messages per round on average.")
{
    Setup alone = GossipStoreOf(/*nodes=*/1, /*first=*/1);

    alone.n = alone.r = alone.w = 1;
    GossipNode only(t, alone, /*self=*/1);
    ExpectPeersAreChosen(t, &only);
    only.node.Close();

    GossipNode subject(t, GossipStoreOf(/*nodes=*/7, /*first=*/4), /*self=*/2);
    subject.Joins(/*who=*/6);
    subject.Leaves(/*who=*/3);
    (void)subject.RunRound(/*times=*/100);
    const SentMessages sent = subject.RunRound(/*times=*/100);
    subject.ExpectNoView(sent, "unasked, 100 rounds after the last change");
    // The margin allows for a random number of messages in each round.
    t.Expect(sent.size() <= 360, "at most about 300 messages in 100 rounds",
             std::to_string(sent.size()));
    ExpectPeersAreChosen(t, &subject);
    subject.node.Close();
}

GRADED_WORLD(Gossip, RepliesOnHashMismatch, /*cases=*/1, /*explored=*/0,
             "A node replies to \"view?\" with its whole view, unless the "
             "two hashes match.")
{
    GossipNode subject(t, GossipStoreOf(/*nodes=*/5, /*first=*/3), /*self=*/2);

    for (int i = 0; i < 2; i++) {
        const std::string hash = HashOf(subject.view);
        std::string other = hash;

        subject.ExpectNoView(subject.Ask(/*from=*/4, hash),
                             "when the hashes match");
        other[15] = static_cast<char>(other[15] ^ 1);
        subject.ExpectView(subject.Ask(/*from=*/4, other), /*to=*/4,
                           "when the hashes differ");
        subject.Joins(/*who=*/4);
    }
    subject.node.Close();
}

GRADED_WORLD(Gossip, MergesReceivedViews, /*cases=*/1, /*explored=*/0,
             "A node merges each \"view\" that it receives into its own view "
             "and stores the result. It replies if the result contains "
             "changes that the message lacked.")
{
    GossipNode subject(t, GossipStoreOf(/*nodes=*/6, /*first=*/4), /*self=*/2);
    ViewModel theirs = subject.view;

    subject.ExpectNoView(subject.SendView(/*from=*/1, theirs.Bytes()),
                         "after receiving an identical view");
    (void)theirs.Join(/*by=*/1, /*node=*/5, /*weight=*/1);
    subject.view.Merge(theirs);
    (void)subject.SendView(/*from=*/1, theirs.Bytes());
    subject.ExpectStored("after receiving a view with new changes");
    subject.ExpectReportsView("after receiving a view with new changes");

    subject.Leaves(/*who=*/4);
    (void)theirs.Join(/*by=*/1, /*node=*/6, /*weight=*/2);
    (void)subject.Exchange(/*from=*/1, theirs,
                           "in reply to a view that has a new change but lacks "
                           "another");
    subject.ExpectStored(
        "after receiving a view that has a new change but lacks another");

    (void)subject.Exchange(/*from=*/3, theirs,
                           "in reply to a view that lacks a change");
    subject.node.CrashAndRestart();
    subject.ExpectReportsView("after a crash");
    subject.node.Close();
}

// Catches an implementation that reports every message as a view change. Such a
// node keeps restarting its anti-entropy comparisons and never finishes one.
void ExpectComparisonCompletes(Trial &t)
{
    SyncCluster cluster(t, GossipStoreOf(/*nodes=*/3, /*first=*/3));

    cluster.Write(/*node=*/2, {{"a", SetNumber(1)}});
    cluster.ExpectConvergence("while the view does not change (does "
                              "gossip_take set *changed to false in that "
                              "case?)");
    cluster.Close();
}

GRADED_WORLD(
    Gossip, ReportsViewChanges, /*cases=*/1, /*explored=*/0,
    "gossip_take sets *changed to true if and only if the view gained "
    "changes. The node relies on this to hand off the keys that it no longer "
    "owns.")
{
    ExpectComparisonCompletes(t);
    GossipNode subject(t, GossipStoreOf(/*nodes=*/8, /*first=*/3), /*self=*/2);
    ViewModel theirs = subject.view;
    std::vector<OwnedMessage> merges(20);
    Peers peers(&subject.node);

    for (size_t i = 0; i < merges.size(); i++) {
        merges[i].kind = MESSAGE_MERGE;
        merges[i].operation = i + 1;
        merges[i].key = Format("key{}", i);
        merges[i].versions = SetNumber(i);
    }
    (void)subject.node.DeliverMany(/*from=*/1, merges,
                                   "the test sends the node a \"merge\" for "
                                   "each of 20 keys, which all three members "
                                   "own");
    for (node_id who = 4; who <= 8; who++)
        (void)theirs.Join(/*by=*/1, who, /*weight=*/20);
    peers.Answer(subject.node.Tell(/*from=*/1, ViewMessage(theirs.Bytes())));
    // The node first turns its keys into hints, and then has 10 rounds to send
    // them (handoff.h).
    peers.Run(12 * subject.setup.handoff_ms);
    t.Expect(
        std::ranges::any_of(peers.history,
                            [](const auto &sent) {
                                return sent.first >= 4 && IsWrite(sent.second);
                            }),
        "within 12 * handoff_ms of learning that nodes 4 to 8 have joined, "
        "the node hands off some of its 20 keys to them",
        "no key was handed off (does gossip_take set *changed to true when "
        "the view gains changes?)");
    subject.node.Close();
}

GRADED_WORLD(Gossip, IgnoresMalformedMessages, /*cases=*/1, /*explored=*/0,
             "A \"view\" that cannot be decoded, or a hash of the wrong "
             "length, changes nothing.")
{
    GossipNode subject(t, GossipStoreOf(/*nodes=*/5, /*first=*/4), /*self=*/2);
    ViewModel theirs = subject.view;

    subject.Leaves(/*who=*/1);
    subject.Joins(/*who=*/1);
    (void)theirs.Join(/*by=*/3, /*node=*/5, /*weight=*/1);
    const std::string valid = theirs.Bytes();
    for (const std::string &bytes :
         {std::string(), valid.substr(0, valid.size() - 1), valid + '\0',
          BigEndian(6, 4) + valid.substr(4), valid.substr(0, 4)})
        (void)subject.SendView(/*from=*/3, bytes);
    for (const size_t size : {0, 15, 17})
        (void)subject.Ask(/*from=*/3,
                          (HashOf(subject.view) + '\0').substr(0, size));
    subject.ExpectStored("after receiving invalid views");
    subject.ExpectReportsView("after receiving invalid views");
    subject.node.Close();
}

// If a node sends a change before storing it and then crashes, its peers have a
// change that the node no longer knows about.
GRADED_WORLD(Gossip, PersistsBeforeSending, /*cases=*/1, /*explored=*/0,
             "A node stores its view before sending it, so a power failure "
             "at any point cannot lose a change that the node has sent.")
{
    bool is_stored = false;

    // Move the power failure one effect later each time, until the merged view
    // survives.
    for (size_t effects = 0; effects < 100 && !is_stored; effects++) {
        GossipNode subject(t, GossipStoreOf(/*nodes=*/6, /*first=*/3),
                           /*self=*/2);
        ViewModel theirs = subject.view;

        subject.Joins(/*who=*/4);
        (void)theirs.Join(/*by=*/1, /*node=*/5, /*weight=*/1);
        subject.view.Merge(theirs);
        subject.node.FailAfter(effects);
        std::string revealed;
        for (const auto &[to, message] :
             subject.node.Tell(/*from=*/1, ViewMessage(theirs.Bytes())))
            if (message.kind == MESSAGE_VIEW)
                revealed = message.view;
        subject.ExpectSurvivesCrash(revealed, "it sends that view");
        is_stored = subject.ReportedView() == subject.view.Bytes();
        if (is_stored)
            (void)subject.Exchange(/*from=*/1, theirs,
                                   "in reply to a view that lacks a change");
        subject.node.Close();
    }
    t.Expect(is_stored, "gossip_take stores the merged view before it returns",
             "after a crash, the node has a different view");
}

// Adds a random join or leave to another node's view. The cluster has five
// nodes.
void IssueConcurrentChange(Trial &t, ViewModel *view, node_id by)
{
    const auto who = static_cast<node_id>(t.Between(1, 5));

    if (view->Leave(by, who) != DYN_OK)
        (void)view->Join(by, who, static_cast<uint32_t>(t.Between(1, 2)));
}

// Sends the node a view, and checks the reply and the result in *changed.
void ExpectViewIsMerged(Trial &t, GossipNode *subject, const ViewModel &theirs)
{
    const std::string before = subject->view.Bytes();
    const SentMessages sent =
        subject->Exchange(subject->self % 5 + 1, theirs,
                          "in reply to a view that lacks a change");
    const bool changed = subject->view.Bytes() != before;
    // If *changed is true, the provided node asks its peers to confirm the view
    // (view_barrier.h). Unlike a probe, that "ping" has an operation number.
    const bool is_switching = std::ranges::any_of(sent, [](const auto &one) {
        return one.second.kind == MESSAGE_PING && one.second.operation != 0;
    });

    t.Guards(changed ? Harm::Unsafe : Harm::None);
    t.Expect(changed == is_switching,
             Format("gossip_take sets *changed to {}; the node's view was {}, "
                    "and the message's view was {}",
                    changed ? "true, because the message added a change"
                            : "false, because the message added no change",
                    ShowView(before), Show(theirs.All())),
             changed ? "the node did not start to switch rings"
                     : "the node started to switch rings");
    t.Guards(Harm::None);
}

// A change must be stored even if the members stay the same. It may determine a
// weight, the order of the changes, or the stamp of the next change.
GRADED_WORLD(Gossip, StoresEveryChange, /*cases=*/12, /*explored=*/0,
             "After any sequence of commands and exchanges, a node has stored "
             "every change in its view, even a change that leaves the members "
             "as they were, and has replied as gossip.h specifies.")
{
    Setup setup = GossipStoreOf(
        /*nodes=*/5, /*first=*/static_cast<uint32_t>(t.Between(2, 4)));

    setup.n = setup.r = setup.w = setup.ring.tokens = 1;
    GossipNode subject(t, setup, static_cast<node_id>(t.Between(1, 5)));
    ViewModel others[] = {subject.view, subject.view};
    const std::string initial = subject.view.Bytes();

    for (uint64_t steps = t.Choose(24); steps > 0; steps--) {
        const uint64_t step = t.Choose(6), which = t.Choose(2);
        const auto who = static_cast<node_id>(t.Between(1, 5));

        if (step < 3) {
            for (uint64_t changes = t.Choose(3); changes > 0; changes--)
                IssueConcurrentChange(t, &others[which], who);
            ExpectViewIsMerged(t, &subject, others[which]);
        } else if (step == 3) {
            others[which].Merge(subject.view);
        } else if (step == 4 || subject.view.Members().size() <= setup.n) {
            subject.Joins(who, static_cast<uint32_t>(1 + which));
        } else {
            subject.Leaves(who);
        }
        const std::string reported = subject.ReportedView();
        const auto stored = subject.node.Stored().find(ViewStoreKey());
        // Crash if the store looks out of date, to show the consequence.
        if (t.Choose(12) == 11 ||
            reported != (stored == subject.node.Stored().end()
                             ? initial
                             : stored->second))
            subject.ExpectSurvivesCrash(reported,
                                        "it sends any message or reply");
        subject.ExpectReportsView("after the last step");
        if (subject.view.Bytes() != initial)
            subject.ExpectStored("after the last step");
        subject.ExpectNoView(
            subject.Ask(subject.self % 5 + 1, HashOf(subject.view)),
            "when the hashes match");
    }
    ExpectPeersAreChosen(t, &subject);
    subject.node.Close();
}

// ---- Whole clusters ----

GRADED_WORLD(Views, ConvergeInLogarithmicTime, /*cases=*/2, /*explored=*/0,
             "A change submitted to one node reaches all n nodes within "
             "O(log n) gossip rounds.")
{
    const uint32_t first = static_cast<uint32_t>(t.Between(3, 20)),
                   nodes = first + 2;
    Setup setup = GossipStoreOf(nodes, first);

    setup.sync_ms = 0;
    setup.handoff_ms = 1000;
    World world(t, setup);
    world.Quiet(kSlackMs);
    AdminJoin(&world, DrawNode(t, setup), first + 1);
    AdminJoin(&world, DrawNode(t, setup), first + 2);
    (void)ExpectViewsAgree(&world, setup);
    world.Close();
}

GRADED_WORLD(Membership, MovesKeysToNewOwners, /*cases=*/2, /*explored=*/0,
             "After nodes have joined and left, every key is stored on its "
             "new owners and on no other node.")
{
    const Setup setup = GossipStoreOf(/*nodes=*/6, /*first=*/4);
    World world(t, setup);
    StoreClient client{t, &world, "a put succeeds in a healthy cluster",
                       setup.give_up_ms};
    std::vector<std::string> keys;

    for (uint64_t i = 0; i < 20; i++) {
        keys.push_back(KeyNumber(i));
        client.Put(DrawNode(t, setup), keys.back(), ValueName(i));
    }
    AdminJoin(&world, DrawNode(t, setup), /*who=*/5);
    ExpectSettled(&world, setup, keys);
    AdminLeave(&world, DrawNode(t, setup), /*who=*/2);
    AdminJoin(&world, DrawNode(t, setup), /*who=*/6);
    ExpectSettled(&world, setup, keys);
    client.rule = "a get returns the value from the key's new owners";
    for (uint64_t i = 0; i < keys.size(); i++)
        client.ExpectLatest(DrawNode(t, setup), keys[i], {ValueName(i)});
    world.Close();
}

GRADED_WORLD(Membership, AcceptsPutsDuringChanges, /*cases=*/2, /*explored=*/0,
             "Puts succeed while a membership change is still spreading. A "
             "get through any node returns the value, both immediately and "
             "later.")
{
    Setup setup = GossipStoreOf(/*nodes=*/7, /*first=*/4);

    setup.n = 2;
    setup.r = 1;
    setup.gossip_ms = 400; // slow down the spread of changes
    World world(t, setup);
    StoreClient writer{t, &world, "a put succeeds while the membership changes",
                       setup.give_up_ms / 2};
    std::vector<std::string> keys;
    StoreClient reader{t, &world,
                       "a get returns the value immediately, even though some "
                       "nodes have not learned of a membership change yet",
                       setup.give_up_ms};

    // Make two changes at once, so that some keys get a majority of new owners.
    for (const std::pair<node_id, node_id> &pair :
         {std::pair<node_id, node_id>{5, 6}, {1, 2}}) {
        for (const node_id node : {pair.first, pair.second}) {
            const uint32_t asked = DrawNode(t, setup);

            if (node > 4)
                AdminJoin(&world, asked, node);
            else
                AdminLeave(&world, asked, node);
        }
        for (int i = 0; i < 10; i++) {
            keys.push_back(Format("key{}", keys.size()));
            writer.Put(DrawNode(t, setup), keys.back(), ValueName(keys.size()));
            reader.ExpectLatest(DrawNode(t, setup), keys.back(),
                                {ValueName(keys.size())});
            world.Quiet(t.Choose(100));
        }
        (void)ExpectViewsAgree(&world, setup);
    }
    ExpectSettled(&world, setup, keys);
    reader.rule = "a get returns the value from the key's new owners";
    for (size_t i = 0; i < keys.size(); i++)
        reader.ExpectLatest(DrawNode(t, setup), keys[i], {ValueName(i + 1)});
    world.Close();
}

// The node's counter for the key is in a hint, not in the set that it now holds
// as an owner.
GRADED_WORLD(Membership, TurnsAFallbackNodeIntoAnOwner, /*cases=*/1,
             /*explored=*/0,
             "No put is lost if a node coordinates one put as a fallback node, "
             "becomes an owner, and coordinates another put.")
{
    Setup setup = GossipStoreOf(/*nodes=*/4, /*first=*/4);

    setup.r = setup.w = 1;
    World world(t, setup);
    const std::vector<uint32_t> owners = ReplicasOf(setup, "x");
    const uint32_t node = OthersThan(setup, owners)[0];
    const uint64_t ms = FailoverMs(setup, /*down=*/3);
    const std::string rule = "the store stays writable in a partition";
    StoreClient client{t, &world, rule, ms};

    CutFromAll(&world, node);
    const int first = client.Put(node, "x", "a");
    // Crash before the node has stored hints for the other owners, which would
    // be moved to its own set when one of them leaves.
    world.Crash(node);
    world.Restart(node);
    AdminLeave(&world, node, IdOf(owners[2]));
    world.Quiet(ms);
    const int second = client.Put(node, "x", "b");
    JoinAll(&world);
    world.Quiet(ConvergenceMs(setup));
    client.rule =
        "a get returns every value that was put, because none was overwritten";
    client.ExpectLatest(owners[0], "x", {"a", "b"}, {first, second});
    ExpectSettled(&world, setup, {"x"});
    world.Close();
}

} // namespace
} // namespace judge
