#include "harness/report/failure_timeline.h"

#include "harness/base/columns.h"
#include "harness/report/timeline_lines.h"
#include "harness/trace/event_text.h"
#include "harness/trace/format.h"
#include "harness/trace/replica_replies.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

std::string Counted(size_t number, const std::string &noun)
{
    return std::to_string(number) + " " + noun + (number == 1 ? "" : "s");
}

class Teller
{
  public:
    Teller(const Trace &trace, size_t lines_most, size_t columns)
        : trace_(trace), links_(LinkTrace(trace)), most_(lines_most),
          columns_(columns)
    {
        for (const size_t index : links_.violations) {
            const TraceEvent &event = trace.events[index];

            ops_.insert(event.ops.begin(), event.ops.end());
            if (!event.ops.empty())
                for (const uint64_t op :
                     ReferencesIn(*event.text, kOperationPrefix))
                    if (named_.insert(op).second)
                        named_in_order_.push_back(op);
            if (event.missing)
                missing_.insert(*event.missing);
        }
    }

    RunStory Tell(const std::string &rule)
    {
        RunStory story;

        for (const uint64_t op : InOrder())
            story.operations += Operation(op);
        most_ -= std::min(most_, static_cast<size_t>(
                                     std::count(story.operations.begin(),
                                                story.operations.end(), '\n')));
        story.run = TellRun();
        story.left_out = LeftOut();
        story.length = Length();
        story.missed_quorum = MissedQuorum();
        for (const size_t index : links_.violations)
            story.broken_rule |= trace_.events[index].rule == PlainText(rule);
        return story;
    }

  private:
    std::string Number(size_t index) const
    {
        return "#" + std::to_string(trace_.events[index].number);
    }

    std::vector<uint64_t> InOrder() const
    {
        std::vector<uint64_t> order(ops_.begin(), ops_.end());
        const auto begin = [&](uint64_t op) {
            const auto found = links_.operations.find(op);

            return found == links_.operations.end() ? kNoEvent
                                                    : found->second.invoke;
        };

        for (const uint64_t op : named_)
            if (ops_.count(op) == 0 && begin(op) != kNoEvent)
                order.push_back(op);
        std::stable_sort(order.begin(), order.end(),
                         [&](auto a, auto b) { return begin(a) < begin(b); });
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
            Number(operation.invoke) + " to " +
            (operation.end == kNoEvent ? "no end" : Number(operation.end));
        std::string text = Paragraph(
            first + Left(range, 14) + "  ",
            OperationWords(trace_, operation) + " by " +
                WordsOf(trace_, links_, operation.invoke).who + " at " +
                NodeName(*invoke.n) + ": " + OutcomeWords(trace_, operation),
            columns_);

        std::vector<std::string> lines;
        if (missing_.count(op) > 0)
            lines.push_back("This is the put that is missing.");
        const std::vector<std::string> answers = AnswerLines(operation);
        const std::vector<std::string> used = NumbersUsedAgain(op);

        lines.insert(lines.end(), answers.begin(), answers.end());
        lines.insert(lines.end(), used.begin(), used.end());
        for (const std::string &line : lines)
            text +=
                Paragraph(std::string(Width(first) + 16, ' '), line, columns_);
        return text;
    }

    // Returns a line for each operation number that a node used for `op` after
    // having used it for a different operation.
    std::vector<std::string> NumbersUsedAgain(uint64_t op) const
    {
        // Maps (node, operation number) to the first client operation that used
        // the number.
        std::map<std::pair<uint64_t, uint64_t>, uint64_t> first;
        std::set<std::string> lines;

        for (size_t i = 0; i < trace_.events.size(); i++) {
            const TraceEvent &event = trace_.events[i];
            const std::optional<uint64_t> &of = links_.events[i].op;

            if (event.kind != "send" || !of || !event.operation || !event.key ||
                IsAnswer(*event.label))
                continue;
            const uint64_t before =
                first.emplace(std::pair{*event.n, *event.operation}, *of)
                    .first->second;
            if (*of == op && before != op)
                lines.insert(NodeName(*event.n) + " asks for it under number " +
                             std::to_string(*event.operation) + ", as for op " +
                             std::to_string(before));
        }
        return {lines.begin(), lines.end()};
    }

    // Describes how many replicas had replied, and how many were required.
    static std::string ReplyCount(const ReplicaAnswers &it)
    {
        const size_t nodes = it.from.size() - it.late;
        std::string line = it.wanted > nodes && nodes > 0 ? "only " : "";

        line += it.unasked ? "no node was asked to store it"
                           : (nodes == 0 ? "no node" : Counted(nodes, "node")) +
                                 " had said \"" + it.label + "\"";
        return it.wanted > 0 ? line + ", " + WantedWords(it) : line;
    }

    std::vector<std::string> AnswerLines(const OperationLink &operation) const
    {
        std::vector<std::string> lines;

        for (const ReplicaAnswers &it :
             ReplicaAnswersTo(trace_, links_, operation))
            lines.push_back(ReplyCount(it) + WhoAnswered(it));
        return lines;
    }

