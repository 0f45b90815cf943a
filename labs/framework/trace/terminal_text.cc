#include "trace/terminal_text.h"

#include "judge/support/columns.h"
#include "trace/event_text.h"
#include "trace/message_roles.h"
#include "trace/replica_replies.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

std::string Number(const Trace &trace, size_t index)
{
    return "#" + std::to_string(trace.events[index].number);
}

const char *MarkOf(const std::string &kind)
{
    static const std::map<std::string, const char *> marks = {
        {"invoke", ">>"}, {"return", "<<"},    {"abandon", "<<"},
        {"lose", "xx"},   {"crash", "!!"},     {"cut", "--"},
        {"join", "--"},   {"pause", "--"},     {"resume", "--"},
        {"slow", "--"},   {"skew", "--"},      {"phase", "=="},
        {"wipe", "!!"},   {"full", "--"},      {"room", "--"},
        {"fail", "!!"},   {"violation", "!!"}, {"copy", "x2"}};
    const auto mark = marks.find(kind);

    return mark == marks.end() ? "  " : mark->second;
}

bool IsFaultOrRecovery(const TraceEvent &event)
{
    return event.kind == "crash" || event.kind == "cut" ||
           event.kind == "join" || event.kind == "pause" ||
           event.kind == "resume" || event.kind == "slow" ||
           event.kind == "skew" || event.kind == "phase" ||
           event.kind == "open" || event.kind == "wipe" ||
           event.kind == "full" || event.kind == "room" || event.kind == "fail";
}

class NarrativeWriter
{
  public:
    NarrativeWriter(const Trace &trace, const NarrativeOptions &options)
        : trace_(trace), links_(LinkTraceWithRoles(trace)), options_(options)
    {
        for (const size_t index : links_.violations)
            involved_.insert(trace.events[index].ops.begin(),
                             trace.events[index].ops.end());
    }

    std::string Render()
    {
        const std::vector<size_t> candidates = Candidates();
        const std::set<size_t> chosen = Choose(candidates);
        size_t omitted = 0, first_omitted = kNoEvent, last_omitted = kNoEvent;

        Head();
        for (const size_t index : candidates) {
            if (chosen.count(index) == 0) {
                first_omitted = omitted++ == 0 ? index : first_omitted;
                last_omitted = index;
                continue;
            }
            Gap(omitted, first_omitted, last_omitted);
            omitted = 0;
            Line(index);
        }
        Gap(omitted, first_omitted, last_omitted);
        Tail();
        return out_;
    }

  private:
    bool Involved(size_t index) const
    {
        const std::optional<uint64_t> &op = links_.events[index].op;

        return op && involved_.count(*op) > 0;
    }

    std::vector<size_t> Candidates() const
    {
        std::vector<size_t> candidates;

        for (size_t i = 0; i < trace_.events.size(); i++) {
            const TraceEvent &event = trace_.events[i];
            const EventLink &link = links_.events[i];
            const bool relevant =
                link.key == options_.key || event.key == options_.key ||
                IsFaultOrRecovery(event) || event.kind == "violation";

            if (!options_.key || relevant)
                candidates.push_back(i);
        }
        return candidates;
    }

    // Selects the events to print. Events involved in the violation have the
    // highest priority, followed by faults. The remaining space is split 1:2
    // between the start and the end of the run.
    std::set<size_t> Choose(const std::vector<size_t> &candidates) const
    {
        std::set<size_t> chosen;
        std::vector<size_t> faults, rest;
        const size_t limit = options_.max_events;

        if (limit == 0 || candidates.size() <= limit)
            return {candidates.begin(), candidates.end()};
        // Events after the violation cannot have caused it.
        const size_t last =
            links_.violations.empty() ? 0 : links_.violations.back();
        for (const size_t index : candidates)
            if ((Involved(index) && index < last) ||
                trace_.events[index].kind == "violation")
                chosen.insert(index);
            else if (IsFaultOrRecovery(trace_.events[index]))
                faults.push_back(index);
        size_t budget = limit - std::min(limit, chosen.size());
        // The most recent faults are the most relevant.
        const size_t fault_count = std::min(faults.size(), budget / 3);
        chosen.insert(faults.end() - static_cast<std::ptrdiff_t>(fault_count),
                      faults.end());
        budget -= fault_count;
        for (const size_t index : candidates)
            if (chosen.count(index) == 0)
                rest.push_back(index);
        const size_t head = std::min(rest.size(), budget / 3);
        const size_t tail = std::min(rest.size() - head, budget - head);
        chosen.insert(rest.begin(),
                      rest.begin() + static_cast<std::ptrdiff_t>(head));
        chosen.insert(rest.end() - static_cast<std::ptrdiff_t>(tail),
                      rest.end());
        for (size_t i = 1; i + 1 < candidates.size(); i++)
            if (chosen.count(candidates[i - 1]) > 0 &&
                chosen.count(candidates[i + 1]) > 0)
                // Replacing one event with an omission marker saves no space.
                chosen.insert(candidates[i]);
        return chosen;
    }

