#include "trace/network_faults.h"

#include <algorithm>

namespace judge
{
namespace
{

bool IsBetweenNodes(const TraceEvent &event)
{
    return event.kind == "send" && event.n != event.to && !event.invalid;
}

// Returns how long a message was in flight, at most until the trace's end.
uint64_t TimeInFlightUs(const Trace &trace, size_t send, size_t arrival)
{
    return trace.events[std::min(arrival, trace.events.size() - 1)].time_us -
           trace.events[send].time_us;
}

uint64_t MedianLatencyUs(const Trace &trace, const TraceLinks &links)
{
    std::vector<uint64_t> latencies;

    for (const auto &[number, it] : links.messages)
        if (it.send != kNoEvent && it.end != kNoEvent &&
            trace.events[it.end].kind == "recv" &&
            IsBetweenNodes(trace.events[it.send]))
            latencies.push_back(TimeInFlightUs(trace, it.send, it.end));
    std::sort(latencies.begin(), latencies.end());
    return latencies.empty() ? 0 : latencies[(latencies.size() - 1) / 2];
}

// Returns the sends of the messages that a later message overtook, or that took
// more than twice the usual time. Without faults, the simulator has neither.
std::set<size_t> DelayedSends(const Trace &trace, const TraceLinks &links)
{
    const uint64_t usual_us = MedianLatencyUs(trace, links);
    size_t first_later_arrival = kNoEvent;
    std::set<size_t> delayed;

    for (size_t i = trace.events.size(); i-- > 0;) {
        if (!IsBetweenNodes(trace.events[i]))
            continue;
        const size_t arrival = links.messages.at(*trace.events[i].m).end;

        if (arrival != kNoEvent && trace.events[arrival].kind != "recv")
            continue;
        if (arrival > first_later_arrival ||
            TimeInFlightUs(trace, i, arrival) > 2 * usual_us)
            delayed.insert(i);
        first_later_arrival = std::min(first_later_arrival, arrival);
    }
    return delayed;
}

} // namespace

std::set<size_t> NetworkFaults(const Trace &trace, const TraceLinks &links,
                               size_t end)
{
    constexpr size_t kMaxFaults = 8;
    // Real processes reorder their messages even without faults.
    const std::set<size_t> delayed = trace.run.world == "real"
                                         ? std::set<size_t>{}
                                         : DelayedSends(trace, links);
    std::set<size_t> faults;

    for (size_t i = end; i-- > 0 && faults.size() < kMaxFaults;) {
        const TraceEvent &event = trace.events[i];

        if (delayed.count(i) > 0 ||
            ((event.kind == "copy" || event.why == "loss") && event.m &&
             links.events[i].send != kNoEvent))
            faults.insert(i);
    }
    return faults;
}

} // namespace judge
