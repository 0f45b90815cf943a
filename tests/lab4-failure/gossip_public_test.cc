// gossip_public_test.cc: public graded tests for gossip.
#include "harness/world/lone_node.h"
#include "lab4-failure/antientropy_model.h"
#include "lab4-failure/gossip_model.h"

#include "harness/api/contract_checks.h"
#include "harness/base/bytes.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

// ---- Part F ----

// A node that starts with a different view than the others places keys on the
// wrong nodes.
GRADED_WORLD(Gossip, BeginsWithTheFirstMembers, 1, 0,
             "A node that was never told anything has the view in which the "
             "seeds have joined, also if it is none of them.")
{
    for (const node_id self : {1, 3, 5}) {
        Listener listener(t, GossipStoreOf(5, 3), self);

        t.Expect(listener.node.Stored().count(ViewPlace()) == 0,
                 "gossip_open leaves a store without a view as it is",
                 "it is in the store");
        listener.ExpectKnown("when nothing was said");
        listener.node.Close();
    }
}

// A change that was acknowledged to the administrator must not be lost in a
// crash.
GRADED_WORLD(Gossip, KeepsWhatItIsTold, 1, 0,
             "A join or a leave that was said to a node is in its view and in "
             "its store, also after a crash; what is refused is not.")
{
    Listener listener(t, GossipStoreOf(6, 4), 2);

    listener.Joins(5);
    listener.ExpectStored("after a join");
    listener.ExpectKnown("after a join");
    listener.Leaves(3);
    listener.ExpectStored("after a leave");
    listener.node.LiveAgain();
    listener.ExpectKnown("after a crash");
    listener.Joins(5);
    listener.Leaves(3);
    listener.Joins(3, RING_WEIGHT_MAX + 1);
    listener.ExpectStored("after what was refused");
    listener.ExpectKnown("after what was refused");
    listener.Joins(3, 2);
    listener.ExpectStored("after a join with weight 2");
    listener.ExpectKnown("after a join with weight 2");
    listener.node.Close();
}

GRADED_WORLD(Gossip, RefusesAStoreThatHoldsNoView, 1, 0,
             "gossip_open gives DYN_ECORRUPT if what is stored is no view.")
{
    Setup setup = GossipStoreOf(4, 3);
    ViewModel view = FirstView(setup);

    setup.sync_ms = 0;
    (void)view.Join(2, 4, 1);
    const std::string sound = view.Bytes();
    for (const std::string &bytes :
         {sound.substr(1), sound + '\0', std::string(1, '\x01')}) {
        Entries stored;
        const NodeSetup opened = NodeOf(setup, 2);

        {
            LoneNode node(t, opened);
            stored = node.Stored();
            node.Close();
        }
        stored[ViewPlace()] = bytes;
        const int code = CodeOfOpen(opened, stored);
        t.Expect(code == DYN_ECORRUPT,
                 "open gives DYN_ECORRUPT when GOSSIP_VIEW_KEY holds " +
                     ShowBytes(bytes),
                 CodeName(code));
    }
}

void ExpectSilenceOfTheOnlyOne(Trial &t)
{
    Setup setup = GossipStoreOf(1, 1);

    setup.n = setup.r = setup.w = 1;
    Listener listener(t, setup, 1);
    listener.ExpectNothing(listener.Look(10), "by a node that is the only one");
    listener.node.Close();
}

