#include "trace/coordinator_errors.h"

#include "dynamo/timers.h"
#include "judge/support/contract.h"
#include "judge/support/format.h"
#include "trace/event_text.h"
#include "trace/replica_replies.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

constexpr uint64_t kUsPerMs = 1000;

// Returns the recv events at `node` for the operation's key, from the
// operation's invocation up to `end`.
std::vector<size_t> ArrivalsDuring(const Trace &trace, const TraceLinks &links,
                                   const OperationLink &operation,
                                   uint64_t node, size_t end)
{
    std::vector<size_t> arrivals;

    for (size_t i = operation.invoke; i < end; i++)
        if (const size_t send = links.events[i].send;
            trace.events[i].kind == "recv" && trace.events[i].n == node &&
            send != kNoEvent &&
            trace.events[send].key == trace.events[operation.invoke].key)
            arrivals.push_back(i);
    return arrivals;
}

// Returns the send event of each read reply in `arrivals`.
std::vector<const TraceEvent *> ReadReplies(const Trace &trace,
                                            const TraceLinks &links,
                                            const std::vector<size_t> &arrivals)
{
    std::vector<const TraceEvent *> replies;

    for (const size_t recv : arrivals)
        if (const TraceEvent &message = trace.events[links.events[recv].send];
            *QuorumOf(*message.label) == 'R')
            replies.push_back(&message);
    return replies;
}

// Returns the event that decided an operation's result: the "forwarded" message
// for a forwarded put, or the reply to the client for any other operation.
size_t DecisionOf(const Trace &trace, const TraceLinks &links,
                  const OperationLink &operation)
{
    const size_t handler = links.events[operation.reply].handler;
    const size_t send =
        handler == kNoEvent ? kNoEvent : links.events[handler].send;

    return send != kNoEvent && trace.events[send].label == "forwarded" &&
                   trace.events[send].code == trace.events[operation.reply].code
               ? send
               : operation.reply;
}

// Returns the first "store" that a register's coordinator sent for `op`.
size_t FirstStoreOf(const Trace &trace, const TraceLinks &links, uint64_t op)
{
    const OperationLink &operation = links.operations.at(op);

    for (size_t i = operation.invoke;
         i < std::min(operation.end, trace.events.size()); i++)
        if (trace.events[i].label == "store" && links.events[i].op == op &&
            trace.events[i].n == trace.events[operation.invoke].n)
            return i;
    return kNoEvent;
}

bool HasSucceeded(const Trace &trace, const OperationLink &operation)
{
    return operation.reply != kNoEvent &&
           trace.events[operation.reply].code == 0;
}

// Returns a clause such as "the coordinator had only 1 of the R=2 replies".
std::string Shortfall(size_t count, const char *quorum, uint64_t required,
                      const char *noun)
{
    return Format("the coordinator had only {} of the {}={} {}", count, quorum,
                  required, noun);
}

// Detects an error code that only the coordinator itself can have caused. This
// excludes timeouts, which depend on faults, and errors that depend on stored
// data or on the context from a get.
std::optional<WrongStep> UnexplainedError(const Trace &trace,
                                          const TraceLinks &links,
                                          const OperationLink &operation)
{
    const int64_t code = *trace.events[operation.reply].code;

    if (code == DYN_OK || code == DYN_EUNAVAILABLE || code == DYN_ECORRUPT ||
        code == DYN_ERANGE || code == DYN_ETODO ||
        (code == DYN_EINVAL && ContextSource(trace, links, operation)))
        return std::nullopt;
    return WrongStep{DecisionOf(trace, links, operation)};
}

} // namespace

std::optional<WrongStep> ShortWriteQuorum(const Trace &trace,
                                          const TraceLinks &links,
                                          const ValueHistory &value)
{
    const OperationLink &put = links.operations.at(*value.put.op);

    if (!HasSucceeded(trace, put))
        return std::nullopt;
    const size_t decision = DecisionOf(trace, links, put);
    const uint64_t coordinator = *trace.events[decision].n;
    std::set<uint64_t> nodes = {coordinator};

    for (const size_t recv :
         ArrivalsDuring(trace, links, put, coordinator, decision))
        if (const TraceEvent &message = trace.events[links.events[recv].send];
            *QuorumOf(*message.label) == 'W' || value.IsIn(message))
            nodes.insert(*message.n);
    if (nodes.size() >= trace.run.w)
        return std::nullopt;
    return WrongStep{decision, Shortfall(nodes.size(), "W", trace.run.w,
                                         "acknowledgements")};
}

