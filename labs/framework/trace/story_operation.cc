// story_operation.cc: describes client operations and background changes.
#include "judge/support/columns.h"
#include "judge/support/contract.h"
#include "judge/support/format.h"
#include "trace/coordinator_errors.h"
#include "trace/event_text.h"
#include "trace/faulty_event.h"
#include "trace/story_phrases.h"
#include "trace/story_steps.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace judge
{
namespace
{

// Nodes grouped by description, in order of first occurrence.
using NodeGroups = std::vector<std::pair<std::string, std::set<uint64_t>>>;

void AddToGroup(NodeGroups *groups, const std::string &phrase, uint64_t node)
{
    for (auto at = groups->rbegin(); at != groups->rend(); ++at) {
        if (at->first == phrase) {
            at->second.insert(node);
            return;
        }
        if (at->second.contains(node))
            break; // keep each node's events in order
    }
    groups->push_back({phrase, {node}});
}

std::string ResultPhrase(const TraceEvent &result)
{
    std::vector<std::string> values;

    for (const std::string &value : result.values)
        values.push_back("\"" + Abbreviated(value) + "\"");
    return values.empty()      ? "nothing"
           : values.size() > 5 ? Format("{} siblings", values.size())
                               : ListPhrase(values);
}

// Describes a lost message from the receiver's point of view.
std::string LossPredicate(const StoryScope &scope, size_t index)
{
    const TraceEvent &message = *scope.MessageOf(index);

    const auto sends =
        std::ranges::count_if(scope.trace.events, [&](const TraceEvent &it) {
            return std::tie(it.n, it.to, it.operation, it.label, it.key) ==
                   std::tie(message.n, message.to, message.operation,
                            message.label, message.key);
        });

    return Format("misses a \"{}\" from {}, which is sent {}", *message.label,
                  NodesPhrase({*message.n}),
                  sends == 1 ? "only once" : Format("{} times", sends));
}

class OperationWriter
{
  public:
    OperationWriter(const StoryScope &scope, uint64_t op, size_t first_step)
        : scope_(scope), events_(scope.trace.events), op_(op),
          operation_(scope.links.operations.at(op)),
          invoke_(events_[operation_.invoke]), is_put_(invoke_.action == "put"),
          is_named_(scope.ops.contains(op)),
          name_(first_step == 0 ? ""
                : is_put_       ? OperationPhrase(scope, op)
                                : Format("the get from step {}", first_step))
    {
    }

    StoryStep Write(const std::vector<size_t> &events)
    {
        // If a put succeeds and the violation does not mention it, the exact
        // time at which it returned does not matter.
        const bool is_brief = is_put_ && !is_named_ && name_.empty() &&
                              std::ranges::contains(events, operation_.end) &&
                              events_[operation_.end].code == 0;

        step_ = {"operation", invoke_.n, "", events};
        for (const size_t index : events) {
            const TraceEvent &event = events_[index];

            if (index == operation_.invoke)
                AddStart(is_brief);
            else if (index == operation_.end && !is_brief)
                AddEnd(event);
            else if (event.kind == "recv")
                AddRead(index);
            else if (event.kind == "send")
                AddForward(event);
            else if (event.kind == "lose")
                AddToGroup(&changes_, LossPredicate(scope_, index),
                           *scope_.MessageOf(index)->to);
            else if (event.kind == "put" || event.kind == "delete")
                AddWrite(index);
        }
        Flush();
        if (is_named_)
            step_.rank = StoryStep::kEvidence;

        return step_;
    }

  private:
    // Returns the subject of the next sentence. Only the first sentence of a
    // step needs the operation's full name.
    std::string Subject()
    {
        return name_.empty() ? "the " + *invoke_.action
                             : std::exchange(name_, "");
    }

    void AddStart(bool has_succeeded)
    {
        const std::string key = DescribeKey(*scope_.KeyOf(operation_.invoke));
        const std::string client =
            invoke_.name == "you" ||
                    (!invoke_.name && invoke_.client.value_or(-1) < 0)
                ? "a client"
                : DescribeEvent(scope_.trace, scope_.links, operation_.invoke)
                      .who;
        const std::string place =
            (scope_.keys.size() > 1 ? " for key " + key : "") + " at " +
            NodesPhrase({*invoke_.n});

        if (is_put_)
            AppendSentence(&step_.text,
                           client + (has_succeeded ? " successfully" : "") +
                               " puts " + Value() + place + Context());
        else if (step_.events.size() > 1 &&
                 events_[step_.events[1]].kind == "recv")
            name_ = client + "'s get" + place;
        else
            AppendSentence(&step_.text, client + " starts a get" + place);
    }

    std::string Value() const
    {
        return "\"" + Abbreviated(invoke_.value.value_or("")) + "\"";
    }

    // Describes the get whose context the put carries.
    std::string Context()
    {
        const OperationLink *get =
            ContextSource(scope_.trace, scope_.links, operation_);

        if (get == nullptr || events_[get->end].values.empty())
            return "";
        return ", having read " + ResultPhrase(events_[get->end]);
    }

    void AddForward(const TraceEvent &send)
    {
        Flush();
        AppendSentence(&step_.text, Subject() + " is forwarded to " +
                                        NodesPhrase({*send.to}));
    }

    void AddRead(size_t index)
    {
        const TraceEvent &message = *scope_.MessageOf(index);

        if (index > operation_.reply) {
            AddToGroup(&changes_,
                       "replies late with " + ValuesPhrase(scope_, message),
                       *message.n);
        } else {
            if (!changes_.empty())
                Flush();
            AddToGroup(&reads_, ValuesPhrase(scope_, message), *message.n);
        }
    }

    void AddWrite(size_t index)
    {
        const std::string repeated = "stores " + Value();
        std::string text = WritePhrase(scope_, index);

        if (!is_put_ && !scope_.trace.run.HasOwnProtocol())
            text += events_[index].holds ? " by read repair" : " by write-back";
        else if (is_put_ && name_.empty() && reads_.empty() &&
                 text.starts_with(repeated) &&
                 text.find('"', repeated.size()) == std::string::npos)
            text.replace(0, repeated.size(), "stores it");
        AddToGroup(&changes_, text, *events_[index].n);
        step_.holds[*events_[index].n] = HoldsPhrase(scope_, index);
        step_.rank = StoryStep::kState;
    }

    // Formats a list of replicas. May add "itself" for the coordinator, because
    // many bugs involve its local replica.
    std::string Replicas(const std::set<uint64_t> &nodes) const
    {
        return NodesPhrase(nodes) +
               (is_named_ && nodes == std::set{*invoke_.n} ? " itself" : "");
    }

    std::string TakeReads()
    {
        std::vector<std::string> reads;

        for (const auto &[values, nodes] : std::exchange(reads_, {}))
            reads.push_back(values + " from " + Replicas(nodes));
        return " reads " + ListPhrase(reads);
    }

    void Flush()
    {
        if (!reads_.empty())
            AppendSentence(&step_.text, Subject() + TakeReads());
        for (const auto &[predicate, nodes] : std::exchange(changes_, {}))
            AppendSentence(&step_.text, NodesClause(nodes, predicate));
    }

    void AddEnd(const TraceEvent &end)
    {
        if (!changes_.empty())
            Flush();
        std::string text = Subject();

        if (!reads_.empty())
            text += TakeReads() + ", and";
        if (end.kind == "abandon")
            text += " is abandoned without a reply";
        else if (end.code != 0)
            text += std::string(" fails with ") +
                    dyn_error_name(static_cast<int>(*end.code));
        else
            text += is_put_ ? " succeeds" : " returns " + ResultPhrase(end);
        const size_t handler =
            HandlerOf(scope_.trace, scope_.links, operation_.reply);
        const bool succeeds_on_timer = is_named_ && end.code == 0 &&
                                       handler != kNoEvent &&
                                       events_[handler].kind == "fire";
        if (succeeds_on_timer) {
            text += " when " + TimerPhrase(events_[handler]) + " fires";
            step_.events.push_back(handler);
        }
        if (succeeds_on_timer || (is_named_ && end.code.value_or(0) != 0))
            text +=
                Format(" after {} ms", (end.time_us - invoke_.time_us) / 1000);
        if (is_named_ && SkipsWriteBack(scope_.trace, scope_.links, op_))
            text += " without writing it back";
        AppendSentence(&step_.text, text + (is_named_ ? Evidence() : ""));
    }

    // Describes the acknowledgements and duplicate replies that the coordinator
    // had received when it replied to the client.
    std::string Evidence()
    {
        std::set<uint64_t> acknowledged, duplicated;
        std::set<std::pair<uint64_t, std::string>> seen;
        std::string text;

        for (size_t i = operation_.invoke;
             i < std::min(operation_.reply, operation_.end); i++) {
            const TraceEvent *reply = scope_.MessageOf(i);

            if (events_[i].kind != "recv" || events_[i].n != invoke_.n ||
                scope_.links.events[i].op != op_ || reply == nullptr ||
                !IsReplyLabel(*reply->label))
                continue;
            const bool is_duplicate =
                !seen.insert({*reply->n, *reply->label}).second;

            if (is_duplicate && is_put_ && *QuorumOf(*reply->label) != 'W')
                continue;
            if (is_duplicate)
                duplicated.insert(*reply->n);
            else if (*QuorumOf(*reply->label) == 'W')
                acknowledged.insert(*reply->n);
            else if (reply->code && reply->code != events_[operation_.end].code)
                text += ", after " + NodesPhrase({*reply->n}) + " replied " +
                        dyn_error_name(static_cast<int>(*reply->code));
            else
                continue;
            step_.events.push_back(i);
        }
        if (!acknowledged.empty())
            text += ", acknowledged by " + Replicas(acknowledged);
        if (!duplicated.empty())
            text += " (with a duplicate reply from " + NodesPhrase(duplicated) +
                    ")";
        return text;
    }

    const StoryScope &scope_;
    const std::vector<TraceEvent> &events_;
    const uint64_t op_;
    const OperationLink &operation_;
    const TraceEvent &invoke_;
    const bool is_put_, is_named_;
    std::string name_;           // see Subject
    NodeGroups reads_, changes_; // not yet part of the text
    StoryStep step_;
};

// Describes the trigger of a write that belongs to no client operation.
std::string WriteCause(const StoryScope &scope, size_t write)
{
    const size_t handler = scope.links.events[write].handler;

    if (handler == kNoEvent)
        return "";
    const TraceEvent *message = scope.MessageOf(handler);
    const std::string &task = scope.links.events[handler].task;

    if (message != nullptr)
        return " after a \"" + *message->label + "\"" +
               KeySuffix(scope, handler) + " from " +
               NodesPhrase({*message->n}) +
               (task.empty() ? "" : " (" + task + ")");
    return scope.trace.events[handler].kind == "open"   ? " while starting"
           : scope.trace.events[handler].kind == "fire" ? " when a timer fires"
                                                        : "";
}

} // namespace

StoryStep OperationStep(const StoryScope &scope, uint64_t op,
                        const std::vector<size_t> &events, size_t first_step)
{
    return OperationWriter(scope, op, first_step).Write(events);
}

StoryStep ChangeStep(const StoryScope &scope, const std::vector<size_t> &events)
{
    StoryStep step = {"change", scope.trace.events[events[0]].n, "", events};
    NodeGroups changes;

    for (const size_t index : events) {
        const TraceEvent &event = scope.trace.events[index];

        if (event.kind == "lose") {
            AddToGroup(&changes, LossPredicate(scope, index),
                       *scope.MessageOf(index)->to);
            continue;
        }
        // Writes are not regrouped, because their order matters for handoff.
        const std::string text =
            WritePhrase(scope, index) + WriteCause(scope, index);

        if (event.kind == "delete" || changes.empty() ||
            changes.back().first != text)
            changes.push_back({text, {}});
        changes.back().second.insert(*event.n);
        step.holds[*event.n] = HoldsPhrase(scope, index);
        step.rank = StoryStep::kState;
    }
    for (const auto &[predicate, nodes] : changes)
        AppendSentence(&step.text, NodesClause(nodes, predicate));
    return step;
}

} // namespace judge
