// event_queue.h: virtual time, and the events that have yet to run.
//
// Scheduled events run in order of time. With Order::Chosen, deliveries and
// client operations are "ready" instead, and the trial chooses among them.
//
// Two schedules that no node or client can distinguish must pass through
// equal states. The "stable ID" of a message or operation therefore depends
// only on the local history of its sender, never on the global order of
// events.
#pragma once

#include "simulator/setup.h"

#include <deque>
#include <functional>
#include <optional>
#include <vector>

namespace judge::engine
{

constexpr uint64_t kMs = 1000; // microseconds per millisecond

enum class EventKind : uint8_t {
    Deliver,   // deliver message `id`
    Fire,      // fire timer `id` of `node`
    Next,      // start the next operation of client `id`
    FaultTick, // possibly inject a random fault
    Restart,   // restart `node`
    EndCut,    // restore the links in cuts[id]
    Resume,
    FreeDisk, // end the full-disk fault of `node`
    Command,  // send the administrator's command `id`
    EndFault, // end the scripted fault `id`
    Serve,    // handle the first event in the queue of `node`
};

struct Event {
    uint64_t time;
    // Breaks ties between events with the same time. For a ready event, this is
    // its stable ID.
    uint64_t rank;
    EventKind kind;
    uint32_t node;
    uint64_t id;
    // For timers and restarts, the node incarnation that the event applies
    // to.
    uint32_t incarnation;
    // Order::Chosen: the length of the causal chain that led to this event.
    uint64_t depth = 0;

    // Reversed, so that the heap yields the earliest event first.
    bool operator<(const Event &other) const
    {
        return time != other.time ? time > other.time : rank > other.rank;
    }
};

// The virtual time of an effect, and the depth of the event that caused it.
struct Moment {
    uint64_t time_us, depth;
};

class EventQueue
{
  public:
    explicit EventQueue(const Setup &setup) : setup_(setup)
    {
    }

    uint64_t Now() const
    {
        return now_;
    }
    void AdvanceTo(uint64_t time)
    {
        now_ = time;
    }

    void At(uint64_t time, EventKind kind, uint32_t node, uint64_t id,
            uint32_t incarnation = 0);
    // Returns the scheduled events. The first one is the earliest.
    const std::vector<Event> &Scheduled() const
    {
        return heap_;
    }
    Event PopEarliest();
    // Removes a scheduled event that matches, if there is one.
    std::optional<Event>
    Remove(const std::function<bool(const Event &)> &matches);
    // Reschedules an event that was removed, keeping its rank.
    void PutBack(const Event &event);

    // A step is the execution of any scheduled event other than a fault tick.
    // Fault scripts use the step count to distinguish between events that have
    // the same virtual time.
    void CountStep();
    uint64_t Steps() const
    {
        return steps_;
    }
    // Returns the number of steps that have run at the current instant.
    uint64_t StepsNow() const
    {
        return steps_at_ == now_ ? steps_ - steps_before_ : 0;
    }

    // ---- Order::Chosen ----

    void MakeReady(EventKind kind, uint32_t node, uint64_t id,
                   uint64_t stable_id, uint64_t depth);
    // Returns the events that may run next, sorted by depth and stable ID.
    const std::deque<Event> &Ready() const
    {
        return ready_;
    }
    // Removes and returns Ready()[index], and delays the events that were ahead
    // of it.
    Event TakeReady(size_t index);
    void CancelReadyDelivery(uint64_t number);

  private:
    void InsertReady(const Event &event);

    const Setup &setup_;
    std::vector<Event> heap_;
    std::deque<Event> ready_;
    uint64_t now_ = 0, sequence_ = 0;
    // steps_before_ is the value that steps_ had before the first event at time
    // steps_at_.
    uint64_t steps_ = 0, steps_before_ = 0, steps_at_ = 0;
};

} // namespace judge::engine
