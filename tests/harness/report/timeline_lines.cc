#include "harness/report/timeline_lines.h"

#include "harness/base/columns.h"
#include "harness/trace/event_text.h"
#include "harness/trace/format.h"
#include "harness/trace/suspect_events.h"

#include <algorithm>
#include <map>
#include <tuple>

namespace judge
{
namespace
{

bool Is(const TraceEvent &event, std::initializer_list<const char *> kinds)
{
    return std::find(kinds.begin(), kinds.end(), event.kind) != kinds.end();
}

// Turns a trace into lines.
class Run
{
  public:
    Run(const Trace &trace, const TraceLinks &links,
        const std::set<uint64_t> &ops)
        : trace_(trace), links_(links), ops_(ops),
          damage_(DamageIn(trace, links, ops))
    {
        FindEnd();
        FindEffects();
        FindAnswers();
        FindLostWrites();
        FindNamedWrites();
        for (size_t i = 0; i < trace_.events.size(); i++)
            if (i <= end_ || trace_.events[i].kind == "violation")
                Take(i);
    }

    std::vector<RunLine> lines;

  private:
    // All events are involved if the failure names no operation.
    bool Involved(size_t index) const
    {
        const std::optional<uint64_t> &op = links_.events[index].op;

        return ops_.empty() || (op && ops_.count(*op) > 0);
    }

    // Events after the last answer explain nothing. If an answer is missing, all may.
    void FindEnd()
    {
        const bool all =
            ops_.empty() ||
            std::any_of(ops_.begin(), ops_.end(), [&](uint64_t op) {
                const auto found = links_.operations.find(op);

                return found != links_.operations.end() &&
                       found->second.end == kNoEvent;
            });

        end_ = all ? trace_.events.size() : 0;
        for (size_t i = 0; i < trace_.events.size(); i++)
            if (Involved(i) &&
                Is(trace_.events[i], {"invoke", "reply", "return"}))
                end_ = std::max(end_, i);
    }

    // Handlers that did something that is told, besides an answer.
    void FindEffects()
    {
        for (size_t i = 0; i < trace_.events.size(); i++)
            if (Is(trace_.events[i], {"send", "reply", "note"}))
                effects_.insert(links_.events[i].handler);
    }

    bool IsAnswer(size_t send) const
    {
        return is_answer_.count(send) > 0;
    }

    // An answer is the first message that a handler sends back to the sender of the message
    // that it handles. A reaction to an answer is none.
    void FindAnswers()
    {
        for (size_t i = 0; i < trace_.events.size(); i++) {
            const TraceEvent &event = trace_.events[i];
            const size_t handler = links_.events[i].handler;

            if (event.kind == "send" && handler != kNoEvent &&
                trace_.events[handler].kind == "recv" &&
                trace_.events[handler].from == event.to &&
                !IsAnswer(links_.events[handler].send) &&
                answers_.emplace(handler, i).second)
                is_answer_.insert(i);
        }
    }

    // A crash is told with the writes that it undid.
    void FindLostWrites()
    {
        std::map<uint64_t, std::vector<size_t>> unsynced; // of a node

        for (size_t i = 0; i < trace_.events.size(); i++) {
            const TraceEvent &event = trace_.events[i];

            if (Is(event, {"put", "delete"}))
                unsynced[*event.n].push_back(i);
            else if (event.kind == "sync")
                unsynced[*event.n].clear();
            if (event.kind != "crash")
                continue;
            if (*event.lost > 0)
                for (const size_t write : unsynced[*event.n])
                    lost_in_[write] = i;
            unsynced[*event.n].clear();
        }
    }

    // A write that the judge names, or by which something was dropped, is told with the
    // message that brought it, whatever operation they are of.
    void FindNamedWrites()
    {
        std::set<uint64_t> numbers;

        for (const size_t index : damage_.dropped)
            numbers.insert(trace_.events[index].number);
        for (const auto &[receipt, why] : damage_.mistaken)
            named_.insert(receipt);

        for (const size_t index : links_.violations)
            for (const uint64_t number :
                 ReferencesIn(*trace_.events[index].text, kEventPrefix))
                numbers.insert(number);
        for (size_t i = 0; i < trace_.events.size(); i++)
            if (Is(trace_.events[i], {"put", "delete"}) &&
                numbers.count(trace_.events[i].number) > 0) {
                const size_t handler = links_.events[i].handler;

                named_.insert(i);
                if (handler != kNoEvent &&
                    (trace_.events[handler].kind == "recv" ||
                     !Involved(handler)))
                    named_.insert(handler);
            }
    }

    std::string MessageOf(size_t index) const
    {
        return MessageWords(trace_, links_, index);
    }

