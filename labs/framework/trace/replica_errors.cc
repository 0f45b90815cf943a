#include "trace/replica_errors.h"

#include "judge/support/format.h"
#include "trace/escapes.h"
#include "trace/event_text.h"
#include "trace/format.h"
#include "trace/replica_replies.h"

#include <algorithm>
#include <cstdlib>

namespace judge
{
namespace
{

// Returns whether the membership changed before `end`. From then on, a node may
// have a good reason to delete a key or a hint.
bool MembershipChanged(const Trace &trace, size_t end)
{
    for (size_t i = 0; i < end; i++)
        if (const TraceEvent &event = trace.events[i];
            event.kind == "note" && event.text->starts_with(kAdminCommand))
            return true;
    return false;
}

bool HasEventOn(const Trace &trace, uint64_t node, const char *kind, size_t end)
{
    for (size_t i = 0; i < end; i++)
        if (trace.events[i].kind == kind && trace.events[i].n == node)
            return true;
    return false;
}

bool HappensWhileStarting(const Trace &trace, const TraceLinks &links,
                          size_t effect)
{
    const size_t handler = links.events[effect].handler;

    return handler != kNoEvent && trace.events[handler].kind == "open";
}

// Returns whether a message that may have carried the value arrived before
// `end`, at the node `to` or from the node `from`, whichever is set.
bool MayHaveArrived(const Trace &trace, const TraceLinks &links,
                    const ValueHistory &value, std::optional<uint64_t> from,
                    std::optional<uint64_t> to, size_t end)
{
    for (size_t i = 0; i < end; i++) {
        const TraceEvent &recv = trace.events[i];

        if (recv.kind != "recv" || links.events[i].send == kNoEvent ||
            recv.from == recv.n || (recv.from != from && recv.n != to))
            continue;
        const TraceEvent &message = trace.events[links.events[i].send];

        if (message.key == value.put.key && !value.IsMissingFrom(message) &&
            (message.version || OtherField(message, "versions")))
            return true;
    }
    return false;
}

// Returns whether a register's record ends with the value of `message`, as far
// as the trace shows them.
bool RecordHasValue(const TraceEvent &write, const TraceEvent &message)
{
    const std::string record = Unescaped(*write.value),
                      value = Unescaped(message.value.value_or(""));
    const auto size = [](const std::string &bytes) {
        return bytes.size() <= kTracedBytes
                   ? bytes.size()
                   : std::strtoull(bytes.c_str() + bytes.rfind('(') + 1,
                                   nullptr, 10);
    };
    const size_t shown = kTracedBytes - kRecordVersionBytes;

    return size(record) == kRecordVersionBytes + size(value) &&
           record.substr(kRecordVersionBytes, shown) == value.substr(0, shown);
}

std::string DropReason(const ValueDrop &drop)
{
    const std::string value = "\"" + drop.value + "\"";

    if (drop.owner && !drop.is_last_copy)
        return Format("this drops {} before {} has stored it", value,
                      NodeName(*drop.owner));
    return "this drops " + ((drop.is_last_copy ? "the last copy of " : "") +
                            value + ", which no client had replaced");
}

// Returns whether the removal of a copy is an error in itself. No set may have
// superseded the value yet.
bool IsUnjustified(const Trace &trace, const TraceLinks &links,
                   const ValueHistory &value, const ValueDrop &drop)
{
    const TraceEvent &event = trace.events[drop.event];

    if (drop.owner && value.WasStoredBy(*drop.owner, drop.event))
        return false;
    if (event.kind == "put")
        return !value.may_have_hidden_origin || !SetOfEvent(event) ||
               !SetOfEvent(event)->seen;
    if (event.kind != "delete" || MembershipChanged(trace, drop.event))
        return false;
    return HappensWhileStarting(trace, links, drop.event) ||
           (drop.is_last_copy &&
            !MayHaveArrived(trace, links, value, event.n, {}, drop.event));
}

// Returns whether a correct coordinator could have created a version that
// supersedes the value, given the context of the put `operation`.
bool FollowsFromContext(const Trace &trace, const TraceLinks &links,
                        const ValueHistory &value,
                        const OperationLink &operation)
{
    const TraceEvent &event = trace.events[value.superseded->event];
    const OperationLink *get = ContextSource(trace, links, operation);
    TracedClock context;

    // Traces omit a get's context, which may have covered more than it
    // returned.
    if (get != nullptr && get->reply != kNoEvent) {
        const TraceEvent &reply = trace.events[get->reply];

        if (value.WasStoredBy(*reply.n, get->reply) ||
            MayHaveArrived(trace, links, value, {}, reply.n, get->reply))
            return true;
        for (const std::string &read : reply.values)
            for (const auto &[actor, counter] : value.ClockOf(read))
                context[actor] = std::max(context[actor], counter);
    }
    if (SetOfEvent(event)->seen)
        return false;
    // A plain vector clock also covers the coordinator's earlier versions,
    // which is a limitation of the protocol.
    context[std::to_string(*event.n)] = UINT64_MAX;
    return ClockIncludes(context, value.ClockOf(value.superseded->value));
}

// Blames the first set that supersedes the value, unless its node had already
// lost data.
std::optional<WrongStep> SupersedingStep(const Trace &trace,
                                         const TraceLinks &links,
                                         const ValueHistory &value)
{
    const size_t index = value.superseded->event;
    const uint64_t node = *trace.events[index].n;
    const auto op = links.events[index].op;

    if (const auto deletion = DeletionWhileStarting(trace, links, index))
        return deletion;
    for (const ValueDrop &drop : value.drops)
        if (drop.event < index && trace.events[drop.event].n == node &&
            IsUnjustified(trace, links, value, drop))
            return WrongStep{drop.event, DropReason(drop)};
    // Only lab 4's nodes can recover from the loss of a disk.
    if (value.may_have_hidden_origin ||
        (trace.run.facts.protocol != PROTOCOL_DYNAMO &&
         HasEventOn(trace, node, "wipe", index)))
        return std::nullopt;
    // A plain clock may repeat an earlier one once it has been truncated.
    if (value.is_version_reused)
        return SetOfEvent(trace.events[index])->seen
                   ? std::optional(WrongStep{index, "this dot was used before"})
                   : std::nullopt;
    const size_t handler = links.events[index].handler;
    const size_t message =
        handler == kNoEvent ? kNoEvent : links.events[handler].send;
    const bool is_merge =
        message != kNoEvent && SetOfEvent(trace.events[message]);

    if (is_merge)
        return WrongStep{index, DropReason(*value.superseded)};
    if (!op || !IsPut(trace, links.operations.at(*op)) ||
        FollowsFromContext(trace, links, value, links.operations.at(*op)))
        return std::nullopt;
    return WrongStep{index, "this supersedes \"" + value.superseded->value +
                                "\", which the client had not read"};
}

} // namespace

std::optional<WrongStep> UnjustifiedDrop(const Trace &trace,
                                         const TraceLinks &links,
                                         const ValueHistory &value)
{
    if (value.superseded)
        return SupersedingStep(trace, links, value);
    std::optional<WrongStep> latest;

    for (const ValueDrop &drop : value.drops) {
        const uint64_t deprived =
            drop.owner.value_or(*trace.events[drop.event].n);

        if (!value.holders.contains(deprived) &&
            IsUnjustified(trace, links, value, drop))
            latest = WrongStep{drop.event, DropReason(drop), !latest};
    }
    return latest;
}

std::optional<WrongStep> FalseAcknowledgement(const Trace &trace,
                                              const TraceLinks &links,
                                              const ValueHistory &value)
{
    const size_t end = value.superseded ? value.superseded->event : value.end;

    // If no node seems to store the value, the layout may just be unfamiliar.
    if (value.holders.empty() && value.drops.empty())
        return std::nullopt;
    for (size_t i = 0; i < end; i++) {
        const TraceEvent &ack = trace.events[i];
        const size_t handler = links.events[i].handler;

        if (ack.kind != "send" || *QuorumOf(*ack.label) != 'W' ||
            ack.key != value.put.key || handler == kNoEvent ||
            links.events[handler].send == kNoEvent)
            continue;
        const TraceEvent &request = trace.events[links.events[handler].send];
        // A real node may be killed before it has traced a write.
        const bool is_complete =
            trace.run.world != "real" || !HasEventOn(trace, *ack.n, "crash", i);

        if (request.n == ack.to && request.operation == ack.operation &&
            request.label == RequestLabelOf(*ack.label) &&
            value.IsIn(request) && !value.WasStoredBy(*ack.n, i) && is_complete)
            return WrongStep{
                i,
                "it had not stored the value when it sent the acknowledgement"};
    }
    return std::nullopt;
}

std::optional<WrongStep>
DeletionWhileStarting(const Trace &trace, const TraceLinks &links, size_t later)
{
    const uint64_t node = *trace.events[later].n;
    const auto key = links.events[later].key;
    std::optional<WrongStep> deletion;

    if (!key || MembershipChanged(trace, later))
        return std::nullopt;
    KeyReplicas replicas(trace, links, *key);
    for (size_t i = 0; i < later; i++) {
        const TraceEvent &event = trace.events[i];
        const auto before = replicas.Apply(i);

        if (!before || event.n != node ||
            !HappensWhileStarting(trace, links, i))
            continue;
        if (event.kind == "put") { // the data has only been moved
            deletion.reset();
            continue;
        }
        const TraceEvent &write = trace.events[before->at(*event.key)];

        if (write.holds || RecordVersion(trace.run, *write.value))
            deletion = {i, "a node must keep its data when it restarts"};
    }
    return deletion;
}

std::optional<WrongStep> AlteredRecord(const Trace &trace,
                                       const TraceLinks &links, size_t send)
{
    const TraceEvent &message = trace.events[send];

    for (size_t i = 0; message.version && i < send; i++) {
        const TraceEvent &write = trace.events[i];
        const size_t handler = links.events[i].handler;

        if (write.kind != "put" || handler == kNoEvent ||
            links.events[handler].send == kNoEvent)
            continue;
        const TraceEvent &request = trace.events[links.events[handler].send];

        if (request.label == "store" && request.key == message.key &&
            request.version == message.version &&
            RecordVersion(trace.run, *write.value) == ParsedVersion(request) &&
            RecordHasValue(write, message) && !RecordHasValue(write, request))
            return WrongStep{i, "it stores a different value than it received"};
    }
    return std::nullopt;
}

} // namespace judge
