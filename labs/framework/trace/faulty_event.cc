#include "trace/faulty_event.h"

#include "trace/cause_search.h"
#include "trace/format.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

// Returns the message that `handler` received, or null if it received none.
const TraceEvent *MessageReceivedBy(const Trace &trace, const TraceLinks &links,
                                    size_t handler)
{
    const size_t send = links.events[handler].send;

    return send == kNoEvent ? nullptr : &trace.events[send];
}

// Returns the last handler in which the violation's node received a member's
// message about the violation's key.
size_t LastDeliveryOfKey(const Trace &trace, const TraceLinks &links)
{
    if (links.violations.empty())
        return kNoEvent;
    const TraceEvent &violation = trace.events[links.violations.front()];

    for (size_t i = links.violations.front(); violation.key && i-- > 0;)
        if (const TraceEvent *message = MessageReceivedBy(trace, links, i);
            message != nullptr && trace.events[i].kind == "recv" &&
            trace.events[i].n == violation.n && message->key == violation.key &&
            !IsTestSender(trace.run, *message->n))
            return i;
    return kNoEvent;
}

// Chooses a handler of a node that a test drives directly. Tests check earlier
// events by querying the node, sometimes after a restart. If the run ends with
// such a check, this is the last handler that changed the store since the
// previous check, or else the last handler before the final check.
size_t SuspectOfTestedNode(const Trace &trace, const TraceLinks &links)
{
    std::vector<size_t> handlers;
    std::set<size_t> writers;
    const auto is_check = [&](size_t handler) {
        return trace.events[handler].kind == "open" ||
               IsQuery(trace, links, handler);
    };

    for (size_t i = 0; i < trace.events.size(); i++) {
        const TraceEvent &event = trace.events[i];

        if (event.n == trace.run.tested && BeginsHandler(event))
            handlers.push_back(i);
        else if (event.kind == "put" || event.kind == "delete")
            writers.insert(links.events[i].handler);
    }
    if (handlers.empty())
        return kNoEvent;
    const auto last =
        std::find_if_not(handlers.rbegin(), handlers.rend(), is_check);
    if (last == handlers.rbegin() || last == handlers.rend())
        return handlers.back();
    for (auto at = last; at != handlers.rend() && !is_check(*at); ++at)
        if (writers.contains(*at))
            return *at;
    return *last;
}

// Returns whether a handler wrote, replied, or sent any message other than a
// retransmission.
bool HasNewEffect(const Trace &trace, const TraceLinks &links, size_t handler)
{
    for (size_t i = handler; i < trace.events.size(); i++)
        if (const TraceEvent &effect = trace.events[i];
            links.events[i].handler == handler && effect.kind != "timer" &&
            effect.kind != "cancel" &&
            (effect.kind != "note" || effect.text->starts_with(kClientReply)) &&
            links.events[i].relation.kind != MessageRelation::kRetransmission)
            return true;
    return false;
}

// Returns the last handler that ran on the coordinator for operation `op`.
size_t LastHandlerOfOperation(const Trace &trace, const TraceLinks &links,
                              uint64_t op)
{
    const auto found = links.operations.find(op);

    if (found == links.operations.end() || found->second.request == kNoEvent)
        return kNoEvent;
    const OperationLink &operation = found->second;
    if (operation.reply != kNoEvent)
        return links.events[operation.reply].handler;
    size_t last = operation.request;
    for (size_t i = last; i < trace.events.size(); i++)
        if (BeginsHandler(trace.events[i]) && links.events[i].op == op &&
            trace.events[i].n == trace.events[last].n)
            last = i;
    return last;
}

