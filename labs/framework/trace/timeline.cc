#include "trace/timeline.h"

#include "judge/support/columns.h"
#include "trace/event_text.h"
#include "trace/faulty_event.h"
#include "trace/format.h"
#include "trace/message_roles.h"
#include "trace/replica_replies.h"
#include "trace/story_phrases.h"
#include "trace/timeline_lines.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

std::string Counted(size_t number, const std::string &noun)
{
    return Format("{} {}{}", number, noun, number == 1 ? "" : "s");
}

class TimelineWriter
{
  public:
    TimelineWriter(const Trace &trace, size_t columns)
        : trace_(trace), links_(LinkTraceWithRoles(trace)), columns_(columns)
    {
        for (const size_t index : links_.violations) {
            const TraceEvent &event = trace.events[index];

            ops_.insert(event.ops.begin(), event.ops.end());
            if (!event.ops.empty())
                for (const uint64_t op :
                     ReferencesIn(*event.text, kOperationPrefix))
                    mentioned_.insert(op);
            if (event.missing)
                missing_.insert(*event.missing);
        }
    }

    FailureTimeline Render(const std::string &rule)
    {
        FailureTimeline timeline;

        for (const uint64_t op : InOrder())
            timeline.operations += Operation(op);
        timeline.story = BuildStory(trace_, links_);
        timeline.length = Length();
        timeline.hint = TimerHint();
        timeline.faulty_event = DescribeFaultyEvent();
        if (const size_t handler = SuspectHandler(trace_, links_);
            handler != kNoEvent)
            timeline.suspect_handler = Number(handler);
        for (const size_t index : links_.violations)
            timeline.broken_rule |=
                trace_.events[index].rule == PlainText(rule);
        return timeline;
    }

    std::string Narrate(const std::optional<std::string> &key, size_t max_lines)
    {
        std::vector<TimelineLine> lines;

        for (size_t i = 0; i < trace_.events.size(); i++) {
            const TraceEvent &event = trace_.events[i];
            const EventLink &link = links_.events[i];

            if (key && link.key != key && event.key != key &&
                FaultMark(event.kind) == nullptr)
                continue;
            lines.push_back(LineOfEvent(trace_, links_, i));
            lines.back().focus = event.kind == "violation" ||
                                 (link.op && ops_.contains(*link.op) &&
                                  i < links_.violations.back());
        }
        // Reserve up to a third of the lines for the most recent faults.
        for (size_t i = lines.size(), left = max_lines / 3;
             left > 0 && i-- > 0;)
            if (FaultMark(trace_.events[lines[i].index].kind) != nullptr) {
                lines[i].focus = true;
                left--;
            }
        const std::string title =
            DescribeTest(trace_.run) +
            (key ? "; showing only events for key " + *key : "");

        return Paragraph("", title) +
               RenderLines(lines, SelectTimelineLines(lines, max_lines)) +
               "\n" + Conclusion();
    }

  private:
    // Returns the end of a narrative, which explains the violations.
    std::string Conclusion() const
    {
        std::string text;

        if (links_.violations.empty())
            text = "The trace contains no violations.\n";
        for (const size_t index : links_.violations) {
            const TraceEvent &event = trace_.events[index];

            text += Paragraph(
                "", "BROKEN at " + Number(index) + ", " +
                        FormatTraceTime(trace_, event.time_us) +
                        (event.n ? ", on " + NodeName(*event.n) : "") +
                        "; broken rule: " + *event.rule);
            text += Paragraph("  ", *event.text);
        }
        for (const uint64_t op : InOrder())
            text += Operation(op);
        if (!trace_.run.page.empty())
            text += "The rule is explained in " + trace_.run.page + "\n";
        return text;
    }

    std::string Number(size_t index) const
    {
        return Format("#{}", trace_.events[index].number);
    }

    std::string TimerHint() const
    {
        for (size_t i = 0; i < trace_.events.size(); i++)
            if (trace_.events[i].text == kForeignTimer &&
                links_.events[i].handler != kNoEvent)
                return "The timer that fired at " +
                       Number(links_.events[i].handler) +
                       " was set with env_timer, which the library does not "
                       "support. Use "
                       "pending_set_retry and pending_set_deadline to schedule "
                       "on_retry and on_deadline.";
        return "";
    }

