#include "trace/story_action.h"

#include "judge/support/contract.h"
#include "trace/faulty_event.h"
#include "trace/format.h"
#include "trace/story_phrases.h"

extern "C" {
#include "env/effects.h"
}

#include <algorithm>

namespace judge
{
namespace
{

// Returns the kind of effect that caused an event, or 0 if the event has no
// source line worth showing.
int EffectKindOf(const TraceEvent &event)
{
    static const std::map<std::string, int> kinds = {{"send", EFFECT_SEND},
                                                     {"reply", EFFECT_REPLY},
                                                     {"timer", EFFECT_TIMER},
                                                     {"put", EFFECT_PUT},
                                                     {"delete", EFFECT_DELETE}};

    if (event.kind == "note" && (event.text->starts_with(kClientReply) ||
                                 event.text->starts_with(kIgnoredReply)))
        return EFFECT_REPLY;
    return kinds.contains(event.kind) ? kinds.at(event.kind) : 0;
}

std::string PastEffect(const TraceEvent &effect)
{
    switch (EffectKindOf(effect)) {
    case EFFECT_SEND:
        return effect.invalid ? "sent an invalid message"
                              : "sent \"" + *effect.label + "\"";
    case EFFECT_TIMER:
        return "set " + TimerPhrase(effect);
    case EFFECT_PUT:
        return "wrote to its store";
    case EFFECT_DELETE:
        return "deleted from its store";
    default:
        return "replied";
    }
}

std::string PastTrigger(const StoryScope &scope, size_t handler)
{
    const TraceEvent &event = scope.trace.events[handler];

    if (const TraceEvent *message = scope.MessageOf(handler))
        return "handled \"" + *message->label + "\"";
    if (event.kind == "fire")
        return "handled " + TimerPhrase(event);
    return event.kind == "open" ? "started" : "handled the request";
}

// Returns a handler's reply to a client, or else its last write of the story's
// key, or else its first message about that key, or else the handler itself.
size_t MainEffectOf(const StoryScope &scope, size_t handler)
{
    size_t chosen = handler;

    for (const size_t index : scope.EffectsOf(handler)) {
        const int kind = EffectKindOf(scope.trace.events[index]);

        if (kind == EFFECT_REPLY)
            return index;
        if ((scope.keys.empty() || scope.Follows(index)) &&
            (kind == EFFECT_PUT || kind == EFFECT_DELETE ||
             (kind == EFFECT_SEND && chosen == handler)))
            chosen = index;
    }
    return chosen;
}

size_t EventToLocate(const StoryScope &scope)
{
    if (scope.faulty != kNoEvent) {
        const TraceEvent &event = scope.trace.events[scope.faulty];

        return event.kind == "return"
                   ? scope.links.operations.at(*event.op).reply
                   : scope.faulty;
    }
    const size_t handler = CheckedHandler(scope.trace, scope.links);

    return handler == kNoEvent ? kNoEvent : MainEffectOf(scope, handler);
}

} // namespace

std::optional<StoryAction> ActionToLocate(const StoryScope &scope,
                                          const std::vector<StoryStep> &steps)
{
    const std::vector<TraceEvent> &events = scope.trace.events;
    const size_t index = EventToLocate(scope);
    const size_t handler = HandlerOf(scope.trace, scope.links, index);

    if (handler == kNoEvent)
        return std::nullopt;
    StoryAction action = {*events[handler].n, events[handler].number};

    for (const size_t event : {index, handler})
        for (size_t i = 0; i < steps.size() && action.step == 0; i++)
            if (std::ranges::contains(steps[i].events, event))
                action.step = i + 1;
    action.handler_text = PastTrigger(scope, handler);
    action.effect_kind = EffectKindOf(events[index]);
    if (action.effect_kind == 0)
        return action;
    action.effect_text = PastEffect(events[index]);
    for (const size_t other : scope.EffectsOf(handler))
        action.effect_index +=
            other < index && EffectKindOf(events[other]) == action.effect_kind;
    return action;
}

} // namespace judge
