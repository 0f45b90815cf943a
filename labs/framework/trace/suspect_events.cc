#include "trace/suspect_events.h"

#include <algorithm>

namespace judge
{
namespace
{

bool EndsWith(const std::string &text, const std::string &end)
{
    return text.size() >= end.size() &&
           text.compare(text.size() - end.size(), end.size(), end) == 0;
}

// Returns whether `store_key` belongs to the key of one of `ops`, or true if
// `ops` is empty. Only the suffix is compared, because a program may add any
// prefix to the keys that it stores.
bool IsStoreKeyOf(const Trace &trace, const TraceLinks &links,
                  const std::set<uint64_t> &ops, const std::string &store_key)
{
    for (const uint64_t op : ops) {
        const auto found = links.operations.find(op);

        if (found != links.operations.end() &&
            found->second.invoke != kNoEvent &&
            EndsWith(store_key, *trace.events[found->second.invoke].key))
            return true;
    }
    return ops.empty();
}

std::set<size_t> FindDropped(const Trace &trace, const TraceLinks &links,
                             const std::set<uint64_t> &ops)
{
    std::map<std::pair<uint64_t, std::string>, size_t> last;
    std::set<size_t> dropped;

    for (size_t i = 0; i < trace.events.size(); i++) {
        const TraceEvent &event = trace.events[i];

        if (event.kind == "delete" &&
            IsStoreKeyOf(trace, links, ops, *event.key))
            last[{*event.n, *event.key}] = i;
    }
    for (const auto &[store_key, index] : last)
        dropped.insert(index);
    return dropped;
}

// Finds stale replies that may have been counted towards `op` because its
// coordinator reused the operation number of an earlier request.
void FindMistaken(const Trace &trace, const TraceLinks &links, uint64_t op,
                  std::map<size_t, std::string> *mistaken)
{
    const auto found = links.operations.find(op);
    std::set<uint64_t> numbers;

    if (found == links.operations.end() || found->second.invoke == kNoEvent)
        return;
    const TraceEvent &invoke = trace.events[found->second.invoke];
    for (size_t i = found->second.invoke;
         i < std::min(found->second.reply, trace.events.size()); i++) {
        const TraceEvent &event = trace.events[i];
        const EventLink &link = links.events[i];

        if (event.n != invoke.n)
            continue;
        if (event.kind == "send" && link.op == op && event.operation &&
            event.key && !IsReplyLabel(*event.label))
            numbers.insert(*event.operation);
        if (event.kind != "recv" || link.send == kNoEvent || link.op == op)
            continue;
        const TraceEvent &reply_message = trace.events[link.send];
        if (IsReplyLabel(*reply_message.label) && reply_message.operation &&
            reply_message.key == invoke.key &&
            numbers.count(*reply_message.operation) > 0)
            mistaken->emplace(i, ", a reply to " +
                                     (link.op
                                          ? "op " + std::to_string(*link.op)
                                          : std::string("an earlier request")) +
                                     "; op " + std::to_string(op) +
                                     " uses the same number, " +
                                     std::to_string(*reply_message.operation));
    }
}

} // namespace

SuspectEvents FindSuspectEvents(const Trace &trace, const TraceLinks &links,
                                const std::set<uint64_t> &ops)
{
    SuspectEvents suspects = {FindDropped(trace, links, ops), {}};

    for (const uint64_t op : ops)
        FindMistaken(trace, links, op, &suspects.mistaken);
    return suspects;
}

} // namespace judge
