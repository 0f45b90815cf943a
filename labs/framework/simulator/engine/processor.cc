// processor.cc: the time that handlers and syncs take, and the queues
// that form at busy nodes. With the default Setup, a node is never busy.
//
// A handler runs at the instant at which it leaves the queue, and then occupies
// the node. Its messages and replies leave when the work before them is done.
#include "simulator/engine/simulation.h"

#include <cassert>

namespace judge::engine
{
namespace
{

// The capacity of a node's queue, which stands for its socket buffers.
constexpr size_t kMaxQueuedEvents = 2000;

} // namespace

bool Simulation::WaitForProcessor(const Event &event)
{
    Node &state = nodes[event.node];
    Processor &processor = state.processor;

    if (processor.serving_since ||
        (processor.busy_until <= queue.Now() && processor.queue.empty()))
        return false;
    assert(setup.order == Order::Timed);
    const bool is_full = processor.queue.size() >= kMaxQueuedEvents;

    if (is_full && event.kind == EventKind::Next) {
        Abandon(state.requests.extract(event.id).mapped());
    } else if (is_full && event.kind == EventKind::Deliver &&
               in_flight.at(event.id).from != event.node) {
        Lose(event, "loss");
    } else {
        processor.queue.push_back({event, queue.Now()});
        ScheduleServe(event.node);
    }
    return true;
}

void Simulation::ScheduleServe(uint32_t node)
{
    Processor &processor = nodes[node].processor;

    if (processor.is_scheduled || processor.queue.empty())
        return;
    processor.is_scheduled = true;
    queue.At(EffectTime(node), EventKind::Serve, node, 0);
}

void Simulation::Serve(uint32_t node)
{
    Processor &processor = nodes[node].processor;

    processor.is_scheduled = false;
    if (nodes[node].paused) // ResumeNow schedules the next event
        return;
    if (!processor.queue.empty() && processor.busy_until <= queue.Now()) {
        const QueuedEvent first = processor.queue.front();

        processor.queue.pop_front();
        processor.serving_since = first.since;
        if (first.event.kind == EventKind::Next)
            DeliverWaitingRequest(first.event);
        else
            Handle(first.event);
        processor.serving_since.reset();
    }
    ScheduleServe(node);
}

void Simulation::Occupy(uint32_t node, uint64_t us)
{
    Processor &processor = nodes[node].processor;

    processor.busy_until = EffectTime(node) + us * nodes[node].slow;
    processor.work_us += us;
}

void Simulation::LogQueueDelay(uint32_t node)
{
    constexpr uint64_t kShortestLoggedMs = 5;
    const uint64_t waited_ms =
        (queue.Now() -
         nodes[node].processor.serving_since.value_or(queue.Now())) /
        kMs;

    if (waited_ms >= kShortestLoggedMs)
        Log("note", node)
            .Whole("text", "queued for " + std::to_string(waited_ms) + " ms");
}

void Simulation::ResetProcessor(uint32_t node)
{
    Processor &processor = nodes[node].processor;

    for (const QueuedEvent &queued : processor.queue) {
        if (queued.event.kind == EventKind::Next)
            waiting_requests.erase(queued.event.id);
        Lose(queued.event, "down");
    }
    processor.queue.clear();
    processor.busy_until = queue.Now();
}

} // namespace judge::engine