    // A message that does not arrive says so where it is sent.
    std::string LossOf(size_t send) const
    {
        const MessageLink &message = links_.messages.at(*trace_.events[send].m);

        if (message.end == kNoEvent)
            return " [never arrives]";
        const TraceEvent &end = trace_.events[message.end];
        return end.kind == "lose" ? " [lost: " + *end.why + "]" : "";
    }

    bool Lost(size_t send) const
    {
        const size_t end = links_.messages.at(*trace_.events[send].m).end;

        return end != kNoEvent && trace_.events[end].kind == "lose";
    }

    RunLine Plain(size_t index) const
    {
        const Words words = WordsOf(trace_, links_, index);
        RunLine line;

        line.index = line.last = index;
        line.who = words.who;
        line.what = words.what;
        line.handler = links_.events[index].handler;
        return line;
    }

    // Repeated events are counted, such as a question to a node that is cut off.
    void AddOnce(RunLine line)
    {
        const std::string key = line.who + "|" + line.what + "|" + line.after +
                                "|" + std::to_string(line.op.value_or(0)) +
                                "|" + std::to_string(crashes_);
        const auto [at, is_new] = known_.emplace(key, lines.size());

        if (is_new) {
            lines.push_back(std::move(line));
            return;
        }
        lines[at->second].times++;
        lines[at->second].last = line.index;
    }

    void Take(size_t index)
    {
        const TraceEvent &event = trace_.events[index];

        if (Is(event,
               {"cut", "join", "pause", "resume", "slow", "skew", "crash",
                "wipe", "full", "room", "fail", "open", "phase"}))
            TakeFault(index);
        else if (event.kind == "violation")
            TakeViolation(index);
        else if (lost_in_.count(index) > 0)
            TakeLostWrite(index);
        else if (named_.count(index) > 0 && event.kind != "recv")
            TakeNamed(index);
        else if (Involved(index) || named_.count(index) > 0)
            TakeStep(index);
    }

    void TakeNamed(size_t index)
    {
        RunLine line = Plain(index);

        line.child = line.what;
        line.op = links_.events[index].op;
        line.important = true;
        lines.push_back(std::move(line));
    }

    void TakeFault(size_t index)
    {
        const TraceEvent &event = trace_.events[index];
        const bool begins =
            event.kind == "open" && event.code == 0 &&
            std::none_of(trace_.events.begin(),
                         trace_.events.begin() +
                             static_cast<std::ptrdiff_t>(index),
                         [&](const TraceEvent &e) {
                             return e.kind == "crash" && e.n == event.n;
                         });
        RunLine line = Plain(index);

        if (begins || (event.kind == "phase" && event.name == "faults"))
            return;
        if (Is(event, {"crash", "wipe"})) {
            crashes_++; // what happens again happens to another state
            line.mark = "!!";
        } else if (event.kind == "phase") {
            line.mark = "==";
        } else if (event.kind != "open") {
            line.mark = "--";
        }
        line.handler = kNoEvent;
        line.important = Is(event, {"crash", "wipe", "skew"});
        // Many links are cut at once, many nodes paused.
        if (Is(event, {"cut", "join", "pause", "resume"}) && index > 0 &&
            !lines.empty() && lines.back().last + 1 == index &&
            trace_.events[index - 1].kind == event.kind &&
            trace_.events[index - 1].time_us == event.time_us) {
            RunLine &before = lines.back();
            if (event.n) {
                before.who += ", " + line.who;
                before.what = event.kind == "pause"
                                  ? "are paused: messages wait"
                                  : "go on";
                before.last = index;
                return;
            }
            if (before.who != "network") {
                before.what = before.who;
                before.who = "network";
                before.after = ": " + line.what;
            }
            before.what += ", " + line.who;
            before.last = index;
            return;
        }
        lines.push_back(std::move(line));
    }

    void TakeViolation(size_t index)
    {
        RunLine line = Plain(index);

        line.mark = "!!";
        line.what = "here the judge found the failure";
        line.important = true;
        lines.push_back(std::move(line));
    }

    void TakeLostWrite(size_t index)
    {
        RunLine line = Plain(index);

        line.after = "  [undone by the crash, #" +
                     std::to_string(trace_.events[lost_in_[index]].number) +
                     "]";
        line.child = line.what;
        line.important = true;
        lines.push_back(std::move(line));
    }

