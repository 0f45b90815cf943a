// monitor.h: the interface of protocol monitors, which watch every event of a
// simulated cluster and stop the run at the first event that breaks a rule.
//
// The kit's monitors see only messages, effects, and the replies of restarted
// copies of nodes (node_copy.h). They never interpret a node's store, operation
// numbers or timers, because the headers leave those to the implementation.
// Monitors make no random choices, so they do not change the course of a run.
#pragma once

#include "consistency/history.h"
#include "judge/support/harm.h"
#include "judge/support/reported_values.h"
#include "simulator/node_host.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// Describes how to demonstrate a violation that was detected on a restarted
// copy of a node. If the run is traced, the simulator crashes and restarts the
// original node and sends it this input, so that the report and the debuggers
// show the bug's effect. The verdict never depends on the result.
struct CrashDemo {
    enum Input {
        Get,       // a client's get at the restarted node
        Put,       // a client's put at the restarted node
        GetAtPeer, // a client's get at another node, preferably `peer`
        Duplicate, // another delivery of a message from `peer`
    };

    Input input;
    std::string key;
    // Called for each message about `key` that the restarted node sends. If the
    // message exposes the bug, returns a replacement for BrokenRule::seen.
    // Otherwise returns an empty string.
    std::function<std::string(const message &)> explain;
    node_id peer = 0;
    // If true, the violation is attributed to the message matched by `explain`
    // rather than to the event at BrokenRule::at.
    bool blames_restarted_node = false;
    // For Get and Put, optionally selects messages that stay in flight.
    std::function<bool(const message &)> is_delayed = {};
    // Duplicate only: the original message's trace ID and encoded bytes.
    uint64_t original = 0;
    std::string bytes = {};
    // If true, the crash is added only if the handler still has a write to
    // apply. A write that never happens is missing with or without a crash.
    bool needs_late_write = false;
};

struct BrokenRule {
    std::string rule; // the rule, as a sentence
    std::string seen; // what happened instead
    Harm harm = Harm::None;
    node_id node = 0;          // the node that broke the rule
    std::vector<int> ops = {}; // the client operations involved
    // The trace event that broke the rule, if it is not the latest event.
    std::optional<uint64_t> at = {};
    std::optional<CrashDemo> demo = {};
    bool blames_event = true; // if false, the report marks no step as wrong
};

// A monitor's view of the cluster.
class MonitoredCluster
{
  public:
    virtual ~MonitoredCluster() = default;

    virtual NodeSetup ConfigOf(node_id node) const = 0;
    // Returns a node's store. While the node sends a message or a reply, its
    // whole store is durable (env.h).
    virtual const Entries &StoreOf(node_id node) const = 0;
    // Returns the first N nodes of a key's preference list, on the ring that
    // contains all configured nodes.
    virtual const std::vector<node_id> &OwnersOf(std::string_view key) = 0;
    virtual const History &Operations() const = 0;
    virtual uint64_t NowUs() const = 0;
    virtual uint64_t LatestEvent() const = 0;  // its number in the trace
    virtual bool AssumesNoCrashes() const = 0; // see Trial::AssumeNoCrashes
    // Returns the trace ID of the most recently delivered message.
    virtual uint64_t LatestDelivery() const = 0;

    virtual bool IsUp(node_id node) const = 0;
    // Returns the values that a lab's own program reported most recently.
    virtual const ReportedValues &PolledValuesOf(node_id node) const = 0;
    // Returns whether a link is cut or held, or a node is paused, is slow, or
    // has a full disk or a stopped clock.
    virtual bool HasLastingFault() const = 0;
    // Returns whether no fault affects the two nodes or their messages to each
    // other at this instant.
    virtual bool IsLinkHealthy(node_id a, node_id b) const = 0;
    virtual uint64_t MessageFaultsEndUs() const = 0; // see engine/network.h

    // Records the violation in the trace and fails the test.
    [[noreturn]] virtual void Break(const BrokenRule &broken) = 0;
};

// The simulator calls these functions right after it has logged the event.
// Arguments are valid only during the call. Byzantine nodes cause no calls, but
// other nodes receive their messages.
class Monitor
{
  public:
    explicit Monitor(MonitoredCluster &cluster) : cluster_(cluster)
    {
    }
    virtual ~Monitor() = default;

    // ---- Events that run a handler. The handler's effects follow. ----

    virtual void OnOpen(node_id)
    {
    }
    // `context` is the context that a put carries.
    virtual void OnRequest(const Operation &, std::string_view /* context */)
    {
    }
    virtual void OnReceive(node_id /* node */, node_id /* from */,
                           const message &)
    {
    }
    virtual void OnTimer(node_id)
    {
    }
    // An administrator adds `who`, or removes it if `weight` is 0.
    virtual void OnCommand(node_id /* node */, node_id /* who */,
                           uint32_t /* weight */)
    {
    }

    // ---- Effects ----

    virtual void OnSend(node_id /* node */, node_id /* to */, const message &)
    {
    }
    // `value` is NULL if the key was deleted.
    virtual void OnWrite(node_id, std::string_view /* key */,
                         const slice * /* value */)
    {
    }
    // `context` is the context that a successful get returned.
    virtual void OnReply(const Operation &, std::string_view /* context */)
    {
    }
    virtual void OnCommandReply(node_id, int /* code */)
    {
    }
    // All effects have been applied. Not called if the node crashed first.
    virtual void OnHandlerEnd(node_id)
    {
    }

    // ---- Faults and time ----

    virtual void OnCrash(node_id)
    {
    }
    // The node's disk was erased. The node has already crashed.
    virtual void OnWipe(node_id)
    {
    }
    // The node was paused or resumed, or its clock jumped. It may therefore
    // miss the deadlines that are currently running.
    virtual void OnClockFault(node_id)
    {
    }
    // Every event before `until_us` has run, and time is about to advance.
    virtual void OnTimeAdvance(uint64_t /* until_us */)
    {
    }

  protected:
    MonitoredCluster &cluster_;
};

struct MonitorKind {
    const char *name; // for the judge's --unmonitored option
    std::unique_ptr<Monitor> (*create)(MonitoredCluster &cluster);
};

template <typename T>
std::unique_ptr<Monitor> CreateMonitor(MonitoredCluster &cluster)
{
    return std::make_unique<T>(cluster);
}

} // namespace judge