    // Prefers the operations that the violation's text mentions first.
    std::string MissedQuorum() const
    {
        std::vector<uint64_t> ops = named_in_order_;

        for (const uint64_t op : InOrder())
            ops.push_back(op);
        for (const uint64_t op : ops) {
            const auto found = links_.operations.find(op);

            if (found == links_.operations.end())
                continue;
            for (const ReplicaAnswers &it :
                 ReplicaAnswersTo(trace_, links_, found->second))
                if (it.from.size() - it.late < std::max<uint64_t>(it.wanted, 1))
                    return "When op " + std::to_string(op) + " was answered, " +
                           ReplyCount(it);
        }
        return "";
    }

    std::string TellRun()
    {
        const std::vector<RunLine> lines = LinesOfRun(trace_, links_, ops_);
        const std::set<size_t> chosen =
            ChooseLines(lines, links_, ops_, missing_, most_);
        std::string text = Paragraph("", SetupWords(trace_.run), columns_);
        size_t left_out = 0;

        for (size_t i = 0; i <= lines.size(); i++) {
            if (i < lines.size() && chosen.count(i) == 0) {
                left_out++;
                continue;
            }
            if (left_out > 0) {
                text += Right("...", 9) + "  " + Counted(left_out, "line") +
                        " left out\n";
                told_handler_ = kNoEvent;
            }
            left_out = 0;
            if (i < lines.size())
                text += Line(lines[i]);
        }
        return text;
    }

    // Lists the other nodes that did the same, without duplicates and in order
    // of first occurrence.
    static std::string AlsoText(const RunLine &line, uint64_t first)
    {
        std::vector<uint64_t> nodes;
        std::string text;

        for (const uint64_t node : line.also)
            if (node != first &&
                std::find(nodes.begin(), nodes.end(), node) == nodes.end())
                nodes.push_back(node);
        for (const uint64_t node : nodes)
            text += (text.empty() ? "; the same at " : ", ") + NodeName(node);
        return text +
               (line.also.size() > nodes.size() ? ", more than once" : "");
    }

    std::string Line(const RunLine &line)
    {
        const TraceEvent &event = trace_.events[line.index];
        const bool follows = line.handler != kNoEvent &&
                             line.handler == told_handler_ &&
                             !line.child.empty();
        const bool sends = event.kind == "send";
        std::string first = line.mark + Right(Number(line.index), 7);

        if (follows && event.time_us == told_us_)
            first += std::string(13, ' ');
        else
            first += Right(TimeWords(trace_, event.time_us), 13);
        if (follows)
            first += std::string(2 + kWhoColumns + 4, ' ') +
                     (sends ? line.child : "");
        else
            first += "  " + Left(line.who, kWhoColumns) + "  ";
        told_us_ = event.time_us;
        told_handler_ = line.handler != kNoEvent ? line.handler : line.index;
        const std::string op =
            line.op ? " (op " + std::to_string(*line.op) + ")" : "";
        const std::string also = AlsoText(line, event.n.value_or(0));
        const std::string times =
            line.times == 1 ? ""
                            : "  [" + std::to_string(line.times) +
                                  " times, the last " + Number(line.last) + "]";
        const bool fits = Width(first + line.what + op + line.after + also +
                                times) <= columns_;
        const bool fits_without =
            Width(first + line.what + line.after + also + times) <= columns_;

        return Paragraph(first,
                         line.what + (fits || !fits_without ? op : "") +
                             line.after + also + times,
                         columns_);
    }

    std::string LeftOut() const
    {
        return (ops_.empty()
                    ? std::string("This is the run in short.")
                    : "This shows only the events of " +
                          std::string(ops_.size() == 1 ? "this operation"
                                                       : "these operations") +
                          ", without timers and most writes to stores.") +
               " The picture, and the .jsonl next to it, have all " +
               Counted(trace_.events.size(), "event") + ".";
    }

    // Returns the first of the operations that the test issues after its
    // clients have finished, or kNoEvent if there are none.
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
        std::string text =
            Counted(all, "event") + (all == 1 ? " is left" : " are left");

        if (end != kNoEvent)
            text += ", the last " + std::to_string(all - end) +
                    " of them, from " + Number(end) +
                    " on, while the test itself asks at the end";
        return text + ".";
    }

    const Trace &trace_;
    const TraceLinks links_;
    size_t most_;
    const size_t columns_;
    std::set<uint64_t> ops_, missing_;
    std::set<uint64_t> named_; // operations mentioned in the violation's text
    std::vector<uint64_t> named_in_order_;
    // The handler whose effects are currently being printed.
    size_t told_handler_ = kNoEvent;
    uint64_t told_us_ = 0;
};

} // namespace

RunStory StoryOfRun(const std::string &jsonl, const std::string &rule,
                    size_t lines_most, size_t columns)
{
    const Trace trace = ReadTrace(jsonl);

    return Teller(trace, lines_most, columns).Tell(rule);
}

} // namespace judge
