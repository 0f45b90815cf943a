#include "trace/timeline_lines.h"

#include "judge/support/columns.h"
#include "trace/event_text.h"
#include "trace/faulty_event.h"
#include "trace/format.h"
#include "trace/suspect_events.h"

#include <algorithm>
#include <map>
#include <tuple>

namespace judge
{
namespace
{

// The maximum number of recipients that are listed on one line.
constexpr size_t kMaxRecipients = 12;

bool Is(const TraceEvent &event, std::initializer_list<const char *> kinds)
{
    return std::find(kinds.begin(), kinds.end(), event.kind) != kinds.end();
}

// Converts the events of a trace to timeline lines.
class LineBuilder
{
  public:
    LineBuilder(const Trace &trace, const TraceLinks &links,
                const std::set<uint64_t> &ops)
        : trace_(trace), links_(links), ops_(ops),
          faulty_(FaultyEvent(trace, links)),
          suspects_(FindSuspectEvents(trace, links, ops))
    {
        FindEnd();
        FindEffects();
        FindReplies();
        FindLostWrites();
        FindPinnedEvents();
        FindFocus();
        FindIgnoredReplies();
        for (size_t i = 0; i < trace_.events.size(); i++) {
            const size_t before = lines.size();

            if (i <= end_ || focus_.count(i) > 0 ||
                trace_.events[i].kind == "violation")
                AddEvent(i);
            if (lines.size() > before && focus_.count(i) > 0)
                lines.back().focus = true;
            if (lines.size() > before && i == faulty_) {
                lines.back().mark = "=>";
                lines.back().after += "  [BREAKS THE RULE]";
            }
        }
    }

    std::vector<TimelineLine> lines;

  private:
    // Returns whether an event belongs to an operation involved in the
    // violation. If the violation names no operations, every event qualifies
    // unless it concerns a different key than the faulty event.
    bool Involved(size_t index) const
    {
        const std::optional<uint64_t> &op = links_.events[index].op;

        if (ops_.empty() && faulty_ != kNoEvent && !trace_.run.tested)
            return links_.events[index].key == links_.events[faulty_].key;
        return ops_.empty() || (op && ops_.count(*op) > 0);
    }

    // Returns whether the event occurs on a node that the test only simulates.
    // The tested node's own events already show these messages.
    bool IsOnSimulatedPeer(const TraceEvent &event) const
    {
        return trace_.run.tested && event.n && event.n != trace_.run.tested;
    }

    // Finds the last relevant event, which is the end of the last operation
    // involved. If one of the operations never ended, the whole trace is
    // relevant. An operation can outlive its reply, as in read repair. Its
    // later messages count too, unless a value is missing from a reply.
    void FindEnd()
    {
        const bool all =
            ops_.empty() ||
            std::any_of(ops_.begin(), ops_.end(), [&](uint64_t op) {
                const auto found = links_.operations.find(op);

                return found != links_.operations.end() &&
                       found->second.end == kNoEvent;
            });

        size_t messages_end = 0;

        for (const size_t index : links_.violations)
            if (!trace_.events[index].missing)
                messages_end = index;
        end_ = all ? trace_.events.size() : 0;
        for (size_t i = 0; i < trace_.events.size(); i++)
            if (Involved(i) &&
                (Is(trace_.events[i], {"invoke", "reply", "return"}) ||
                 (i < messages_end && Is(trace_.events[i], {"send", "recv"}))))
                end_ = std::max(end_, i);
    }

    // Finds the handlers that have a visible effect: a message, a reply to a
    // client or a note.
    void FindEffects()
    {
        for (size_t i = 0; i < trace_.events.size(); i++)
            if (Is(trace_.events[i], {"send", "reply", "note"}))
                effects_.insert(links_.events[i].handler);
    }

    bool IsReply(size_t send) const
    {
        return is_reply_.count(send) > 0 ||
               (send != kNoEvent && IsReplyLabel(*trace_.events[send].label));
    }

