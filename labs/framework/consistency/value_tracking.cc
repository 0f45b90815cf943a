#include "consistency/value_tracking.h"

#include "judge/support/format.h"
#include "judge/support/printable.h"
#include "trace/escapes.h"
#include "trace/event_text.h"
#include "trace/value_history.h"

#include <algorithm>

namespace judge
{
namespace
{

// Truncates a formatted set, which could otherwise fill several screens.
std::string Short(const std::string &holds)
{
    constexpr size_t kMaxLength = 240;

    return holds.size() <= kMaxLength ? holds
                                      : Utf8Prefix(holds, kMaxLength) + "...";
}

std::string HowValueWasLost(const TraceEvent &last)
{
    const std::string at = " at " + At(last.number);

    if (last.kind == "put")
        return "it overwrote that version with " + Short(*last.holds) + at;
    if (last.kind == "delete")
        return "it deleted the entry" + at;
    if (last.kind == "wipe")
        return "it lost its disk" + at;
    return "it crashed" + at + " without having synced the write";
}

// Returns whether `op` is a put that appears in the trace, and the store uses
// version sets.
bool IsPutOfVersionSet(const Trace &trace, const TraceLinks &links, uint64_t op)
{
    return trace.run.facts.protocol != PROTOCOL_REGISTER &&
           links.operations.contains(op) &&
           IsPut(trace, links.operations.at(op));
}

// Returns the index of the event with this number, or the length of the trace
// if there is no such event.
size_t IndexOrEnd(const Trace &trace, uint64_t number)
{
    return std::min(FindEvent(trace, number), trace.events.size());
}

// Returns the version set, if any, that the node held at the time that it
// acknowledged the put `op`.
std::optional<std::string> SetAtReply(const Trace &trace,
                                      const TraceLinks &links, uint64_t op)
{
    const OperationLink &put = links.operations.at(op);
    KeyReplicas replicas(trace, links, *trace.events[put.invoke].key);

    if (put.reply == kNoEvent)
        return std::nullopt;
    for (size_t i = 0; i <= put.reply; i++)
        replicas.Apply(i);
    const auto &entries = replicas.ByNode().at(*trace.events[put.reply].n);

    return entries.empty() ? std::nullopt
                           : trace.events[entries.begin()->second].holds;
}

bool HasValueOf(const TracedSet &set, const TraceEvent &put)
{
    return std::ranges::any_of(set.versions, [&](const TracedVersion &version) {
        return ValueId(version.value) == ValueId(put.value.value_or(""));
    });
}

} // namespace

std::string ExplainMissingValue(const Trace &trace, uint64_t op, uint64_t until)
{
    const TraceLinks links = LinkTrace(trace);

    if (!IsPutOfVersionSet(trace, links, op))
        return "";
    const ValueHistory history(trace, links, op, IndexOrEnd(trace, until));
    const auto quoted = [](const std::string &value) {
        return Quoted(Unescaped(value));
    };

    if (!history.IsKnown())
        return "";
    if (const auto &drop = history.superseded; history.is_version_reused)
        return NodeName(*trace.events[drop->event].n) + " created " +
               drop->version + " at " + At(trace.events[drop->event].number) +
               ", but an earlier set already covered that version";
    if (const auto &drop = history.superseded)
        return NodeName(*trace.events[drop->event].n) + " superseded " +
               quoted(drop->value) + ", held as " + drop->version + ", with " +
               Short(SetOfEvent(trace.events[drop->event])->text) + " at " +
               At(trace.events[drop->event].number);
    const std::string value = quoted(history.put.value.value_or(""));

    if (!history.holders.empty()) {
        std::vector<std::string> names;

        for (const uint64_t node : history.holders)
            names.push_back(NodeName(node));
        return Format("At {} {} held {} or a descendant", At(until),
                      Listed(names), value);
    }
    if (!history.drops.empty()) {
        const ValueDrop &drop = history.drops.back();
        const TraceEvent &last = trace.events[drop.event];

        return Format("{} was the last node to hold {}, as {}, until {}",
                      NodeName(*last.n), quoted(drop.value), drop.version,
                      HowValueWasLost(last));
    }
    const auto kept = SetAtReply(trace, links, op);

    return !kept ? ""
                 : Format("No node ever stored {}: when {} acknowledged the "
                          "put, its store held {}",
                          value, NodeName(*history.put.n), Short(*kept));
}

std::string ExplainObsoleteValue(const Trace &trace, uint64_t op,
                                 uint64_t other, uint64_t until)
{
    const TraceLinks links = LinkTrace(trace);
    bool any_set_stored = false;

    if (!IsPutOfVersionSet(trace, links, op) ||
        !IsPutOfVersionSet(trace, links, other))
        return "";
    const TraceEvent &first = trace.events[links.operations.at(op).invoke],
                     &second = trace.events[links.operations.at(other).invoke];
    KeyReplicas replicas(trace, links, *first.key);

    for (size_t i = 0, end = IndexOrEnd(trace, until); i < end; i++) {
        const TraceEvent &event = trace.events[i];

        if (!replicas.Apply(i) || event.kind != "put")
            continue;
        const auto set = SetOfEvent(event);

        if (!set)
            return "";
        any_set_stored = true;
        if (HasValueOf(*set, first) && HasValueOf(*set, second))
            return Format(
                "{} was the first node to hold both values, {}, at {}",
                NodeName(*event.n), Short(set->text), At(event.number));
    }
    return any_set_stored
               ? "No node had stored both values; they were first combined "
                 "when the get's coordinator merged the replies"
               : "";
}

std::string DescribeHolders(const std::string &trace, const Finding &finding)
{
    if (finding.missing)
        return ExplainMissingValue(ReadTrace(trace),
                                   static_cast<uint64_t>(*finding.missing),
                                   *finding.at);
    if (finding.kept)
        return ExplainObsoleteValue(
            ReadTrace(trace), static_cast<uint64_t>(finding.kept->first),
            static_cast<uint64_t>(finding.kept->second), *finding.at);
    return "";
}

} // namespace judge
