// store_state.h: the state that the store monitors share. It is derived from
// messages and client operations, and is kept up to date by store_monitors.cc.
#pragma once

#include "simulator/key_text.h"
#include "simulator/messages/version_set.h"
#include "simulator/monitors/monitor.h"

#include <bitset>
#include <list>

namespace judge::stores
{

// Clusters with higher node IDs are not monitored.
constexpr node_id kMaxMonitoredNode = 127;

class NodeSet
{
  public:
    void Add(node_id node)
    {
        size_ += Has(node) ? 0 : 1;
        nodes_.set(node);
    }
    bool Has(node_id node) const
    {
        return nodes_.test(node);
    }
    size_t Size() const
    {
        return size_;
    }
    std::string Text() const; // "n1 and n3", or "no node"

  private:
    std::bitset<kMaxMonitoredNode + 1> nodes_;
    size_t size_ = 0;
};

// The first "forward" or "stand in" that was sent for a put.
struct Forward {
    message_kind kind = MESSAGE_FORWARD;
    node_id to = 0, owner = 0;
    uint64_t number = 0, disk = 0;
    std::string context;
    bool delivered = false;
};

// A client's put.
struct Put {
    int op = 0;
    node_id node = 0;     // the node that received the request
    uint64_t arrived = 0; // the event in which it did so
    Value value = nullptr;
    std::optional<Counters> context; // unset if the context is invalid
    bool queried = false;            // `node` has looked for a live replica
    std::optional<Forward> forward;
    // The latest handler that received the put or its "forward".
    uint64_t handler = 0;
    // The error code with which the put was rejected, or 0. Timeouts and
    // DYN_ENOMEM are not rejections.
    int rejection = 0;

    // These fields are set when the put's version first leaves its coordinator.
    const Version *version = nullptr;
    node_id coordinator = 0, actor = 0;
    uint32_t disk = 0;
    uint64_t created = 0;
    // The nodes that have acknowledged or reported the version to the
    // coordinator, and the coordinator itself.
    NodeSet holders;
};

// The bounds on the set that one node holds for one key, including its hints.
struct Holding {
    // Lower bound: the merged sets that the node has acknowledged, reported or
    // created. It is reset when the node loses its disk or hands off a hint.
    SetRef promised;
    uint64_t resets = 0;
    // Upper bound: all sets that the node has received, and its own puts.
    SetRef known;
    // The entries of the node's store that have looked like sets of this key.
    std::vector<std::string> entries;
};

struct Key {
    Key(std::string_view key, bool dotted) : name(key), decoder(key, dotted)
    {
    }
    bool IsOwner(node_id node) const;

    std::string name;
    SetDecoder decoder;
    std::vector<node_id> owners; // only meaningful if the membership is fixed
    // False once the monitors cannot interpret the key's messages, or the
    // contract makes no promises about it. The key is ignored from then on.
    bool monitored = true;
    // The total size of the values that were put.
    size_t value_bytes = 0;
    std::list<Put> puts;
    std::unordered_map<const Version *, Put *> creators;
    std::vector<Holding> holdings; // by node ID
};

// A request from another node that has not been answered yet.
struct Request {
    node_id node = 0, from = 0, owner = 0;
    message_kind kind = MESSAGE_MERGE;
    uint64_t number = 0, event = 0;
    Key *key = nullptr;
    SetRef set;
    bool interrupted = false; // the node has been paused since
};

// A "versions" reply that was created after the round's start, or any reply
// that shows that its sender holds the round's version.
struct Reply {
    node_id from = 0;
    SetRef set;
    bool own = false; // it answers one of the round's requests
    uint64_t event = 0, time_us = 0;
};

// One round of requests that a node sends for a client operation.
struct Round {
    enum Kind {
        Get,   // collects R "versions" replies
        Seek,  // looks for a replica to forward a put to
        Write, // collects W acknowledgements
    };

    Kind kind = Get;
    int op = 0;
    node_id node = 0;
    Key *key = nullptr;
    Put *put = nullptr; // NULL for a get
    uint64_t handler = 0, started = 0, started_us = 0;
    // The operation numbers of the requests that the first handler sent.
    std::vector<uint64_t> numbers;
    // False if the node may have stopped waiting for replies to those requests,
    // because it has changed its numbers or its targets, or has been paused.
    bool exact = true;
    bool interrupted =
        false;         // the node has been paused, or its clock has jumped
    NodeSet contacted; // the other nodes that were sent a request
    std::vector<Reply> replies;
    // The senders of all "versions" replies that have arrived since the round
    // started, including replies to earlier operations.
    NodeSet alive;
    // The node's lower bound (Holding) when the round started.
    SetRef promised;
    uint64_t resets = 0;
    // For a get, the merged sets that were sent to each node since its start.
    std::vector<std::pair<node_id, SetRef>> repairs;
    std::optional<int> code; // set when the round has finished
    uint64_t finished = 0, finished_us = 0;
    // The time after which the round needs no further checks.
    uint64_t end_us = kNever;