    void TakeStep(size_t index)
    {
        const TraceEvent &event = trace_.events[index];

        if (event.kind == "recv")
            TakeReceipt(index);
        else if (event.kind == "send")
            TakeSends(index);
        else if (Is(event, {"invoke", "return", "abandon", "reply"}))
            TakeOperation(index);
        else if (event.kind == "fire")
            TakeRing(index);
        else if (event.kind == "request")
            TakeRequest(index);
        else if (event.kind == "note" || event.kind == "lose")
            TakeOther(index);
        else if (!Is(event,
                     {"timer", "cancel", "put", "delete", "sync", "copy"}))
            AddOnce(Plain(index));
    }

    // Receipt and answer are one line; the receipt of the answer is only told
    // where something comes of it.
    void TakeReceipt(size_t index)
    {
        const size_t send = links_.events[index].send;
        const auto answer = answers_.find(index);
        RunLine line = Plain(index);

        line.op = links_.events[index].op;
        if (send != kNoEvent && is_answer_.count(send) > 0) {
            line.after = AnswersBefore(index, send);
            if (effects_.count(index) == 0 && named_.count(index) == 0)
                return;
        }
        if (const auto why = damage_.mistaken.find(index);
            why != damage_.mistaken.end())
            line.after = why->second;
        if (answer != answers_.end()) {
            line.after += "; answers " + MessageOf(answer->second) +
                          LossOf(answer->second);
            if (Lost(answer->second))
                line.mark = "xx";
        }
        if (named_.count(index) > 0) {
            line.important = true;
            lines.push_back(std::move(line));
        } else if (!SameElsewhere(line)) {
            AddOnce(std::move(line));
        }
    }

    // The other nodes whose answers to the same came before, and are not told.
    std::string AnswersBefore(size_t receipt, size_t send)
    {
        const uint64_t from = *trace_.events[send].n;
        std::set<uint64_t> &nodes =
            answered_[{*trace_.events[receipt].n, links_.events[receipt].op,
                       *trace_.events[send].label}];
        std::string text;

        for (const uint64_t node : nodes)
            if (node != from)
                text += (text.empty() ? ", after those of " : ", ") +
                        NodeName(node);
        nodes.insert(from);
        return text;
    }

    // Several nodes that get one message at a time, and do the same, are one line.
    bool SameElsewhere(const RunLine &line)
    {
        if (lines.empty() || line.mark != lines.back().mark)
            return false;
        RunLine &before = lines.back();
        const TraceEvent &first = trace_.events[before.index];
        const TraceEvent &event = trace_.events[line.index];

        if (first.kind != "recv" || first.time_us != event.time_us ||
            first.from != event.from || before.times > 1 ||
            before.what != line.what || before.op != line.op ||
            before.after != line.after)
            return false;
        before.also.push_back(*event.n);
        before.last = line.index;
        return true;
    }

    // The same message to several nodes is one line.
    void TakeSends(size_t index)
    {
        const TraceEvent &event = trace_.events[index];
        RunLine line = Plain(index);
        std::vector<size_t> sends;

        if (is_answer_.count(index) > 0 || taken_.count(index) > 0)
            return;
        for (size_t i = index; i < trace_.events.size(); i++) {
            const TraceEvent &other = trace_.events[i];

            if (other.n != event.n)
                continue;
            if (Is(other, {"open", "request", "recv", "fire"}))
                break; // the node's next handler
            if (other.kind == "send" &&
                links_.events[i].handler == line.handler &&
                is_answer_.count(i) == 0 && MessageOf(i) == MessageOf(index)) {
                sends.push_back(i);
                taken_.insert(i);
            }
        }
        line.what = MessageOf(index);
        line.op = links_.events[index].op;
        if (std::any_of(sends.begin(), sends.end(),
                        [&](size_t send) { return Lost(send); }))
            line.mark = "xx";
        if (sends.size() == 1) {
            const std::string to =
                std::string(Lost(index) ? "-x " : "-> ") + NodeName(*event.to);

            line.who = NodeName(*event.n) + " " + to;
            line.child = Left(to, 6) + " ";
            line.after = LossOf(index);
        } else {
            line.who = NodeName(*event.n) + " ->";
            line.child = "-> ";
            for (const size_t send : sends)
                line.after += (line.after.empty() ? " to " : ", ") +
                              NodeName(*trace_.events[send].to) + LossOf(send);
        }
        AddOnce(std::move(line));
    }

    void TakeOperation(size_t index)
    {
        const TraceEvent &event = trace_.events[index];
        const OperationLink &operation = links_.operations.at(*event.op);
        RunLine line = Plain(index);

        // The client hears the answer at once.
        if (event.kind == "reply" && operation.end != kNoEvent &&
            trace_.events[operation.end].kind == "return" &&
            trace_.events[operation.end].time_us == event.time_us)
            return;
        line.mark = event.kind == "invoke" ? ">>" : "<<";
        line.handler = kNoEvent;
        line.important = true;
        lines.push_back(std::move(line));
    }

