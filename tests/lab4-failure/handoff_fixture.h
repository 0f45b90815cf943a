// handoff_fixture.h: a single node that holds hints, with the test acting as
// the owners. The guarantees of handoff.h are checked after every event.
#pragma once

#include "lab4-failure/store_fixture.h"
#include "simulator/messages/version_set.h"
#include "simulator/single_node.h"

#include <deque>
#include <set>

namespace judge
{

class HintHolder
{
  public:
    using Hint = std::pair<node_id, std::string>; // the owner and the key
    using Handoff = SentMessages::value_type;

    // The node is not an owner of the key "x".
    explicit HintHolder(Trial &t, uint32_t disk = 1, uint64_t generation = 0);
    // The node must not be an owner of "x", and handoff_ms must be ten times
    // retry_ms.
    HintHolder(Trial &t, const NodeSetup &config, uint64_t generation = 0);

    // Sends the node a "hint".
    void Keep(const Hint &hint, const std::string &set);
    // Sends the node a hint for each of the keys key1, key2, and so on.
    void KeepMany(node_id owner, size_t count, const std::string &set);
    // Makes the node coordinate a put as a fallback node.
    void Put(const Hint &hint);
    // Runs a round, just after hearing from every owner that is not `down`.
    void RunRound();
    // Runs rounds until the node sends the hint as it is currently stored.
    // Acknowledges the other hints only if they seem to hold it up.
    Handoff AwaitHandoff(const Hint &hint);
    void Acknowledge(Handoff handoff);
    // Acknowledges this round's hints, including any that the replies release,
    // except for `ignored` and those for `down`. Passes the owner of each hint
    // to `after_each`.
    void AcknowledgeAll(const Hint &ignored,
                        const std::function<void(node_id)> &after_each);
    // Acknowledges hints until only `ignored` and those for `down` remain.
    void ExpectDelivered(const Hint &ignored = {});
    // Checks that the reply to "versions?" is the merge of the key's hints.
    void ExpectReported(const std::string &key);
    SentMessages Tell(node_id from, const OwnedMessage &message,
                      const OwnedMessage *request = nullptr);
    // Cuts the power in the next handler, and then restarts the node.
    void CrashAfter(size_t effects);
    void Restart();
    node_id ActorId() const;

    const NodeSetup setup;
    const std::vector<node_id> owners; // of "x", in ascending order
    SingleNode node;
    std::set<node_id> down;
    SentMessages history; // all hints that the node has sent

  private:
    OwnedMessage AskVersions(const std::string &key);
    stores::SetRef Decode(const std::string &set);
    stores::SetRef Stored(const Hint &hint);
    void Observe(const SentMessages &sent);
    void CheckStore();
    void CheckForgotten(const Hint &hint, const stores::VersionSet &old);

    Trial &t_;
    stores::SetDecoder decoder_{"", /*dotted=*/true,
                                /*max_clock_entries=*/SIZE_MAX};
    // The node's state before the current event.
    Entries hints_;
    uint64_t generation_;
    std::map<Hint, stores::SetRef> acknowledged_;
    std::deque<Handoff> unanswered_; // sent since RunRound was last called
    std::map<node_id, size_t> sent_count_;  // in this round
    std::map<Hint, std::string> sent_sets_; // the latest ones in this round
    size_t reply_count_ = 0;                // in this round
    std::set<node_id> asked_, suspected_;
    uint64_t operation_ = 0;
    bool crashes_ = false;
};

} // namespace judge
