// story_handler.cc: describes one handler call as a step of a story.
#include "dynamo/timers.h"
#include "judge/support/columns.h"
#include "judge/support/format.h"
#include "trace/event_text.h"
#include "trace/faulty_event.h"
#include "trace/format.h"
#include "trace/story_phrases.h"
#include "trace/story_steps.h"

#include <tuple>

namespace judge
{
namespace
{

// Returns the rest of the note's text, if it starts with `prefix`.
std::optional<std::string> NoteAfter(const TraceEvent &event,
                                     const std::string &prefix)
{
    if (event.kind != "note" || !event.text->starts_with(prefix))
        return std::nullopt;
    return event.text->substr(prefix.size());
}

// Returns whether the node sent a newer request of the same kind, for the same
// peer and key, before event `end`.
bool IsSuperseded(const Trace &trace, size_t request, size_t end)
{
    const TraceEvent &old = trace.events[request];

    for (size_t i = request; i < end; i++)
        if (const TraceEvent &it = trace.events[i];
            std::tie(it.n, it.to, it.label, it.key) ==
                std::tie(old.n, old.to, old.label, old.key) &&
            it.operation != old.operation)
            return true;
    return false;
}

// Returns an annotation for an unusual delivery, such as " (a duplicate)".
std::string DeliveryRemark(const StoryScope &scope, size_t recv)
{
    const EventLink &link = scope.links.events[recv];
    const TraceEvent &message = *scope.MessageOf(recv);
    const size_t request = RequestAnsweredBy(scope.trace, scope.links, recv);

    if (link.relation.spans_crash && IsReplyLabel(*message.label))
        return " (a reply to a request from before the crash)";
    if (scope.stray_replies.contains(recv))
        return " (a reply to another operation)";
    if (request != kNoEvent &&
        scope.trace.events[request].operation != message.operation)
        return " (with the wrong operation number)";
    if (request != kNoEvent && scope.trace.run.tested &&
        IsSuperseded(scope.trace, request, recv))
        return " (a reply to an older request)";
    if (scope.network_faults.contains(link.send) &&
        link.relation.kind != MessageRelation::kNetworkDuplicate)
        return " (the delayed message)";
    switch (link.relation.kind) {
    case MessageRelation::kNetworkDuplicate:
    case MessageRelation::kDuplicateRequest:
    case MessageRelation::kDuplicateReply:
        return " (a duplicate)";
    case MessageRelation::kReply:
        if (const size_t answered = scope.links.events[link.send].request;
            answered != kNoEvent &&
            scope.links.events[answered].relation.kind ==
                MessageRelation::kRetransmission)
            return " (the reply to a retransmission)";
        return ReplyRemark(link.relation);
    case MessageRelation::kRetransmission:
        return " (a retransmission)";
    default:
        return "";
    }
}

// Describes the event that triggered a handler.
std::string TriggerClause(const StoryScope &scope, size_t handler)
{
    const TraceEvent &event = scope.trace.events[handler];
    const std::string node = NodesPhrase({*event.n});

    if (event.kind == "open")
        return node + (event.code != 0                   ? " fails to start"
                       : IsRestart(scope.trace, handler) ? " restarts"
                                                         : " starts");
    if (event.kind == "fire")
        return Format("at {} ms, {} handles {}", event.time_us / 1000, node,
                      TimerPhrase(event));
    if (event.kind == "request")
        return node + " receives " + OperationPhrase(scope, *event.op);
    if (const auto request = NoteAfter(event, kClientRequest))
        return node + " receives a client's " + Abbreviated(*request);
    if (const auto command = NoteAfter(event, kAdminCommand))
        return Format("{} receives the command \"{}\"", node, *command);
    if (event.kind == "note")
        return *event.text;
    const size_t send = scope.links.events[handler].send;
    if (send == kNoEvent)
        return node + " receives a message";
    return node + " receives " + MessagePhrase(scope, send) + " from " +
           NodesPhrase({*event.from}) +
           (IsTestSender(scope.trace.run, *event.from) ? " (the test)" : "") +
           DeliveryRemark(scope, handler);
}

bool IsRelevantWrite(const StoryScope &scope, size_t index)
{
    const TraceEvent *message =
        scope.MessageOf(scope.links.events[index].handler);
    const StoreKey key = scope.StoreKeyOf(index);
    const StoreKey::Kind kind = key.kind;

    if (kind == StoreKey::kFormat)
        return false;
    // The node's own operation number limit is irrelevant to deduplicating
    // forwarded puts.
    if (kind == StoreKey::kOperationLimit && scope.is_about_forwarding &&
        message != nullptr && IsForwardLabel(*message->label))
        return false;
    return scope.shows_numbers || index == scope.faulty ||
           (kind != StoreKey::kBookkeeping && !key.IsKitRecord());
}

// Abbreviates `values` in `text` if the previous phrase already listed them.
void AvoidRepeating(const std::string &values, std::string *previous,
                    std::string *text)
{
    constexpr size_t kMinLength = 12;
    const size_t at = text->find(values);

    if (values.size() >= kMinLength && values == *previous &&
        at != std::string::npos)
        text->replace(at, values.size(),
                      values[0] == '{' || values.contains(" and ")
                          ? "that set"
                          : "that value");
    if (!values.empty())
        *previous = values;
}

// Returns verb phrases describing a handler's effects, and adds the events to
// `step`. Identical messages to several nodes are merged into one phrase.
std::vector<std::string> EffectPredicates(const StoryScope &scope,
                                          size_t handler, StoryStep *step)
{
    constexpr size_t kMaxPredicates = 5;
    const TraceEvent &trigger = scope.trace.events[handler];
    std::vector<std::string> predicates;
    const std::vector<size_t> &effects = scope.EffectsOf(handler);
    std::string values = scope.MessageOf(handler) == nullptr
                             ? ""
                             : ValuesPhrase(scope, *scope.MessageOf(handler));
    size_t omitted = 0, other_keys = 0;

    for (size_t at = 0; at < effects.size(); at++) {
        const size_t index = effects[at];
        const TraceEvent &effect = scope.trace.events[index];
        std::string text = effect.kind == "send"
                               ? MessagePhrase(scope, index)
                               : EffectPredicate(scope, index);
        const bool is_other_key = scope.KeyOf(index) && !scope.Follows(index);

        if (index != scope.faulty && (text.empty() || effect.label == "ping"))
            continue;
        step->events.push_back(index);
        if (index != scope.faulty && (predicates.size() >= kMaxPredicates ||
                                      (is_other_key && ++other_keys > 2))) {
            omitted++;
            continue;
        }
        if (effect.kind == "send") {
            std::set<uint64_t> recipients = {*effect.to};

            while (at + 1 < effects.size() &&
                   scope.trace.events[effects[at + 1]].kind == "send" &&
                   MessagePhrase(scope, effects[at + 1]) == text) {
                step->events.push_back(effects[++at]);
                recipients.insert(*scope.trace.events[effects[at]].to);
            }
            text = IsReplyLabel(*effect.label) && effect.to == trigger.from &&
                           recipients.size() == 1
                       ? "replies " + text
                       : "sends " + text + " to " + NodesPhrase(recipients);
            if (effect.invalid)
                text += ", which is dropped";
        } else if (effect.key && scope.StoreKeyOf(index).client_key) {
            step->holds[*effect.n] = HoldsPhrase(scope, index);
        }
        if (effect.kind == "send" || effect.kind == "put")
            AvoidRepeating(ValuesPhrase(scope, effect), &values, &text);
        if (!text.empty())
            predicates.push_back(text);
    }
    if (omitted > 0)
        predicates.push_back(
            Format("takes {} {}", omitted,
                   omitted == 1 ? "more action" : "more actions"));
    if (IsLastFiring(scope, handler))
        predicates.push_back("does not set that timer again");
    return predicates;
}

} // namespace

std::string EffectPredicate(const StoryScope &scope, size_t index)
{
    const TraceEvent &effect = scope.trace.events[index];

    if (effect.kind == "put" || effect.kind == "delete")
        return IsRelevantWrite(scope, index) ? WritePhrase(scope, index) : "";
    if (effect.kind == "timer" && (scope.shows_timers || index == scope.faulty))
        return Format("sets {} for {} ms", TimerPhrase(effect),
                      *effect.after_ms);
    if (const auto code = NoteAfter(effect, kClientReply))
        return "returns " + code->substr(0, code->find(' ')) + " to the client";
    return "";
}

bool IsLastFiring(const StoryScope &scope, size_t handler)
{
    const TraceEvent &fire = scope.trace.events[handler];

    if (fire.kind != "fire" ||
        (fire.timer_kind != TIMER_PENDING_RETRY &&
         fire.timer_kind != TIMER_HANDOFF && fire.timer_kind != TIMER_SYNC &&
         fire.timer_kind != TIMER_GOSSIP))
        return false;
    // A monitor may have stopped the run before the handler could rearm the
    // timer.
    if (HandlerOf(scope.trace, scope.links, scope.detected) == handler)
        return false;
    for (size_t i = handler; i < scope.end; i++)
        if (const TraceEvent &later = scope.trace.events[i];
            later.n == fire.n &&
            (later.kind == "crash" ||
             (later.kind == "timer" && later.timer_kind == fire.timer_kind)))
            return false;
    return true;
}

void AddEffects(const StoryScope &scope, size_t handler,
                const std::string &subject, StoryStep *step)
{
    step->events.push_back(handler);
    const auto predicates = EffectPredicates(scope, handler, step);

    if (!predicates.empty())
        AppendSentence(&step->text, subject + " " + ListPhrase(predicates));
    for (const size_t index : scope.EffectsOf(handler))
        if (const auto values = ReportedIn(scope.trace.events[index])) {
            AppendSentence(&step->text, subject + " now reports " + *values);
            step->events.push_back(index);
        }
    for (const size_t index : scope.EffectsOf(handler))
        if (const TraceEvent &note = scope.trace.events[index];
            IsLibraryWarning(note) || NoteAfter(note, kPowerFails)) {
            AppendSentence(&step->text, *note.text);
            step->events.push_back(index);
            break;
        }
    if (scope.handlers.contains(handler))
        step->rank = StoryStep::kEvidence;
    else if (!step->holds.empty() || scope.trace.events[handler].kind == "note")
        step->rank = StoryStep::kState;
}

StoryStep HandlerStep(const StoryScope &scope, size_t handler)
{
    StoryStep step = {"message", scope.trace.events[handler].n};

    AppendSentence(&step.text, TriggerClause(scope, handler));
    AddEffects(scope, handler, "it", &step);
    return step;
}

} // namespace judge
