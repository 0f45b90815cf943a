// gossip_test.cc: hidden graded tests for gossip.
#include "lab4-failure/final_reads_fixture.h"
#include "lab4-failure/gossip_fixture.h"
#include "simulator/owned_message.h"

#include "judge/support/bytes.h"
#include "simulator/ageing.h"

namespace judge
{
namespace
{

// ---- Part F ----

GRADED_WORLD(Gossip, HandlesFuzzedViews, /*cases=*/20, /*explored=*/0,
             "No matter what bytes a \"view\" message contains, the node's "
             "own view stays valid and loses no changes.")
{
    GossipNode subject(t, GossipStoreOf(/*nodes=*/6, /*first=*/4), /*self=*/3);
    ViewModel theirs = subject.view;

    subject.Joins(/*who=*/5);
    subject.Leaves(/*who=*/1);
    (void)theirs.Join(/*by=*/2, /*node=*/6, /*weight=*/3);
    (void)theirs.Leave(/*by=*/2, /*node=*/4);
    for (int i = 0; i < 20; i++) {
        std::string bytes = theirs.Bytes();
        const size_t at = static_cast<size_t>(t.Choose(bytes.size()));

        if (t.Choose(3) == 0)
            bytes.resize(at);
        else
            bytes[at] = static_cast<char>(t.Choose(256));
        const std::optional<ViewModel> read = ViewModel::Read(bytes);
        if (read)
            (void)subject.Exchange(/*from=*/2, *read,
                                   "in reply to a view that lacks a change");
        else
            (void)subject.SendView(/*from=*/2, bytes);
        subject.ExpectReportsView("after receiving a possibly invalid view");
    }
    subject.ExpectStored("after receiving possibly invalid views");
    subject.node.Close();
}

GRADED_WORLD(Gossip, ExchangesLargeViews, /*cases=*/1, /*explored=*/0,
             "A view may contain thousands of changes, and is still sent in "
             "a single message.")
{
    GossipNode subject(t, GossipStoreOf(/*nodes=*/6, /*first=*/4), /*self=*/2);
    Changes changes = subject.view.All();

    for (int i = 0; i < 1500; i++) {
        changes.push_back({changes.size() + 1, 1, 5, VIEW_JOIN, 1});
        changes.push_back({changes.size() + 1, 1, 5, VIEW_LEAVE, 0});
    }
    const ViewModel theirs = ViewModel::Read(ViewBytesOf(changes)).value();
    subject.Joins(/*who=*/6);
    (void)subject.Exchange(
        /*from=*/1, theirs,
        "in reply to a view that has 3,004 changes but lacks "
        "the node's own change");
    subject.ExpectStored("after receiving a view with 3,004 changes");
    subject.node.CrashAndRestart();
    subject.ExpectReportsView("after a crash");
    subject.node.Close();
}

// ---- Whole clusters ----

GRADED_WORLD(Views, ConvergeInLargeClusters, /*cases=*/1, /*explored=*/0,
             "A change submitted to one of 40 nodes reaches all of them "
             "within 34 gossip rounds.")
{
    Setup setup = GossipStoreOf(/*nodes=*/40, /*first=*/36);

    setup.sync_ms = 0;
    setup.handoff_ms = 1000;
    World world(t, setup);
    AdminJoin(&world, DrawNode(t, setup), /*who=*/37);
    AdminLeave(&world, DrawNode(t, setup), /*who=*/7);
    (void)ExpectViewsAgree(&world, setup);
    world.Close();
}

GRADED_WORLD(Membership, SurvivesReplacingEveryNode, /*cases=*/2,
             /*explored=*/0,
             "No data is lost when the original nodes are replaced one by "
             "one until none of them remains.")
{
    const Setup setup = GossipStoreOf(/*nodes=*/8, /*first=*/4);
    World world(t, setup);
    StoreClient client{t, &world, "a put succeeds in a healthy cluster",
                       setup.give_up_ms};
    std::vector<std::string> keys;

    for (uint64_t i = 0; i < 10; i++) {
        keys.push_back(Format("key{}", i));
        client.Put(DrawNode(t, /*first=*/1, /*last=*/4), keys.back(),
                   ValueName(i));
    }
    for (node_id old = 1; old <= 4; old++) {
        const uint32_t receiver = DrawNode(t, setup);

        AdminJoin(&world, receiver, old + 4);
        AdminLeave(&world, receiver, old);
        if (t.Choose(2) == 0) {
            world.Crash(receiver);
            world.Restart(receiver);
        }
        ExpectSettled(&world, setup, keys);
    }
    for (const uint32_t gone : NodeRange(1, 4))
        world.Crash(gone);
    client.rule =
        "a get returns the value after all of the original nodes are gone";
    for (uint64_t i = 0; i < keys.size(); i++)
        client.ExpectGet(DrawNode(t, /*first=*/5, /*last=*/8), keys[i],
                         {ValueName(i)});
    world.Close();
}

// Catches slowly growing, uncapped backoff.
GRADED_WORLD(Gossip, SpreadsChangesAtAnyAge, /*cases=*/0, /*explored=*/0,
             "Gossip does not slow down, however long the view has been stable "
             "or a peer has been down.")
{
    Setup setup = GossipStoreOf(/*nodes=*/2, /*first=*/2);

    setup.n = setup.r = setup.w = 1;
    setup.sync_ms = 0;
    RunAged(t, "The view had not changed for 2,000 rounds.", [&] {
        World world(t, setup);

        world.Quiet(2000 * setup.gossip_ms);
        AdminLeave(&world, Node(1), /*who=*/2);
        (void)ExpectViewsAgree(&world, setup);
        world.Close();
    });
    RunAged(t, "Node 2 was down all the time.", [&] {
        GossipNode subject(t, setup, /*self=*/1);
        const auto is_request = [](const auto &sent) {
            return sent.first == 2 && sent.second.kind == MESSAGE_ASK_VIEW;
        };

        for (int i = 0; i < 50; i++) {
            const SentMessages sent = subject.RunRound(/*times=*/100);

            t.Expect(std::ranges::any_of(sent, is_request),
                     "in a cluster of two, a node sends \"view?\" to its peer "
                     "at least once in 100 rounds",
                     Format("it sent none in the 100 rounds after round {}",
                            100 * i));
        }
        subject.node.Close();
    });
}

} // namespace
} // namespace judge
