// peers.h: the model of a single node's peers.
//
// The peers keep state, and reply correctly to every request, whatever its
// purpose. A script states only how they deviate from that.
//
//     Peers peers(&node);
//     peers.silent = {3};
//     peers.Answer(node.Put("x", "a"));
//     peers.Run(setup.give_up_ms);
#pragma once

#include "simulator/peer_replies.h"

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace judge
{

class SingleNode;

// The version and value that a register's replica holds for a key.
struct Copy {
    version stamp = {};
    std::string value = {};
};

bool IsHigher(version a, version b);
// Returns the reply of a replica that holds `copy`, without storing anything.
OwnedMessage ReplyTo(const OwnedMessage &request, const Copy &copy = {});

// The peers' stores, which are initially empty. Use this class directly only in
// a script that delivers the replies itself.
class Replicas
{
  public:
    // Executes a request on a peer, and returns the peer's reply without
    // delivering it. Returns nullopt if the message is not a request.
    std::optional<OwnedMessage> Execute(node_id peer,
                                        const OwnedMessage &request);
    // Like Execute, for a message that is known to be a request.
    OwnedMessage Reply(node_id peer, const OwnedMessage &request)
    {
        return Execute(peer, request).value();
    }

    // Stores a copy on a peer, unless that peer already has a higher version.
    void Store(node_id peer, const Copy &copy, const std::string &key = "x");
    const Copy &CopyOf(node_id peer, const std::string &key = "x")
    {
        return copies_[key][peer];
    }

    // Each peer's version set, by key. A write that has new versions replaces
    // the stored set. This is equivalent to a merge if the node sends all the
    // versions that it knows.
    std::map<std::string, std::map<node_id, std::string>> sets;

  private:
    std::map<std::string, std::map<node_id, Copy>> copies_;
};

class Peers : public Replicas
{
  public:
    explicit Peers(SingleNode *node) : node_(*node)
    {
    }

    // Replies to the requests in `sent`, which are the result of the node's
    // last event, and to all requests that those replies trigger.
    void Answer(const SentMessages &sent);
    // Advances time by `ms`, or until `done`, and replies to all requests
    // promptly.
    void Run(uint64_t ms, const std::function<bool()> &done = {});

    std::set<node_id> silent;        // these peers receive nothing
    std::set<std::string> lost_keys; // no peer receives messages about these
    // The following fields are updated by Answer and Run.
    SentMessages history;       // all messages that the node has sent
    std::optional<int> replied; // the node's first reply to a client

  private:
    void Record(const SentMessages &sent);

    SingleNode &node_;
};

} // namespace judge
