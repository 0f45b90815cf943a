// lone_node.h: one node by itself, which the test sends messages.
#pragma once

#include "harness/api/graded_test.h"
#include "harness/world/node_host.h"
#include "harness/world/owned_message.h"
#include "harness/world/trace_log.h"

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

class LoneNode
{
  public:
    LoneNode(Trial &t, const NodeSetup &setup, Entries stored = {});
    ~LoneNode(); // hands its trace to the trial
    LoneNode(const LoneNode &) = delete;
    LoneNode &operator=(const LoneNode &) = delete;

    // Tells the node a message and returns its answer to `from`, which must be one message.
    // Otherwise throws a Violation that begins with the rule.
    OwnedMessage Ask(node_id from, const OwnedMessage &message,
                     const std::string &rule);
    // The same, and returns all messages that the node sends, to `from` and to others.
    SentMessages Tell(node_id from, const OwnedMessage &message);
    // All messages that the node sends when a client gets a key, or puts it without a
    // context.
    SentMessages Get(const std::string &key);
    SentMessages Put(const std::string &key, const std::string &value);
    // What the last handler answered a client or administrator; nothing if it did not.
    std::optional<int> Replied() const
    {
        return replied_;
    }
    // Lets `ms` pass and runs the timers that are due, in their order. Returns all messages
    // that the node sends.
    SentMessages Wait(uint64_t ms);
    // Crashes and begins again with what it stored.
    void LiveAgain();
    // The power fails after so many effects of the next handler. Call LiveAgain next.
    void FailAfter(size_t effects)
    {
        effects_most_ = effects;
    }
    // What the node answers an administrator; nothing if it does not, in the handler.
    std::optional<int> SayJoins(node_id who, uint32_t weight = 1);
    std::optional<int> SayLeaves(node_id who);
    // Tell with each of these messages. The trace shows only `line`, as a hundred thousand
    // messages would hide what follows. Returns how many messages the node sends.
    size_t TellMany(node_id from, const std::vector<OwnedMessage> &messages,
                    const std::string &line);
    void Close();

    const Entries &Stored() const
    {
        return stored_;
    }

  private:
    struct Alarm {
        uint64_t at_ms = 0;
        int kind = 0;
        uint64_t arg = 0;
    };

    Trial &t_;
    NodeSetup setup_;
    TraceLog trace_;
    std::unique_ptr<NodeHost> host_;
    Entries stored_;
    uint64_t now_ms_ = kBeginMs, messages_ = 0, events_ = 0, requests_ = 0;
    size_t effects_most_ = SIZE_MAX;
    std::deque<std::string> own_; // messages to itself that have not come yet
    size_t weight_ = 0;           // of all that it did, in bytes
    std::optional<int> replied_;  // by the last handler
    std::map<uint64_t, Alarm> alarms_;
    std::map<node_id, uint64_t> sent_; // the last message to each

    static constexpr uint64_t kBeginMs = 1000;

    TraceLog::Line Log(const char *kind);
    TraceLog::Line Log(const char *kind, node_id node);
    void LogSend(node_id from, node_id to, slice bytes);
    void Open();
    std::optional<int> Say(node_id who, uint32_t weight);
    // Does what a handler recorded, and delivers the node's messages to itself. Returns all
    // that the node sent.
    SentMessages Keep(const Effects &effects);
    SentMessages KeepOne(const Effects &effects);
};

// Opens a copy of a node with these entries, and sends it a message of kind `ask` for each key.
// Returns its replies of kind `reply`. Where there is none, the fields are empty.
std::vector<OwnedMessage> RepliesOfCopy(const NodeSetup &setup,
                                        const Entries &stored,
                                        const std::vector<std::string> &keys,
                                        message_kind ask, message_kind reply);

// The versions of each key that a node with these entries answers to "versions?". The node
// ends after that.
std::vector<std::string> HeldOf(const NodeSetup &setup, const Entries &stored,
                                const std::vector<std::string> &keys);

// What open returns for a configuration, and a store that holds these entries. The node is
// closed.
int CodeOfOpen(const NodeSetup &setup, const Entries &stored = {});

// A program with N, R and W opens with a configuration like `good`, which has
// four members and N = 3, and with nothing outside the ranges of program.h.
void ExpectOpenKeepsToRanges(Trial &t, const NodeSetup &good);

} // namespace judge
