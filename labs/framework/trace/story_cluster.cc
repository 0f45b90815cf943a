// story_cluster.cc: selects the events of a cluster's story, and groups them
// into steps.
#include "judge/support/format.h"
#include "trace/event_text.h"
#include "trace/faulty_event.h"
#include "trace/story_phrases.h"
#include "trace/story_steps.h"

#include <algorithm>

namespace judge
{
namespace
{

// The events of one step.
struct EventGroup {
    enum Kind { kOperation, kChange, kFault, kNetwork, kHandler, kReport } kind;
    std::optional<uint64_t> op;
    std::vector<size_t> events;
};

class ClusterNarrator
{
  public:
    explicit ClusterNarrator(const StoryScope &scope)
        : scope_(scope), events_(scope.trace.events), links_(scope.links),
          faults_(RelevantFaults(scope))
    {
        FindOperations();
        for (size_t i = 0; i < scope.end; i++)
            if (events_[i].kind == "recv" && scope.MessageOf(i) != nullptr &&
                scope.Follows(i))
                deliveries_.emplace(MessageId(i), i);
        for (size_t i = 0; i < scope.end; i++)
            Select(i);
    }

    std::vector<StoryStep> Steps() const
    {
        std::vector<StoryStep> steps;
        std::map<uint64_t, size_t> first_steps; // by operation

        for (const EventGroup &group : groups_)
            if (group.kind == EventGroup::kFault) {
                steps.push_back(FaultStep(scope_, group.events));
            } else if (group.kind == EventGroup::kNetwork) {
                steps.push_back(NetworkFaultStep(scope_, group.events[0]));
            } else if (group.kind == EventGroup::kHandler) {
                AddHandlerStep(group.events[0], &steps);
            } else if (group.kind == EventGroup::kReport) {
                steps.push_back(ReportStep(scope_, group.events));
            } else if (group.kind == EventGroup::kChange) {
                steps.push_back(ChangeStep(scope_, group.events));
            } else {
                size_t &first = first_steps[*group.op];

                steps.push_back(
                    OperationStep(scope_, *group.op, group.events, first));
                first = first == 0 ? steps.size() : first;
            }
        // If the last operation that the violation mentions is still pending,
        // it is probably stuck.
        if (!scope_.ops.empty() && !scope_.violation.symptom &&
            links_.operations.at(*scope_.ops.rbegin()).end > scope_.end &&
            (scope_.detected == kNoEvent || scope_.shows_timers))
            steps.push_back(UnfinishedStep(*scope_.ops.rbegin()));
        return steps;
    }

  private:
    // The handler for a client request is merged into the step that sent the
    // request.
    void AddHandlerStep(size_t handler, std::vector<StoryStep> *steps) const
    {
        const std::vector<size_t> invoke = {
            TriggerOf(scope_.trace, links_, handler)};

        if (events_[handler].kind == "request" && !steps->empty() &&
            steps->back().events == invoke)
            AddEffects(scope_, handler, "the node", &steps->back());
        else
            steps->push_back(HandlerStep(scope_, handler));
    }

    // Selects the puts to the story's keys, and the gets that changed a
    // replica. If the violation mentions a get, this also selects concurrent
    // gets with the same coordinator. If it mentions no operation or event,
    // this selects the last get.
    void FindOperations()
    {
        std::optional<uint64_t> last_get;

        for (const auto &[op, it] : links_.operations) {
            if (it.invoke > scope_.end || !scope_.Follows(it.invoke))
                continue;
            if (IsPut(scope_.trace, it))
                ops_.insert(op);
            else if (scope_.ops.empty() && scope_.detected == kNoEvent)
                last_get = op;
            for (const uint64_t named : scope_.ops)
                if (const OperationLink &other = links_.operations.at(named);
                    !IsPut(scope_.trace, other) && it.invoke < other.end &&
                    other.invoke < it.end &&
                    events_[it.invoke].n == events_[other.invoke].n)
                    ops_.insert(op);
        }
        if (last_get)
            ops_.insert(*last_get);
        for (size_t i = 0; i < scope_.end; i++)
            if (events_[i].kind == "put" || scope_.handlers.contains(i))
                if (const auto op = OperationOf(i); op && scope_.Follows(i))
                    ops_.insert(*op);
    }