    std::string DescribeFaultyEvent() const
    {
        const size_t faulty = FaultyEvent(trace_, links_);
        const size_t handler = HandlerOf(trace_, links_, faulty);

        if (faulty == kNoEvent)
            return "";
        std::string text = SummarizeEvent(trace_, links_, faulty);
        if (handler != kNoEvent && handler != faulty)
            text += "\nin the handler of " +
                    SummarizeEvent(trace_, links_, handler);
        return text;
    }

    std::vector<uint64_t> InOrder() const
    {
        std::vector<uint64_t> order(ops_.begin(), ops_.end());
        const auto begin = [&](uint64_t op) {
            const auto found = links_.operations.find(op);

            return found == links_.operations.end() ? kNoEvent
                                                    : found->second.invoke;
        };

        for (const uint64_t op : mentioned_)
            if (!ops_.contains(op) && begin(op) != kNoEvent)
                order.push_back(op);
        std::ranges::stable_sort(
            order, [&](auto a, auto b) { return begin(a) < begin(b); });
        return order;
    }

    std::string Operation(uint64_t op) const
    {
        const auto found = links_.operations.find(op);
        const std::string first = "op " + Left(std::to_string(op), 3) + " ";

        if (found == links_.operations.end() ||
            found->second.invoke == kNoEvent)
            return first + "is not in the trace\n";
        const OperationLink &operation = found->second;
        const TraceEvent &invoke = trace_.events[operation.invoke];
        const std::string range =
            Number(operation.invoke) + (operation.end == kNoEvent
                                            ? " onwards"
                                            : " to " + Number(operation.end));
        std::string text = Paragraph(
            first + Left(range, 14) + "  ",
            Format("{} by {} at {}: {}", DescribeClientOp(trace_, operation),
                   DescribeEvent(trace_, links_, operation.invoke).who,
                   NodeName(*invoke.n), DescribeOutcome(trace_, operation)),
            columns_);

        std::vector<std::string> lines;
        if (missing_.contains(op))
            lines.push_back("This is the put whose value is missing.");
        const std::vector<std::string> replies = ReplyLines(operation);
        const std::vector<std::string> reused = ReusedNumbers(op);

        lines.insert(lines.end(), replies.begin(), replies.end());
        lines.insert(lines.end(), reused.begin(), reused.end());
        for (const std::string &line : lines)
            text +=
                Paragraph(std::string(Width(first) + 16, ' '), line, columns_);
        return text;
    }

    // Reports reused operation numbers. Returns one line for each number that a
    // node assigned to `op` and had previously assigned to a different
    // operation.
    std::vector<std::string> ReusedNumbers(uint64_t op) const
    {
        // Maps (node, operation number) to the first client operation that used
        // the number.
        std::map<std::pair<uint64_t, uint64_t>, uint64_t> first;
        std::set<std::string> lines;

        for (size_t i = 0; i < trace_.events.size(); i++) {
            const TraceEvent &event = trace_.events[i];
            const std::optional<uint64_t> &owner = links_.events[i].op;

            if (event.kind != "send" || !owner || !event.operation ||
                !event.key || IsReplyLabel(*event.label))
                continue;
            // In a lab's own protocol, a handler may relay a peer's operation
            // number, so consider only the handlers of client requests.
            if (const size_t handler = links_.events[i].handler;
                trace_.run.HasOwnProtocol() &&
                (handler == kNoEvent ||
                 trace_.events[handler].kind != "request"))
                continue;
            const uint64_t before =
                first.emplace(std::pair{*event.n, *event.operation}, *owner)
                    .first->second;
            if (*owner == op && before != op)
                lines.insert(Format("{} reuses operation number {} from op {}",
                                    NodeName(*event.n), *event.operation,
                                    before));
        }
        return {lines.begin(), lines.end()};
    }

    // Describes how many replicas had replied, and how many were required.
    static std::string ReplyCount(const ReplicaReplies &it)
    {
        const size_t nodes = it.from.size() - it.late;
        std::string line = it.required > nodes && nodes > 0 ? "only " : "";

        line += it.not_requested
                    ? "no write request was sent"
                    : (nodes == 0 ? "no node" : Counted(nodes, "node")) +
                          " had replied \"" + it.label + "\"";
        return it.required > 0 ? line + " (" + DescribeRequirement(it) + ")"
                               : line;
    }

