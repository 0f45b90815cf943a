#include "simulator/engine/event_queue.h"

#include <algorithm>
#include <cassert>

namespace judge::engine
{

void EventQueue::At(uint64_t time, EventKind kind, uint32_t node, uint64_t id,
                    uint32_t incarnation)
{
    // With Order::Chosen, ties must be broken independently of the order in
    // which the events were scheduled, or equivalent schedules would diverge.
    const uint64_t rank = setup_.order == Order::Chosen
                              ? uint64_t(kind) << 60 | uint64_t{node} << 48 | id
                              : sequence_++;

    PutBack({time, rank, kind, node, id, incarnation});
}

Event EventQueue::PopEarliest()
{
    const Event event = heap_.front();

    std::pop_heap(heap_.begin(), heap_.end());
    heap_.pop_back();
    return event;
}

std::optional<Event>
EventQueue::Remove(const std::function<bool(const Event &)> &matches)
{
    const auto found = std::find_if(heap_.begin(), heap_.end(), matches);

    if (found == heap_.end())
        return std::nullopt;
    const Event event = *found;
    heap_.erase(found);
    std::make_heap(heap_.begin(), heap_.end());
    return event;
}

void EventQueue::PutBack(const Event &event)
{
    heap_.push_back(event);
    std::push_heap(heap_.begin(), heap_.end());
}

void EventQueue::CountStep()
{
    steps_before_ = steps_at_ == now_ ? steps_before_ : steps_;
    steps_at_ = now_;
    steps_++;
}

void EventQueue::MakeReady(EventKind kind, uint32_t node, uint64_t id,
                           uint64_t stable_id, uint64_t depth)
{
    assert(setup_.order == Order::Chosen);
    assert(kind == EventKind::Deliver || kind == EventKind::Next);
    InsertReady({now_, stable_id, kind, node, id, 0, depth});
}

void EventQueue::InsertReady(const Event &event)
{
    const auto at = std::upper_bound(ready_.begin(), ready_.end(), event,
                                     [](const Event &a, const Event &b) {
                                         return std::pair(a.depth, a.rank) <
                                                std::pair(b.depth, b.rank);
                                     });

    ready_.insert(at, event);
}

Event EventQueue::TakeReady(size_t index)
{
    // The amount added to an event's depth when another event overtakes it.
    // This is more than two request/reply round trips, so a single scheduling
    // choice can delay a message past a whole phase of the protocol.
    constexpr uint64_t kLateDepth = 6;
    const auto chosen = ready_.begin() + static_cast<std::ptrdiff_t>(index);
    const Event event = *chosen;
    const std::vector<Event> overtaken(ready_.begin(), chosen);

    ready_.erase(ready_.begin(), chosen + 1);
    for (Event late : overtaken) {
        late.depth += kLateDepth;
        InsertReady(late);
    }
    return event;
}

void EventQueue::CancelReadyDelivery(uint64_t number)
{
    const auto found =
        std::find_if(ready_.begin(), ready_.end(), [&](const Event &event) {
            return event.kind == EventKind::Deliver && event.id == number;
        });

    if (found != ready_.end())
        ready_.erase(found);
}

} // namespace judge::engine
