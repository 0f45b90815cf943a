// processor.h: the time that handlers and syncs take, and the queues
// that form at busy nodes. With the default Setup, a node is never busy.
//
// A handler runs at the instant at which it leaves the queue, and then occupies
// the node. Its messages and replies leave when the work before them is done.
#pragma once

#include "simulator/engine/event_queue.h"

#include <algorithm>
#include <deque>
#include <optional>

namespace judge::engine
{

// A node's processor, which handles one event at a time.
class Processor
{
  public:
    Processor(uint32_t node, EventQueue &queue) : node_(node), queue_(queue)
    {
    }

    // Occupies the node for the duration of a handler or a sync.
    void Occupy(uint64_t us)
    {
        busy_until_ = FreeAt() + us * slowdown_;
        work_us_ += us;
    }
    // Returns the time at which the processor will finish its current work, or
    // the current time if it is idle.
    uint64_t FreeAt() const
    {
        return std::max(queue_.Now(), busy_until_);
    }
    uint64_t WorkUs() const
    {
        return work_us_;
    }
    // Sets the slowdown factor of a `slow` fault. The factor also applies to
    // the latency of the node's messages.
    void SetSlowdown(uint32_t factor)
    {
        slowdown_ = factor;
    }
    uint32_t Slowdown() const
    {
        return slowdown_;
    }

    // Returns true if a new event has to be queued instead of handled.
    bool IsBusy() const
    {
        return !serving_since_ &&
               (busy_until_ > queue_.Now() || !waiting_.empty());
    }
    bool IsFull() const;
    size_t Queued() const
    {
        return waiting_.size();
    }
    void Enqueue(const Event &event);
    // Handles a Serve event by passing the first queued event to `handle`. Does
    // nothing if the node is paused, so the caller must call ScheduleServe when
    // the node resumes.
    void Serve(bool is_paused,
               const std::function<void(const Event &)> &handle);
    void ScheduleServe();
    // Returns the time that the event being handled has spent in the queue.
    uint64_t WaitedUs() const
    {
        return serving_since_ ? queue_.Now() - *serving_since_ : 0;
    }
    // Aborts the current work, and returns the events that were queued.
    std::vector<Event> Reset();

  private:
    struct QueuedEvent {
        Event event;
        uint64_t since; // the time at which it entered the queue
    };

    const uint32_t node_;
    EventQueue &queue_;
    uint64_t busy_until_ = 0, work_us_ = 0;
    uint32_t slowdown_ = 1;
    std::deque<QueuedEvent> waiting_;
    bool is_scheduled_ = false; // a Serve event is pending
    // Set while Serve passes on an event, which must not be queued again.
    std::optional<uint64_t> serving_since_;
};

} // namespace judge::engine