    // A background task can inherit the operation that started its timer, but
    // is not part of that operation.
    std::optional<uint64_t> OperationOf(size_t index) const
    {
        const EventLink &link = links_.events[index];

        if (!link.op || !link.task.empty() || events_[index].kind == "delete" ||
            (link.handler != kNoEvent &&
             !links_.events[link.handler].task.empty()))
            return std::nullopt;
        const size_t invoke = links_.operations.at(*link.op).invoke;
        if (invoke > index || scope_.KeyOf(invoke) != scope_.KeyOf(index))
            return std::nullopt;
        return link.op;
    }

    // Returns an ID that a message shares with its retransmissions.
    std::string MessageId(size_t index) const
    {
        const TraceEvent &send = events_[index].kind == "send"
                                     ? events_[index]
                                     : *scope_.MessageOf(index);
        const auto op = OperationOf(index);

        return NodeName(*send.n) + NodeName(*send.to) + *send.label +
               (op ? std::to_string(*op) : "") + ValuesPhrase(scope_, send);
    }

    void Select(size_t index)
    {
        const TraceEvent &event = events_[index];

        if (event.kind == "wipe" || event.lost.value_or(0) > 0)
            stores_.erase(*event.n);
        const bool is_change =
            (event.kind == "put" || event.kind == "delete") &&
            RecordWrite(event);

        if (scope_.handlers.contains(index) ||
            (event.kind == "note" && event.request))
            groups_.push_back({EventGroup::kHandler, {}, {index}});
        else if (scope_.network_faults.contains(index))
            groups_.push_back({EventGroup::kNetwork, {}, {index}});
        else if (faults_.contains(index))
            Append(EventGroup::kFault, index);
        else if (scope_.handlers.contains(links_.events[index].handler))
            return;
        else if (ReportedIn(event))
            Append(EventGroup::kReport, index);
        else if (scope_.Follows(index))
            SelectKeyEvent(index, is_change);
        else if (is_change && scope_.keys.empty() &&
                 scope_.StoreKeyOf(index).kind == StoreKey::kView)
            Append(EventGroup::kChange, index);
    }

    // Returns whether the write changes the node's store.
    bool RecordWrite(const TraceEvent &write)
    {
        const std::string value =
            write.kind + write.value.value_or("") + write.holds.value_or("");

        return std::exchange(stores_[*write.n][*write.key], value) != value;
    }

    void SelectKeyEvent(size_t index, bool is_change)
    {
        const std::string &kind = events_[index].kind;
        const auto op = OperationOf(index);

        if (op && !ops_.contains(*op))
            return;
        if (is_change || IsNotableLoss(index, op))
            return op ? AddToOperation(*op, index)
                      : Append(EventGroup::kChange, index);
        if (!op)
            return;
        const OperationLink &operation = links_.operations.at(*op);
        // A coordinator's crash implies that its clients get no reply.
        if (kind == "abandon" && index != scope_.detected && !groups_.empty() &&
            events_[groups_.back().events.back()].kind == "crash")
            return;
        if (index == operation.invoke || index == operation.end)
            return AddToOperation(*op, index);
        if (kind == "send" && IsForwardLabel(*events_[index].label) &&
            reported_.insert(MessageId(index)).second)
            AddToOperation(*op, index);
        else if (kind == "send" ||
                 (kind == "recv" && scope_.MessageOf(index) != nullptr))
            SelectRead(*op, index);
    }

    // A read is placed at the point where the replica sent its reply, so that
    // it agrees with the replica's state in the story. A late reply is placed
    // at the point where it arrived.
    void SelectRead(uint64_t op, size_t index)
    {
        const OperationLink &operation = links_.operations.at(op);
        const auto delivery = deliveries_.find(MessageId(index));

        if (delivery == deliveries_.end() ||
            scope_.handlers.contains(delivery->second))
            return;
        const size_t recv = delivery->second, send = links_.events[recv].send;
        const std::string &label = *events_[send].label;
        const bool is_named = scope_.ops.contains(op);
        const bool is_late = recv > operation.reply;
        const bool is_relevant =
            IsPut(scope_.trace, operation)
                ? label == "version" && !is_late && scope_.shows_versions &&
                      (is_named || SendsFaultyWrite(op))
                : *QuorumOf(label) == 'R' && (is_named || !is_late);

        if (is_relevant && index == (is_late ? recv : send))
            AddToOperation(op, recv);
    }

    bool SendsFaultyWrite(uint64_t op) const
    {
        return scope_.faulty != kNoEvent &&
               links_.events[scope_.faulty].op == op &&
               events_[scope_.faulty].label == "store";
    }