// Returns the previous write to each of the first few store keys that `handler`
// writes.
std::vector<size_t> ReplacedWrites(const Trace &trace, const TraceLinks &links,
                                   size_t handler)
{
    constexpr size_t kMaxKeys = 3;
    std::set<std::string> keys;
    std::vector<size_t> writes;
    const auto is_write = [&](size_t i) {
        return (trace.events[i].kind == "put" ||
                trace.events[i].kind == "delete") &&
               trace.events[i].n == trace.events[handler].n;
    };

    for (size_t i = handler; i < trace.events.size(); i++)
        if (links.events[i].handler == handler && is_write(i) &&
            keys.size() < kMaxKeys)
            keys.insert(*trace.events[i].key);
    for (size_t i = handler; !keys.empty() && i-- > 0;)
        if (is_write(i) && keys.erase(*trace.events[i].key) > 0)
            writes.push_back(i);
    return writes;
}

} // namespace

bool IsTestSender(const TraceRun &run, uint64_t node)
{
    return run.tested && !run.nodes.empty() &&
           !std::ranges::contains(run.nodes, node);
}

bool IsQuery(const Trace &trace, const TraceLinks &links, size_t handler)
{
    const TraceEvent *message = MessageReceivedBy(trace, links, handler);

    // A request in a lab's own protocol, such as "vote?", may change the node.
    return message != nullptr && IsQueryLabel(*message->label) &&
           (!trace.run.HasOwnProtocol() || message->label == "status?") &&
           (!trace.run.relayed || IsTestSender(trace.run, *message->n));
}

size_t FaultyEvent(const Trace &trace, const TraceLinks &links)
{
    return FindWrongStep(trace, links).value_or(WrongStep{}).event;
}

size_t HandlerOf(const Trace &trace, const TraceLinks &links, size_t index)
{
    if (index == kNoEvent)
        return kNoEvent;
    const TraceEvent &event = trace.events[index];

    if (BeginsHandler(event))
        return index;
    if (event.kind == "invoke")
        return links.operations.at(*event.op).request;
    if (event.kind == "return" || event.kind == "abandon")
        return LastHandlerOfOperation(trace, links, *event.op);
    if (event.kind == "lose" || event.kind == "copy")
        return HandlerOf(trace, links, links.events[index].send);
    return links.events[index].handler;
}

size_t LastScriptedInput(const Trace &trace, const TraceLinks &links)
{
    for (size_t i = trace.events.size(); i-- > 0;) {
        const TraceEvent &event = trace.events[i];

        if (event.n == trace.run.tested && BeginsHandler(event) &&
            (event.kind == "note" ||
             (event.kind == "recv" && event.from != event.n)) &&
            !IsQuery(trace, links, i))
            return i;
    }
    return kNoEvent;
}

size_t CheckedHandler(const Trace &trace, const TraceLinks &links)
{
    if (!trace.run.tested || links.violations.empty())
        return kNoEvent;
    const size_t suspect = SuspectHandler(trace, links);
    const size_t end = links.violations.front();
    std::vector<size_t> handlers;

    for (size_t i = 0; i < end; i++)
        if (trace.events[i].n == trace.run.tested &&
            BeginsHandler(trace.events[i]))
            handlers.push_back(i);
    const auto at = std::ranges::find(handlers, suspect);

    if (at == handlers.end())
        return kNoEvent;
    // In a lab's own protocol, the bug may be in the handler for the test's
    // input, even if it surfaces only on a later timer or self-message.
    if (trace.run.HasOwnProtocol() &&
        suspect != LastScriptedInput(trace, links))
        return kNoEvent;
    const TraceEvent *message = MessageReceivedBy(trace, links, suspect);
    // It may be right to ignore a timer or a duplicate reply, and a note may
    // stand for many untraced handlers. These count only if they had an effect.
    const bool is_due =
        trace.events[suspect].kind != "fire" &&
        trace.events[suspect].kind != "note" &&
        links.events[suspect].relation.kind != MessageRelation::kDuplicateReply;

    if (!is_due && !HasNewEffect(trace, links, suspect))
        return kNoEvent;
    // The test has either examined the handler's output, or it has queried the
    // node's state directly afterwards.
    if (suspect == handlers.back())
        return suspect;
    const auto is_query = [&](size_t it) { return IsQuery(trace, links, it); };

    return message != nullptr && std::all_of(at + 1, handlers.end(), is_query)
               ? suspect
               : kNoEvent;
}

