// nodes.h: the nodes of a simulated cluster. nodes.cc starts, crashes and
// pauses them, node_handlers.cc runs their handlers, and node_status.cc
// requests their status.
//
// Any function that runs a handler may throw a Violation.
#pragma once

#include "simulator/engine/effects.h"
#include "simulator/engine/fault_schedule.h"
#include "simulator/engine/node.h"

namespace judge::engine
{

class Nodes
{
  public:
    // All nodes are down at first.
    Nodes(Trial &t, const Setup &setup, EventQueue &queue, Observers &observers,
          FaultSchedule &faults, Network &network, Clients &clients,
          Administrator &administrator);

    const Node &operator[](uint32_t node) const
    {
        return nodes_.at(node);
    }
    const std::vector<Node> &All() const
    {
        return nodes_;
    }
    // Returns the configuration for opening a node.
    NodeSetup SetupOf(uint32_t node) const;

    // ---- Starting and crashing ----

    void Start(uint32_t node);
    void Crash(uint32_t node, size_t unsynced_kept);
    // Crashes a node, possibly discarding its most recent unsynced writes.
    // Returns the number of unsynced writes that survive.
    size_t CrashLosingWrites(uint32_t node);
    // Makes a node crash at a random point during its next handler.
    void ArmRandomCrash(uint32_t node, uint64_t restart);
    // Arms a crash that occurs once the node has applied `after` more effects.
    void ArmCrash(uint32_t node, uint64_t after, uint64_t unsynced_kept,
                  uint64_t restart)
    {
        nodes_[node].crash = {true, restart, after, unsynced_kept};
    }
    // Crashes a node if it is running, and erases its disk.
    void Wipe(uint32_t node);
    // Closes every running node, and checks for memory leaks.
    void Close();

    // ---- Other faults ----

    void Pause(uint32_t node);
    void Resume(uint32_t node);
    void Slow(uint32_t node, uint32_t factor);
    void Skew(uint32_t node, int64_t ms);
    // Clocks never go backwards, so a negative skew stops a clock until the
    // skewed time reaches its last reading.
    bool IsClockStopped(uint32_t node) const
    {
        return nodes_[node].clock_ms > SkewedTimeMs(node);
    }
    void SetFullDisk(uint32_t node, bool full);
    void SetFailingSync(uint32_t node, bool fails)
    {
        nodes_[node].disk.SetFailingSync(fails);
    }
    void SetReplicaLie(uint32_t node, ByzantineMode mode);
    // Ends all node, disk and link faults.
    void Heal();

    // ---- Handlers. A paused or busy node queues the event instead. ----

    // Delivers a message by running the receiver's handler.
    void Deliver(const Event &event);
    bool IsHandledAsByzantine(const InFlight &sent) const;
    void Fire(const Event &event);
    // Returns true for a timer event, unless it was cancelled or its node has
    // crashed.
    bool IsLiveTimer(const Event &event) const;
    // Delivers a client's request (clients.h), and returns the index of its
    // operation in the history.
    int Submit(const Event &request);
    void Serve(uint32_t node); // see Processor::Serve
    // Sends `node` a command to add `who`, or to remove it if `weight` is 0.
    // Commands are never queued. See World::AdminJoin.
    std::optional<int> SendCommand(uint32_t node, node_id who, uint32_t weight);

    // ---- Status (see world.h) ----

    std::string StatusOf(uint32_t node);
    ReportedValues ValuesOf(uint32_t node);
    std::vector<uint32_t> Matching(const std::string &selector);

    // ---- Totals ----

    uint64_t Handlers() const
    {
        return handlers_;
    }
    // Returns the number of timer handlers that were classified as polls. These
    // do not count towards Setup::event_limit.
    uint64_t Polls() const
    {
        return polls_;
    }
    // Returns the sequence number of the last event (see Trial::NextMoment).
    uint64_t LastMoment() const
    {
        return last_moment_;
    }
    uint64_t LatestDelivery() const
    {
        return latest_delivery_;
    }
    const EffectApplier &AppliedEffects() const
    {
        return effects_;
    }
    // Fails the test if the simulator holds too much data for the nodes, as
    // happens if time stops advancing or nodes never sync. The total is
    // recomputed only occasionally.
    void CheckMemoryLimit(size_t more);

  private:
    uint64_t SkewedTimeMs(uint32_t node) const;
    uint64_t ClockMs(uint32_t node);
    // Runs `action`. If it throws a Violation, adds the node and the time to
    // the message and records the violation in the trace. `is_logged` means
    // that the action runs the handler of the latest event.
    template <typename F>
    void Guarded(uint32_t node, F &&action, bool is_logged = true);
    // Adds an event to a node's history hash, and updates the node's depth.
    void RecordNodeEvent(uint32_t node, EventKind kind, uint64_t stable_id,
                         uint64_t depth);
    // If the event's node is busy, queues the event and returns true. A full
    // queue drops messages from other nodes and refuses requests.
    bool WaitForProcessor(const Event &event);
    void DeliverRequest(const Event &event);
    void HandleAsByzantine(const InFlight &sent);
    // Applies a handler's effects. The node may crash between any two effects.
    void Apply(uint32_t node, const Effects &effects);
    // Returns true if the armed crash occurs in the current handler, whose
    // number of effects is `effects`. If so, sets *count to the number of
    // effects that are applied before the crash.
    bool CrashArmed(uint32_t node, size_t effects, size_t *count);
    // Crashes a node because of a disk error, and schedules its restart.
    void CrashOnDiskError(uint32_t node, const char *failure);
    // Adds a note to the trace if the current event was queued for long.
    void LogQueueDelay(uint32_t node);
    void LogPrinted(uint32_t node);
    std::string RequestStatus(uint32_t node, uint64_t clock_ms);
    [[noreturn]] void RejectSideEffect(uint32_t node);
    ReportedValues RequestValues(uint32_t node);
    // Updates Node::values, and adds any change to the trace.
    void PollValues(uint32_t node);

    Trial &t_;
    const Setup &setup_;
    EventQueue &queue_;
    Observers &observers_;
    FaultSchedule &faults_;
    Network &network_;
    Clients &clients_;
    Administrator &administrator_;
    std::vector<Node> nodes_;
    EffectApplier effects_;
    // A lab's own program is polled after every handler, whether or not
    // anything reads its values. Inspecting a run therefore cannot change it.
    const bool polls_values_ = FactsOf(setup_.program).is_declared &&
                               FactsOf(setup_.program).reports != nullptr;
    uint64_t handlers_ = 0, polls_ = 0, last_moment_ = 0, latest_delivery_ = 0;
    size_t unchecked_bytes_ = 0;
};

template <typename F>
void Nodes::Guarded(uint32_t node, F &&action, bool is_logged)
{
    try {
        action();
    } catch (Violation &violation) {
        violation.seen = Format("on node {}, at {} ms: {}", nodes_[node].id,
                                queue_.Now() / kMs, violation.seen);
        observers_.Mark(violation.expected.empty() ? KindName(violation.kind)
                                                   : violation.expected,
                        violation.seen, {}, node, {},
                        is_logged ? std::optional(observers_.Trace().Next() - 1)
                                  : std::nullopt);
        throw;
    }
}

} // namespace judge::engine
