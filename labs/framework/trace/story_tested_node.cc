// story_tested_node.cc: selects the story steps for a single-node test.
#include "dynamo/timers.h"
#include "judge/support/format.h"
#include "trace/faulty_event.h"
#include "trace/story_phrases.h"
#include "trace/story_steps.h"

#include <algorithm>

namespace judge
{
namespace
{

bool IsProbe(const TraceEvent *message)
{
    return message != nullptr &&
           (message->label == "ping" || message->label == "pong");
}

// Returns whether a handler call can be omitted from the story: a query that
// returned the expected result, a probe, a retransmission or an idle timer.
// A deadline timer is always shown, because it silently closes an operation.
bool IsRoutine(const StoryScope &scope, size_t handler)
{
    const TraceEvent &event = scope.trace.events[handler];
    const TraceEvent *message = scope.MessageOf(handler);
    const bool is_check = IsQuery(scope.trace, scope.links, handler);

    if (event.kind == "note" || IsLastFiring(scope, handler) ||
        (event.kind == "fire" && event.timer_kind == TIMER_PENDING_DEADLINE) ||
        (message != nullptr && !is_check && !IsProbe(message)))
        return false;
    for (const size_t index : scope.EffectsOf(handler)) {
        const TraceEvent &effect = scope.trace.events[index];

        if (effect.kind == "send"
                ? !is_check && effect.key &&
                      (scope.links.events[index].relation.kind !=
                           MessageRelation::kRetransmission ||
                       scope.shows_timers)
                : effect.kind != "timer" && handler > 0 &&
                      !EffectPredicate(scope, index).empty())
            return false;
    }
    return true;
}

// Returns whether a step involves only keys outside the story's scope.
bool IsAboutOtherKeys(const StoryScope &scope, const StoryStep &step)
{
    bool has_key = false;

    for (const size_t index : step.events) {
        if (scope.Follows(index))
            return false;
        has_key |= scope.KeyOf(index).has_value();
    }
    return has_key;
}

// Collapses several steps into one summary step with input and crash counts.
StoryStep CountingStep(const StoryScope &scope,
                       const std::vector<StoryStep> &steps)
{
    StoryStep total = {"message", scope.trace.run.tested};
    std::map<std::string, size_t> counts;
    std::vector<std::string> items;

    for (const StoryStep &step : steps) {
        const TraceEvent &event = scope.trace.events[step.events[0]];
        const TraceEvent *message = scope.MessageOf(step.events[0]);

        counts[message != nullptr     ? "\"" + *message->label + "\" message"
               : event.kind == "fire" ? "timer"
               : event.kind == "note" ? "other input"
               : event.kind == "open" ? "restart"
                                      : "fault"]++;
        total.events.push_back(step.events[0]);
    }
    for (const auto &[noun, count] : counts)
        items.push_back(Format("{} {}{}", count, noun, count == 1 ? "" : "s"));
    AppendSentence(&total.text, NodesPhrase({*total.node}) + " handles " +
                                    ListPhrase(items));
    total.rank = StoryStep::kState;
    return total;
}

// Collapses consecutive steps that involve only unrelated keys. For very long
// stories, keeps only steps ranked kEvidence or higher, the last fault, the
// last write to the key and the last few steps.
std::vector<StoryStep> FoldSteps(const StoryScope &scope,
                                 const std::vector<StoryStep> &steps)
{
    constexpr size_t kLong = 8, kVeryLong = 30, kRecent = 3;
    std::vector<StoryStep> folded, run;
    size_t last_fault = kNoEvent, last_write = kNoEvent;

    for (size_t i = 0; i < steps.size(); i++)
        if (steps[i].kind == "fault")
            last_fault = i;
        else if (!steps[i].holds.empty() && !IsAboutOtherKeys(scope, steps[i]))
            last_write = i;
    for (size_t i = 0; i < steps.size(); i++) {
        const StoryStep &step = steps[i];
        const bool is_kept =
            steps.size() <= kLong || step.rank >= StoryStep::kEvidence ||
            i == last_fault || i == last_write || i + kRecent >= steps.size();

        if (!is_kept &&
            (steps.size() > kVeryLong || IsAboutOtherKeys(scope, step))) {
            run.push_back(step);
            continue;
        }
        if (!run.empty())
            folded.push_back(run.size() == 1 ? run[0]
                                             : CountingStep(scope, run));
        run.clear();
        folded.push_back(step);
        if (i == last_fault)
            folded.back().rank = StoryStep::kDecisive;
    }
    return folded;
}

// Merges three or more consecutive steps that have the same text.
std::vector<StoryStep> MergeRepeats(const std::vector<StoryStep> &steps)
{
    std::vector<StoryStep> merged;

    for (auto at = steps.begin(); at != steps.end();) {
        StoryStep &step = merged.emplace_back(*at++);
        const auto end =
            std::find_if(at, steps.end(), [&](const StoryStep &next) {
                return next.text != step.text;
            });
        const auto count = end - at + 1;

        if (count < 3)
            continue;
        AppendSentence(&step.text, Format("this happens {} times", count));
        for (; at != end; ++at) {
            step.events.insert(step.events.end(), at->events.begin(),
                               at->events.end());
            step.rank = std::max(step.rank, at->rank);
        }
    }
    return merged;
}

} // namespace

std::vector<StoryStep> TestedNodeSteps(const StoryScope &scope)
{
    const std::set<size_t> faults = RelevantFaults(scope);
    const size_t suspect = SuspectHandler(scope.trace, scope.links);
    const size_t last_input = scope.trace.run.HasOwnProtocol()
                                  ? LastScriptedInput(scope.trace, scope.links)
                                  : kNoEvent;
    std::vector<size_t> causes, handlers;
    std::vector<StoryStep> steps;

    if (suspect != kNoEvent)
        causes = EventsLeadingTo(scope.trace, scope.links, suspect);
    // If the suspect message is a duplicate, include its first delivery too.
    size_t first = suspect;
    for (size_t at = suspect; at != kNoEvent;
         at = EarlierDelivery(scope.trace, scope.links, at))
        first = at;
    for (size_t i = 0; i < scope.end; i++)
        if (scope.trace.events[i].n == scope.trace.run.tested &&
            (BeginsHandler(scope.trace.events[i]) || faults.contains(i)))
            handlers.push_back(i);
    for (const size_t index : handlers) {
        const TraceEvent &event = scope.trace.events[index];
        const bool is_evidence =
            (index == handlers.back() || scope.handlers.contains(index)) &&
            (!IsProbe(scope.MessageOf(index)) || scope.keys.empty() ||
             index == scope.faulty);

        if (faults.contains(index) &&
            (event.kind != "open" || IsRoutine(scope, index))) {
            std::vector<size_t> events;

            if (event.kind != "crash" && !steps.empty() &&
                steps.back().kind == "fault") {
                events = steps.back().events;
                steps.pop_back();
            }
            events.push_back(index);
            steps.push_back(FaultStep(scope, events));
        } else if (is_evidence || !IsRoutine(scope, index)) {
            steps.push_back(HandlerStep(scope, index));
            if (is_evidence || IsLastFiring(scope, index) ||
                std::ranges::contains(causes, index))
                steps.back().rank = StoryStep::kEvidence;
            if (index == first || index == suspect || index == last_input)
                steps.back().rank = StoryStep::kDecisive;
        }
    }
    return MergeRepeats(FoldSteps(scope, steps));
}

} // namespace judge