    // Returns whether neither this message nor any retransmission was
    // delivered. Each such message is reported once. Crashes and partitions
    // have their own steps.
    bool IsNotableLoss(size_t index, std::optional<uint64_t> op)
    {
        const TraceEvent *message = scope_.MessageOf(index);

        if (events_[index].kind != "lose" || message == nullptr ||
            deliveries_.contains(MessageId(index)))
            return false;
        const bool is_write =
            !IsReplyLabel(*message->label) && !IsQueryLabel(*message->label);
        const bool is_stuck =
            op && !scope_.ops.empty() && *op == *scope_.ops.rbegin() &&
            (scope_.detected == kNoEvent || scope_.shows_timers) &&
            (links_.operations.at(*op).reply == kNoEvent ||
             events_[links_.operations.at(*op).reply].code != 0);

        return (is_stuck || (is_write && events_[index].why == "loss")) &&
               reported_.insert("lost " + MessageId(index)).second;
    }

    // Appends a fault, a replica change or a report to the last group. Starts a
    // new group if the last one is full or of a different kind.
    void Append(EventGroup::Kind kind, size_t index)
    {
        constexpr size_t kMaxEvents = 4;

        if (groups_.empty() || groups_.back().kind != kind ||
            (groups_.back().events.size() >= kMaxEvents &&
             (kind != EventGroup::kFault ||
              events_[groups_.back().events.back()].kind !=
                  events_[index].kind)))
            groups_.push_back({kind, {}, {}});
        groups_.back().events.push_back(index);
    }

    // Returns whether `later` can be described before `earlier` without
    // changing the order that any replica or client observed.
    bool Commute(size_t earlier, size_t later) const
    {
        const TraceEvent &a = events_[earlier], &b = events_[later];
        const auto replica = [](const TraceEvent &event) {
            return event.kind == "recv" ? event.from : event.n;
        };

        if (a.kind == "return" || a.kind == "abandon" || b.kind == "return" ||
            b.kind == "abandon")
            return false;
        return a.kind == "invoke" || (a.kind == "recv" && b.kind == "recv") ||
               replica(a) != replica(b);
    }

    // Adds an event to its operation's latest group if possible, so that
    // concurrent operations need few steps.
    void AddToOperation(uint64_t op, size_t index)
    {
        for (auto at = groups_.rbegin();
             at != groups_.rend() && at->kind == EventGroup::kOperation; ++at) {
            if (at->op == op)
                return at->events.push_back(index);
            if (!std::ranges::all_of(
                    at->events, [&](size_t i) { return Commute(i, index); }))
                break;
        }
        groups_.push_back({EventGroup::kOperation, op, {index}});
    }

    // Describes an operation that was still open when the run ended.
    StoryStep UnfinishedStep(uint64_t op) const
    {
        const size_t invoke = links_.operations.at(op).invoke;
        const uint64_t node = *events_[invoke].n;
        StoryStep step = {"operation", node, "", {scope_.end}};
        std::map<uint64_t, size_t> timers; // the node's pending timers
        std::set<std::string> names;

        for (size_t i = 0; i < scope_.end; i++)
            if (events_[i].n != node)
                continue;
            else if (events_[i].kind == "crash")
                timers.clear();
            else if (events_[i].kind == "timer")
                timers[*events_[i].timer] = i;
            else if (events_[i].timer)
                timers.erase(*events_[i].timer);
        for (const auto &[timer, index] : timers) {
            const int64_t kind = *events_[index].timer_kind;
            const std::string name = TimerName(kind);

            names.insert(!name.empty() ? name
                         : scope_.trace.run.HasOwnProtocol()
                             ? Format("kind {}", kind)
                             : "custom");
            step.events.push_back(index);
        }
        AppendSentence(&step.text, OperationPhrase(scope_, op) +
                                       " is still waiting when the run ends");
        AppendSentence(&step.text,
                       names.empty()
                           ? NodesPhrase({node}) + " has no pending timer"
                           : "pending timers on " + NodesPhrase({node}) + ": " +
                                 ListPhrase({names.begin(), names.end()}));
        step.rank = StoryStep::kEvidence;
        return step;
    }

    const StoryScope &scope_;
    const std::vector<TraceEvent> &events_;
    const TraceLinks &links_;
    const std::set<size_t> faults_;
    std::set<uint64_t> ops_;                   // the operations in the story
    std::map<std::string, size_t> deliveries_; // the first of each MessageId
    std::set<std::string> reported_;           // the forwards and losses so far
    std::map<uint64_t, std::map<std::string, std::string>> stores_; // by node
    std::vector<EventGroup> groups_;
};

} // namespace

std::vector<StoryStep> ClusterSteps(const StoryScope &scope)
{
    return ClusterNarrator(scope).Steps();
}

} // namespace judge
