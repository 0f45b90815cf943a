#include "trace/decisive_messages.h"

#include <algorithm>
#include <tuple>

namespace judge
{
namespace
{

bool IsBetweenNodes(const TraceEvent &event)
{
    return event.kind == "send" && event.n != event.to && !event.invalid;
}

// Returns how long a message was in flight. If it never arrived, the time is
// measured to the end of the trace.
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
    std::ranges::sort(latencies);
    return latencies.empty() ? 0 : latencies[(latencies.size() - 1) / 2];
}

// Returns the "send" events of delayed messages. A message counts as delayed if
// a later message overtook it, or if it took more than twice the median
// latency. Neither happens in a simulation without faults.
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

// Returns the "recv" events at `node` that lie between the events `after` and
// `before`, and whose messages concern the story's keys.
std::vector<size_t> DeliveriesTo(const StoryScope &scope, uint64_t node,
                                 size_t after, size_t before)
{
    std::vector<size_t> found;

    for (size_t i = after + 1; i < std::min(before, scope.end); i++)
        if (const TraceEvent &event = scope.trace.events[i];
            event.kind == "recv" && event.n == node && event.from != node &&
            scope.MessageOf(i) != nullptr && scope.Follows(i))
            found.push_back(i);
    return found;
}

// Adds up to two of the messages received by the node that handled `get`. One
// is the last message that brought it the returned value before it replied. The
// other is the first message that was sent before the reply but arrived after
// it.
void AddDeliveriesAround(const StoryScope &scope, const OperationLink &get,
                         std::set<size_t> *deliveries)
{
    const TraceEvent &reply = scope.trace.events[get.reply];
    size_t source = kNoEvent;

    for (const size_t recv : DeliveriesTo(scope, *reply.n, 0, scope.end)) {
        const auto &value = scope.MessageOf(recv)->value;

        if (recv < get.reply && value &&
            std::ranges::contains(reply.values, *value))
            source = recv;
        if (recv > get.reply && scope.links.events[recv].send < get.reply) {
            deliveries->insert(recv);
            break;
        }
    }
    deliveries->insert(source);
}

// Returns the "lose" and "copy" events, and the "send" events of delayed
// messages. Only the last few are returned. For a shrunk run, that is usually
// all of them, because it has only the faults that are needed for the failure.
std::set<size_t> NetworkFaults(const StoryScope &scope)
{
    constexpr size_t kMaxFaults = 8;
    const Trace &trace = scope.trace;
    // Real processes reorder their messages even without faults.
    const std::set<size_t> delayed = trace.run.world == "real"
                                         ? std::set<size_t>{}
                                         : DelayedSends(trace, scope.links);
    std::set<std::tuple<uint64_t, uint64_t, std::string>> lost;
    std::vector<size_t> faults;

    for (size_t i = 0; i < std::min(scope.detected, scope.end); i++) {
        const TraceEvent &event = trace.events[i], *sent = scope.MessageOf(i);
        // A partition or a crash drops every retransmission too, so report only
        // the first message of each kind on each link.
        const bool is_loss =
            event.kind == "lose" && sent != nullptr &&
            (event.why == "loss" ||
             (scope.Follows(i) &&
              lost.insert({*sent->n, *sent->to, *sent->label}).second));

        if (is_loss || (event.kind == "copy" && sent != nullptr) ||
            delayed.contains(i))
            faults.push_back(i);
    }
    return {faults.end() - long(std::min(faults.size(), kMaxFaults)),
            faults.end()};
}

// Returns the "recv" events that help to explain the failure. They cover
// duplicated messages, delayed messages, the first message that overtook each
// delayed one, and the messages that determined an incorrect get result.
std::set<size_t> DecisiveDeliveries(const StoryScope &scope)
{
    const std::vector<TraceEvent> &events = scope.trace.events;
    std::set<size_t> deliveries;

    for (const size_t fault : scope.network_faults) {
        const size_t arrival = scope.links.messages.at(*events[fault].m).end;

        if (arrival >= scope.end || events[arrival].kind != "recv")
            continue;
        deliveries.insert(arrival);
        if (events[fault].kind != "send")
            continue;
        for (const size_t recv :
             DeliveriesTo(scope, *events[arrival].n, fault, arrival))
            if (scope.links.events[recv].send > fault) {
                deliveries.insert(recv);
                break;
            }
    }
    if (scope.detected != kNoEvent && events[scope.detected].kind == "return")
        if (const auto &it =
                scope.links.operations.at(*events[scope.detected].op);
            !IsPut(scope.trace, it) && it.reply != kNoEvent)
            AddDeliveriesAround(scope, it, &deliveries);
    deliveries.erase(kNoEvent);
    return deliveries;
}

} // namespace

void AddDecisiveMessages(StoryScope *scope)
{
    if (!scope->trace.run.HasOwnProtocol() || scope->trace.run.tested)
        return;
    scope->network_faults = NetworkFaults(*scope);
    scope->handlers.merge(DecisiveDeliveries(*scope));
}

} // namespace judge
