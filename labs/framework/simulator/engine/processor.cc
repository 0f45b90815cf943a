#include "simulator/engine/processor.h"

namespace judge::engine
{

bool Processor::IsFull() const
{
    // The capacity of a node's queue, which stands for its socket buffers.
    constexpr size_t kMaxQueuedEvents = 2000;

    return waiting_.size() >= kMaxQueuedEvents;
}

void Processor::Enqueue(const Event &event)
{
    waiting_.push_back({event, queue_.Now()});
    ScheduleServe();
}

void Processor::Serve(bool is_paused,
                      const std::function<void(const Event &)> &handle)
{
    is_scheduled_ = false;
    if (is_paused)
        return;
    if (!waiting_.empty() && busy_until_ <= queue_.Now()) {
        const QueuedEvent first = waiting_.front();

        waiting_.pop_front();
        serving_since_ = first.since;
        handle(first.event);
        serving_since_.reset();
    }
    ScheduleServe();
}

void Processor::ScheduleServe()
{
    if (is_scheduled_ || waiting_.empty())
        return;
    is_scheduled_ = true;
    queue_.At(FreeAt(), EventKind::Serve, node_, 0);
}

std::vector<Event> Processor::Reset()
{
    std::vector<Event> events;

    for (const QueuedEvent &queued : waiting_)
        events.push_back(queued.event);
    waiting_.clear();
    busy_until_ = queue_.Now();
    return events;
}

} // namespace judge::engine
