// forward_fixture.h: sends forwarded puts to a single coordinator, and checks
// each of its reactions against the section "Forwarding" in coordinator.h.
#pragma once

#include "lab3-vclock/store_fixture.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// If a checker is given this record, it fails only for a violation that does
// harm. It notes all other violations here, and continues.
struct HarmlessViolations {
    bool found = false;
};

// The checker acts as the senders and as the other two replicas of one key. It
// declares harm, so only public tests may use it.
class ForwardChecker
{
  public:
    // `members` has at least four nodes. All but three of them are senders.
    ForwardChecker(Trial &t, const std::string &program, uint32_t w,
                   HarmlessViolations *harmless = nullptr,
                   const std::vector<node_id> &members = {1, 2, 3, 4, 5});

    size_t Senders() const
    {
        return senders_.size();
    }
    // Delivers the put `number` from the sender with the given index. The first
    // call creates a put that has read all earlier puts, and later calls send
    // duplicates of it.
    void Forward(size_t sender, uint64_t number);
    // Like Forward, but a new put gets a corrupt context.
    void ForwardCorrupt(size_t sender, uint64_t number);
    // Like Forward, but the coordinator crashes after `effects` effects and
    // restarts. Returns whether it sent "forwarded" before the crash.
    bool ForwardAndCrash(size_t sender, uint64_t number, size_t effects);

    // Returns the number of "merge" requests that have not been acknowledged.
    size_t Unacknowledged() const
    {
        return merges_.size();
    }
    // Replies to one of those requests. Index 0 is the oldest.
    void Acknowledge(size_t index);
    // Waits until all unfinished puts have timed out.
    void TimeOut();
    void Crash();
    void Close();

  private:
    struct Put {
        node_id sender = 0;
        OwnedMessage message;
        bool corrupt = false;
        // The position among all created versions, or 0 if the put has none.
        uint64_t version = 0;
        uint64_t crashes_before = 0; // the crashes before its first "forward"
        bool unfinished = false;     // it has a version but no reply yet
        bool may_be_unavailable = false;
        std::set<node_id> acknowledged; // by replies to its own "merge"
    };
    struct Sender {
        node_id id = 0;
        std::map<uint64_t, Put> puts;
        uint64_t last = 0; // the number of its most recent "forward"
        uint64_t highest_before_crash = 0, last_before_crash = 0;
    };
    struct Merge {
        node_id to;
        uint64_t operation;
        Put *put;
    };

    Put &FindOrCreate(size_t sender, uint64_t number, bool corrupt);
    bool Deliver(size_t sender, Put *put, std::optional<size_t> crash_after);
    void RecordMerges(const SentMessages &sent);
    void CheckReplies(const SentMessages &sent);
    void CheckReply(Put *put, int code);
    void ForgetUnfinished();
    void ExpectHarmless(bool holds, const std::string &rule,
                        const std::string &seen);
    std::string Describe(const Put &put) const;

    Trial &t_;
    HarmlessViolations *harmless_;
    NodeSetup setup_;
    std::vector<node_id> replicas_;
    SingleNode node_;
    std::vector<Sender> senders_;
    std::map<std::string, Put *> applied_; // by value
    std::vector<Merge> merges_;
    // For each other replica, the latest version that it has acknowledged.
    std::map<node_id, uint64_t> acknowledged_;
    std::string set_; // the coordinator's current set
    uint64_t puts_ = 0, versions_ = 0, crashes_ = 0;
};

// A deterministic sequence of calls to a checker.
using ForwardScenario = void (*)(Trial &, const std::string &program,
                                 HarmlessViolations *);

// Runs all scenarios to the end, so that a harmless violation cannot hide a
// harmful one. If there are only harmless violations, it reruns a scenario to
// fail at the first of them.
void RunForwardScenarios(Trial &t, const std::string &program,
                         const std::vector<ForwardScenario> &scenarios);

} // namespace judge
