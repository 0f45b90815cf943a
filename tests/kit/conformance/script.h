// script.h: conformance scripts. A script is a sequence of requests and faults,
// together with the results that clients must see on every kind of cluster.
//
//     Script script("OverwrittenAtAnotherNode", RegisterOf(3, 3, 2, 2));
//     script.Put(1, "x", "a").Put(2, "x", "b").Crash(2);
//     script.Get(3, "x", Value("b"));
#pragma once

#include "judge/support/contract.h"
#include "simulator/world.h"

#include <string>
#include <vector>

namespace judge
{

// The result of a client operation. It is a string so that it can be passed
// between processes and shown in a diff.
using Result = std::string;

Result Done();                          // a put succeeded
Result Nothing();                       // a get found no value
Result Value(const std::string &value); // a get found one value
// a get found these values, in any order
Result Values(const std::vector<std::string> &values);
Result Code(int code); // the node replied with an error
Result Rejected();     // the request is invalid and never reached a handler
Result NoReply();      // the connection was closed without a reply

// Values for give_up_ms, which is wall-clock time on a real cluster. Scripts
// that expect no timeouts use kNeverMs, so that they do not fail on a slow
// machine. The other scripts use kSoonMs, since they have to wait for each
// timeout.
constexpr uint32_t kNeverMs = 600'000, kSoonMs = 2'000;
Setup WithShortTimeout(Setup setup);
const Result kUnavailable = Code(DYN_EUNAVAILABLE);

// One step of a script.
struct Action {
    enum class Kind {
        Put,
        Get,
        Take, // collects the result of the oldest asynchronous operation
        Crash,
        Restart,
        RestartEmpty,
        Pause,
        Resume,
        Cut, // cuts a link in one direction
        Join,
        AwaitConvergence, // waits for the replicas to converge
    };

    Kind kind = Kind::Get;
    node_id node = 0, to = 0;
    std::string key, value;
    bool asynchronous = false; // a later Take collects the result
    Result expected;           // used only if HasResult()
    // For a get, the name under which its context is saved. For a put, the name
    // of the context to send, kNoContext to send an invalid context, or an
    // empty string to send none.
    std::string context = {};

    bool HasResult() const;
    std::string Show() const; // e.g. put "x" = "a" at node 1
};

inline const char kNoContext[] = "rubbish";

// Builds a script. Nodes are numbered from 1.
//
// Each action runs when the cluster is idle, which means that no messages are
// in flight and only paused nodes have outstanding work. A cluster with
// anti-entropy is never idle. Scripts for such a cluster must either call
// AwaitConvergence or rely only on overlapping read and write quorums.
class Script
{
  public:
    Script(std::string name, const Setup &setup);

    Script &Put(node_id node, const std::string &key, const std::string &value,
                const Result &expected = Done());
    Script &Get(node_id node, const std::string &key, const Result &expected);
    // GetAs saves the get's context under the name `context`. PutAfter sends
    // the context that was saved under that name.
    Script &GetAs(const std::string &context, node_id node,
                  const std::string &key, const Result &expected);
    Script &PutAfter(const std::string &context, node_id node,
                     const std::string &key, const std::string &value,
                     const Result &expected = Done());

    // These start an operation without waiting for its result, for use with a
    // paused node. Take checks the result later.
    Script &BeginPut(node_id node, const std::string &key,
                     const std::string &value);
    Script &BeginGet(node_id node, const std::string &key);
    Script &Take(const Result &expected);

    Script &Crash(node_id node);
    Script &Restart(node_id node);
    Script &RestartEmpty(node_id node); // restarts the node on a new disk
    Script &Pause(node_id node);
    Script &Resume(node_id node);
    Script &Cut(node_id from, node_id to);
    Script &Join(node_id from, node_id to);
    // Waits until all hints have been delivered and the replicas agree on
    // `key`, or on every key if `key` is empty. Requires the lab 4 store, with
    // all nodes up.
    Script &AwaitConvergence(const std::string &key = "");
    // These cut or restore the links in both directions.
    Script &CutOff(node_id node, const std::vector<node_id> &others);
    Script &JoinTo(node_id node, const std::vector<node_id> &others);

    const std::string &Name() const
    {
        return name_;
    }
    const Setup &Cluster() const
    {
        return setup_;
    }
    const std::vector<Action> &Actions() const
    {
        return actions_;
    }

  private:
    Script &Fault(Action::Kind kind, node_id node, node_id to = 0);

    std::string name_;
    Setup setup_;
    std::vector<Action> actions_;
};

} // namespace judge
