// peers_fixture.h: plays the other nodes of a cluster for a single node.
//
// The peers reply to every request, whatever its purpose. A peer that ignored a
// request which the test did not expect would be suspected.
#pragma once

#include "simulator/peer_replies.h"
#include "simulator/single_node.h"

#include <map>
#include <optional>
#include <set>
#include <string>

namespace judge
{

// Returns whether a message asks its recipient to store a set.
bool IsWrite(const OwnedMessage &message);
// Returns whether a message asks its recipient to coordinate a put.
bool IsForward(const OwnedMessage &message);
// Returns whether the operation number is reserved for handoff and
// anti-entropy.
bool IsBackground(const OwnedMessage &message);

class ScriptedPeers
{
  public:
    explicit ScriptedPeers(SingleNode *node) : node_(*node)
    {
    }

    // Executes a request on a peer, and returns the peer's reply without
    // delivering it. Returns nullopt if the message is not a request.
    std::optional<OwnedMessage> Execute(node_id peer,
                                        const OwnedMessage &request);
    // Replies to the requests in `sent`, which are the result of the node's
    // last event, and to all requests that those replies trigger.
    void Answer(const SentMessages &sent);
    // Advances time by `ms`, and replies to all requests promptly.
    void Run(uint64_t ms);

    std::set<node_id> silent; // these peers receive nothing
    // Each peer's version set, by key. A write that has new versions replaces
    // the stored set. This is equivalent to a merge if the node sends all the
    // versions that it knows.
    std::map<std::string, std::map<node_id, std::string>> sets;
    // The following fields are updated by Answer and Run.
    SentMessages history;       // all messages that the node has sent
    std::optional<int> replied; // the node's first reply to a client

  private:
    void Record(const SentMessages &sent);

    SingleNode &node_;
};

} // namespace judge