// A node that is never contacted may miss changes. If all nodes chose their
// peers in a fixed order, they would contact the same node at the same time,
// and changes would spread slowly.
GRADED_WORLD(Gossip, AsksAnyOtherMemberOrSeed, 1, 0,
             "Every gossip_ms a node asks one other node, drawn among members "
             "and seeds, and sends the hash of its view.")
{
    constexpr uint64_t kLooks = 2000;
    ExpectSilenceOfTheOnlyOne(t);
    Listener listener(t, GossipStoreOf(7, 4), 2);
    std::map<node_id, uint64_t> asked;
    uint64_t in_a_row = 0;

    listener.Joins(6);
    listener.Leaves(3);
    const SentMessages sent = listener.Look(kLooks);
    t.Expect(sent.size() == kLooks,
             "one \"view?\" is sent every gossip_ms, " +
                 std::to_string(kLooks) + " in all",
             std::to_string(sent.size()) + " messages are");
    for (size_t i = 0; i < sent.size(); i++) {
        const auto &[to, message] = sent[i];

        t.Expect(message.kind == MESSAGE_ASK_VIEW, "what is sent is \"view?\"",
                 Listener::Told({sent[i]}));
        ExpectBytes(t, message.hash, HashOf(listener.view),
                    "the hash of \"view?\"");
        asked[to]++;
        in_a_row += i > 0 && sent[i - 1].first == to;
    }
    std::string seen;
    bool fair = asked.size() == 4 && in_a_row > kLooks / 8;
    // The tolerance is about five standard deviations.
    for (const node_id node : {1, 3, 4, 6})
        fair = fair && asked[node] > 400 && asked[node] < 600;
    for (const auto &[node, times] : asked)
        seen += "node " + std::to_string(node) + " is asked " +
                std::to_string(times) + " times, ";
    t.Expect(fair,
             "nodes 1, 4 and 6, which are members, and 3, which is a seed, are "
             "asked with the same chance, about 500 times each, and often "
             "twice in a row",
             seen + std::to_string(in_a_row) + " times in a row");
    listener.node.Close();
}

GRADED_WORLD(Gossip, AnswersWhoHasAnotherHash, 1, 0,
             "\"view?\" is answered by the whole view, unless the hashes are "
             "the same.")
{
    Listener listener(t, GossipStoreOf(5, 3), 2);

    for (int i = 0; i < 2; i++) {
        const std::string hash = HashOf(listener.view);
        std::string other = hash;

        listener.ExpectNothing(listener.Ask(4, hash),
                               "when both hashes are the same");
        other[15] = static_cast<char>(other[15] ^ 1);
        listener.ExpectView(listener.Ask(4, other), 4,
                            "when the hash is another one");
        listener.ExpectView(listener.Ask(3, hash.substr(0, 15)), 3,
                            "when the hash is none");
        listener.Joins(4);
    }
    listener.node.Close();
}

GRADED_WORLD(Gossip, MergesWhatItHears, 1, 0,
             "Who gets a \"view\" merges and stores it, and answers if he then "
             "has what was not in it.")
{
    Listener listener(t, GossipStoreOf(6, 4), 2);
    ViewModel theirs = listener.view;

    listener.ExpectNothing(listener.Hear(1, theirs.Bytes()),
                           "when a view comes that is the same");
    (void)theirs.Join(1, 5, 1);
    listener.view.Merge(theirs);
    listener.ExpectNothing(
        listener.Hear(1, theirs.Bytes()),
        "when a view comes that has more, and lacks nothing");
    listener.ExpectStored("after a view that has more");
    listener.ExpectKnown("after a view that has more");

    listener.Leaves(4);
    (void)theirs.Join(1, 6, 2);
    listener.view.Merge(theirs);
    listener.ExpectView(listener.Hear(1, theirs.Bytes()), 1,
                        "when a view comes that has more, and lacks something");
    listener.ExpectStored("after a view that has more, and lacks something");

    listener.ExpectView(listener.Hear(3, theirs.Bytes()), 3,
                        "when a view comes that lacks something");
    listener.node.LiveAgain();
    listener.ExpectKnown("after a crash");
    listener.node.Close();
}

// Catches an implementation that reports every message as a view change. Such a
// node keeps restarting its anti-entropy comparisons and never finishes one.
void ExpectComparedMeanwhile(Trial &t)
{
    Replica replica(t, GossipStoreOf(3, 3), 2);
    std::map<std::string, std::string> theirs = {{"b", SetNumber(2)}};

    replica.Merge("a", SetNumber(1));
    (void)replica.PlayPeer(1, &theirs, replica.Look());
    t.Expect(replica.Held("b") == theirs["b"],
             "what another replica has said about \"b\" is held after a "
             "comparison, during which no view has changed (does gossip_take "
             "set *changed to false when it did not?)",
             "it is not");
    replica.node.Close();
}

// Counts the messages in which the node hands off one of `keys` to a node with
// ID `first` or higher. The other nodes reply to every ping and confirm the
// view that it names.
size_t CountHanded(Listener *listener, const std::set<std::string> &keys,
                   node_id first)
{
    size_t handed = 0;

    for (uint64_t ms = 0; ms < 10 * listener->setup.handoff_ms; ms += 10) {
        SentMessages sent = listener->node.Wait(10);

        for (size_t i = 0; i < sent.size(); i++) {
            OwnedMessage answer = sent[i].second;

            handed += answer.kind == MESSAGE_MERGE && sent[i].first >= first &&
                      keys.count(answer.key) > 0;
            if (answer.kind != MESSAGE_PING)
                continue;
            answer.kind = MESSAGE_PONG;
            for (const auto &more : listener->node.Tell(sent[i].first, answer))
                sent.push_back(more);
        }
    }
    return handed;
}