    // A timer's number tells readers nothing, and its kind little.
    void TakeRing(size_t index)
    {
        RunLine line = Plain(index);

        if (!ops_.empty())
            return;
        line.what = "a timer " + FiringWords(trace_.events[index]);
        AddOnce(std::move(line));
    }

    // Only a request that had to wait is told, say for a paused node.
    void TakeRequest(size_t index)
    {
        const size_t invoke =
            links_.operations.at(*trace_.events[index].op).invoke;

        if (invoke == kNoEvent ||
            trace_.events[invoke].time_us != trace_.events[index].time_us)
            lines.push_back(Plain(index));
    }

    // A message that is lost stands where it is sent.
    void TakeOther(size_t index)
    {
        RunLine line = Plain(index);

        if (trace_.events[index].kind == "lose") {
            if (links_.events[index].send != kNoEvent)
                return;
            line.mark = "xx";
        }
        line.child = line.what;
        AddOnce(std::move(line));
    }

    const Trace &trace_;
    const TraceLinks &links_;
    const std::set<uint64_t> &ops_;
    size_t end_ = 0;
    std::set<size_t> effects_;           // handlers
    std::map<size_t, size_t> answers_;   // of the receipt: the answer's send
    std::set<size_t> is_answer_, taken_; // sends
    std::map<size_t, size_t> lost_in_;   // of a write: the crash
    std::set<size_t> named_;             // writes, and their handlers
    const TraceDamage damage_;
    // The nodes that have answered a node, for an operation, with a kind of message.
    std::map<std::tuple<uint64_t, std::optional<uint64_t>, std::string>,
             std::set<uint64_t>>
        answered_;
    std::map<std::string, size_t> known_;
    size_t crashes_ = 0;
};

// Of each operation: the places of its lines.
using LinesOf = std::map<std::optional<uint64_t>, std::vector<size_t>>;

void ChooseEnds(size_t count, size_t room, std::set<size_t> &chosen)
{
    const size_t head = std::min(count, room / 3);

    for (size_t i = 0; i < count; i++)
        if (i < head || i + (room - head) >= count)
            chosen.insert(i);
}

// Returns how many it chose.
size_t ChooseLastOfEach(LinesOf lines, size_t room, std::set<size_t> &chosen)
{
    size_t taken = 0;

    while (taken < room && !lines.empty())
        for (auto at = lines.begin(); taken < room && at != lines.end();
             taken++) {
            chosen.insert(at->second.back());
            at->second.pop_back();
            at = at->second.empty() ? lines.erase(at) : std::next(at);
        }
    return taken;
}

} // namespace

std::vector<RunLine> LinesOfRun(const Trace &trace, const TraceLinks &links,
                                const std::set<uint64_t> &ops)
{
    return Run(trace, links, ops).lines;
}

std::set<size_t> ChooseLines(const std::vector<RunLine> &lines,
                             const TraceLinks &links,
                             const std::set<uint64_t> &ops,
                             const std::set<uint64_t> &missing, size_t most)
{
    std::set<size_t> chosen;
    LinesOf of_missing, rest;

    for (size_t i = 0; i < lines.size(); i++) {
        const std::optional<uint64_t> &op = links.events[lines[i].index].op;

        if (lines.size() <= most || (lines[i].important && !ops.empty()))
            chosen.insert(i);
        else
            (op && missing.count(*op) > 0 ? of_missing : rest)[op].push_back(i);
    }
    size_t room = most - std::min(most, chosen.size());
    if (ops.empty()) {
        ChooseEnds(lines.size(), room, chosen);
    } else {
        room -= ChooseLastOfEach(of_missing, room - room / 3, chosen);
        ChooseLastOfEach(rest, room, chosen);
    }
    for (size_t i = 0; i < lines.size(); i++)
        if ((i == 0 || chosen.count(i - 1) > 0) &&
            (i + 1 == lines.size() || chosen.count(i + 1) > 0))
            chosen.insert(i); // shorter than saying it is not
    return chosen;
}

std::vector<uint64_t> ReferencesIn(const std::string &text,
                                   const std::string &prefix)
{
    std::vector<uint64_t> numbers;

    for (size_t at = text.find(prefix); at != std::string::npos;
         at = text.find(prefix, at + 1)) {
        const size_t begin = at + prefix.size();
        const size_t digits =
            std::min(text.find_first_not_of("0123456789", begin), text.size()) -
            begin;

        if (digits > 0 && digits < 19)
            numbers.push_back(std::stoull(text.substr(begin, digits)));
    }
    return numbers;
}

} // namespace judge