    void Head()
    {
        out_ += Paragraph("", DescribeTest(trace_.run));
        out_ +=
            Paragraph("", DescribeSetup(trace_.run) +
                              (options_.key ? "; showing only events for key " +
                                                  *options_.key
                                            : ""));
        out_ += "\n";
    }

    void Gap(size_t omitted, size_t first, size_t last)
    {
        if (omitted == 0)
            return;
        out_ += Right("...", 9) + "  " + std::to_string(omitted) +
                (omitted == 1 ? " event" : " events") + " omitted (" +
                Number(trace_, first) +
                (omitted == 1 ? "" : " to " + Number(trace_, last)) + ")\n";
        current_handler_ = kNoEvent;
    }

    void Line(size_t index)
    {
        const TraceEvent &event = trace_.events[index];
        const EventLink &link = links_.events[index];
        const EventDescription description =
            DescribeEvent(trace_, links_, index);
        const std::string mark = std::string(MarkOf(event.kind)) +
                                 (Involved(index) ? "*" : " ") +
                                 Right(Number(trace_, index), 6);
        // Indent a handler's effects below it. A lost or duplicated message
        // does not interrupt the group.
        const bool follows =
            link.handler != kNoEvent && link.handler == current_handler_;

        if (follows) {
            const bool send = event.kind == "send";
            const std::string to =
                send ? description.who.substr(description.who.find("->")) : "";

            out_ += Paragraph(
                mark +
                    Right(event.time_us == last_time_us_ ? "" : Time(event),
                          13) +
                    std::string(2 + kActorColumns + 2, ' ') + "  " +
                    (send ? Left(to, 6) + " " : ""),
                description.what);
            last_time_us_ = event.time_us;
            return;
        }
        last_time_us_ = event.time_us;
        if (event.kind == "violation") {
            out_ += Paragraph(mark + Right(Time(event), 13) + "  ",
                              "Broken rule: " + *event.rule);
            return; // the full explanation is printed at the end
        }
        out_ += Paragraph(mark + Right(Time(event), 13) + "  " +
                              Left(description.who, kActorColumns) + "  ",
                          description.what);
        if (event.kind != "lose" && event.kind != "copy")
            current_handler_ = link.handler != kNoEvent ? link.handler : index;
    }

    std::string Time(const TraceEvent &event) const
    {
        return FormatTraceTime(trace_, event.time_us);
    }

    void Tail()
    {
        for (const size_t index : links_.violations) {
            const TraceEvent &event = trace_.events[index];

            out_ +=
                "\n" + Paragraph("", "BROKEN at " + Number(trace_, index) +
                                         ", " + Time(event) +
                                         (event.n ? ", on " + NodeName(*event.n)
                                                  : "") +
                                         "; broken rule: " + *event.rule);
            out_ += Paragraph("  ", *event.text);
            for (const uint64_t op : event.ops)
                Operation(op);
        }
        if (links_.violations.empty())
            out_ += "\nThe trace contains no violations.\n";
        if (!involved_.empty())
            out_ += "Lines marked * belong to these operations.\n";
        if (!trace_.run.page.empty())
            out_ += "The rule is explained in " + trace_.run.page + "\n";
    }

    void Operation(uint64_t op)
    {
        const auto found = links_.operations.find(op);
        const std::string first = "    op " + Left(std::to_string(op), 4) + " ";

        if (found == links_.operations.end() ||
            found->second.invoke == kNoEvent) {
            out_ += first + "is not in the trace\n";
            return;
        }
        const OperationLink &operation = found->second;
        const TraceEvent &invoke = trace_.events[operation.invoke];
        const std::string range =
            Number(trace_, operation.invoke) +
            (operation.end == kNoEvent
                 ? " onwards"
                 : " to " + Number(trace_, operation.end));
        const std::string replies =
            DescribeReplicaReplies(trace_, links_, operation);

        out_ += Paragraph(first + Left(range, 14) + "  ",
                          DescribeEvent(trace_, links_, operation.invoke).who +
                              " through " + NodeName(*invoke.n) + ": " +
                              DescribeClientOp(trace_, operation) + " -> " +
                              DescribeOutcome(trace_, operation));
        if (!replies.empty())
            out_ += Paragraph(std::string(28, ' '),
                              "replied at " + Number(trace_, operation.reply) +
                                  " after receiving " + replies);
    }

    const Trace &trace_;
    const TraceLinks links_;
    const NarrativeOptions &options_;
    std::set<uint64_t> involved_;
    // The handler whose effects are currently being printed.
    size_t current_handler_ = kNoEvent;
    uint64_t last_time_us_ = 0;
    std::string out_;
};

} // namespace

std::string Narrative(const std::string &jsonl, const NarrativeOptions &options)
{
    const Trace trace = ReadTrace(jsonl);

    return NarrativeWriter(trace, options).Render();
}

} // namespace judge
