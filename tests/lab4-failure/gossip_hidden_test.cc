// gossip_hidden_test.cc: hidden graded tests for gossip.
#include "harness/world/owned_message.h"
#include "lab4-failure/gossip_model.h"

#include "harness/base/bytes.h"
#include "harness/world/student_program.h"

namespace judge
{
namespace
{

// ---- Part F ----

GRADED_WORLD(Gossip, BelievesNothing, 20, 0,
             "Whatever bytes come as a view, the node has a sound one, and no "
             "change that it had is gone.")
{
    Listener listener(t, GossipStoreOf(6, 4), 3);
    ViewModel theirs = listener.view;

    listener.Joins(5);
    listener.Leaves(1);
    (void)theirs.Join(2, 6, 3);
    (void)theirs.Leave(2, 4);
    for (int i = 0; i < 20; i++) {
        std::string bytes = theirs.Bytes();
        const size_t at = static_cast<size_t>(t.Choose(bytes.size()));

        if (t.Choose(3) == 0)
            bytes.resize(at);
        else
            bytes[at] = static_cast<char>(t.Choose(256));
        const std::optional<ViewModel> read = ViewModel::Read(bytes);
        const SentMessages sent = listener.Hear(2, bytes);
        if (!read) {
            listener.ExpectNothing(sent, "when these bytes come: " +
                                             ShowBytes(bytes));
        } else {
            listener.view.Merge(*read);
            if (listener.view.Bytes() != bytes)
                listener.ExpectView(sent, 2, "when a view lacks something");
        }
        listener.ExpectKnown("after bytes that may be no view");
    }
    listener.ExpectStored("after bytes that may be no view");
    listener.node.Close();
}

GRADED_WORLD(Gossip, HasNoLimitOfChanges, 1, 0,
             "A view may have thousands of changes, and is told as a whole.")
{
    Listener listener(t, GossipStoreOf(6, 4), 2);
    ViewModel theirs = listener.view;

    for (int i = 0; i < 1500; i++) {
        (void)theirs.Join(1, 5, 1);
        (void)theirs.Leave(1, 5);
    }
    listener.Joins(6);
    listener.view.Merge(theirs);
    listener.ExpectView(listener.Hear(1, theirs.Bytes()), 1,
                        "when a view of 3,004 changes lacks one");
    listener.ExpectStored("after a view of 3,004 changes");
    listener.node.LiveAgain();
    listener.ExpectKnown("after a crash");
    listener.node.Close();
}

// Catches an implementation that crashes, losing all pending client requests,
// when a single request or message exhausts its memory.
GRADED_TEST(Membership, BearsThatThereIsNoMemory,
            "A node that gets no memory answers DYN_ENOMEM or does without; it "
            "goes on, and holds on to nothing.")
{
    const Setup setup = GossipStoreOf(4, 3);
    OwnedMessage hint, versions, tree, ask, view;
    ViewModel theirs = FirstView(setup);
    int keys = 0;

    hint.kind = MESSAGE_HINT;
    hint.key = versions.key = "x";
    hint.versions = SetOf({{3, 1, "b"}});
    hint.owner = 2;
    versions.kind = MESSAGE_ASK_VERSIONS;
    tree.kind = MESSAGE_ASK_TREE;
    tree.range = BigEndian(1, 4) + BigEndian(2, 4) + BigEndian(3, 4);
    ask.kind = MESSAGE_ASK_VIEW;
    view.kind = MESSAGE_VIEW;
    (void)theirs.Join(2, 4, 1);
    view.view = theirs.Bytes();
    ExpectBearsNoMemory(t, NodeOf(setup, 1),
                        [&] { return "x" + std::to_string(keys++); },
                        {hint, versions, tree, ask, view}, {DYN_EUNAVAILABLE});
}

// ---- Whole clusters ----

GRADED_WORLD(Views, AgreeOnManyNodes, 1, 0,
             "What was said to one of 64 nodes all know after 34 rounds.")
{
    Setup setup = GossipStoreOf(64, 60);

    setup.sync_ms = 0;
    setup.handoff_ms = 1000;
    World world(t, setup);
    SayJoins(&world, static_cast<uint32_t>(t.Choose(64)), 61);
    SayLeaves(&world, static_cast<uint32_t>(t.Choose(64)), 7);
    (void)ExpectViewsAgree(&world, setup);
    world.Close();
}

GRADED_WORLD(Membership, MayBeReplacedAsAWhole, 2, 0,
             "When one node after the other is replaced by a new one, until "
             "none of the first is left, nothing is lost.")
{
    const Setup setup = GossipStoreOf(8, 4);
    World world(t, setup);
    std::vector<std::string> keys;

    for (uint64_t i = 0; i < 10; i++) {
        keys.push_back("key" + std::to_string(i));
        PutValue(&world, static_cast<uint32_t>(t.Choose(4)), keys.back(),
                 ValueName(i), -1, setup.give_up_ms,
                 "a put succeeds when nothing fails");
    }
    for (node_id old = 1; old <= 4; old++) {
        const uint32_t told = static_cast<uint32_t>(t.Choose(8));

        SayJoins(&world, told, old + 4);
        SayLeaves(&world, told, old);
        if (t.Choose(2) == 0) {
            world.Crash(told);
            world.Restart(told);
        }
        ExpectSettled(&world, setup, keys);
    }
    for (uint32_t gone = 0; gone < 4; gone++)
        world.Crash(gone);
    for (uint64_t i = 0; i < keys.size(); i++)
        GetValues(&world, 4 + static_cast<uint32_t>(t.Choose(4)), keys[i],
                  {ValueName(i)}, setup.give_up_ms,
                  "what was put is found when none of the first nodes is left");
    world.Close();
}

GRADED_WORLD(
    Membership, LosesNothingOnManyNodes, 3, 0,
    "Nine nodes, of which three join and two leave, with every kind of "
    "fault: what was acknowledged is there in the end.")
{
    Setup setup = GossipStoreOf(9, 6);
    std::vector<AdminCommand> commands;

    setup.faults = DrawFaults(t, EverythingAndJoins());
    for (node_id who = 7; who <= 9; who++)
        commands.push_back(
            {t.Choose(600), static_cast<uint32_t>(t.Choose(9)), who, 1});
    for (const node_id who : {2, 5})
        commands.push_back(
            {t.Choose(600), static_cast<uint32_t>(t.Choose(9)), who, 0});
    ExpectNothingIsLostInTheEnd(t, setup, {4, 4, 3, 60, false}, commands);
}

} // namespace
} // namespace judge
