#include "trace/causality.h"

#include "judge/support/format.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

bool IsEffect(const std::string &kind)
{
    return kind == "send" || kind == "timer" || kind == "cancel" ||
           kind == "put" || kind == "delete" || kind == "sync" ||
           kind == "note" || kind == "reply";
}

bool IsClientEvent(const std::string &kind)
{
    return kind == "invoke" || kind == "return" || kind == "abandon";
}

// Returns whether messages with this label carry a version. Traces omit the
// field when the version is 0.0.
bool HasVersion(const std::string &label)
{
#define HAS(name) || std::string_view(#name) == "version"
#define MESSAGE_KIND(number, name, text_label, fields, text)                   \
    if (label == text_label)                                                   \
        return false fields;
#include "dynamo/message.def"
#undef HAS
    return false;
}

struct Linker {
    const Trace &trace;
    TraceLinks links;

    std::map<std::string, size_t> latest; // the last event on each host
    std::map<uint64_t, size_t> handlers;  // each node's most recent handler
    // Maps (node, timer ID) to the event that set the timer.
    std::map<std::pair<uint64_t, uint64_t>, size_t> timers;
    // Maps (node, the node's own operation number) to the client operation.
    std::map<std::pair<uint64_t, uint64_t>, uint64_t> numbered;
    std::map<std::pair<uint64_t, uint64_t>, std::vector<size_t>> received;

    std::string HostOf(const TraceEvent &event) const
    {
        if (event.kind == "violation")
            return "judge";
        if (IsClientEvent(event.kind))
            return event.client.value_or(-1) < 0
                       ? "test"
                       : Format("client{}", *event.client);
        return event.n ? NodeName(*event.n) : "network";
    }

    void Cause(EventLink &link, size_t index, size_t cause)
    {
        if (cause < index && !std::ranges::contains(link.causes, cause))
            link.causes.push_back(cause);
    }

    void Inherit(EventLink &link, size_t from)
    {
        if (from == kNoEvent)
            return;
        link.op = links.events[from].op;
        link.key = links.events[from].key;
    }

    // Links a send to a client operation. One handler may serve several
    // operations, so the link is based on the message's operation number. The
    // exception is a direct reply to the message being handled, which keeps the
    // handler's operation.
    void LinkSend(size_t index, const TraceEvent &event, EventLink &link)
    {
        bool is_response = false;

        if (event.key)
            link.key = event.key;
        links.messages[*event.m].send = index;
        if (!event.operation || *event.operation == 0)
            return;
        if (link.handler != kNoEvent) {
            const TraceEvent &cause = trace.events[link.handler];

            is_response = cause.kind == "recv" && cause.from == event.to &&
                          event.to != event.n;
            // In a lab's own protocol, a request may be relayed through several
            // nodes.
            if (const size_t received = links.events[link.handler].send;
                trace.run.HasOwnProtocol() && received != kNoEvent)
                is_response |=
                    trace.events[received].operation == event.operation;
        }
        if (is_response)
            return;
        // A reply may be sent long after the request arrived, from a handler
        // that belongs to a different operation.
        const bool is_reply =
            event.label && event.to && IsReplyLabel(*event.label);
        const auto known =
            numbered.find({is_reply ? *event.to : *event.n, *event.operation});
        if (known != numbered.end())
            link.op = known->second;
        else if (link.op && !is_reply)
            numbered[{*event.n, *event.operation}] = *link.op;
    }

    void LinkMessage(size_t index, const TraceEvent &event, EventLink &link)
    {
        MessageLink &message = links.messages[*event.m];

        if (event.kind == "copy") {
            const auto original = links.messages.find(*event.of);

            message.copy = index;
            if (original != links.messages.end())
                message.send = original->second.send;
        } else {
            message.end = index;
        }
        link.send = message.send;
        Inherit(link, message.send);
        if (message.send != kNoEvent)
            Cause(link, index, message.send);
        if (event.kind == "recv" && link.op && link.send != kNoEvent)
            received[{*link.op, *event.n}].push_back(index);
    }

    // Records the replica replies that the coordinator had received when it
    // replied to the client.
    void CollectReplies(const TraceEvent &event, const EventLink &link,
                        OperationLink &operation)
    {
        std::set<std::pair<uint64_t, std::string>> counted;
        // the label of the message that triggered the reply
        std::string decisive;

        if (link.handler != kNoEvent &&
            links.events[link.handler].send != kNoEvent)
            decisive = *trace.events[links.events[link.handler].send].label;
        for (const size_t index : received[{*event.op, *event.n}]) {
            const std::string &label =
                *trace.events[links.events[index].send].label;

            if ((label == decisive || *QuorumOf(label) != '\0') &&
                counted.insert({*trace.events[index].from, label}).second)
                operation.replies.push_back(index);
        }
    }

    void LinkOperation(size_t index, const TraceEvent &event, EventLink &link)
    {
        OperationLink &operation = links.operations[*event.op];
        const auto once = [&](size_t &member) {
            if (member == kNoEvent)
                member = index;
        };

        link.op = event.op;
        if (event.kind == "invoke") {
            once(operation.invoke);
            link.key = event.key;
        } else if (operation.invoke != kNoEvent) {
            link.key = trace.events[operation.invoke].key;
        }
        if (event.kind == "request") {
            once(operation.request);
            Cause(link, index, operation.invoke);
        } else if (event.kind == "reply") {
            if (operation.reply == kNoEvent)
                CollectReplies(event, link, operation);
            once(operation.reply);
        } else if (event.kind == "return") {
            once(operation.end);
            Cause(link, index, operation.reply);
        } else if (event.kind == "abandon") {
            once(operation.end);
        }
    }

