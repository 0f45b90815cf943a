#include "lab4-failure/gossip_fixture.h"

#include "judge/support/bytes.h"
#include "simulator/owned_message.h"

extern "C" {
#include "wire/wire.h"
}

#include <algorithm>

namespace judge
{

Setup GossipStoreOf(uint32_t nodes, uint32_t first)
{
    Setup setup = RepairedStoreOf(nodes, /*n=*/3, /*r=*/2, /*w=*/2);

    setup.sloppy = 1;
    setup.gossip_ms = 100;
    setup.first = first;
    return setup;
}

ViewModel FirstView(const Setup &setup)
{
    ViewModel view;

    for (node_id node = 1; node <= setup.first; node++)
        (void)view.Join(node, node, 1);
    return view;
}

std::string HashOf(const ViewModel &view)
{
    const Digest hash = Md5(view.Bytes());

    return {hash.begin(), hash.end()};
}

std::string ShowView(const std::string &bytes)
{
    const std::optional<ViewModel> view = ViewModel::Read(bytes);

    return view ? Show(view->All()) : "an invalid view encoding";
}

OwnedMessage ViewMessage(const std::string &bytes)
{
    OwnedMessage message = MessageOf(MESSAGE_VIEW);

    message.view = bytes;
    return message;
}

// ---- One node ----

namespace
{

Setup WithoutAntiEntropy(Setup setup)
{
    // Disable anti-entropy, leaving only gossip and handoff messages.
    setup.sync_ms = 0;
    return setup;
}

SentMessages AddressedTo(node_id to, const SentMessages &sent)
{
    SentMessages found;

    for (const auto &one : sent)
        if (one.first == to)
            found.push_back(one);
    return found;
}

void ExpectAnswered(Trial &t, const std::string &command, int expected,
                    std::optional<int> seen)
{
    t.Expect(seen == expected,
             "the node replies " + CodeName(expected) +
                 " immediately to the administrator's command: " + command,
             seen ? "the node replied " + CodeName(*seen) : "no reply");
}

} // namespace

GossipNode::GossipNode(Trial &trial, const Setup &cluster, node_id node_self)
    : t(&trial), setup(WithoutAntiEntropy(cluster)), self(node_self),
      node(trial, NodeOf(setup, node_self)), view(FirstView(setup))
{
}

void GossipNode::Joins(node_id who, uint32_t weight)
{
    const int expected = view.Join(self, who, weight);

    ExpectAnswered(*t, Format("node {} joins", who), expected,
                   node.AdminJoin(who, weight));
}

void GossipNode::Leaves(node_id who)
{
    const int expected = view.Leave(self, who);

    ExpectAnswered(*t, Format("node {} leaves", who), expected,
                   node.AdminLeave(who));
}

SentMessages GossipNode::Gossip(const SentMessages &sent)
{
    SentMessages found;

    for (const auto &one : sent)
        if (one.second.kind == MESSAGE_ASK_VIEW ||
            one.second.kind == MESSAGE_VIEW)
            found.push_back(one);
    return found;
}

std::string GossipNode::ShowSent(const SentMessages &sent)
{
    std::string text;

    for (const auto &[to, message] : sent) {
        text += Format("{}{}\" to node {}", text.empty() ? "\"" : "; \"",
                       message_label(message.kind), to);
        if (message.kind == MESSAGE_VIEW)
            text += ", " + ShowView(message.view);
    }
    return text.empty() ? "no message" : text;
}

SentMessages GossipNode::Ask(node_id from, const std::string &hash)
{
    OwnedMessage ask;

    ask.kind = MESSAGE_ASK_VIEW;
    ask.hash = hash;
    return AddressedTo(from, Gossip(node.Tell(from, ask)));
}

SentMessages GossipNode::SendView(node_id from, const std::string &bytes)
{
    return AddressedTo(from, Gossip(node.Tell(from, ViewMessage(bytes))));
}

SentMessages GossipNode::Exchange(node_id from, const ViewModel &theirs,
                                  const std::string &when)
{
    const std::string before = view.Bytes();
    const SentMessages sent = node.Tell(from, ViewMessage(theirs.Bytes()));

    view.Merge(theirs);
    // The node may reply before it merges, because its old view already has
    // every change that `theirs` lacks.
    if (view.Bytes() != theirs.Bytes() && ViewSentTo(from, sent) != before)
        ExpectView(Gossip(sent), from, when);
    return sent;
}

SentMessages GossipNode::AwaitView(node_id to, SentMessages sent)
{
    if (ViewSentTo(to, sent))
        return sent;
    for (const auto &one : RunRound(/*times=*/1))
        sent.push_back(one);
    // The wait must not leave any peer suspected.
    for (node_id peer = 1; peer <= setup.nodes; peer++)
        (void)node.Tell(peer, MessageOf(MESSAGE_PONG));
    return sent;
}

SentMessages GossipNode::RunRound(uint64_t times)
{
    return Gossip(node.Wait(times * setup.gossip_ms));
}

std::optional<std::string> GossipNode::ViewSentTo(node_id to,
                                                  const SentMessages &sent)
{
    for (auto at = sent.rbegin(); at != sent.rend(); ++at)
        if (at->first == to && at->second.kind == MESSAGE_VIEW)
            return at->second.view;
    return std::nullopt;
}

void GossipNode::ExpectNoView(const SentMessages &sent, const std::string &when)
{
    for (const auto &[to, message] : sent)
        if (message.kind == MESSAGE_VIEW)
            t->Fail("the node does not send its view " + when,
                    ShowSent({{to, message}}));
}

void GossipNode::ExpectView(const SentMessages &sent, node_id to,
                            const std::string &when)
{
    const SentMessages replies = AwaitView(to, sent);

    if (ViewSentTo(to, replies) != view.Bytes())
        t->Fail(Format("node {} is sent the view {} {}", to, Show(view.All()),
                       when),
                ShowSent(AddressedTo(to, replies)));
}

void GossipNode::ExpectStored(const std::string &when)
{
    const auto at = node.Stored().find(ViewStoreKey());

    if (at == node.Stored().end())
        t->Fail("the view is stored under GOSSIP_VIEW_KEY " + when,
                "the store has no such entry");
    else if (at->second != view.Bytes())
        t->Fail("the store holds this view " + when + ": " + Show(view.All()),
                "the store holds " + ShowView(at->second));
}

void GossipNode::ExpectReportsView(const std::string &when)
{
    ExpectView(Ask(self % setup.nodes + 1, std::string(16, '\xff')),
               self % setup.nodes + 1,
               "in reply to a \"view?\" with a different hash, " + when);
}

std::string GossipNode::ReportedView()
{
    const node_id peer = self % setup.nodes + 1;
    const SentMessages sent =
        AwaitView(peer, Ask(peer, std::string(16, '\xff')));
    const std::optional<std::string> reported = ViewSentTo(peer, sent);

    t->Expect(reported.has_value(),
              "the node replies to a \"view?\" with a different hash",
              ShowSent(sent));
    return *reported;
}

void GossipNode::ExpectSurvivesCrash(const std::string &revealed,
                                     const std::string &how)
{
    node.CrashAndRestart();
    const std::string after = ReportedView();
    const std::optional<ViewModel> was = ViewModel::Read(revealed),
                                   is = ViewModel::Read(after);

    if (!was || !is)
        return; // other checks report invalid encodings
    const Changes kept = is->All();
    // A node that returns to an earlier ring reads from former owners.
    t->Guards(Harm::Unsafe);
    for (const Change &change : was->All())
        t->Expect(std::ranges::contains(kept, change),
                  Format("after a crash, the node still has the change \"{}\", "
                         "because it must store its view before {}",
                         Show(change), how),
                  "after the restart, its view is " + ShowView(after));
    t->Guards(Harm::None);
}

// ---- Whole clusters ----

std::string ViewStoreKey()
{
    return std::string(1, static_cast<char>(GOSSIP_VIEW_KEY));
}

uint64_t MaxGossipRounds(uint32_t nodes)
{
    uint64_t rounds = 10;

    // After an exchange, both nodes know about the change, so the number of
    // informed nodes roughly doubles in each round. The extra rounds allow for
    // lost requests.
    for (uint32_t known = 1; known < nodes; known *= 2)
        rounds += 4;
    return rounds;
}

namespace
{

// Returns the node's stored view, or `initial` if the node has not stored one
// yet.
std::string ViewOf(const World &world, uint32_t node,
                   const std::string &initial)
{
    const Entries &stored = world.Stored(node);
    const auto at = stored.find(ViewStoreKey());

    return at == stored.end() ? initial : at->second;
}

void ExpectCommandAccepted(World *world, std::optional<int> code)
{
    if (code != DYN_OK)
        world->Break(
            "an administrator's command returns DYN_OK in a healthy cluster",
            "the administrator received " +
                (code ? CodeName(*code) : "no reply"));
}

Finding ViewsAgree(const World &world, const Setup &setup)
{
    const std::string initial = FirstView(setup).Bytes();
    const std::string first = ViewOf(world, Node(1), initial);

    for (const uint32_t node : NodeRange(2, setup.nodes))
        if (const std::string view = ViewOf(world, node, initial);
            view != first)
            return Broken(
                "once the faults have ended, all nodes soon have the same view",
                Format("node 1 has {}, but node {} has {}", ShowView(first),
                       IdOf(node), ShowView(view)));
    return {};
}

} // namespace

void AdminJoin(World *world, uint32_t receiver, node_id who)
{
    ExpectCommandAccepted(world, world->AdminJoin(receiver, who));
}

void AdminLeave(World *world, uint32_t receiver, node_id who)
{
    ExpectCommandAccepted(world, world->AdminLeave(receiver, who));
}

std::vector<uint32_t> ExpectViewsAgree(World *world, const Setup &setup)
{
    std::vector<uint32_t> members;

    ExpectWithin(world, MaxGossipRounds(setup.nodes) * setup.gossip_ms, 0,
                 [&] { return ViewsAgree(*world, setup); });
    const std::string first = ViewOf(*world, Node(1), FirstView(setup).Bytes());
    const std::optional<ViewModel> view = ViewModel::Read(first);
    if (!view)
        world->Break("the value stored under GOSSIP_VIEW_KEY is a valid view",
                     ShowView(first));
    for (const node_id member : view->Members()) {
        if (member < 1 || member > setup.nodes)
            world->Break(
                Format("every member is one of the cluster's nodes, 1 to {}",
                       setup.nodes),
                "all nodes have the view " + ShowView(first));
        members.push_back(Node(member));
    }
    for (const uint32_t node : AllNodes(setup)) {
        const std::optional<bool> joined = world->Joined(IdOf(node));

        if (joined && *joined != (std::ranges::contains(members, node)))
            world->Break(
                "a change that an administrator submits to one node "
                "reaches all nodes",
                Format("node {} has {}, but all nodes have the view {}",
                       IdOf(node), *joined ? "joined" : "left",
                       ShowView(first)));
    }
    if (members.empty())
        world->Break("the cluster has at least one member",
                     "all nodes have the view " + ShowView(first));
    return members;
}

void ExpectSettled(World *world, const Setup &setup,
                   const std::vector<std::string> &keys)
{
    constexpr uint64_t kHandoffTimeoutMs = 10 * 1000;
    const std::vector<uint32_t> members = ExpectViewsAgree(world, setup);

    // Some data may still be in flight to former owners. Allow time for them to
    // pass it on to the new owners.
    ExpectRepairedWithin(
        world, setup.give_up_ms + 2 * kHandoffTimeoutMs + ConvergenceMs(setup),
        5 * setup.sync_ms, [&] {
            const RepairFinding hints = NoHintsRemain(*world);

            return hints.verdict == Finding::Verdict::Holds
                       ? ReplicasAgree(*world, setup, members, keys)
                       : hints;
        });
}

} // namespace judge