std::optional<WrongStep> ShortReadQuorum(const Trace &trace,
                                         const TraceLinks &links, uint64_t op)
{
    const OperationLink &operation = links.operations.at(op);
    const size_t decision = IsPut(trace, operation)
                                ? FirstStoreOf(trace, links, op)
                            : HasSucceeded(trace, operation) ? operation.reply
                                                             : kNoEvent;

    if (decision == kNoEvent)
        return std::nullopt;
    const uint64_t coordinator = *trace.events[decision].n;
    std::set<uint64_t> nodes = {coordinator};

    for (const TraceEvent *reply : ReadReplies(
             trace, links,
             ArrivalsDuring(trace, links, operation, coordinator, decision)))
        nodes.insert(*reply->n);
    if (nodes.size() >= trace.run.r)
        return std::nullopt;
    return WrongStep{decision,
                     Shortfall(nodes.size(), "R", trace.run.r, "replies")};
}

std::optional<WrongStep> StaleVersion(const Trace &trace,
                                      const TraceLinks &links, uint64_t op)
{
    const OperationLink &put = links.operations.at(op);
    std::optional<std::pair<uint64_t, uint64_t>> highest;
    std::set<uint64_t> replied;

    if (!trace.run.WritesBack() || !IsPut(trace, put))
        return std::nullopt;
    const size_t store = FirstStoreOf(trace, links, op);

    if (store == kNoEvent)
        return std::nullopt;
    for (const size_t recv :
         ArrivalsDuring(trace, links, put, *trace.events[store].n, store))
        if (const TraceEvent &reply = trace.events[links.events[recv].send];
            reply.label == "version" && links.events[recv].op == op &&
            replied.size() < trace.run.r && replied.insert(*reply.n).second)
            highest = std::max(highest, ParsedVersion(reply));
    if (!highest || ParsedVersion(trace.events[store]) > highest)
        return std::nullopt;
    return WrongStep{store, "version " + VersionOf(trace.events[store]) +
                                " is not above the versions that the put has "
                                "read"};
}

bool SkipsWriteBack(const Trace &trace, const TraceLinks &links, uint64_t op)
{
    const OperationLink &get = links.operations.at(op);
    const auto replies = ReplicaRepliesTo(trace, links, get);

    if (IsPut(trace, get) || replies.empty() || !replies[0].not_requested ||
        trace.events[get.reply].values.empty())
        return false;
    const TraceEvent &invoke = trace.events[get.invoke];

    for (size_t i = get.invoke; i < get.reply; i++) {
        const TraceEvent &event = trace.events[i];

        if (event.n == invoke.n &&
            (event.kind == "put"
                 ? StoreKeyOf(trace, links, i).client_key == invoke.key
                 : event.label == "store" && event.key == invoke.key))
            return false;
    }
    return true;
}

std::optional<WrongStep> OmittedValue(const Trace &trace,
                                      const TraceLinks &links, uint64_t op,
                                      const ValueHistory &value)
{
    const OperationLink &get = links.operations.at(op);

    if (IsPut(trace, get) || !HasSucceeded(trace, get) ||
        trace.events[get.invoke].key != value.put.key ||
        value.IsIn(trace.events[get.reply]) || value.may_have_hidden_origin ||
        (value.superseded && value.superseded->event < get.reply))
        return std::nullopt;
    const size_t decision = std::min(get.reply, FirstStoreOf(trace, links, op));
    std::set<uint64_t> replied;
    std::optional<uint64_t> source;

    for (const size_t recv : ArrivalsDuring(
             trace, links, get, *trace.events[get.reply].n, decision))
        if (const TraceEvent &reply = trace.events[links.events[recv].send];
            *QuorumOf(*reply.label) == 'R' && links.events[recv].op == op &&
            replied.insert(*reply.n).second && value.IsIn(reply))
            source = reply.n;
    // With more than R replies, the get may have ignored some of them.
    if (!source || replied.size() > trace.run.r)
        return std::nullopt;
    return WrongStep{get.reply,
                     "the result ignores what " + NodeName(*source) + " sent"};
}

