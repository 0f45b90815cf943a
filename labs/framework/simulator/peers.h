// peers.h: the model of a single node's peers.
//
// The peers keep state, and reply correctly to every request, whatever its
// purpose. A script states only how they deviate from that.
//
//     Peers peers(&node);
//     peers.silent = {3};
//     peers.Hold();
//     peers.Answer(node.Put("x", "a"));
//     peers.Run(setup.retry_ms);
//     peers.Release();
#pragma once

#include "simulator/peer_replies.h"

#include <deque>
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

    // Each peer's version set, by key. A write is merged into the stored set,
    // or replaces it if either is invalid or too large (version_set.h).
    std::map<std::string, std::map<node_id, std::string>> sets;

  private:
    std::map<std::string, std::map<node_id, Copy>> copies_;
};

class Peers : public Replicas
{
  public:
    // Selects some of the node's requests.
    using Filter = std::function<bool(node_id to, const OwnedMessage &request)>;

    explicit Peers(SingleNode *node) : node_(*node)
    {
    }

    // Replies to the requests in `sent`, which are the result of the node's
    // last event, and to all requests that those replies trigger.
    void Answer(const SentMessages &sent);
    // Advances time by `ms` and replies to all requests promptly. Stops as soon
    // as `done`, and leaves any remaining requests in flight.
    void Run(uint64_t ms, const std::function<bool()> &done = {});

    // Collects the replies to the selected requests in `held`, instead of
    // delivering them. The peers still execute those requests. By default, all
    // requests are selected.
    void Hold(Filter filter = {});
    // Ends the hold for one peer, or for all of them. Delivers the held replies
    // like Replay, and returns them.
    SentMessages Release(std::optional<node_id> peer = std::nullopt);
    // Delivers late or duplicate replies in order, and then replies to the
    // requests that they trigger.
    void Replay(const SentMessages &replies);
    // Delivers one message, such as a forged reply. The requests that it
    // triggers stay in flight, so a filter may call this function.
    void Deliver(node_id from, const OwnedMessage &message);

    std::set<node_id> silent;        // these peers receive nothing
    std::set<std::string> lost_keys; // no peer receives messages about these
    Filter drops;                    // these requests are lost too
    Filter duplicates;               // the replies to these arrive twice

    // The functions above update the following fields, and a script may reset
    // them.
    SentMessages history;       // all messages that the node has sent
    SentMessages held;          // distinct (peer, reply) pairs, oldest first
    std::optional<int> replied; // the node's first reply to a client
    uint64_t elapsed_ms = 0;

  protected:
    // Records the result of the node's last event, without replying yet.
    void Record(const SentMessages &sent);

    SingleNode &node_;
    std::deque<SentMessages::value_type> in_flight_; // distinct requests

  private:
    void Serve(const std::function<bool()> &done = {});

    Filter holds_;
    std::set<node_id> released_; // exempt from holds_
};

} // namespace judge
