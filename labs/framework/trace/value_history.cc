#include "trace/value_history.h"

#include "trace/escapes.h"
#include "trace/event_text.h"
#include "trace/replica_replies.h"

#include <algorithm>

namespace judge
{

ValueHistory::ValueHistory(const Trace &trace, const TraceLinks &links,
                           uint64_t op, size_t until)
    : put(trace.events[links.operations.at(op).invoke]), end(until),
      trace_(trace), links_(links),
      is_register_(trace.run.facts.protocol == PROTOCOL_REGISTER)
{
    // A longer key is truncated when it appears in the store key of a hint, and
    // could then be confused with a different key.
    constexpr size_t kMaxKeyBytes = 55;
    KeyReplicas replicas(trace, links, *put.key);

    if (is_register_)
        FindRegisterVersions();
    else
        FindSuccessors();
    is_known_ &= Unescaped(*put.key).size() <= kMaxKeyBytes;
    for (size_t i = 0; i < end; i++) {
        const TraceEvent &event = trace.events[i];
        const auto before = replicas.Apply(i);

        if ((event.kind == "put" && before) ||
            (event.kind == "send" && event.key == put.key &&
             OtherField(event, "versions")))
            ObserveSet(i);
        if (before)
            ObserveChange(i, *before, replicas.ByNode().at(*event.n));
    }
}

void ValueHistory::FindSuccessors()
{
    std::set<std::string> others;

    for (const auto &[op, it] : links_.operations) {
        if (!IsPut(trace_, it) || it.invoke >= end ||
            trace_.events[it.invoke].key != put.key)
            continue;
        const TraceEvent &invoke = trace_.events[it.invoke];
        const std::string id = ValueId(invoke.value.value_or(""));
        const OperationLink *get = ContextSource(trace_, links_, it);

        if (op == put.op || (get != nullptr && IsIn(trace_.events[get->end])))
            is_known_ &= lineage_.insert(id).second;
        else
            others.insert(id);
    }
    for (const std::string &id : lineage_)
        is_known_ &= !others.contains(id);
}

void ValueHistory::FindRegisterVersions()
{
    for (size_t i = 0; i < end; i++) {
        const TraceEvent &send = trace_.events[i];

        if (send.label != "store" || send.key != put.key ||
            !ParsedVersion(send))
            continue;
        register_values_.emplace(*ParsedVersion(send), send.value.value_or(""));
        if (!version_ && links_.events[i].op == put.op &&
            send.value.value_or("") == put.value)
            version_ = ParsedVersion(send);
    }
    is_known_ = version_.has_value();
    for (const auto &[version, value] : register_values_)
        if (is_known_ && version >= *version_)
            lineage_.insert(ValueId(value));
}

std::optional<std::vector<TracedVersion>>
ValueHistory::CopiesIn(const TraceEvent &event) const
{
    std::vector<TracedVersion> all, copies;

    if (event.kind == "reply" || event.kind == "return") {
        for (const std::string &value : event.values)
            all.push_back({"", value, {}});
    } else if (is_register_) {
        const auto version = event.kind == "put"
                                 ? RecordVersion(trace_.run, *event.value)
                                 : ParsedVersion(event);

        if (!version || !version_)
            return std::nullopt;
        const auto value = register_values_.find(*version);
        if (*version >= *version_ && value == register_values_.end())
            return std::nullopt;
        if (*version >= *version_)
            copies.push_back({"", value->second, {}});
    } else if (const auto set = SetOfEvent(event)) {
        all = set->versions;
    } else {
        return std::nullopt;
    }
    for (const TracedVersion &version : all)
        if (lineage_.contains(ValueId(version.value)))
            copies.push_back(version);
    return copies;
}

void ValueHistory::ObserveSet(size_t index)
{
    const TraceEvent &event = trace_.events[index];
    const auto set = SetOfEvent(event);

    if (is_register_ || superseded)
        return;
    if (!set) {
        may_have_hidden_origin = true;
        return;
    }
    if (IsMissingFrom(event))
        for (const auto &[id, version] : versions_)
            if (lineage_.contains(id) && set->Covers(version))
                superseded = ValueDrop{index, version.value, version.text};
    // The only new value that a set may contain is that of the put being
    // coordinated. Any other new value must come from a write that is missing
    // from the trace because the node was killed.
    const auto op = links_.events[index].op;
    const size_t invoke = op ? links_.operations.at(*op).invoke : kNoEvent;
    const auto own =
        invoke == kNoEvent ? std::nullopt : trace_.events[invoke].value;

    for (const TracedVersion &version : set->versions) {
        const std::string id = ValueId(version.value);
        const auto covers = [&](const auto &earlier) {
            return earlier.second.Covers(version);
        };

        if (!versions_.emplace(id, version).second)
            continue;
        if (!superseded && lineage_.contains(id) &&
            std::ranges::any_of(sets_, covers)) {
            superseded = ValueDrop{index, version.value, version.text};
            is_version_reused = true;
        }
        may_have_hidden_origin |= superseded && (!own || id != ValueId(*own));
    }
    sets_.emplace(set->text, *set);
}

void ValueHistory::ObserveChange(size_t index,
                                 const KeyReplicas::Entries &before,
                                 const KeyReplicas::Entries &after)
{
    const TraceEvent &event = trace_.events[index];

    is_known_ &= event.kind != "put" || CopiesIn(event).has_value();
    holders.erase(*event.n);
    for (const auto &[store_key, write] : after)
        if (IsIn(trace_.events[write])) {
            holders.insert(*event.n);
            first_stored_.emplace(*event.n, index);
        }
    for (const auto &[store_key, write] : before) {
        const auto copies = CopiesIn(trace_.events[write]);
        const auto kept = after.find(store_key);

        if (copies && !copies->empty() &&
            (kept == after.end() || !IsIn(trace_.events[kept->second])))
            drops.push_back({index, copies->back().value, copies->back().text,
                             StoreKeyOf(trace_, links_, write).owner,
                             holders.empty()});
    }
}

bool ValueHistory::IsIn(const TraceEvent &event) const
{
    const auto copies = CopiesIn(event);

    return copies && !copies->empty();
}

bool ValueHistory::IsMissingFrom(const TraceEvent &event) const
{
    const auto copies = CopiesIn(event);

    return copies && copies->empty();
}

bool ValueHistory::WasStoredBy(uint64_t node, size_t index) const
{
    const auto first = first_stored_.find(node);

    return first != first_stored_.end() && first->second < index;
}

TracedClock ValueHistory::ClockOf(const std::string &value) const
{
    const auto found = versions_.find(ValueId(value));

    return found == versions_.end() ? TracedClock{} : found->second.clock;
}

} // namespace judge
