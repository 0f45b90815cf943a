#include "trace/story.h"

#include "judge/support/columns.h"
#include "judge/support/regex.h"
#include "trace/decisive_messages.h"
#include "trace/escapes.h"
#include "trace/event_text.h"
#include "trace/faulty_event.h"
#include "trace/story_essentials.h"
#include "trace/story_phrases.h"
#include "trace/story_steps.h"

#include <algorithm>
#include <cctype>
#include <cstring>

namespace judge
{
namespace
{

bool StepHas(const StoryStep &step, size_t index)
{
    return std::ranges::binary_search(step.events, index);
}

// Returns the number of the first step that describes an event, or 0.
size_t StepNumberOf(const Story &story, size_t index)
{
    for (size_t i = 0; i < story.steps.size(); i++)
        if (StepHas(story.steps[i], index))
            return i + 1;
    return 0;
}

// Adds the messages that delivered a step's writes and replies.
void AddDeliveries(const StoryScope &scope, StoryStep *step)
{
    std::set<size_t> events;

    for (const size_t index : step->events) {
        const TraceEvent &event = scope.trace.events[index];
        const size_t handler = scope.links.events[index].handler;

        events.insert({index, scope.links.events[index].send});
        if (event.kind == "return")
            events.insert(scope.links.operations.at(*event.op).reply);
        if (handler != kNoEvent && event.kind != "timer")
            events.insert({handler, scope.links.events[handler].send});
    }
    events.erase(kNoEvent);
    step->events.assign(events.begin(), events.end());
}

// Marks the first step that contains the faulty event, and explains why.
void MarkWrongStep(const StoryScope &scope, Story *story)
{
    for (StoryStep &step : story->steps)
        step.event_number =
            scope.trace
                .events[StepHas(step, scope.faulty) ? scope.faulty
                                                    : step.events.back()]
                .number;
    if (const size_t number = StepNumberOf(*story, scope.faulty)) {
        StoryStep &step = story->steps[number - 1];

        step.is_wrong = true;
        step.is_first_wrong = scope.wrong.is_first;
        AppendSentence(&step.text, Abbreviated(scope.wrong.reason));
    }
}

// Attaches debug output to the step for the handler that printed it, or else to
// the latest step of the same operation. In a lab's own protocol, a handler
// inherits an operation from whatever triggered it, however long ago, so all
// output goes to the latest step, which also keeps it in order.
void AttachNotes(const StoryScope &scope, Story *story)
{
    constexpr size_t kMaxNotes = 6;
    std::map<size_t, StoryStep *> by_event;
    std::map<uint64_t, StoryStep *> by_operation;
    StoryStep *latest = nullptr;

    for (StoryStep &step : story->steps)
        for (const size_t index : step.events)
            by_event[index] = &step;
    for (size_t i = 0; i < scope.end; i++) {
        const TraceEvent &event = scope.trace.events[i];
        const EventLink &link = scope.links.events[i];

        if (by_event.contains(i) && (latest == nullptr || by_event[i] > latest))
            latest = by_event[i];
        if (link.op && by_event.contains(i))
            by_operation[*link.op] = by_event[i];
        if (event.kind != "note" || by_event.contains(i))
            continue;
        const bool has_own_step = by_event.contains(link.handler);

        if (!has_own_step && !link.op)
            continue;
        StoryStep *step = scope.trace.run.HasOwnProtocol() ? latest
                          : has_own_step ? by_event[link.handler]
                                         : by_operation[*link.op];
        if (step == nullptr)
            continue;
        step->notes.push_back(NodeName(*event.n) + " " + *event.text);
        if (step->notes.size() > kMaxNotes) {
            step->notes.erase(step->notes.begin());
            step->notes[0] = "(earlier output is in the trace viewer)";
        }
    }
}

struct RewrittenReference {
    size_t length = 0; // of the original, or 0 if there is no reference
    std::string words = {};
    size_t step = 0; // the number of the step that it refers to, if any
};

// Rewrites the reference at the start of `text`, such as "op 3 (get x)", "at
// #178" or "n3".
RewrittenReference RewriteReference(const StoryScope &scope, const Story &story,
                                    const std::string &text)
{
    if (const auto node = Match(text, "^n([0-9]+)\\b"); !node.empty())
        return {node[0].size(), "node " + node[1]};
    if (const auto event = Match(text, "^(at )?#([0-9]{1,15})"); !event.empty())
        if (const size_t step = StepNumberOf(
                story, FindEvent(scope.trace, std::stoull(event[2]))))
            return {event[0].size(),
                    (event[1].empty() ? "step " : "in step ") +
                        std::to_string(step),
                    step};
    const auto op = Match(text, R"(^op ([0-9]{1,15}))"
                                R"(( \((get|put) ("[^"]*"|[^")]|bytes\))*\))?)"
                                R"(( by [a-z0-9 ]{1,20} at n[0-9]+)?)");
    if (op.empty() || !scope.ops.contains(std::stoull(op[1])))
        return {};
    const OperationLink &it = scope.links.operations.at(std::stoull(op[1]));
    const size_t step = StepNumberOf(story, it.invoke);

    if (step == 0)
        return {};
    return {op[0].size(),
            Format("the {} in step {}", *scope.trace.events[it.invoke].action,
                   step),
            step};
}

// Rewrites all references in `text`. Keys and values are left alone. If
// `mentions` is given, it receives the position in the result at which each
// step number is first mentioned.
std::string InStoryTerms(const StoryScope &scope, const Story &story,
                         const std::string &text,
                         std::map<size_t, size_t> *mentions = nullptr)
{
    std::string out;
    bool is_quoted = false, is_in_set = false;

    for (size_t at = 0; at < text.size();) {
        const bool starts_word =
            at == 0 || text[at - 1] == ' ' || text[at - 1] == '(';
        const bool follows_key =
            at >= 4 && text.compare(at - 4, 4, "key ") == 0;
        const bool is_reference =
            starts_word && !is_quoted && !is_in_set && !follows_key &&
            std::strchr("noa#", text[at]) != nullptr &&
            text.find_first_of("0123456789", at) <= at + 4;
        auto [length, words, step] =
            is_reference ? RewriteReference(scope, story, text.substr(at))
                         : RewrittenReference{};

        if (step > 0 && mentions != nullptr)
            mentions->emplace(step, Readable(out).size());
        if (length > 0) {
            // Avoid "the get in step 2 returned "a" in step 2".
            if (words.starts_with("in step") &&
                !Match(out, (words + "[^0-9]").c_str()).empty()) {
                out.pop_back();
                words.clear();
            } else if (at >= 2 && text[at - 2] == '.')
                words[0] = static_cast<char>(std::toupper(words[0]));
            out += words;
            at += length;
        } else if (!is_quoted && text.compare(at, 4, "\\x0a") == 0) {
            out += ' ';
            at += 4;
        } else {
            is_quoted ^= text[at] == '"';
            is_in_set = text[at] == '{' || (is_in_set && text[at] != '}');
            out += text[at++];
        }
    }
    out.erase(out.find_last_not_of(' ') + 1);
    return Readable(out);
}

// Returns a step's text without any reference to a request that the story
// omits.
std::string WithoutOmittedRequest(const StoryScope &scope, const Story &story,
                                  const StoryStep &step)
{
    std::string text = step.text;

    for (const size_t index : step.events) {
        const MessageRelation &relation = scope.links.events[index].relation;

        if (relation.kind != MessageRelation::kReply ||
            StepNumberOf(story, FindEvent(scope.trace, relation.earlier)) > 0)
            continue;
        const std::string remark = ReplyRemark(relation);
        if (const size_t at = text.find(remark); at != std::string::npos)
            text.erase(at, remark.size());
    }
    return text;
}

// Writes the story's sentence, and records which steps it mentions: by number,
// or by quoting the value of a put.
void AddViolationSentence(const StoryScope &scope, Story *story)
{
    std::map<size_t, size_t> mentions;

    AppendSentence(&story->sentence,
                   InStoryTerms(scope, *story,
                                Abbreviated(*scope.violation.text), &mentions));
    for (const auto &[step, position] : mentions)
        story->steps[step - 1].mentioned_at = position;
    for (const auto &[op, it] : scope.links.operations) {
        const size_t step = StepNumberOf(*story, it.invoke);

        if (step == 0 || !IsPut(scope.trace, it))
            continue;
        const std::string value = Abbreviated(
            Readable(scope.trace.events[it.invoke].value.value_or("")));
        size_t &position = story->steps[step - 1].mentioned_at;

        position = std::min(position, story->sentence.find('"' + value + '"'));
    }
    if (scope.invalid_send != kNoEvent) {
        const TraceEvent &send = scope.trace.events[scope.invalid_send];

        AppendSentence(&story->sentence,
                       Format("{} sent {}, so it was dropped",
                              NodesPhrase({*send.n}), *send.invalid));
    }
}

std::string StorySetting(const StoryScope &scope)
{
    const TraceRun &run = scope.trace.run;
    std::string text =
        run.tested && !run.relayed
            ? "the test drives " + NodesPhrase({*run.tested}) + " alone"
            : std::to_string(run.nodes.size()) +
                  (run.world == "real" ? " real" : "") +
                  (run.nodes.size() == 1 ? " node" : " nodes");

    if (run.tested && run.relayed)
        text += ", as seen by " + NodesPhrase({*run.tested});
    for (const auto &[name, value] :
         {std::pair{"N", run.n}, {"R", run.r}, {"W", run.w}, {"f", run.f}})
        if (value > 0 && !run.HasOwnProtocol())
            text += Format(", {}={}", name, value);
    if (scope.keys.size() == 1)
        text += ", key " + DescribeKey(*scope.keys.begin());
    return text;
}

} // namespace

Story BuildStory(const Trace &trace, const TraceLinks &links)
{
    Story story;

    if (links.violations.empty())
        return story;
    StoryScope scope(trace, links);

    AddDecisiveMessages(&scope);
    story.rule = Abbreviated(*scope.violation.rule);
    story.setting = StorySetting(scope);
    story.steps =
        trace.run.tested ? TestedNodeSteps(scope) : ClusterSteps(scope);
    for (StoryStep &step : story.steps)
        AddDeliveries(scope, &step);
    MarkWrongStep(scope, &story);
    story.action = ActionToLocate(scope, story.steps);
    AttachNotes(scope, &story);
    for (StoryStep &step : story.steps)
        step.text = InStoryTerms(scope, story,
                                 WithoutOmittedRequest(scope, story, step));
    AddViolationSentence(scope, &story);
    MarkEssentialSteps(scope, &story.steps);
    return story;
}

} // namespace judge
