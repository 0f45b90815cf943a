#include "trace/story_scope.h"

#include "judge/support/columns.h"
#include "judge/support/format.h"
#include "judge/support/regex.h"
#include "trace/cause_search.h"
#include "trace/event_text.h"
#include "trace/faulty_event.h"
#include "trace/format.h"

#include <algorithm>

namespace judge
{
namespace
{

size_t StoryEnd(const Trace &trace, const TraceLinks &links, size_t detected)
{
    const size_t violation = links.violations.front();

    if (detected >= violation || !trace.events[violation].symptom)
        return violation;
    const auto op = trace.events[detected].op;
    // Extend the story to the point where the client receives the wrong reply.
    size_t last = op && links.operations.at(*op).end < violation
                      ? std::max(detected, links.operations.at(*op).end)
                      : detected;

    for (const uint64_t number :
         ReferencesIn(*trace.events[violation].text, kEventPrefix))
        if (const size_t index = FindEvent(trace, number); index < violation)
            last = std::max(last, index);
    return last + 1;
}

} // namespace

bool IsLibraryWarning(const TraceEvent &event)
{
    return event.kind == "note" && (event.text->starts_with(kIgnoredReply) ||
                                    event.text->starts_with(kNotSent));
}

std::optional<std::string> ReportedIn(const TraceEvent &event)
{
    if (event.kind != "note" || !event.text->starts_with(kReports))
        return std::nullopt;
    return event.text->substr(sizeof kReports - 1);
}

StoryScope::StoryScope(const Trace &run, const TraceLinks &run_links)
    : trace(run), links(run_links),
      violation(trace.events[links.violations.front()]),
      detected(DetectedAt(trace, links)),
      wrong(FindWrongStep(trace, links).value_or(WrongStep{})),
      end(StoryEnd(trace, links, detected)), effects_(trace.events.size())
{
    const std::string text =
        Format("{} {} {}", *violation.rule, *violation.text, wrong.reason);

    shows_versions = !Match(text, "version [(0-9]|<[0-9]+[:/]|actor").empty();
    // A register's wrong result cannot be explained without the versions.
    shows_versions |= violation.symptom && trace.run.WritesBack();
    shows_numbers =
        !Match(text,
               "(as |with |\\()operation [0-9]|number[^=]|(no|the) counter")
             .empty();
    is_about_forwarding = !Match(text, "forward|operation [0-9]+ from").empty();
    shows_timers =
        !Match(text, "timer|_ms|[0-9] ms|retransmits|retries").empty();
    for (size_t i = 0; i < end; i++)
        if (links.events[i].handler != kNoEvent)
            effects_[links.events[i].handler].push_back(i);
    FindOperations();
    FindHandlers();
    FindKeys();
    FindInvalidSend();
}

std::optional<std::string> StoryScope::KeyOf(size_t index) const
{
    const TraceEvent &event = trace.events[index];
    std::optional<std::string> key = links.events[index].key;

    if (event.kind == "put" || event.kind == "delete")
        key = StoreKeyOf(index).client_key;
    else if (event.kind == "send" || event.kind == "violation")
        key = event.key;
    else if (const TraceEvent *message = MessageOf(index))
        key = message->key;
    if (!key)
        return std::nullopt;
    // Drop the size from a truncated key. A store key's size includes its
    // prefix, so it would not match the client key's size.
    const std::string name = Abbreviated(*key);
    const size_t size = name.find("...(");
    return size == std::string::npos ? name : name.substr(0, size) + "...";
}

bool StoryScope::Follows(size_t index) const
{
    const auto key = KeyOf(index);

    return key && keys.contains(*key);
}

StoreKey StoryScope::StoreKeyOf(size_t write) const
{
    return judge::StoreKeyOf(trace, links, write);
}

const std::vector<size_t> &StoryScope::EffectsOf(size_t handler) const
{
    return effects_[handler];
}

const TraceEvent *StoryScope::MessageOf(size_t index) const
{
    const size_t send = links.events[index].send;

    return send == kNoEvent ? nullptr : &trace.events[send];
}

void StoryScope::FindOperations()
{
    std::vector<uint64_t> named =
        ReferencesIn(*violation.text, kOperationPrefix);

    named.insert(named.end(), violation.ops.begin(), violation.ops.end());
    for (const size_t index : {faulty, detected})
        if (index != kNoEvent && trace.events[index].op)
            named.push_back(*trace.events[index].op);
    for (const uint64_t op : named)
        if (links.operations.contains(op) &&
            links.operations.at(op).invoke < end)
            ops.insert(op);
}

void StoryScope::FindHandlers()
{
    std::vector<size_t> events = {faulty, detected};
    size_t warning = kNoEvent;

    // Skip multi-line messages: they may contain stack frame numbers such as
    // "#1", which would be mistaken for event references.
    if (!violation.text->contains("\\x0a"))
        for (const uint64_t number :
             ReferencesIn(*violation.text, kEventPrefix))
            events.push_back(FindEvent(trace, number));
    for (size_t i = 0; i < end; i++)
        if (IsLibraryWarning(trace.events[i]))
            warning = i;
    events.push_back(warning);
    // An operation's step already describes its invocation and its result.
    for (const size_t index : events)
        if (index < end &&
            (!trace.events[index].op || BeginsHandler(trace.events[index])))
            handlers.insert(HandlerOf(trace, links, index));
    for (const uint64_t op : ops)
        FindStrayReplies(op);
    handlers.insert(stray_replies.begin(), stray_replies.end());
    if (trace.run.tested)
        essential.insert(SuspectHandler(trace, links));
    else if (detected != kNoEvent)
        FindCrashDemo();
    else
        FindInterruptedHandler();
    FindFirstUseOfVersion();
    handlers.insert(essential.begin(), essential.end());
    handlers.erase(handlers.lower_bound(end), handlers.end());
}

void StoryScope::FindInvalidSend()
{
    // Consider only messages that a handler sent, because tests inject invalid
    // messages on purpose.
    for (size_t i = 0; i < end; i++)
        if (trace.events[i].invalid && links.events[i].handler != kNoEvent)
            invalid_send = i;
    if (invalid_send == kNoEvent)
        return;
    handlers.insert(links.events[invalid_send].handler);
    essential.insert(links.events[invalid_send].handler);
}

// A monitor may crash and restart the faulty node at the end of the run,
// without advancing the clock. If so, selects the last handler to send a
// message before the crash, and the last one after it.
void StoryScope::FindCrashDemo()
{
    size_t last_sender = kNoEvent;
    bool has_crashed = false;

    for (size_t i = 0; i < end; i++) {
        const TraceEvent &event = trace.events[i];

        if (event.n != violation.n || event.time_us != violation.time_us)
            continue;
        if (event.kind == "send" && event.key)
            last_sender = links.events[i].handler;
        if (event.kind == "crash") {
            has_crashed = true;
            essential.insert(last_sender);
        }
    }
    if (has_crashed)
        essential.insert(last_sender);
}

// If a register uses one version for two values, or two versions for one put,
// marks the handler that sent the earlier "store" as essential.
void StoryScope::FindFirstUseOfVersion()
{
    if (faulty >= end || trace.events[faulty].label != "store")
        return;
    const TraceEvent &second = trace.events[faulty];
    const auto op = links.events[faulty].op;

    for (size_t i = 0; i < faulty; i++)
        if (const TraceEvent &first = trace.events[i];
            first.label == "store" && first.key == second.key &&
            (first.version == second.version ||
             (op && links.events[i].op == op))) {
            if (first.version != second.version || first.value != second.value)
                essential.insert(links.events[i].handler);
            return;
        }
}

// A lab's own check stops the run during or after a handler, without naming an
// event. Marks that handler as essential.
void StoryScope::FindInterruptedHandler()
{
    if (!trace.run.HasOwnProtocol() || !violation.ops.empty())
        return;
    for (size_t i = end; i-- > 0;) {
        const TraceEvent &event = trace.events[i];

        if (event.time_us != violation.time_us)
            return;
        if (!violation.n) { // only the last event identifies the handler
            if (!event.op)
                essential.insert(HandlerOf(trace, links, i));
            return;
        }
        if (event.n == violation.n && BeginsHandler(event)) {
            essential.insert(HandlerOf(trace, links, i));
            return;
        }
    }
}

// Finds replies that belong to another request but may have been counted
// towards `op`, because they triggered its completion or have the same key and
// operation number.
void StoryScope::FindStrayReplies(uint64_t op)
{
    const OperationLink &operation = links.operations.at(op);
    const TraceEvent &invoke = trace.events[operation.invoke];
    const size_t completion = HandlerOf(trace, links, operation.reply);
    std::set<std::optional<uint64_t>> numbers;

    for (size_t i = operation.invoke; i < std::min(operation.reply, end); i++) {
        const TraceEvent &event = trace.events[i];
        const TraceEvent *reply = MessageOf(i);

        if (event.n != invoke.n)
            continue;
        if (links.events[i].op == op) {
            if (event.kind == "send" && !IsReplyLabel(*event.label))
                numbers.insert(event.operation);
        } else if (event.kind == "recv" && reply != nullptr &&
                   IsReplyLabel(*reply->label)) {
            const bool is_reused =
                reply->key == invoke.key && numbers.contains(reply->operation);

            shows_numbers |= is_reused;
            if (is_reused || i == completion)
                stray_replies.insert(i);
        }
    }
}

// The fallback for a violation without a `key` field, as in older traces.
void StoryScope::FindKeyInMessage()
{
    const std::string text = Abbreviated(*violation.text) + " ";
    std::set<std::string> known;
    std::map<size_t, std::string> mentions; // by position in the text

    for (size_t i = 0; i < end; i++)
        if (const auto key = KeyOf(i); key && known.insert(*key).second)
            for (const std::string &name : {"\"" + *key + "\"", *key + " ",
                                            *key + ",", *key + ".", *key + ":"})
                mentions[text.find("key " + name)] = *key;
    mentions.erase(std::string::npos);
    if (!mentions.empty())
        keys.insert(mentions.begin()->second);
}

void StoryScope::FindKeys()
{
    const auto follow = [&](size_t index) {
        if (const auto key = index < end ? KeyOf(index) : std::nullopt)
            keys.insert(*key);
    };

    for (const uint64_t op : ops)
        follow(links.operations.at(op).invoke);
    follow(faulty);
    follow(detected);
    if (keys.empty() && violation.key)
        keys.insert(*KeyOf(links.violations.front()));
    if (keys.empty())
        FindKeyInMessage();
    if (!Match(*violation.text, "\\bviews?\\b").empty())
        return; // membership does not depend on any key
    // Otherwise, the test was probably checking the last key that it used.
    for (size_t i = end; keys.empty() && detected == kNoEvent && i-- > 0;)
        if (trace.run.tested ? trace.events[i].kind == "recv" &&
                                   trace.events[i].n == trace.run.tested
                             : trace.events[i].kind == "invoke")
            follow(i);
}

} // namespace judge
