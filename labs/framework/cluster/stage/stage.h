// stage.h: the interface to a running cluster, simulated or real, that is
// driven one action at a time.
//
// Scenarios, the prompt, graded tests on real clusters and the conformance
// tests all use this interface. Nodes are numbered from 1. Any method may throw
// a Violation if the code under test fails.
#pragma once

#include "consistency/history.h"
#include "judge/support/reported_values.h"
#include "scenario/fault_script.h"
#include "simulator/node_host.h"

#include <optional>
#include <string>
#include <vector>

namespace judge
{

// The time increment that a stage uses while it is waiting.
constexpr uint32_t kTickMs = 10;

class FaultInterpreter;
class World;

class Stage
{
  public:
    virtual ~Stage() = default;

    // Returns the configuration that a node is opened with, including its
    // current disk number.
    virtual NodeSetup SetupOf(node_id node) const = 0;

    // ---- Clients ----

    // Starts an operation at `operation.node`, which must be up, and returns
    // the operation's ID. A put carries the context of the get
    // `operation.context_of` if that field is set, and `context` otherwise.
    virtual int Invoke(const Operation &operation,
                       const std::string &context = "") = 0;
    // Returns false once the operation has received a reply or its node has
    // crashed.
    virtual bool IsPending(int op) const = 0;
    virtual const History &Operations() const = 0;
    // Returns the context that a successful get returned.
    virtual std::string ContextOf(int op) const = 0;

    // ---- Faults ----

    virtual bool IsUp(node_id node) const = 0;
    virtual bool IsPaused(node_id node) const = 0;
    virtual void Crash(node_id node) = 0;   // the node must be up
    virtual void Restart(node_id node) = 0; // the node must be down
    // Erases the node's disk, and leaves the node down.
    virtual void Wipe(node_id node) = 0;
    virtual void Pause(node_id node) = 0;
    virtual void Resume(node_id node) = 0;
    // Cuts or restores a link in one direction.
    virtual void SetCut(node_id from, node_id to, bool cut) = 0;
    // Returns the interpreter that runs fault commands on this stage.
    virtual FaultInterpreter &ScriptedFaults() = 0;

    virtual World *Simulator() = 0; // null for real nodes

    // ---- Time ----

    virtual uint64_t NowUs() const = 0;
    // Advances time by up to `ms`. A stage that uses the system clock returns
    // early when a reply arrives.
    virtual void Advance(uint32_t ms) = 0;
    // Delivers the messages in flight, along with any further messages that
    // they trigger.
    virtual void Settle() = 0;

    // ---- Inspection ----

    virtual Entries Stored(node_id node) = 0; // the node may be down
    // Returns a running lab 4 node's reply to the "status?" query.
    virtual std::string StatusOf(node_id node) = 0;
    // Returns nothing if the node is down. A paused real node cannot reply.
    virtual ReportedValues ValuesOf(node_id node) = 0;
    virtual std::string Trace() = 0;
    // Returns the lines that the nodes have printed since the last call, unless
    // the nodes print to the terminal directly.
    virtual std::string TakePrinted() = 0;

    // ---- Helpers ----

    bool IsSimulated()
    {
        return Simulator() != nullptr;
    }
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