    // Finds the messages that are replies. When a node handles a request, the
    // first message that it sends back to the requester counts as the reply. A
    // message sent in response to a reply does not count.
    void FindReplies()
    {
        for (size_t i = 0; i < trace_.events.size(); i++) {
            const TraceEvent &event = trace_.events[i];
            const size_t handler = links_.events[i].handler;

            if (event.kind == "send" && handler != kNoEvent &&
                trace_.events[handler].kind == "recv" &&
                trace_.events[handler].from == event.to &&
                !IsQueryLabel(*event.label) &&
                !IsReply(links_.events[handler].send) &&
                replies_.emplace(handler, i).second)
                is_reply_.insert(i);
        }
    }

    // Finds the unsynced writes that were lost in each crash, so that they can
    // be shown.
    void FindLostWrites()
    {
        std::map<uint64_t, std::vector<size_t>> unsynced; // indexed by node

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

    // Finds suspicious deletions and the events that the violation's text
    // mentions. Each of these events is shown together with the message that
    // caused it, even if it belongs to an unrelated operation.
    void FindPinnedEvents()
    {
        std::set<uint64_t> numbers;

        for (const size_t index : suspects_.dropped)
            numbers.insert(trace_.events[index].number);
        for (const auto &[receipt, why] : suspects_.mistaken)
            pinned_.insert(receipt);

        for (const size_t index : links_.violations)
            for (const uint64_t number :
                 ReferencesIn(*trace_.events[index].text, kEventPrefix))
                numbers.insert(number);
        for (size_t i = 0; i < trace_.events.size(); i++)
            if ((faulty_ != kNoEvent ||
                 Is(trace_.events[i], {"put", "delete"})) &&
                numbers.count(trace_.events[i].number) > 0) {
                const size_t handler = links_.events[i].handler;

                pinned_.insert(i);
                if (handler != kNoEvent &&
                    (trace_.events[handler].kind == "recv" ||
                     !Involved(handler)))
                    pinned_.insert(handler);
            }
    }

    // Finds the faulty event, its handler with the handler's effects, and the
    // events that led to that handler. For a single tested node, the suspect
    // handler is shown in this way even if no event is known to be faulty.
    void FindFocus()
    {
        constexpr size_t kMaxEffects = 12;
        const size_t handler = trace_.run.tested
                                   ? SuspectHandler(trace_, links_)
                                   : HandlerOf(trace_, links_, faulty_);
        size_t effects = 0;

        focus_handler_ = handler;
        if (faulty_ != kNoEvent) {
            focus_ = pinned_;
            focus_.insert(faulty_);
            replies_.erase(links_.events[faulty_].handler);
        }
        if (handler != kNoEvent) {
            focus_.insert(handler);
            replies_.erase(handler); // show the effects in their real order
            for (const size_t cause : EventsLeadingTo(trace_, links_, handler))
                focus_.insert(cause);
            for (size_t i = trace_.events.size(); i-- > handler;)
                if (links_.events[i].handler == handler &&
                    !Is(trace_.events[i], {"sync", "cancel"}) &&
                    effects++ < kMaxEffects)
                    focus_.insert(i);
        }
        pinned_.insert(focus_.begin(), focus_.end());
        // A tested node's writes are shown, so they must precede its reply.
        for (size_t i = 0; trace_.run.tested && i < trace_.events.size(); i++)
            if (Is(trace_.events[i], {"put", "delete"}))
                replies_.erase(links_.events[i].handler);
    }

    // Finds the last few replies that had no effect. They often explain a
    // missing or wrong result, whichever operation they belong to.
    void FindIgnoredReplies()
    {
        constexpr size_t kMaxShown = 3;

        for (size_t i = trace_.events.size(), shown = 0;
             shown < kMaxShown && i-- > 0;)
            if (trace_.events[i].kind == "note" &&
                trace_.events[i].text->rfind(kIgnoredReply, 0) == 0) {
                focus_.insert(i);
                pinned_.insert(i);
                shown++;
            }
    }

    // Returns whether a send is shown on the line of the message it replies to.
    bool IsShownAsReply(size_t send) const
    {
        const auto reply = replies_.find(links_.events[send].handler);

        return reply != replies_.end() && reply->second == send;
    }

    std::string MessageOf(size_t index) const
    {
        return DescribeMessage(trace_, links_, index);
    }

    // Returns the annotation for a sent message that is never delivered, or an
    // empty string.
    std::string LossOf(size_t send) const
    {
        const MessageLink &message = links_.messages.at(*trace_.events[send].m);

        // A monitor stops the run before the faulty handler's messages arrive.
        if (message.end == kNoEvent && faulty_ != kNoEvent &&
            links_.events[send].handler == links_.events[faulty_].handler)
            return "";
        if (message.end == kNoEvent)
            return std::string(" ") + UndeliveredMark(trace_);
        const TraceEvent &end = trace_.events[message.end];
        return end.kind == "lose" ? " [lost: " + *end.why + "]" : "";
    }

    bool Lost(size_t send) const
    {
        const size_t end = links_.messages.at(*trace_.events[send].m).end;

        return end != kNoEvent && trace_.events[end].kind == "lose";
    }

    TimelineLine Plain(size_t index) const
    {
        return LineOfEvent(trace_, links_, index);
    }

    // Adds a line, or increments the count of an identical earlier line. This
    // collapses repetitions such as retries to an unreachable node.
    void AddOnce(TimelineLine line)
    {
        const std::string key = line.who + "|" + line.what + "|" + line.after +
                                "|" + std::to_string(line.op.value_or(0)) +
                                "|" + std::to_string(epoch_);
        const auto [at, is_new] = known_.emplace(key, lines.size());

        if (is_new || pinned_.count(line.index) > 0) {
            lines.push_back(std::move(line));
            return;
        }
        lines[at->second].times++;
        lines[at->second].last = line.index;
    }

    void AddEvent(size_t index)
    {
        const TraceEvent &event = trace_.events[index];

        if (IsOnSimulatedPeer(event))
            return;
        if (Is(event,
               {"cut", "join", "pause", "resume", "slow", "skew", "crash",
                "wipe", "full", "room", "fail", "open", "phase"}))
            AddFault(index);
        else if (event.kind == "violation")
            AddViolation(index);
        else if (lost_in_.count(index) > 0)
            AddLostWrite(index);
        else if (pinned_.count(index) > 0 &&
                 !Is(event,
                     {"recv", "send", "invoke", "return", "abandon", "reply"}))
            AddPinned(index);
        else if (Involved(index) || pinned_.count(index) > 0)
            AddStep(index);
    }

    void AddPinned(size_t index)
    {
        TimelineLine line = Plain(index);

        line.child = line.what;
        if (!trace_.events[index].op) // otherwise the text includes it
            line.op = links_.events[index].op;
        line.important = true;
        lines.push_back(std::move(line));
    }

    void AddFault(size_t index)
    {
        const TraceEvent &event = trace_.events[index];
        const bool first_start =
            event.kind == "open" && event.code == 0 &&
            std::none_of(trace_.events.begin(),
                         trace_.events.begin() +
                             static_cast<std::ptrdiff_t>(index),
                         [&](const TraceEvent &e) {
                             return e.kind == "crash" && e.n == event.n;
                         });
        TimelineLine line = Plain(index);

        if ((first_start && focus_.count(index) == 0) ||
            (event.kind == "phase" && event.name == "faults"))
            return;
        if (Is(event, {"crash", "wipe"})) {
            epoch_++;
            line.mark = "!!";
        } else if (event.kind == "phase") {
            line.mark = "==";
        } else if (event.kind != "open") {
            line.mark = "--";
        }
        line.handler = kNoEvent;
        line.important = Is(event, {"crash", "wipe", "skew"});
        // Merge simultaneous faults of the same kind into one line.
        if (Is(event, {"cut", "join", "pause", "resume"}) && index > 0 &&
            !lines.empty() && lines.back().last + 1 == index &&
            trace_.events[index - 1].kind == event.kind &&
            trace_.events[index - 1].time_us == event.time_us) {
            TimelineLine &before = lines.back();
            if (event.n) {
                before.who += ", " + line.who;
                before.what = event.kind == "pause"
                                  ? "are paused: incoming messages are queued"
                                  : "resume";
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

    void AddViolation(size_t index)
    {
        TimelineLine line = Plain(index);

        line.mark = "!!";
        line.what = "the judge detected the failure here";
        line.important = true;
        lines.push_back(std::move(line));
    }

    void AddLostWrite(size_t index)
    {
        TimelineLine line = Plain(index);

        line.after = "  [lost in the crash at #" +
                     std::to_string(trace_.events[lost_in_[index]].number) +
                     "]";
        line.child = line.what;
        line.important = true;
        lines.push_back(std::move(line));
    }

    void AddStep(size_t index)
    {
        const TraceEvent &event = trace_.events[index];

        if (event.kind == "recv")
            AddReceipt(index);
        else if (event.kind == "send")
            AddSends(index);
        else if (Is(event, {"invoke", "return", "abandon", "reply"}))
            AddOperation(index);
        else if (event.kind == "fire")
            AddTimer(index);
        else if (event.kind == "request")
            AddRequest(index);
        else if (event.kind == "note" || event.kind == "lose")
            AddOther(index);
        else if (trace_.run.tested && Is(event, {"put", "delete"}))
            AddWrite(index);
        else if (!Is(event,
                     {"timer", "cancel", "put", "delete", "sync", "copy"}))
            AddOnce(Plain(index));
    }

    void AddWrite(size_t index)
    {
        TimelineLine line = Plain(index);

        if (line.handler == 0) // the first start only initialises the store
            return;
        epoch_++;
        line.child = line.what;
        lines.push_back(std::move(line));
    }

    // Adds one line for a received message and the reply to it. The receipt of
    // a reply is shown only if it has a visible effect or is suspicious.
    void AddReceipt(size_t index)
    {
        const size_t send = links_.events[index].send;
        const auto reply = replies_.find(index);
        TimelineLine line = Plain(index);

        // Only a test's final queries matter, because it accepted the replies
        // to the earlier ones.
        if (trace_.run.tested && index < focus_handler_ &&
            reply != replies_.end() && pinned_.count(index) == 0 &&
            IsQuery(trace_, links_, index))
            return;
        line.op = links_.events[index].op;
        if (send != kNoEvent && is_reply_.count(send) > 0) {
            line.after = EarlierReplies(index, send);
            if (effects_.count(index) == 0 && pinned_.count(index) == 0)
                return;
        }
        if (const auto why = suspects_.mistaken.find(index);
            why != suspects_.mistaken.end())
            line.after = why->second;
        else if (index == focus_handler_)
            line.after += NumberMismatch(index);
        if (reply != replies_.end()) {
            line.after += "; reply: " + ReplyText(send, reply->second) +
                          LossOf(reply->second);
            if (Lost(reply->second))
                line.mark = "xx";
        }
        if (pinned_.count(index) > 0) {
            line.important = true;
            lines.push_back(std::move(line));
        } else if (!MergeWithPrevious(line)) {
            AddOnce(std::move(line));
        }
    }

    // Describes a reply, without its operation number if it matches the
    // request's.
    std::string ReplyText(size_t request, size_t reply) const
    {
        TraceEvent message = trace_.events[reply];

        if (request != kNoEvent &&
            trace_.events[request].operation == message.operation)
            message.operation.reset();
        return DescribeMessage(message);
    }

    // Points out a reply whose operation number matches no request.
    std::string NumberMismatch(size_t receipt) const
    {
        const size_t index = RequestAnsweredBy(trace_, links_, receipt);

        if (index == kNoEvent)
            return "";
        const TraceEvent &request = trace_.events[index];
        if (request.operation ==
            trace_.events[links_.events[receipt].send].operation)
            return "";
        return ", but the request at #" + std::to_string(request.number) +
               " has " + DescribeOperationNumber(request.operation.value_or(0));
    }

    // Lists the other nodes whose replies of the same kind arrived earlier.
    // Those replies usually have no lines of their own.
    std::string EarlierReplies(size_t receipt, size_t send)
    {
        const uint64_t from = *trace_.events[send].n;
        std::set<uint64_t> &nodes =
            replied_[{*trace_.events[receipt].n, links_.events[receipt].op,
                      *trace_.events[send].label}];
        std::string text;

        for (const uint64_t node : nodes)
            if (node != from)
                text += (text.empty() ? ", after replies from " : ", ") +
                        NodeName(node);
        nodes.insert(from);
        return text;
    }

    // Merges `line` into the previous line if another node received the same
    // message at the same time and reacted in the same way. Returns whether it
    // did so.
    bool MergeWithPrevious(const TimelineLine &line)
    {
        if (lines.empty() || line.mark != lines.back().mark)
            return false;
        TimelineLine &before = lines.back();
        const TraceEvent &first = trace_.events[before.index];
        const TraceEvent &event = trace_.events[line.index];

        if (first.kind != "recv" || first.time_us != event.time_us ||
            first.from != event.from || before.times > 1 || before.focus ||
            before.what != line.what || before.op != line.op ||
            before.after != line.after)
            return false;
        before.also.push_back(*event.n);
        before.last = line.index;
        return true;
    }

    // Adds a single line for identical messages that one handler sends to
    // several nodes.
    void AddSends(size_t index)
    {
        const TraceEvent &event = trace_.events[index];
        TimelineLine line = Plain(index);
        std::vector<size_t> sends;

        if (IsShownAsReply(index) || shown_.count(index) > 0)
            return;
        for (size_t i = index; i < trace_.events.size(); i++) {
            const TraceEvent &other = trace_.events[i];

            if (other.n != event.n)
                continue;
            if (BeginsHandler(other))
                break; // the node's next handler starts here
            if (other.kind == "send" &&
                links_.events[i].handler == line.handler &&
                !IsShownAsReply(i) && (i == faulty_) == (index == faulty_) &&
                MessageOf(i) == MessageOf(index)) {
                sends.push_back(i);
                shown_.insert(i);
                if (focus_.count(i) > 0)
                    focus_.insert(index);
                if (pinned_.count(i) > 0)
                    pinned_.insert(index);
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
            for (size_t i = 0; i < std::min(sends.size(), kMaxRecipients); i++)
                line.after += (i == 0 ? " to " : ", ") +
                              NodeName(*trace_.events[sends[i]].to) +
                              LossOf(sends[i]);
            if (sends.size() > kMaxRecipients)
                line.after +=
                    ", ... (" + std::to_string(sends.size()) + " messages)";
        }
        AddOnce(std::move(line));
    }

    void AddOperation(size_t index)
    {
        const TraceEvent &event = trace_.events[index];
        const OperationLink &operation = links_.operations.at(*event.op);
        TimelineLine line = Plain(index);

        // Skip the node's reply if the client receives it at the same instant.
        if (event.kind == "reply" && index != faulty_ &&
            operation.end != kNoEvent &&
            trace_.events[operation.end].kind == "return" &&
            trace_.events[operation.end].time_us == event.time_us)
            return;
        line.mark = event.kind == "invoke" ? ">>" : "<<";
        line.handler = kNoEvent;
        line.important = true;
        lines.push_back(std::move(line));
    }

    // Adds a line for an expired timer, but only if the violation names no
    // operations. The timer's ID is omitted, because it means nothing to the
    // reader.
    void AddTimer(size_t index)
    {
        TimelineLine line = Plain(index);

        if (!ops_.empty())
            return;
        line.what = "a timer " + DescribeFiring(trace_.events[index]);
        AddOnce(std::move(line));
    }

    // Adds a line for a request's arrival only if it was delayed, for example
    // because the node was paused.
    void AddRequest(size_t index)
    {
        const size_t invoke =
            links_.operations.at(*trace_.events[index].op).invoke;

        if (invoke == kNoEvent ||
            trace_.events[invoke].time_us != trace_.events[index].time_us)
            lines.push_back(Plain(index));
    }

    // Adds a line for a note or a lost message. A loss normally appears on the
    // line of the send, so it gets its own line only if the send is unknown.
    void AddOther(size_t index)
    {
        TimelineLine line = Plain(index);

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
    std::set<size_t> effects_;         // handlers with a visible effect
    std::map<size_t, size_t> replies_; // maps a recv to the send of its reply
    std::set<size_t> is_reply_;        // the send events of replies
    std::set<size_t> shown_;           // the send events printed so far
    std::map<size_t, size_t> lost_in_; // maps a lost write to its crash
    // Events that are shown even if they belong to an unrelated operation.
    std::set<size_t> pinned_;
    std::set<size_t> focus_; // see FindFocus; a subset of pinned_
    size_t focus_handler_ = kNoEvent;
    const size_t faulty_;
    const SuspectEvents suspects_;
    // Maps (recipient, operation, label) to the nodes that have replied so far.
    std::map<std::tuple<uint64_t, std::optional<uint64_t>, std::string>,
             std::set<uint64_t>>
        replied_;
    std::map<std::string, size_t> known_;
    // Repetitions are collapsed only within an epoch. A crash starts a new one,
    // and so does a write by a tested node.
    size_t epoch_ = 0;
};

// Maps each operation to the indexes of its lines.
using LinesByOperation = std::map<std::optional<uint64_t>, std::vector<size_t>>;

void ChooseEnds(size_t count, size_t budget, std::set<size_t> &chosen)
{
    const size_t head = std::min(count, budget / 3);

    for (size_t i = 0; i < head; i++)
        budget -= chosen.insert(i).second;
    for (size_t i = count; budget > 0 && i-- > 0;)
        budget -= chosen.insert(i).second;
}

// Selects up to `budget` lines by visiting the operations round-robin and
// taking the last remaining line of each. Returns the number of lines selected.
size_t ChooseLastOfEach(LinesByOperation lines, size_t budget,
                        std::set<size_t> &chosen)
{
    size_t taken = 0;

    while (taken < budget && !lines.empty())
        for (auto at = lines.begin(); taken < budget && at != lines.end();
             taken++) {
            chosen.insert(at->second.back());
            at->second.pop_back();
            at = at->second.empty() ? lines.erase(at) : std::next(at);
        }
    return taken;
}

} // namespace

TimelineLine LineOfEvent(const Trace &trace, const TraceLinks &links,
                         size_t index)
{
    const EventDescription description = DescribeEvent(trace, links, index);
    TimelineLine line;

    line.index = line.last = index;
    line.who = description.who;
    line.what = description.what;
    line.handler = links.events[index].handler;
    return line;
}

std::vector<TimelineLine> BuildTimelineLines(const Trace &trace,
                                             const TraceLinks &links,
                                             const std::set<uint64_t> &ops)
{
    return LineBuilder(trace, links, ops).lines;
}

std::set<size_t> SelectTimelineLines(const std::vector<TimelineLine> &lines,
                                     const TraceLinks &links,
                                     const std::set<uint64_t> &ops,
                                     const std::set<uint64_t> &missing,
                                     size_t max_lines)
{
    constexpr size_t kMaxCrashLines = 5;
    std::set<size_t> chosen;
    LinesByOperation of_missing, rest;

    for (size_t i = 0; i < lines.size(); i++) {
        const std::optional<uint64_t> &op = links.events[lines[i].index].op;

        if (lines.size() <= max_lines || lines[i].focus ||
            (lines[i].important && !ops.empty()))
            chosen.insert(i);
        else
            (op && missing.count(*op) > 0 ? of_missing : rest)[op].push_back(i);
    }
    // Without the latest crashes, the remaining lines would be misleading.
    for (size_t i = lines.size(), left = kMaxCrashLines; left > 0 && i-- > 0;)
        if (lines[i].mark == "!!") {
            chosen.insert(i);
            left--;
        }
    size_t budget = max_lines - std::min(max_lines, chosen.size());
    if (ops.empty()) {
        ChooseEnds(lines.size(), budget, chosen);
    } else {
        budget -= ChooseLastOfEach(of_missing, budget - budget / 3, chosen);
        ChooseLastOfEach(rest, budget, chosen);
    }
    for (size_t i = 0; i < lines.size(); i++)
        if ((i == 0 || chosen.count(i - 1) > 0) &&
            (i + 1 == lines.size() || chosen.count(i + 1) > 0))
            // Replacing one line with an omission marker saves no space.
            chosen.insert(i);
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