GRADED_WORLD(
    Gossip, SaysThatTheViewHasChanged, 1, 0,
    "gossip_take says by *changed whether a view has brought changes: then "
    "the node hands what it does not own any more to the new owners, and only "
    "then.")
{
    ExpectComparedMeanwhile(t);
    Listener listener(t, GossipStoreOf(8, 3), 2);
    ViewModel theirs = listener.view;
    std::vector<OwnedMessage> merges(20);
    std::set<std::string> keys;

    for (size_t i = 0; i < merges.size(); i++) {
        merges[i].kind = MESSAGE_MERGE;
        merges[i].operation = i + 1;
        merges[i].key = "key" + std::to_string(i);
        merges[i].versions = SetNumber(i);
        keys.insert(merges[i].key);
    }
    (void)listener.node.TellMany(1, merges,
                                 "here it is told to merge 20 keys, of which "
                                 "all three members are owners");
    for (node_id who = 4; who <= 8; who++)
        (void)theirs.Join(1, who, 20);
    listener.view.Merge(theirs);
    listener.ExpectNothing(
        listener.Hear(1, theirs.Bytes()),
        "when a view comes that has more, and lacks nothing");
    t.Expect(
        CountHanded(&listener, keys, 4) > 0,
        "within 10 times handoff_ms after a view in which nodes 4 to 8 "
        "have joined, some of 20 keys are handed to them",
        "none is (does gossip_take set *changed when a view brings changes?)");
    listener.node.Close();
}

GRADED_WORLD(Gossip, DropsWhatIsNoView, 1, 0,
             "A \"view\" whose bytes are no view changes nothing, and is not "
             "answered.")
{
    Listener listener(t, GossipStoreOf(5, 4), 2);
    ViewModel theirs = listener.view;

    listener.Leaves(1);
    listener.Joins(1);
    (void)theirs.Join(3, 5, 1);
    const std::string sound = theirs.Bytes();
    for (const std::string &bytes :
         {std::string(), sound.substr(0, sound.size() - 1), sound + '\0',
          BigEndian(6, 4) + sound.substr(4), sound.substr(0, 4)})
        listener.ExpectNothing(listener.Hear(3, bytes),
                               "when these bytes come: " + ShowBytes(bytes));
    listener.ExpectStored("after bytes that are no view");
    listener.ExpectKnown("after bytes that are no view");
    listener.node.Close();
}

// If a node sends a change before storing it, a crash can leave other nodes
// with a change that this node has lost.
GRADED_WORLD(Gossip, TellsOnlyWhatItKeeps, 1, 0,
             "Whatever a node has told of its view, it still knows when it "
             "begins again, wherever the power failed.")
{
    bool told = false;

    for (size_t effects = 0; effects < 100 && !told; effects++) {
        Listener listener(t, GossipStoreOf(6, 3), 2);
        ViewModel theirs = listener.view;

        listener.Joins(4);
        (void)theirs.Join(1, 5, 1);
        listener.node.FailAfter(effects);
        told = !listener.Hear(1, theirs.Bytes()).empty();
        listener.node.LiveAgain();
        if (told) {
            listener.view.Merge(theirs);
            listener.ExpectKnown("after a crash just after it had told what it "
                                 "heard");
        }
        listener.node.Close();
    }
    t.Expect(told, "a view that lacks something is answered", "it is not");
}

// ---- Whole clusters ----

GRADED_WORLD(Views, AgreeSoon, 2, 0,
             "What was said to one node all nodes know after some multiple of "
             "log n rounds.")
{
    const uint32_t first = static_cast<uint32_t>(t.Between(3, 30)),
                   nodes = first + 2;
    Setup setup = GossipStoreOf(nodes, first);

    setup.sync_ms = 0;
    setup.handoff_ms = 1000;
    World world(t, setup);
    world.Quiet(10);
    SayJoins(&world, static_cast<uint32_t>(t.Choose(nodes)), first + 1);
    SayJoins(&world, static_cast<uint32_t>(t.Choose(nodes)), first + 2);
    (void)ExpectViewsAgree(&world, setup);
    world.Close();
}