size_t SuspectHandler(const Trace &trace, const TraceLinks &links)
{
    size_t handler = HandlerOf(trace, links, FaultyEvent(trace, links));
    std::optional<uint64_t> node;

    if (handler == kNoEvent)
        handler = HandlerOf(trace, links, DetectedAt(trace, links));
    if (handler == kNoEvent && trace.run.relayed)
        handler = LastDeliveryOfKey(trace, links);
    if (handler == kNoEvent && trace.run.tested)
        return SuspectOfTestedNode(trace, links);
    for (const size_t index : links.violations) {
        const TraceEvent &violation = trace.events[index];

        if (handler == kNoEvent && !violation.ops.empty() && !violation.n)
            handler = LastHandlerOfOperation(trace, links, violation.ops[0]);
        node = node ? node : violation.n;
    }
    // Fall back to the last handler that had a visible effect.
    for (size_t i = trace.events.size(); handler == kNoEvent && i-- > 0;) {
        const TraceEvent &event = trace.events[i];

        if ((!node || event.n == node) &&
            (event.kind == "reply" || event.kind == "put" ||
             event.kind == "send" || event.kind == "open"))
            handler = HandlerOf(trace, links, i);
    }
    return handler;
}

size_t TriggerOf(const Trace &trace, const TraceLinks &links, size_t handler)
{
    const TraceEvent &event = trace.events[handler];

    if (event.kind == "request")
        return links.operations.at(*event.op).invoke;
    if (event.kind == "fire")
        for (size_t i = handler; i-- > 0;)
            if (trace.events[i].kind == "timer" &&
                trace.events[i].n == event.n &&
                trace.events[i].timer == event.timer)
                return i;
    return links.events[handler].send;
}

size_t RequestAnsweredBy(const Trace &trace, const TraceLinks &links,
                         size_t handler)
{
    const TraceEvent *reply = MessageReceivedBy(trace, links, handler);
    size_t latest = kNoEvent;

    if (reply == nullptr)
        return kNoEvent;
    const std::string label = RequestLabelOf(*reply->label);
    for (size_t i = links.events[handler].send; i-- > 0;) {
        const TraceEvent &request = trace.events[i];

        if (request.kind != "send" || request.label != label ||
            request.n != reply->to || request.to != reply->n ||
            request.key != reply->key)
            continue;
        if (request.operation == reply->operation)
            return i;
        latest = latest == kNoEvent ? i : latest;
    }
    return latest;
}

size_t EarlierDelivery(const Trace &trace, const TraceLinks &links,
                       size_t handler)
{
    const TraceEvent *message = MessageReceivedBy(trace, links, handler);

    if (message == nullptr || !message->key)
        return kNoEvent;
    for (size_t i = handler; i-- > 0;) {
        const TraceEvent *other = MessageReceivedBy(trace, links, i);

        if (trace.events[i].kind == "recv" && other != nullptr &&
            other->n == message->n && other->to == message->to &&
            other->label == message->label && other->key == message->key &&
            other->operation == message->operation)
            return i;
    }
    return kNoEvent;
}

std::vector<size_t> EventsLeadingTo(const Trace &trace, const TraceLinks &links,
                                    size_t handler)
{
    constexpr int kMaxTriggers = 4;
    const size_t request = RequestAnsweredBy(trace, links, handler);
    std::vector<size_t> events = {request, HandlerOf(trace, links, request),
                                  EarlierDelivery(trace, links, handler)};

    // If the number was reused, the reply may belong to an older request.
    if (const size_t reply = links.events[handler].send; reply != kNoEvent)
        events.push_back(links.events[reply].request);
    for (const size_t write : ReplacedWrites(trace, links, handler))
        events.insert(events.end(), {write, links.events[write].handler});
    for (int i = 0; i < kMaxTriggers && handler != kNoEvent; i++) {
        const size_t trigger = TriggerOf(trace, links, handler);

        handler =
            trigger == kNoEvent ? kNoEvent : links.events[trigger].handler;
        events.insert(events.end(), {trigger, handler});
    }
    std::erase(events, kNoEvent);
    return events;
}

} // namespace judge