    bool HasNumber(uint64_t number) const;
};

// A message about a key, as seen by the node that sends or receives it.
struct KeyMessage {
    node_id node, peer;
    const message &raw;
    Key &key;
    // True for the messages of handoff, anti-entropy and the provided node.
    bool background;
    SetRef set = nullptr; // the set that the message carries, if any
    Put *put = nullptr;   // for "forward", "stand in" and "forwarded"
    // For an outgoing reply, the request that it answers, if there is one.
    const Request *request = nullptr;
};

class StoreState
{
  public:
    explicit StoreState(MonitoredCluster &cluster) : cluster(cluster)
    {
    }

    // Returns whether the key's owners are always its only targets.
    bool HasFixedTargets() const
    {
        return !sloppy && !gossip;
    }
    // Returns whether hinted handoff is enabled and the membership is fixed.
    bool KeepsHintsForFixedOwners() const
    {
        return sloppy && !gossip && config.handoff_ms != UINT32_MAX;
    }
    // Returns whether the node is certain to be one of its own targets.
    bool IsFixedOwner(const Key &key, node_id node) const
    {
        return !gossip && key.IsOwner(node);
    }
    // Returns whether a set of the key could exceed a size limit, in which case
    // nodes may drop messages and reject requests.
    static bool IsLarge(const Key &key);
    // Returns the nodes whose replies the round must count, including the
    // round's own node if that is certain to be a replica.
    NodeSet Repliers(const Round &round) const;
    // Computes Round::end_us.
    uint64_t EndOf(const Round &round) const;

    // Returns the set that a restarted copy of the node reports for the key, or
    // NULL if it is unknown. Fails the test if a required reply is missing.
    SetRef AskCopy(node_id node, Key &key);
    // Returns NULL if the node's store includes `needed`. Otherwise returns the
    // set that a restarted copy of the node reports.
    SetRef FindShortfall(node_id node, Key &key, const SetRef &needed);

    std::string NameOf(int op) const; // op 3 (put x "b")
    std::string NameOf(const Put &put) const;
    [[noreturn]] void Break(const BrokenRule &broken) const;

    MonitoredCluster &cluster;
    NodeSetup config;
    bool dotted = false, lab4 = false, sloppy = false, gossip = false;
    std::vector<uint32_t> disks; // by node ID
    std::map<std::string, Key, std::less<>> keys;
    std::list<Round> rounds;
    std::vector<Request> requests;
    uint64_t handler = 0; // counts the handlers that have run

  private:
    size_t passed_probes_ = 0;
};

// A family of rules. The functions are called after StoreState has been updated
// for the event, except where noted, and only for monitored keys.
class StoreRules
{
  public:
    explicit StoreRules(StoreState &state) : state_(state)
    {
    }
    virtual ~StoreRules() = default;

    // A node has received "forward", "stand in" or "forwarded" for a known put.
    virtual void OnForwardMessage(const KeyMessage &)
    {
    }
    // Called before the sender's lower bound is raised.
    virtual void OnSend(const KeyMessage &)
    {
    }
    // The put's version has left its coordinator for the first time, in `set`.
    // Called before OnSend.
    virtual void OnNewVersion(Key &, const Put &, const SetRef & /* set */)
    {
    }
    // A node has sent the put's result to the client or to the forwarding node.
    virtual void OnPutResult(node_id, Key &, const Put &, int /* code */)
    {
    }
    virtual void OnGetResult(const Round &, const Counters & /* context */)
    {
    }
    virtual void OnHintDeleted(node_id, const Key &, node_id /* owner */)
    {
    }
    // The node has crashed, or has been paused.
    virtual void OnInterruption(node_id, bool /* crashed */)
    {
    }
    virtual void OnTimeAdvance(uint64_t /* until_us */)
    {
    }

  protected:
    StoreState &state_;
};

// These functions classify messages.
bool IsWrite(message_kind kind);   // "merge" or "hint"
bool IsAck(message_kind kind);     // "merged" or "hinted"
bool IsForward(message_kind kind); // "forward" or "stand in"

std::string NodeText(node_id node);   // n2
std::string Label(message_kind kind); // "merge", with the quotes
// Formats a message that a node sends, as in: n2 sent "merge" {...} to n3
std::string SendText(const KeyMessage &sent);
// Explains in which way `set` fails to include `needed`, as in: lacks (1, 2)
// "a"
std::string ShortfallText(const VersionSet &set, const VersionSet &needed);
// Returns the puts whose versions `set` should cover but does not.
std::vector<int> MissingPuts(const Key &key, const VersionSet &set,
                             const VersionSet &needed);

} // namespace judge::stores
