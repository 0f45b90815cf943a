// gossip_fixture.h: test fixtures for gossip, both for a single node with a
// known view and for clusters whose membership changes.
#pragma once

#include "lab4-failure/store_fixture.h"
#include "lab4-failure/view_model.h"
#include "simulator/single_node.h"

extern "C" {
#include "dynamo/gossip.h"
}

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

// Returns the setup for a cluster with gossip, hints and anti-entropy. Nodes 1
// to `first` are the initial members.
Setup GossipStoreOf(uint32_t nodes, uint32_t first);
// Returns the initial view of every node (see gossip_open).
ViewModel FirstView(const Setup &setup);
std::string HashOf(const ViewModel &view);
// Formats the changes in an encoded view.
std::string ShowView(const std::string &bytes);
OwnedMessage ViewMessage(const std::string &bytes);

// A single node under test. The test plays the role of all other nodes. `view`
// is the view that the node is expected to have.
struct GossipNode {
    GossipNode(Trial &trial, const Setup &setup, node_id self);

    // These methods submit an administrator's command to the node and check its
    // reply.
    void Joins(node_id who, uint32_t weight = 1);
    void Leaves(node_id who);
    // These methods send the node a "view?" or a "view", and return the gossip
    // messages that it immediately sends back to `from`.
    SentMessages Ask(node_id from, const std::string &hash);
    SentMessages SendView(node_id from, const std::string &bytes);
    // Sends the node a view, and merges it into `view`. Checks the reply, if
    // one is due. Returns all the messages that the node sends immediately.
    SentMessages Exchange(node_id from, const ViewModel &theirs,
                          const std::string &when);
    // Returns `sent` if it has a view for node `to`. Otherwise runs a round,
    // because a node may reply from gossip_look, and adds that round's gossip.
    SentMessages AwaitView(node_id to, SentMessages sent);
    // Advances time by `times` gossip rounds and returns the gossip messages
    // that the node sends.
    SentMessages RunRound(uint64_t times);
    static SentMessages Gossip(const SentMessages &sent);
    static std::string ShowSent(const SentMessages &sent);

    // Returns the last view that `sent` has for a node.
    static std::optional<std::string> ViewSentTo(node_id to,
                                                 const SentMessages &sent);

    void ExpectNoView(const SentMessages &sent, const std::string &when);
    // Checks that the node sends the expected view to node `to`, either in
    // `sent` or in the next round.
    void ExpectView(const SentMessages &sent, node_id to,
                    const std::string &when);
    // ExpectReportsView checks that the node reports the expected view when
    // queried. ExpectStored checks that the node's store holds that view.
    void ExpectReportsView(const std::string &when);
    void ExpectStored(const std::string &when);
    // Returns the view that the node reports when queried.
    std::string ReportedView();
    // Crashes and restarts the node, and checks that it still has every change
    // in `revealed`. `how` says how others have learned of these changes.
    void ExpectSurvivesCrash(const std::string &revealed,
                             const std::string &how);

    Trial *t;
    Setup setup;
    node_id self;
    SingleNode node;
    ViewModel view;
};

// ---- Whole clusters ----

// Returns the key under which a node stores its view.
std::string ViewStoreKey();
// Returns the number of gossip rounds allowed for a change to reach all nodes.
uint64_t MaxGossipRounds(uint32_t nodes);
// These functions submit a command to the node `receiver` in a healthy cluster,
// and check that the command succeeds.
void AdminJoin(World *world, uint32_t receiver, node_id who);
void AdminLeave(World *world, uint32_t receiver, node_id who);
// Runs the simulation until all nodes have the same view, for at most
// MaxGossipRounds rounds. Checks the members against the administrator's
// commands and returns them.
std::vector<uint32_t> ExpectViewsAgree(World *world, const Setup &setup);
// Like ExpectViewsAgree, but also waits for keys to move to their new owners.
// All owners of a key must then hold the same set, and no other node may hold
// the key.
void ExpectSettled(World *world, const Setup &setup,
                   const std::vector<std::string> &keys);

} // namespace judge
