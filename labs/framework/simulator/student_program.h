// student_program.h: runs a node in the host process that is used for plain
// function calls, where allocations can be made to fail. The node's peers are
// stubs. They reply immediately and acknowledge every write, but report no data
// except for the register values that they have acknowledged. Each delivery
// also fires the node's timers of 0 ms.
#pragma once

#include "judge/api/graded_test.h"
#include "simulator/owned_message.h"
#include "simulator/peers.h"
#include "simulator/requests.h"
#include "simulator/test_helpers.h"

#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

class StudentProgram
{
  public:
    StudentProgram(Trial &t, const NodeSetup &setup);

    // Opens the node on its current store, and returns the program's result.
    int Open();
    void Close();
    // Closes the node and opens it again on `stored`, which must succeed.
    void Reopen(const Entries &stored);
    const Entries &Stored() const
    {
        return stored_;
    }

    // Serve runs a client's put, or a get if `value` is nullopt, and delivers
    // all the resulting messages. No time passes.
    struct Served {
        // the code of the first reply to the client
        std::optional<int> replied;
        std::vector<std::string> values; // the values in that reply
        std::string context;             // the context in that reply
        bool waits = false;              // a timer was set
        SentMessages sent;               // the messages to other nodes
    };
    Served Serve(const std::string &key,
                 const std::optional<std::string> &value);
    // Fires timers and delivers the resulting messages until the node replies
    // to a client, for at most give_up_ms. Clear `peers_reply` if the test
    // relays the messages to real peers.
    Served AwaitReply(bool peers_reply = true);
    // Advances time by `ms` and fires the expired timers. The peers do not
    // reply. If the node polls, its timers may fire late.
    void Wait(uint64_t ms);

    // Starts `count` gets for the same key and leaves the node's requests to
    // its peers unanswered. Returns the (recipient, operation number) pair of
    // each query.
    using Questions = std::set<std::pair<node_id, uint64_t>>;
    Questions BeginGets(const std::string &key, int count);
    // Runs a get in a store with R = N. Each replica in turn replies with the
    // encoded set that `next_set` returns. Fails the test if the node replies
    // to the client before the last replica has replied.
    Served GetFromAllReplicas(const std::string &key,
                              const std::function<std::string()> &next_set);
    // Delivers a message. Returns the code of the node's reply to a client, if
    // it sends one.
    std::optional<int> Tell(node_id from, const OwnedMessage &message);
    // Delivers a message, and any messages that the node then sends to itself.
    // The peers do not reply.
    Served Deliver(node_id from, const OwnedMessage &message);
    // Delivers an administrator's command to add `who`, or to remove it if
    // `weight` is 0. The peers do not reply.
    Served Command(node_id who, uint32_t weight);

  private:
    struct Sent {
        node_id to;
        std::string message;
    };
    struct Timer {
        uint64_t at_ms;
        int kind;
        uint64_t arg;
    };
    Questions BeginGets(const std::string &key, int count, Served *served);
    void DeliverAll(std::vector<Sent> sent, bool peers_reply, Served *served);
    // Fires the earliest timer if it expires by `until_ms`, and returns whether
    // it did.
    bool FireTimer(uint64_t until_ms, Served *served, std::vector<Sent> *sent);
    void ApplyEffects(const std::vector<uint8_t> &effects, Served *served,
                      std::vector<Sent> *sent);
    void Handle(const std::string &text, const std::string &function,
                const nlohmann::json &arguments, Served *served,
                std::vector<Sent> *sent);

    Trial &t_;
    NodeSetup setup_;
    uint64_t requests_ = 0, now_ms_ = 1000;
    bool is_quiet_ = false; // handlers add no steps to the report
    Entries stored_;
    ReceivedRequests received_;
    std::string ignored_reply_; // appended to the result of the current step
    std::map<uint64_t, Timer> timers_;
    Replicas peers_;
};

// Runs `action` with its first allocation failing, then with its second, and so
// on, whether or not it succeeds despite the failure. Stops after a run in
// which no allocation failed. `after` is called after every run, with enough
// memory.
void FailEachAllocation(
    Trial &t, const std::function<void()> &action,
    const std::function<void()> &after = [] {});

// Fails each allocation in turn during open, a put, a get and the handling of
// each of `messages`, and checks that the node still works afterwards. Every
// delivery of a message uses a new operation number. `codes` lists the results
// that clients may get besides DYN_OK and DYN_ENOMEM. `next_key` returns the
// key for each put.
void ExpectSurvivesAllocationFailures(
    Trial &t, const NodeSetup &setup,
    const std::function<std::string()> &next_key,
    std::vector<OwnedMessage> messages = {}, const std::set<int> &codes = {});

} // namespace judge