    void LinkViolation(size_t index, const TraceEvent &event, EventLink &link)
    {
        links.violations.push_back(index);
        if (event.n && latest.contains(NodeName(*event.n)))
            Cause(link, index, latest[NodeName(*event.n)]);
        for (const uint64_t op : event.ops) {
            const auto found = links.operations.find(op);

            if (found == links.operations.end())
                continue;
            const OperationLink &operation = found->second;
            Cause(link, index,
                  operation.end != kNoEvent ? operation.end : operation.invoke);
        }
    }

    void LinkOne(size_t index)
    {
        const TraceEvent &event = trace.events[index];
        EventLink &link = links.events[index];

        link.host = HostOf(event);
        // Events on the network and judge pseudo-hosts are not ordered relative
        // to each other, and do not cause later events.
        if (link.host != "judge" && link.host != "network") {
            const auto last = latest.find(link.host);

            if (last != latest.end())
                Cause(link, index, last->second);
            latest[link.host] = index;
        }
        if (IsEffect(event.kind) && !BeginsHandler(event) && event.n &&
            handlers.contains(*event.n)) {
            link.handler = handlers[*event.n];
            Inherit(link, link.handler);
        }
        if (event.kind == "send") {
            LinkSend(index, event, link);
        } else if (event.kind == "recv" || event.kind == "lose" ||
                   event.kind == "copy") {
            LinkMessage(index, event, link);
        } else if (IsClientEvent(event.kind) || event.kind == "request" ||
                   event.kind == "reply") {
            LinkOperation(index, event, link);
        } else if (event.kind == "timer") {
            timers[{*event.n, *event.timer}] = index;
        } else if (event.kind == "fire") {
            const auto set = timers.find({*event.n, *event.timer});

            if (set != timers.end())
                Inherit(link, set->second);
        } else if (event.kind == "violation") {
            LinkViolation(index, event, link);
        } else if (event.kind == "crash") {
            handlers.erase(*event.n);
            numbered.erase(numbered.lower_bound({*event.n, 0}),
                           numbered.upper_bound({*event.n, UINT64_MAX}));
        }
        // The peers of a tested node are simulated, and run no handlers.
        if (BeginsHandler(event) &&
            (!trace.run.tested || event.n == trace.run.tested))
            handlers[*event.n] = index;
    }
};

} // namespace

bool BeginsHandler(const TraceEvent &event)
{
    return event.kind == "open" || event.kind == "recv" ||
           event.kind == "request" || event.kind == "fire" ||
           (event.kind == "note" && event.request);
}

bool IsRestart(const Trace &trace, size_t open)
{
    for (size_t i = 0; i < open; i++)
        if (trace.events[i].kind == "crash" &&
            trace.events[i].n == trace.events[open].n)
            return true;
    return false;
}

const char *QuorumOf(const std::string &label)
{
    if (label == "version" || label == "value" || label == "versions")
        return "R";
    return label == "stored" || label == "merged" || label == "hinted" ? "W"
                                                                       : "";
}

bool IsReplyLabel(const std::string &label)
{
    return label == "forwarded" || *QuorumOf(label) != '\0';
}

bool IsPut(const Trace &trace, const OperationLink &operation)
{
    return operation.invoke != kNoEvent &&
           trace.events[operation.invoke].action == "put";
}

const OperationLink *ContextSource(const Trace &trace, const TraceLinks &links,
                                   const OperationLink &put)
{
    const auto op = trace.events[put.invoke].context_of;
    const auto get = op ? links.operations.find(*op) : links.operations.end();

    return get == links.operations.end() || get->second.end == kNoEvent
               ? nullptr
               : &get->second;
}

std::string VersionOf(const TraceEvent &send)
{
    return send.version ? *send.version : HasVersion(*send.label) ? "0.0" : "";
}

std::string RequestLabelOf(const std::string &label)
{
    static const std::map<std::string, std::string> requests = {
        {"version", "version?"},   {"value", "read?"},  {"stored", "store"},
        {"versions", "versions?"}, {"merged", "merge"}, {"hinted", "hint"},
        {"forwarded", "forward"},  {"tree", "tree?"}};
    const auto found = requests.find(label);

    return found == requests.end() ? "" : found->second;
}

size_t FindEvent(const Trace &trace, uint64_t number)
{
    const auto found =
        std::ranges::find_if(trace.events, [&](const TraceEvent &event) {
            return event.number == number;
        });

    return found == trace.events.end()
               ? kNoEvent
               : static_cast<size_t>(found - trace.events.begin());
}

size_t DetectedAt(const Trace &trace, const TraceLinks &links)
{
    if (links.violations.empty())
        return kNoEvent;
    const auto at = trace.events[links.violations.front()].at;

    return at ? FindEvent(trace, *at) : kNoEvent;
}

TraceLinks LinkTrace(const Trace &trace)
{
    Linker linker = {trace, {}, {}, {}, {}, {}, {}};

    linker.links.events.resize(trace.events.size());
    for (size_t i = 0; i < trace.events.size(); i++)
        linker.LinkOne(i);
    return std::move(linker.links);
}

} // namespace judge
