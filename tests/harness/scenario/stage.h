// stage.h: a running cluster, simulated or real, that is driven one action at a time.
//
// Scenarios, the prompt, graded tests of real clusters and the conformance tests all use this
// interface. Nodes are numbered from 1. Any method may throw a Violation if the code under test
// fails.
#pragma once

#include "check/history.h"
#include "harness/script/fault_script.h"
#include "harness/world/node_host.h"

#include <optional>
#include <string>
#include <vector>

namespace judge
{

// The granularity at which a stage advances time while it waits for something.
constexpr uint32_t kTickMs = 10;

class Stage
{
  public:
    virtual ~Stage() = default;

    // The configuration with which a node opens, including its current disk number.
    virtual NodeSetup SetupOf(node_id node) const = 0;

    // ---- Clients ----

    // Starts an operation at `operation.node`, which must be up, and returns its ID. A put
    // carries the context of `operation.context_of` if that is set, and `context` otherwise.
    virtual int Invoke(const Operation &operation,
                       const std::string &context = "") = 0;
    // False once the operation has been answered, or its node has crashed.
    virtual bool IsPending(int op) const = 0;
    virtual const History &Operations() const = 0;
    // Tells a running node that `who` joins or leaves. Returns its result code, if it replies.
    virtual std::optional<int> ChangeMembership(node_id node, node_id who,
                                                bool joins) = 0;

    // ---- Faults ----

    virtual bool IsUp(node_id node) const = 0;
    virtual bool IsPaused(node_id node) const = 0;
    virtual void Crash(node_id node) = 0;   // of a node that is up
    virtual void Restart(node_id node) = 0; // of a node that is down
    // Leaves the node down, with an empty disk.
    virtual void Wipe(node_id node) = 0;
    virtual void Pause(node_id node) = 0;
    virtual void Resume(node_id node) = 0;
    virtual void SetCut(node_id from, node_id to,
                        bool cut) = 0; // one direction
    // Messages to and from the node take `ms` milliseconds. 1 is the normal speed.
    virtual void Slow(node_id node, uint32_t ms) = 0;
    virtual void Heal() = 0; // ends all faults

    // Faults such as clock skew exist only in the simulator. Follow schedules one, relative to
    // the current time. The line must outlive the stage.
    virtual bool IsSimulated() const = 0;
    virtual void Follow(const NemesisLine &line) = 0;

    // ---- Time ----

    virtual uint64_t NowUs() const = 0;
    // Lets up to `ms` pass. On the system clock, it returns early when a reply arrives.
    virtual void Advance(uint32_t ms) = 0;
    // Lets the messages in flight arrive, and the messages that they cause.
    virtual void Settle() = 0;

    // ---- Inspection ----

    virtual Entries Stored(node_id node) = 0; // the node may be down
    // The reply of a running node of lab 4 to "status?".
    virtual std::string StatusOf(node_id node) = 0;
    virtual std::string Trace() = 0;

    // ---- Derived from the above ----

    std::vector<node_id> Nodes() const
    {
        return SetupOf(1).members;
    }
    bool IsRunning(node_id node) const
    {
        return IsUp(node) && !IsPaused(node);
    }
};

} // namespace judge
