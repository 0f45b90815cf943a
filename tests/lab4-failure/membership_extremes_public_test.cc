// membership_extremes_public_test.cc: tests view.h and gossip.h with long
// histories, similar node IDs and repeated messages.
#include "lab4-failure/gossip_fixture.h"
#include "lab4-failure/similar_inputs_fixture.h"
#include "lab4-failure/student_detector.h"

#include <set>

namespace judge
{
namespace
{

// ---- Part F: views ----

// Appends changes in which node 5 joins and leaves, until there are at least
// `count` changes.
Changes WithChurn(Changes changes, size_t count)
{
    while (changes.size() < count) {
        changes.push_back({changes.size() + 1, 1, 5, VIEW_JOIN, 1});
        changes.push_back({changes.size() + 1, 1, 5, VIEW_LEAVE, 0});
    }
    return changes;
}

// Catches an 8-bit count or stamp, and a hash or comparison that covers only
// the start of a view.
GRADED_TEST(View, KeepsALongHistory,
            "A view keeps hundreds of changes, even if they repeat earlier "
            "joins and leaves, or differ from another view's only at the end.")
{
    const Changes shared = WithChurn({}, /*count=*/254);
    ViewTwin one(t, shared), two(t, shared);

    for (ViewTwin *view : {&one, &two}) {
        view->Join(/*by=*/1, /*node=*/5, /*weight=*/1);
        view->Leave(/*by=*/1, /*node=*/5);
        view->Join(/*by=*/1, /*node=*/5, /*weight=*/view == &one ? 1 : 257);
        view->ExpectMatchesModel("after 257 changes");
    }
    one.Merge(two);
    one.ExpectMatchesModel("after merging a view that differs only in the "
                           "weight of its last change");
    one.ExpectRing({RING_TOKENS, 1, 0, 1});
}

// Catches a table or bitmap of members that is indexed by a part of the ID.
GRADED_TEST(ViewMembers, KeepsManyNodesApart,
            "A join or leave does not affect any other node, even if their IDs "
            "are similar.")
{
    const std::vector<node_id> nodes = SimilarNodeIds(/*count=*/80);
    ViewTwin view(t), other(t);

    for (const node_id node : nodes)
        view.Join(/*by=*/1, node, /*weight=*/1);
    other.Merge(view);
    // The concurrent leave records have equal stamps, and all of their node IDs
    // are similar.
    for (size_t i = 0; i + 3 < nodes.size(); i += 4) {
        view.Leave(/*by=*/nodes[i], nodes[i]);
        other.Leave(/*by=*/nodes[i + 1], nodes[i + 3]);
    }
    view.Merge(other);
    view.ExpectMatchesModel("after half of the members have left");
    // Only the nodes that have left can join.
    for (const node_id node : nodes)
        view.Join(/*by=*/1, node, /*weight=*/1);
    view.ExpectMatchesModel("after they have rejoined");
}

// Catches fields that are truncated, subtracted or packed into one number.
GRADED_TEST(ViewMerge, ComparesEveryBit,
            "Changes are distinct and ordered even if they differ in only one "
            "high bit, and a new stamp may carry into any bit.")
{
    std::set<Change> changes;

    for (const int bit : {8, 10, 15, 16, 24, 31}) {
        const node_id id = 1 + (node_id{1} << bit);

        changes.insert({1, id, 1, VIEW_JOIN, 1});
        changes.insert({1, 1, id, VIEW_JOIN, 1});
    }
    ViewTwin all(t, {{1, 1, 1, VIEW_JOIN, 1}});

    all.Merge(ViewTwin(t, {changes.begin(), changes.end()}));
    for (const int bit : {15, 16, 31, 32, 53, 63}) {
        const uint64_t stamp = uint64_t{1} << bit;

        all.Merge(ViewTwin(t, {{stamp - 1, 1, 1, VIEW_JOIN, 1}}));
        all.Leave(/*by=*/1, /*node=*/1);
        all.Join(/*by=*/1, /*node=*/1, /*weight=*/1);
        all.ExpectMatchesModel(Format("after stamp 2^{}", bit));
    }
}

// ---- Part F: gossip ----

Setup SmallRingOf(uint32_t nodes, uint32_t first)
{
    Setup setup = GossipStoreOf(nodes, first);

    setup.n = setup.r = setup.w = setup.ring.tokens = 1;
    return setup;
}

// Catches a node that compares, hashes or sends only the start of a view.
GRADED_WORLD(Gossip, MergesViewsThatDifferAtTheEnd, /*cases=*/0, /*explored=*/0,
             "A node notices and merges a change at the end of a long view.")
{
    GossipNode subject(t, SmallRingOf(/*nodes=*/6, /*first=*/4), /*self=*/2);
    ViewModel theirs = ViewModel::Read(ViewBytesOf(WithChurn(subject.view.All(),
                                                             /*count=*/254)))
                           .value();
    const std::string other =
        "a view that differs only in the last of 255 changes";

    (void)subject.Exchange(/*from=*/1, theirs, "in reply to a longer view");
    subject.Joins(/*who=*/6, /*weight=*/1);
    (void)theirs.Join(/*by=*/2, /*node=*/6, /*weight=*/2);
    subject.ExpectView(subject.Ask(/*from=*/1, HashOf(theirs)), /*to=*/1,
                       "in reply to the hash of " + other);
    (void)subject.Exchange(/*from=*/1, theirs, "in reply to " + other);
    subject.ExpectStored("after receiving " + other);
    subject.ExpectNoView(subject.Ask(/*from=*/1, HashOf(subject.view)),
                         "when the hashes match");
    theirs = subject.view;
    subject.Leaves(/*who=*/6);
    (void)subject.Exchange(/*from=*/1, theirs,
                           "in reply to a view that lacks the last change");
    subject.node.CrashAndRestart();
    subject.ExpectReportsView("after a crash");
    subject.node.Close();
}

// Catches a 16-bit length.
GRADED_WORLD(Gossip, MergesViewsOfAnySize, /*cases=*/0, /*explored=*/0,
             "A node notices and merges a change at the end of a view whose "
             "encoding exceeds 64 KiB.")
{
    GossipNode subject(t, SmallRingOf(/*nodes=*/6, /*first=*/4), /*self=*/2);
    Changes changes = subject.view.All();

    // Pad the view with leave records for a non-member, so that the ring stays
    // cheap to build.
    while (changes.size() < 3125)
        changes.push_back({changes.size() + 1, 1, 5, VIEW_LEAVE, 0});
    for (const uint32_t weight : {1, 2}) {
        changes.push_back({changes.size() + 1, 1, 6, VIEW_JOIN, weight});
        (void)subject.Exchange(
            /*from=*/1, ViewModel::Read(ViewBytesOf(changes)).value(),
            "in reply to a view that lacks the last change");
        subject.ExpectStored("after receiving a view with 3,126 changes");
        changes.pop_back();
    }
    subject.node.Close();
}

// Catches a node that suppresses duplicates, although its first reply may have
// been lost.
GRADED_WORLD(Gossip, RepliesToRepeatedMessages, /*cases=*/0, /*explored=*/0,
             "A node replies to an outdated hash or view every time that it "
             "receives one.")
{
    GossipNode subject(t, SmallRingOf(/*nodes=*/6, /*first=*/4), /*self=*/2);
    const ViewModel outdated = subject.view;

    subject.Joins(/*who=*/5);
    for (const node_id from : {1, 1, 3, 1})
        subject.ExpectView(subject.Ask(from, HashOf(outdated)), from,
                           "each time that it sends the same outdated hash");
    for (const node_id from : {1, 1, 3, 1})
        (void)subject.Exchange(
            from, outdated, "each time that it sends the same outdated view");
    subject.node.Close();
}

// Catches a set of peers that is indexed by a part of the ID.
GRADED_WORLD(Gossip, ContactsMembersWithSimilarIds, /*cases=*/0, /*explored=*/0,
             "A node sends \"view?\" to every other member, even if their IDs "
             "have the same low bits.")
{
    const Setup setup = SmallRingOf(/*nodes=*/2, /*first=*/2);
    NodeSetup config = NodeOf(setup, /*self=*/2);

    config.members = {1, 2, 257, 258, 513, 514};
    config.sync_ms = 0;
    SingleNode node(t, config);
    const size_t rounds = 50 * config.members.size();
    std::set<node_id> waiting(config.members.begin(), config.members.end());

    waiting.erase(config.self);
    for (const node_id member : waiting)
        (void)node.AdminJoin(member);
    for (size_t round = 0; round < rounds && !waiting.empty(); round++)
        for (const auto &[to, message] : node.Wait(setup.gossip_ms))
            if (message.kind == MESSAGE_ASK_VIEW)
                waiting.erase(to);
    t.Expect(waiting.empty(),
             Format("the node sends \"view?\" to each of the other members "
                    "within {} rounds",
                    rounds),
             "it sent none to " + ShowNodes({waiting.begin(), waiting.end()}));
    node.Close();
}

// Catches a node that queues a reply without comparing the hashes, and a
// fan-out that is only slightly too high.
GRADED_WORLD(Gossip, StaysQuietWhileViewsMatch, /*cases=*/0, /*explored=*/0,
             "While all views match, a node never sends its view, and sends at "
             "most three messages per round on average.")
{
    GossipNode subject(t, SmallRingOf(/*nodes=*/7, /*first=*/7), /*self=*/2);
    const OwnedMessage view = ViewMessage(subject.view.Bytes());
    OwnedMessage ask = MessageOf(MESSAGE_ASK_VIEW);
    size_t messages = 0;

    ask.hash = HashOf(subject.view);
    (void)subject.RunRound(/*times=*/100);
    for (int i = 0; i < 6; i++) {
        const bool is_hash = i % 2 == 0;
        const std::string when =
            is_hash ? "after a matching hash" : "after an identical view";

        subject.ExpectNoView(
            subject.node.Tell(/*from=*/3, is_hash ? ask : view), when);
        const SentMessages sent = subject.RunRound(/*times=*/100);
        subject.ExpectNoView(sent, "in the rounds " + when);
        messages += sent.size();
    }
    // The margin allows for a random number of messages in each round.
    t.Expect(messages <= 2070, "at most about 1,800 messages in 600 rounds",
             std::to_string(messages));
    subject.node.Close();
}

} // namespace
} // namespace judge
