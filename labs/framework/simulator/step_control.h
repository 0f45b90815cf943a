// step_control.h: single-steps a simulated cluster. The caller chooses each
// event.
//
// While the network is held, a message between two nodes stays in flight past
// its arrival time. Timers, and a node's messages to itself, still run when
// time passes, so every run is one that a slow network could produce.
#pragma once

#include "simulator/world.h"
#include "trace/violation_event.h"

namespace judge
{

struct WaitingMessage {
    uint64_t number = 0; // as in the trace
    node_id from = 0, to = 0;
    std::string kind, key;
    // The pattern that selects this message, such as "2nd store from 1 to 3".
    std::string description;
    std::string numbers = {}; // see message_numbers in wire.h
};

struct WaitingTimer {
    uint64_t id = 0, due_us = 0;
    int kind = 0;
};

// Controls a World, which must outlive this object. Every `number` argument
// must identify an in-flight message. Methods that run handlers may throw a
// Violation.
class StepControl
{
  public:
    explicit StepControl(World &world) : simulation_(*world.simulation_)
    {
    }

    void SetHeld(bool held);
    bool IsHeld() const;
    bool IsCut(node_id from, node_id to) const;
    bool IsByzantine(node_id node) const;

    // Returns the messages in flight, oldest first. A duplicate follows its
    // original.
    std::vector<WaitingMessage> Messages() const;
    // Does nothing if the message is already queued at a paused receiver.
    void Deliver(uint64_t number);
    void Drop(uint64_t number);
    void Duplicate(uint64_t number);
    // Sets the message's arrival time to `us` from now.
    void Postpone(uint64_t number, uint64_t us);

    std::optional<WaitingTimer> NextTimer(node_id node) const;
    // Advances time to the node's next timer, if any, and fires it.
    void FireNextTimer(node_id node);

    // Advances time to `time_us` and delivers messages normally, even if the
    // network is held. Events that are due exactly at `time_us` are not run.
    void RunUntil(uint64_t time_us);
    // Delivers an operation's messages until it completes. If it is still
    // pending when none are left, advances time up to `deadline_us`, and
    // delivers all newly sent messages too.
    void Finish(int op, uint64_t deadline_us);

    // Adds a violation to the trace, without ending the run.
    void Mark(const ViolationEvent &violation);
    // Like World::Expect, but for checking that `node` has been repaired. The
    // failure message also mentions the node's most recent wipe or outage.
    void ExpectRepaired(Finding finding, node_id node);

  private:
    engine::Simulation &simulation_;
};

} // namespace judge