GRADED_WORLD(Membership, MovesWhatTheStoreHolds, 2, 0,
             "When nodes have joined and left, every key is with its new "
             "owners, and with nobody else.")
{
    const Setup setup = GossipStoreOf(6, 4);
    World world(t, setup);
    std::vector<std::string> keys;

    for (uint64_t i = 0; i < 20; i++) {
        keys.push_back(KeyNumber(i));
        PutValue(&world, static_cast<uint32_t>(t.Choose(6)), keys.back(),
                 ValueName(i), -1, setup.give_up_ms,
                 "a put succeeds when nothing fails");
    }
    SayJoins(&world, static_cast<uint32_t>(t.Choose(6)), 5);
    ExpectSettled(&world, setup, keys);
    SayLeaves(&world, static_cast<uint32_t>(t.Choose(6)), 2);
    SayJoins(&world, static_cast<uint32_t>(t.Choose(6)), 6);
    ExpectSettled(&world, setup, keys);
    for (uint64_t i = 0; i < keys.size(); i++)
        GetValues(&world, static_cast<uint32_t>(t.Choose(6)), keys[i],
                  {ValueName(i)}, setup.give_up_ms,
                  "what was put is found where it is now");
    world.Close();
}

GRADED_WORLD(Membership, TakesPutsWhileItChanges, 2, 0,
             "Puts succeed while some nodes have heard of a change and others "
             "have not, and are found at once and afterwards, whichever nodes "
             "are asked.")
{
    Setup setup = GossipStoreOf(7, 4);

    setup.n = 2;
    setup.r = 1;
    setup.gossip_ms = 400; // slow down the spread of changes
    World world(t, setup);
    std::vector<std::string> keys;

    // Make two changes at once, so that some keys get a majority of new owners.
    for (const std::pair<node_id, node_id> &pair :
         {std::pair<node_id, node_id>{5, 6}, {1, 2}}) {
        for (const node_id node : {pair.first, pair.second}) {
            const uint32_t asked = static_cast<uint32_t>(t.Choose(7));

            if (node > 4)
                SayJoins(&world, asked, node);
            else
                SayLeaves(&world, asked, node);
        }
        for (int i = 0; i < 10; i++) {
            keys.push_back("key" + std::to_string(keys.size()));
            PutValue(&world, static_cast<uint32_t>(t.Choose(7)), keys.back(),
                     ValueName(keys.size()), -1, setup.give_up_ms / 2,
                     "a put succeeds while the membership changes");
            GetValues(&world, static_cast<uint32_t>(t.Choose(7)), keys.back(),
                      {ValueName(keys.size())}, setup.give_up_ms,
                      "what was put is found at once, though some nodes have "
                      "not heard of a change yet");
            world.Quiet(t.Choose(100));
        }
        (void)ExpectViewsAgree(&world, setup);
    }
    ExpectSettled(&world, setup, keys);
    for (size_t i = 0; i < keys.size(); i++)
        GetValues(&world, static_cast<uint32_t>(t.Choose(7)), keys[i],
                  {ValueName(i + 1)}, setup.give_up_ms,
                  "what was put is found where it is now");
    world.Close();
}

GRADED_WORLD(Membership, LosesNothingWhateverFails, 6, 30,
             "Whatever fails while nodes join and leave: when all is healed, "
             "all have the same view, every key is with its owners, and what "
             "was acknowledged is there.")
{
    const uint32_t first = static_cast<uint32_t>(t.Between(4, 5));
    Setup setup = GossipStoreOf(first + 2, first);
    std::vector<AdminCommand> commands;

    setup.r = setup.w = 1;
    setup.faults = DrawFaults(t, EverythingAndJoins());
    // Only one node leaves, so that a key does not lose all of its owners at
    // once.
    for (node_id who = first + 1; who <= first + 2; who++)
        commands.push_back({t.Choose(500),
                            static_cast<uint32_t>(t.Choose(setup.nodes)), who,
                            1});
    commands.push_back({t.Choose(500),
                        static_cast<uint32_t>(t.Choose(setup.nodes)),
                        static_cast<node_id>(t.Between(1, first)), 0});
    ExpectNothingIsLostInTheEnd(t, setup, {3, 4, 3, 60, false}, commands);
}

} // namespace
} // namespace judge
