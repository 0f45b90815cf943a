#include "simulator/single_node.h"

#include "consistency/history.h"
#include "judge/support/violation.h"
#include "simulator/monitors/node_copy.h"
#include "simulator/node_hosts/call_recorder.h"
#include "simulator/node_hosts/open_failure.h"
#include "simulator/peer_replies.h"
#include "simulator/requests.h"
#include "simulator/tracing/trace_message.h"
#include "trace/event_text.h"
#include "trace/format.h"

extern "C" {
#include "wire/wire.h"
}

#include <algorithm>

namespace judge
{

SingleNode::SingleNode(Trial &t, const NodeSetup &setup, Entries stored,
                       bool is_relayed)
    : t_(t), setup_(setup), stored_(std::move(stored))
{
    trace_.Record(t.Tracing());
    if (trace_.On())
        BeginTrace(&trace_,
                   Format("{},\"tested\":{}{}", t.TraceHead(), setup_.self,
                          is_relayed ? ",\"relayed\":true" : ""),
                   setup_, setup_.members);
    t.AtEnd(ReuseCrashedHosts);
    Open();
}

SingleNode::~SingleNode()
{
    // If the test failed, record the violation as the last event of the trace.
    if (const Violation *broken = t_.Broken()) {
        TraceLog::Line line = Log("violation");

        line.Whole("rule", broken->expected)
            .Whole("text", broken->seen)
            .Raw("ops", "[]")
            .Number("n", setup_.self);
        if (t_.ConcernedKey())
            line.Text("key", *t_.ConcernedKey());
    }
    t_.KeepRun(trace_.Text(), "", events_, last_moment_);
}

TraceLog::Line SingleNode::Log(const char *kind)
{
    return trace_.Event(kind, (now_ms_ - kBeginMs) * 1000);
}

TraceLog::Line SingleNode::Log(const char *kind, node_id node)
{
    last_moment_ = t_.NextMoment();
    return trace_.Event(kind, (now_ms_ - kBeginMs) * 1000, node);
}

// Traces a message to or from the test. These messages have no latency.
void SingleNode::LogSend(node_id from, node_id to, slice bytes,
                         uint64_t request)
{
    TraceLog::Line line = Log("send", from);

    line.Number("to", to).Number("m", ++messages_);
    if (!trace_.On())
        return;
    if (request != 0)
        line.Number("of", request);
    LogMessage(&line, bytes);
    if (from == setup_.self)
        numbers_[{to, std::string(View(bytes))}] = messages_;
}

void SingleNode::Open()
{
    Effects effects;

    host_ = MakeNode();
    CallRecorder::TraceNextNode(trace_);
    const uint64_t seed = t_.NextMoment(); // differs for every restart
    const int code = host_->Open(setup_, now_ms_, seed, stored_, &effects);
    Log("open", setup_.self).Signed("code", code);
    if (code == DYN_ETODO)
        t_.SawUnimplemented(UnimplementedInOpen(setup_, effects));
    if (code != DYN_OK)
        t_.Fail("open returns DYN_OK (0)",
                DescribeOpenFailure(setup_, code, effects));
    ApplyAndDeliver(effects);
}

SentMessages SingleNode::Settle(const Effects &effects, size_t max_timers)
{
    SentMessages sent = ApplyAndDeliver(effects);
    const std::optional<int> replied = replied_;

    Append(&sent, FireTimers(/*ms=*/0, max_timers));
    replied_ = replied ? replied : replied_;
    return sent;
}

SentMessages SingleNode::ApplyAndDeliver(const Effects &effects)
{
    constexpr int kMaxSelfMessages = 10 * 1000; // guards against infinite loops
    auto sent = ApplyEffects(effects);

    for (int delivered = 0; !self_messages_.empty() && effect_limit_ > 0;
         delivered++) {
        const auto [number, bytes] = std::move(self_messages_.front());
        const std::optional<int> replied = replied_;
        int decoded = DYN_OK;

        self_messages_.pop_front();
        if (delivered == kMaxSelfMessages)
            t_.Fail(
                "a node eventually stops sending messages to itself",
                Format("the node sent itself {} messages in a row", delivered));
        Log("recv", setup_.self)
            .Number("from", setup_.self)
            .Number("m", number);
        Append(&sent, ApplyEffects(host_->Message(now_ms_, setup_.self,
                                                  Slice(bytes), &decoded)));
        replied_ = replied ? replied : replied_;
    }
    self_messages_.clear(); // any others were lost in the power failure
    return sent;
}

// Describes the first effect that a power failure prevented.
static std::string DescribeLostEffect(const Effects &effects, size_t from)
{
    const effect &next = effects.list[from];
    struct message message = {};

    switch (next.kind) {
    case EFFECT_PUT:
        return "the node stores " +
               DescribeStoreKey(TraceBytes(View(next.key)));
    case EFFECT_DELETE:
        return "the node deletes " +
               DescribeStoreKey(TraceBytes(View(next.key)));
    case EFFECT_SEND:
        return message_decode(&message, next.bytes) == DYN_OK
                   ? "the node sends " + Quoted(message_label(message.kind)) +
                         " to " + NodeName(next.to)
                   : "the node sends a message to " + NodeName(next.to);
    case EFFECT_REPLY:
        return "the node replies to a client";
    default:
        return "the handler's remaining effects";
    }
}

void SingleNode::ApplyReply(const effect &effect)
{
    struct slice values[REPLY_VALUES_MAX];
    struct reply reply;

    if (const auto ignored = received_.Reply(effect.id)) {
        trace_.Debug((now_ms_ - kBeginMs) * 1000, setup_.self, *ignored);
    } else if (reply_decode(&reply, values, effect.bytes) == DYN_OK) {
        replied_ = reply.code;
        replies_[effect.id] = latest_reply_ = {
            reply.code, reply.count,
            std::string(reply.count > 0 ? View(reply.values[0]) : "")};
        Log("note", setup_.self)
            .Whole("text", kClientReply + CodeName(reply.code));
        if (reply.code == DYN_ETODO)
            t_.SawUnimplemented();
    }
}

SentMessages SingleNode::ApplyEffects(const Effects &effects)
{
    const node_id self = setup_.self;
    SentMessages sent;
    std::vector<std::pair<node_id, uint64_t>> arrivals;
    struct message message = {};

    events_++;
    replied_.reset();
    effect_bytes_ += EffectsFootprint(effects);
    if (effect_bytes_ > 2 * kMaxRetainedBytes +
                            polls_ * kEffectsPerPoll * kBytesPerEffect ||
        trace_.CountedBytes() > kMaxTraceBytes)
        t_.Fail("a node stores and sends a bounded amount of data",
                Format("the node's writes and messages add up to {} MB",
                       (effect_bytes_ + trace_.CountedBytes()) >> 20));
    if (trace_.On())
        for (const std::string &text : PrintedNotes(host_->TakePrinted()))
            trace_.Debug((now_ms_ - kBeginMs) * 1000, self, text);
    const size_t count = FirstEffects(effects, effect_limit_).count;
    if (effect_limit_ != SIZE_MAX)
        effect_limit_ -= CountWithoutNotes({effects.list, count});
    for (size_t i = 0; i < count; i++) {
        const effect &effect = effects.list[i];

        if (effect.kind == EFFECT_PUT) {
            stored_[std::string(View(effect.key))] = View(effect.bytes);
            TraceLog::Line line = Log("put", self);
            LogEntry(&line, View(effect.key), View(effect.bytes));
        } else if (effect.kind == EFFECT_DELETE) {
            stored_.erase(std::string(View(effect.key)));
            Log("delete", self).Text("key", View(effect.key));
        } else if (effect.kind == EFFECT_TIMER) {
            if (timers_.size() >= kMaxTimers)
                t_.Fail("a node has at most 10,000 pending timers",
                        "the node set a timer while 10,000 others were "
                        "pending");
            timers_[effect.id] = {
                now_ms_ + std::min(effect.after_ms, UINT64_MAX - now_ms_),
                effect.timer_kind, effect.arg};
            Log("timer", self)
                .Number("timer", effect.id)
                .Number("after_ms", effect.after_ms)
                .Signed("kind", effect.timer_kind)
                .Number("arg", effect.arg);
        } else if (effect.kind == EFFECT_CANCEL) {
            if (timers_.erase(effect.id) > 0)
                Log("cancel", self).Number("timer", effect.id);
        } else if (effect.kind == EFFECT_REPLY) {
            ApplyReply(effect);
        } else if (effect.kind == EFFECT_NOTE) {
            trace_.Debug((now_ms_ - kBeginMs) * 1000, self,
                         TraceNote(View(effect.bytes)));
        } else if (effect.kind == EFFECT_SEND) {
            LogSend(self, effect.to, effect.bytes);
            if (effect.to == self)
                self_messages_.emplace_back(messages_, View(effect.bytes));
            else
                arrivals.emplace_back(effect.to, messages_);
            if (message_decode(&message, effect.bytes) != DYN_OK)
                continue;
            sent.emplace_back(effect.to, Owned(message));
            if (message.code == DYN_ETODO)
                t_.SawUnimplemented();
        }
    }
    if (count < effects.count && trace_.On())
        Log("note", self)
            .Whole("text", kPowerFails + DescribeLostEffect(effects, count));
    for (const auto &[to, number] : arrivals)
        Log("recv", to).Number("from", self).Number("m", number);
    return sent;
}

SentMessages SingleNode::Tell(node_id from, const OwnedMessage &message,
                              const OwnedMessage *request)
{
    const std::string bytes = BytesOf(message);
    int decoded = DYN_OK;

    if (from == setup_.self)
        return {};
    LogSend(from, setup_.self, Slice(bytes),
            request != nullptr && trace_.On()
                ? numbers_[{from, BytesOf(*request)}]
                : 0);
    Log("recv", setup_.self).Number("from", from).Number("m", messages_);
    return Settle(host_->Message(now_ms_, from, Slice(bytes), &decoded));
}

SentMessages SingleNode::Wait(uint64_t ms)
{
    return FireTimers(ms, SIZE_MAX);
}

SentMessages SingleNode::FireTimers(uint64_t ms, size_t max_timers)
{
    // guards against infinite loops
    constexpr uint64_t kMaxFirings = 100 * 1000;
    const uint64_t until = now_ms_ + ms;
    SentMessages sent;
    std::optional<int> replied;

    for (uint64_t fired = 0; max_timers > 0 && effect_limit_ > 0;
         max_timers--) {
        if (fired > kMaxFirings)
            t_.Fail(
                "a node's timers fire at a reasonable rate",
                Format("within {} ms, more than {} of the node's timers fired",
                       ms, kMaxFirings));
        auto next = timers_.end();

        for (auto at = timers_.begin(); at != timers_.end(); ++at)
            if (at->second.at_ms <= until &&
                (next == timers_.end() ||
                 at->second.at_ms < next->second.at_ms))
                next = at;
        if (next == timers_.end())
            break;
        const auto [id, timer] = *next;
        const uint64_t newest = timers_.rbegin()->first;
        timers_.erase(next);
        now_ms_ = std::max(now_ms_, timer.at_ms);
        if (poll_detector_.IsPoll(now_ms_, received_.Unanswered()))
            polls_++;
        else
            fired++;
        Log("fire", setup_.self)
            .Number("timer", id)
            .Signed("kind", timer.kind)
            .Number("arg", timer.arg);
        Append(&sent, ApplyAndDeliver(
                          host_->Timer(now_ms_, id, timer.kind, timer.arg)));
        replied = replied ? replied : replied_;
        if (polls_ <= kMaxFirings)
            continue;
        // Some tests wait for days in total, and a polling node would make them
        // run for hours. Its short timers therefore fire late from now on, by
        // much less than the contracts' tolerance of 2 * retry_ms.
        const uint64_t earliest_ms = now_ms_ + setup_.retry_ms / 10;
        for (auto at = timers_.upper_bound(newest); at != timers_.end(); ++at)
            if (at->second.at_ms > now_ms_)
                at->second.at_ms = std::max(at->second.at_ms, earliest_ms);
    }
    replied_ = replied;
    now_ms_ = until;
    effect_limit_ = SIZE_MAX;
    return sent;
}

OwnedMessage SingleNode::Ask(node_id from, const OwnedMessage &message,
                             const std::string &rule)
{
    if (const auto reply =
            FindAttemptedReply(Tell(from, message), from, message))
        return *reply;
    t_.Fail(rule,
            Format("the node sent {} no reply to \"{}\" for {}", NodeName(from),
                   message_label(message.kind), Quoted(message.key)));
}

std::optional<int> SingleNode::SendCommand(node_id who, uint32_t weight)
{
    const std::string bytes = AdminCommandBytes(who, weight);

    Log("note", setup_.self)
        .Whole("text", AdminCommandText(who, weight))
        .Number("request", requests_ + 1);
    Settle(host_->Request(now_ms_, received_.Add(++requests_), Slice(bytes)));
    return replied_;
}

SentMessages SingleNode::Get(const std::string &key)
{
    request client_request = {};

    client_request.kind = REQUEST_GET;
    client_request.key = Slice(key);
    const std::string bytes = RequestBytes(client_request);
    Log("note", setup_.self)
        .Whole("text", Format("{}get \"{}\"", kClientRequest, TraceBytes(key)))
        .Number("request", requests_ + 1);
    return Settle(
        host_->Request(now_ms_, received_.Add(++requests_), Slice(bytes)));
}

SentMessages SingleNode::Put(const std::string &key, const std::string &value)
{
    request client_request = {};

    client_request.kind = REQUEST_PUT;
    client_request.key = Slice(key);
    client_request.value = Slice(value);
    const std::string bytes = RequestBytes(client_request);
    Log("note", setup_.self)
        .Whole("text", Format("{}put \"{}\" \"{}\"", kClientRequest,
                              TraceBytes(key), TraceBytes(value)))
        .Number("request", requests_ + 1);
    return Settle(
        host_->Request(now_ms_, received_.Add(++requests_), Slice(bytes)));
}

std::optional<int> SingleNode::AdminJoin(node_id who, uint32_t weight)
{
    return SendCommand(who, weight);
}

std::optional<int> SingleNode::AdminLeave(node_id who)
{
    return SendCommand(who, 0);
}

bool SingleNode::HasTimer(int kind) const
{
    return std::ranges::any_of(timers_, [kind](const auto &timer) {
        return timer.second.kind == kind;
    });
}

void SingleNode::CrashAndRestart()
{
    host_.reset();
    timers_.clear();
    Log("crash", setup_.self).Number("lost", 0);
    Open();
}

SentMessages SingleNode::DeliverMany(node_id from,
                                     const std::vector<OwnedMessage> &messages,
                                     const std::string &line)
{
    std::vector<std::string> bytes;
    SentMessages sent;

    for (const OwnedMessage &message : messages)
        bytes.push_back(BytesOf(message));
    Log("note", setup_.self).Whole("text", line).Number("request", 0);
    trace_.Record(false);
    host_->Messages(now_ms_, from, bytes, [&](const Effects &effects) {
        Append(&sent, ApplyEffects(effects));
    });
    Append(&sent, Settle({}, kMaxDueTimers * messages.size()));
    trace_.Record(t_.Tracing());
    return sent;
}

void SingleNode::Repeat(const std::string &line,
                        const std::function<bool()> &step)
{
    const size_t effect_bytes = effect_bytes_;

    Log("note", setup_.self).Whole("text", line).Number("request", 0);
    trace_.Record(false);
    try {
        while (step())
            effect_bytes_ = effect_bytes;
    } catch (const Violation &) {
        trace_.Record(t_.Tracing()); // the trace must end with the violation
        throw;
    }
    trace_.Record(t_.Tracing());
}

void SingleNode::Close()
{
    host_->Close();
}

std::vector<std::optional<OwnedMessage>>
RepliesOfCopy(const NodeSetup &setup, const Entries &stored,
              const std::vector<std::string> &keys, message_kind kind)
{
    NodeCopy copy(setup, stored);
    std::vector<std::optional<OwnedMessage>> replies(keys.size());

    for (size_t i = 0; i < keys.size(); i++)
        if (const SentMessages sent = copy.Query(kind, keys[i]); !sent.empty())
            replies[i] = sent[0].second;
        else if (!MustReply(setup, keys[i]))
            replies[i].emplace();
    copy.Close();
    return replies;
}

std::vector<std::string> StoredSetsOf(const NodeSetup &setup,
                                      const Entries &stored,
                                      const std::vector<std::string> &keys)
{
    std::vector<std::string> sets;

    for (const auto &reply :
         RepliesOfCopy(setup, stored, keys, MESSAGE_ASK_VERSIONS)) {
        if (!reply)
            throw NoReplyViolation(setup.self, keys[sets.size()]);
        sets.push_back(reply->versions);
    }
    return sets;
}

int CodeOfOpen(const NodeSetup &setup, const Entries &stored)
{
    const std::unique_ptr<NodeHost> host = MakeNode();
    Effects effects;
    const int code = host->Open(setup, 1000, kCopySeed, stored, &effects);

    if (code == DYN_ETODO)
        throw OpenViolation("open is implemented", setup, code, effects);
    if (code == DYN_OK)
        host->Close();
    return code;
}

void ExpectOpenValidatesConfig(Trial &t, const NodeSetup &good)
{
    const auto expect = [&](int code, const char *of,
                            const std::function<void(NodeSetup *)> &change) {
        NodeSetup setup = good;

        change(&setup);
        t.ExpectCode(code, CodeOfOpen(setup),
                     std::string("open with a configuration ") + of);
    };

    expect(DYN_OK, "that is valid", [](NodeSetup *) {});
    expect(DYN_OK, "that has a single node", [](NodeSetup *s) {
        s->members = {2};
        s->n = s->r = s->w = 1;
    });
    expect(DYN_OK, "that has f = 9, which is ignored,",
           [](NodeSetup *s) { s->f = 9; });
    expect(DYN_OK, "that has R + W <= N",
           [](NodeSetup *s) { s->r = s->w = 1; });
    expect(DYN_EINVAL, "that has n = 0", [](NodeSetup *s) { s->n = 0; });
    expect(DYN_EINVAL, "in which n exceeds the number of members",
           [](NodeSetup *s) { s->n = 5; });
    expect(DYN_EINVAL, "that has r = 0", [](NodeSetup *s) { s->r = 0; });
    expect(DYN_EINVAL, "that has r > n", [](NodeSetup *s) { s->r = 4; });
    expect(DYN_EINVAL, "that has w = 0", [](NodeSetup *s) { s->w = 0; });
    expect(DYN_EINVAL, "that has w > n", [](NodeSetup *s) { s->w = 4; });
    expect(DYN_EINVAL, "that has retry_ms = 0",
           [](NodeSetup *s) { s->retry_ms = 0; });
    expect(DYN_EINVAL, "that has give_up_ms = 0",
           [](NodeSetup *s) { s->give_up_ms = 0; });
    expect(DYN_EINVAL, "in which self is not a member",
           [](NodeSetup *s) { s->self = 9; });
    expect(DYN_EINVAL, "whose members are not in ascending order",
           [](NodeSetup *s) { s->members = {1, 3, 2, 4}; });
    expect(DYN_EINVAL, "that lists a member twice",
           [](NodeSetup *s) { s->members = {1, 2, 2, 4}; });
    expect(DYN_EINVAL, "whose ring has no tokens",
           [](NodeSetup *s) { s->ring.tokens = 0; });
}

} // namespace judge