    std::vector<std::string> ReplyLines(const OperationLink &operation) const
    {
        std::vector<std::string> lines;

        for (const ReplicaReplies &it :
             ReplicaRepliesTo(trace_, links_, operation))
            lines.push_back(trace_.run.HasOwnProtocol()
                                ? Format("its node had received \"{}\" from {}",
                                         it.label, ListPhrase(it.from))
                                : ReplyCount(it) + DescribeSenders(it));
        return lines;
    }

    std::string RenderLines(const std::vector<TimelineLine> &lines,
                            const std::set<size_t> &chosen)
    {
        std::string text = Paragraph("", DescribeSetup(trace_.run), columns_);
        size_t omitted = 0;

        for (size_t i = 0; i <= lines.size(); i++) {
            if (i < lines.size() && !chosen.contains(i)) {
                omitted++;
                continue;
            }
            if (omitted > 0) {
                text += Format("{}  {} omitted\n", Right("...", 9),
                               Counted(omitted, "line"));
                current_handler_ = kNoEvent;
            }
            omitted = 0;
            if (i < lines.size())
                text += Line(lines[i]);
        }
        return text;
    }

    std::string Line(const TimelineLine &line)
    {
        const TraceEvent &event = trace_.events[line.index];
        const bool follows = line.handler != kNoEvent &&
                             line.handler == current_handler_ &&
                             !line.child.empty();
        const bool sends = event.kind == "send";
        std::string first = line.mark + Right(Number(line.index), 7);

        if (follows && event.time_us == last_time_us_)
            first += std::string(13, ' ');
        else
            first += Right(FormatTraceTime(trace_, event.time_us), 13);
        if (follows)
            first += std::string(2 + kActorColumns + 4, ' ') +
                     (sends ? line.child : "");
        else
            first += "  " + Left(line.who, kActorColumns) + "  ";
        last_time_us_ = event.time_us;
        current_handler_ = line.handler != kNoEvent ? line.handler : line.index;
        const std::string op = line.op ? Format(" (op {})", *line.op) : "";

        return Paragraph(first, line.what + op, columns_);
    }

    // Returns the index of the event at which the test's final operations
    // begin, after all clients have finished. Returns kNoEvent if there are no
    // such operations.
    size_t FinalOperations() const
    {
        size_t begin = kNoEvent;
        bool clients = false;

        for (size_t i = 0; i < trace_.events.size(); i++) {
            const TraceEvent &event = trace_.events[i];

            if (event.kind != "invoke")
                continue;
            if (event.client.value_or(-1) >= 0) {
                clients = true;
                begin = kNoEvent;
            } else if (begin == kNoEvent) {
                begin = i;
            }
        }
        return clients ? begin : kNoEvent;
    }

    std::string Length() const
    {
        const size_t all = trace_.events.size(), end = FinalOperations();
        std::string text = "The shrunk run has " + Counted(all, "event");

        if (end != kNoEvent)
            text += Format(
                ", including {} ({} onwards) during the test's final checks",
                all - end, Number(end));
        return text + ".";
    }

    const Trace &trace_;
    const TraceLinks links_;
    const size_t columns_;
    std::set<uint64_t> ops_, missing_;
    std::set<uint64_t>
        mentioned_; // operations mentioned in the violation's text
    // The handler whose effects are currently being printed.
    size_t current_handler_ = kNoEvent;
    uint64_t last_time_us_ = 0;
};

} // namespace

FailureTimeline BuildFailureTimeline(const std::string &jsonl,
                                     const std::string &rule, size_t columns)
{
    const Trace trace = ReadTrace(jsonl);

    return TimelineWriter(trace, columns).Render(rule);
}

std::string Narrative(const std::string &jsonl, const NarrativeOptions &options)
{
    const Trace trace = ReadTrace(jsonl);
    const size_t max_lines =
        options.max_events > 0 ? options.max_events : SIZE_MAX;

    return TimelineWriter(trace, kColumns).Narrate(options.key, max_lines);
}

} // namespace judge
