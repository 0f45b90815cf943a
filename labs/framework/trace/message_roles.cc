#include "trace/message_roles.h"

#include "base/background_operation.h"
#include "dynamo/timers.h"
#include "trace/event_text.h"
#include "trace/faulty_event.h"

#include <set>
#include <tuple>
#include <utility>

namespace judge
{
namespace
{

class RoleLinker
{
  public:
    RoleLinker(const Trace &trace, TraceLinks *links)
        : trace_(trace), links_(*links)
    {
    }

    void Link(size_t index)
    {
        const TraceEvent &event = trace_.events[index];

        if (event.kind == "crash")
            last_crash_[*event.n] = index;
        else if (event.kind == "send" && IsReplyLabel(*event.label))
            LinkReply(index);
        else if (event.kind == "send")
            LinkRequest(index);
        else if (links_.events[index].send != kNoEvent)
            LinkDelivery(index);
    }

  private:
    // The sender, recipient, operation number, key and label of a request.
    using RequestId = std::tuple<uint64_t, uint64_t, std::optional<uint64_t>,
                                 std::optional<std::string>, std::string>;

    MessageRelation RelationTo(size_t earlier, MessageRelation::Kind kind) const
    {
        return {kind, trace_.events[earlier].number};
    }

    bool IsScripted(const TraceEvent &send) const
    {
        return trace_.run.tested && send.n != trace_.run.tested;
    }

    bool SenderCrashedSince(size_t send)
    {
        return last_crash_[*trace_.events[send].n] > send;
    }

    // Background tasks set the highest bit of their operation numbers. A task
    // starts with its timer, and continues in the handlers of its messages.
    std::string TaskOf(const TraceEvent &send, size_t handler) const
    {
        if (!send.key || !(send.operation.value_or(0) & BACKGROUND_OPERATION) ||
            handler == kNoEvent)
            return "";
        const int64_t timer = trace_.events[handler].timer_kind.value_or(0);
        const size_t cause = links_.events[handler].send;

        if (timer == TIMER_HANDOFF || timer == TIMER_SYNC ||
            timer == TIMER_MOVE)
            return TimerName(timer);
        if (cause == kNoEvent)
            return "";
        const std::string &label = *trace_.events[cause].label;
        if (label == "tree?" || label == "tree" || label == "sync")
            return TimerName(TIMER_SYNC);
        return links_.events[cause].task;
    }

    void LinkRequest(size_t index)
    {
        const TraceEvent &send = trace_.events[index];
        EventLink &link = links_.events[index];
        const auto [latest, is_new] = requests_.try_emplace(
            {*send.n, *send.to, send.operation, send.key, *send.label}, index);
        const size_t previous = std::exchange(latest->second, index);
        const TraceEvent &earlier = trace_.events[previous];
        const bool is_retry =
            link.handler != kNoEvent &&
            trace_.events[link.handler].timer_kind == TIMER_PENDING_RETRY;

        link.task = TaskOf(send, link.handler);
        // Probes, gossip and tree comparisons are the same in every round.
        if (is_new || (!send.key && !is_retry))
            return;
        const bool is_identical =
            std::tie(send.version, send.value, send.others) ==
            std::tie(earlier.version, earlier.value, earlier.others);

        if (IsScripted(send)) {
            link.is_replayed = is_identical && !IsQueryLabel(*send.label);
            if (link.is_replayed)
                link.relation =
                    RelationTo(previous, MessageRelation::kDuplicateRequest);
        } else if (send.operation && SenderCrashedSince(previous) &&
                   (!is_identical || link.task.empty())) {
            link.relation =
                RelationTo(previous, MessageRelation::kReusedNumber);
            link.relation.spans_crash = true;
        } else if (is_identical) {
            link.relation = {MessageRelation::kRetransmission};
        }
    }

    // Returns the request that a reply answers. Its operation number is the
    // last resort, because a faulty node may have reused the number.
    size_t RequestOf(size_t index) const
    {
        const TraceEvent &reply = trace_.events[index];
        const std::string label = RequestLabelOf(*reply.label);
        const size_t handler = links_.events[index].handler;
        const size_t cause =
            handler == kNoEvent ? kNoEvent : links_.events[handler].send;

        if (reply.of && links_.messages.contains(*reply.of))
            return links_.messages.at(*reply.of).send;
        if (cause != kNoEvent && trace_.events[cause].label == label)
            return cause;
        const auto found = requests_.find(
            {*reply.to, *reply.n, reply.operation, reply.key, label});
        return found == requests_.end() ? kNoEvent : found->second;
    }

    void LinkReply(size_t index)
    {
        EventLink &link = links_.events[index];

        link.request = RequestOf(index);
        if (link.request == kNoEvent)
            return;
        link.task = links_.events[link.request].task;
        if (!IsScripted(trace_.events[index]))
            return;
        link.is_replayed = !answered_.insert(link.request).second;
        if (link.is_replayed)
            link.relation =
                RelationTo(link.request, MessageRelation::kDuplicateReply);
        else if (trace_.events[index].of)
            link.relation = RelationTo(link.request, MessageRelation::kReply);
    }

    void LinkDelivery(size_t index)
    {
        const TraceEvent &event = trace_.events[index];
        EventLink &link = links_.events[index];
        const EventLink &send = links_.events[link.send];

        link.task = send.task;
        link.relation =
            links_.messages.at(*event.m).copy != kNoEvent
                ? MessageRelation{MessageRelation::kNetworkDuplicate}
                : send.relation;
        if (send.request == kNoEvent || !SenderCrashedSince(send.request))
            return;
        if (link.relation.kind == MessageRelation::kNone)
            link.relation = RelationTo(send.request, MessageRelation::kReply);
        link.relation.spans_crash = true;
    }

    const Trace &trace_;
    TraceLinks &links_;
    std::map<uint64_t, size_t> last_crash_; // by node
    std::map<RequestId, size_t> requests_;  // the latest send of each
    std::set<size_t> answered_; // the requests that the test has replied to
};

} // namespace

TraceLinks LinkTraceWithRoles(const Trace &trace)
{
    TraceLinks links = LinkTrace(trace);
    RoleLinker linker(trace, &links);

    for (size_t i = 0; i < trace.events.size(); i++)
        linker.Link(i);
    // Timer and startup handlers have no key that their writes could inherit,
    // so derive the key from the store key.
    for (size_t i = 0; i < trace.events.size(); i++)
        if (const std::string &kind = trace.events[i].kind;
            (kind == "put" || kind == "delete") && !links.events[i].key)
            links.events[i].key = StoreKeyOf(trace, links, i).client_key;
    return links;
}

} // namespace judge
