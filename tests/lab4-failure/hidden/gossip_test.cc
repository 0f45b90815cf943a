// gossip_test.cc: hidden graded tests for gossip.
#include "lab4-failure/final_reads_model.h"
#include "lab4-failure/gossip_model.h"
#include "simulator/owned_message.h"

#include "judge/support/bytes.h"

namespace judge
{
namespace
{

// ---- Part F ----

GRADED_WORLD(Gossip, HandlesFuzzedViews, 20, 0,
             "No matter what bytes a \"view\" message contains, the node's "
             "own view stays valid and loses no changes.")
{
    GossipNode subject(t, GossipStoreOf(6, 4), 3);
    ViewModel theirs = subject.view;

    subject.Joins(5);
    subject.Leaves(1);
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
        const SentMessages sent = subject.SendView(2, bytes);
        if (read) {
            subject.view.Merge(*read);
            if (subject.view.Bytes() != bytes)
                subject.ExpectView(sent, 2,
                                   "in reply to a view that lacks a change");
        }
        subject.ExpectReportsView("after receiving a possibly invalid view");
    }
    subject.ExpectStored("after receiving possibly invalid views");
    subject.node.Close();
}

GRADED_WORLD(Gossip, ExchangesLargeViews, 1, 0,
             "A view may contain thousands of changes, and is still sent in "
             "a single message.")
{
    GossipNode subject(t, GossipStoreOf(6, 4), 2);
    Changes changes = subject.view.All();

    for (int i = 0; i < 1500; i++) {
        changes.push_back({changes.size() + 1, 1, 5, VIEW_JOIN, 1});
        changes.push_back({changes.size() + 1, 1, 5, VIEW_LEAVE, 0});
    }
    const ViewModel theirs = ViewModel::Read(ViewBytesOf(changes)).value();
    subject.Joins(6);
    subject.view.Merge(theirs);
    subject.ExpectView(subject.SendView(1, theirs.Bytes()), 1,
                       "in reply to a view that has 3,004 changes but lacks "
                       "the node's own change");
    subject.ExpectStored("after receiving a view with 3,004 changes");
    subject.node.CrashAndRestart();
    subject.ExpectReportsView("after a crash");
    subject.node.Close();
}

// ---- Whole clusters ----

GRADED_WORLD(Views, ConvergeInLargeClusters, 1, 0,
             "A change submitted to one of 40 nodes reaches all of them "
             "within 34 gossip rounds.")
{
    Setup setup = GossipStoreOf(40, 36);

    setup.sync_ms = 0;
    setup.handoff_ms = 1000;
    World world(t, setup);
    AdminJoin(&world, static_cast<uint32_t>(t.Choose(40)), 37);
    AdminLeave(&world, static_cast<uint32_t>(t.Choose(40)), 7);
    (void)ExpectViewsAgree(&world, setup);
    world.Close();
}

GRADED_WORLD(Membership, SurvivesReplacingEveryNode, 2, 0,
             "No data is lost when the original nodes are replaced one by "
             "one until none of them remains.")
{
    const Setup setup = GossipStoreOf(8, 4);
    World world(t, setup);
    std::vector<std::string> keys;

    for (uint64_t i = 0; i < 10; i++) {
        keys.push_back("key" + std::to_string(i));
        PutValue(&world, static_cast<uint32_t>(t.Choose(4)), keys.back(),
                 ValueName(i), -1, setup.give_up_ms,
                 "a put succeeds in a healthy cluster");
    }
    for (node_id old = 1; old <= 4; old++) {
        const uint32_t receiver = static_cast<uint32_t>(t.Choose(8));

        AdminJoin(&world, receiver, old + 4);
        AdminLeave(&world, receiver, old);
        if (t.Choose(2) == 0) {
            world.Crash(receiver);
            world.Restart(receiver);
        }
        ExpectSettled(&world, setup, keys);
    }
    for (uint32_t gone = 0; gone < 4; gone++)
        world.Crash(gone);
    for (uint64_t i = 0; i < keys.size(); i++)
        GetValues(&world, 4 + static_cast<uint32_t>(t.Choose(4)), keys[i],
                  {ValueName(i)}, setup.give_up_ms,
                  "a get returns the value after all of the original nodes "
                  "are gone");
    world.Close();
}

GRADED_WORLD(
    Membership, NoLostWritesInLargeClusters, 3, 0,
    "No acknowledged put is lost in a nine-node cluster in which three nodes "
    "join and two leave while every kind of fault occurs.")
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