std::optional<WrongStep> MissingRepair(const Trace &trace,
                                       const TraceLinks &links,
                                       const ValueHistory &value)
{
    // In lab 4, a router decides where repairs go.
    if (trace.run.facts.protocol != PROTOCOL_VERSIONS ||
        trace.run.retry_ms == 0)
        return std::nullopt;
    for (const auto &[op, get] : links.operations) {
        if (get.invoke == kNoEvent || IsPut(trace, get) ||
            !HasSucceeded(trace, get) ||
            trace.events[get.invoke].key != value.put.key ||
            !value.IsIn(trace.events[get.reply]))
            continue;
        const TraceEvent &result = trace.events[get.reply];
        const uint64_t window_us = (trace.run.retry_ms - 1) * kUsPerMs;
        std::map<uint64_t, size_t> stale; // the replies, by sender
        std::set<uint64_t> repaired;

        for (size_t i = get.invoke; i < value.end; i++) {
            const TraceEvent &event = trace.events[i];
            const size_t send = links.events[i].send;

            if (event.n != result.n)
                continue;
            if (event.kind == "crash")
                break;
            if (event.label == "merge" && event.key == value.put.key)
                repaired.insert(*event.to);
            if (event.kind == "recv" && links.events[i].op == op &&
                send != kNoEvent && value.IsMissingFrom(trace.events[send]) &&
                event.time_us < result.time_us + window_us)
                stale.emplace(*event.from, i);
        }
        for (const auto &[node, recv] : stale)
            if (!repaired.contains(node) && !value.WasStoredBy(node, value.end))
                return WrongStep{
                    std::max(recv, links.events[get.reply].handler),
                    Format("the get never repairs {}, whose reply lacks \"{}\"",
                           NodeName(node), *value.put.value)};
    }
    return std::nullopt;
}

std::optional<WrongStep>
UnfinishedOperation(const Trace &trace, const TraceLinks &links, uint64_t op)
{
    const OperationLink &operation = links.operations.at(op);
    const TraceEvent &request = trace.events[operation.request];
    const size_t end = std::min(operation.reply, links.violations.front());
    const auto age_us = [&](size_t index) {
        return trace.events[index].time_us - request.time_us;
    };
    size_t last_send = kNoEvent, last_deadline = kNoEvent;

    if (end == operation.reply && trace.events[end].code != DYN_EUNAVAILABLE)
        return UnexplainedError(trace, links, operation);
    if (trace.run.retry_ms == 0) // the trace does not record the timeouts
        return std::nullopt;
    for (size_t i = operation.request; i < end; i++) {
        const TraceEvent &event = trace.events[i];

        if (event.n != request.n)
            continue;
        if (event.kind == "crash" || event.kind == "pause")
            return std::nullopt;
        if (event.kind == "send" && !IsReplyLabel(*event.label) &&
            event.key == trace.events[operation.invoke].key)
            last_send = i;
        if (event.kind == "timer" &&
            event.timer_kind == TIMER_PENDING_DEADLINE &&
            links.events[i].op == op)
            last_deadline = i;
        if (event.kind == "fire" && operation.reply == kNoEvent &&
            event.timer_kind == TIMER_PENDING_DEADLINE &&
            links.events[i].op == op &&
            age_us(i) >= trace.run.give_up_ms * kUsPerMs)
            return WrongStep{
                i, "the client gets no reply, although give_up_ms has "
                   "passed"};
    }
    // A timeout may be up to 2 * retry_ms late (see coordinator.h). Timestamps
    // from real processes are too noisy for this check.
    if (const uint64_t limit_us =
            (trace.run.give_up_ms + 2 * trace.run.retry_ms) * kUsPerMs;
        operation.reply == kNoEvent && last_deadline != kNoEvent &&
        trace.run.world != "real" && age_us(end) >= limit_us &&
        age_us(last_deadline) +
                *trace.events[last_deadline].after_ms * kUsPerMs >
            limit_us)
        return WrongStep{last_deadline,
                         "that deadline is later than give_up_ms after the "
                         "request's arrival"};
    // This threshold tolerates more backoff than the liveness budget in
    // register.h allows.
    if (last_send == kNoEvent ||
        age_us(end) <=
            3 * age_us(last_send) + 8 * trace.run.retry_ms * kUsPerMs)
        return std::nullopt;
    if (const auto retry = SilentRetry(trace, links, last_send))
        return retry;
    return WrongStep{
        last_send,
        Format("it never retransmits this request, although retry_ms is {}",
               trace.run.retry_ms)};
}

std::optional<WrongStep> SilentRetry(const Trace &trace,
                                     const TraceLinks &links, size_t send)
{
    const TraceEvent &request = trace.events[send];
    const auto op = links.events[send].op;
    std::optional<WrongStep> retry;

    if (!op || IsReplyLabel(*request.label))
        return std::nullopt;
    const size_t end =
        std::min(links.operations.at(*op).reply, links.violations.front());

    for (size_t i = send + 1; i < end; i++) {
        const TraceEvent &event = trace.events[i];

        if (event.n != request.n || links.events[i].op != op)
            continue;
        if (event.kind == "send" && event.time_us > request.time_us &&
            links.events[i].handler != links.events[send].handler &&
            !IsReplyLabel(*event.label))
            return std::nullopt;
        if (event.kind == "fire" && event.timer_kind == TIMER_PENDING_RETRY &&
            !retry)
            retry = {i, "it retransmits nothing"};
    }
    return retry;
}

} // namespace judge
