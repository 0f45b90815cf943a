#include "trace/event_text.h"

#include "dynamo/timers.h"
#include "judge/support/bytes.h"
#include "judge/support/contract.h"
#include "judge/support/format.h"
#include "trace/escapes.h"
#include "trace/format.h"
#include "trace/replica_replies.h"

#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>

extern "C" {
#include "dynamo/gossip.h"
#include "dynamo/handoff.h"
}

namespace judge
{
namespace
{

std::string Quoted(const std::string &text)
{
    return "\"" + Readable(text) + "\"";
}

// Returns the escaped string `text` without its first `count` bytes.
std::string AfterBytes(const std::string &text, size_t count)
{
    size_t at = 0;

    for (size_t i = 0; i < count && at < text.size(); i++)
        at += text.compare(at, 2, "\\x") == 0 ? 4 : 1;
    return text.substr(std::min(at, text.size()));
}

// Returns the number that a stored value of 4 or 8 bytes most likely encodes.
// The byte order is the program's choice, so this picks the order that yields
// the smaller number. Returns nullopt unless its most significant byte is 0.
std::optional<uint64_t> StoredInteger(std::string bytes)
{
    if ((bytes.size() != 4 && bytes.size() != 8) ||
        (bytes.front() != '\0' && bytes.back() != '\0'))
        return std::nullopt;
    const uint64_t big_endian = FromBigEndian(bytes);

    std::ranges::reverse(bytes);
    return std::min(big_endian, FromBigEndian(bytes));
}

// Returns the contents of a field in TraceEvent::others, if it is a string.
std::optional<std::string> StringField(const std::string &json)
{
    const auto value = nlohmann::json::parse(json, nullptr, false);

    if (!value.is_string())
        return std::nullopt;
    return PlainText(value.get<std::string>());
}

// Returns the C string at the start of a payload, or else its first byte, which
// is usually a tag. Student code controls the name, so only a few characters
// are allowed.
std::string PayloadName(const std::string &bytes)
{
    constexpr size_t kMaxLength = 20;
    const auto is_allowed = [](unsigned char c) {
        return std::isalnum(c) || c == ' ' || c == '_' || c == '-' || c == '?';
    };
    const std::string name(bytes.begin(),
                           std::ranges::find_if_not(bytes, is_allowed));

    if (bytes.empty())
        return "";
    if (name.empty())
        return std::to_string(static_cast<unsigned char>(bytes[0]));
    return name.size() <= kMaxLength && bytes[name.size()] == '\0'
               ? name
               : name.substr(0, 1);
}

std::string ClientName(const TraceEvent &event)
{
    if (event.name)
        return *event.name;
    return event.client.value_or(-1) < 0 ? "the test"
                                         : Format("client {}", *event.client);
}

std::string DescribeErrorCode(int64_t code)
{
    const bool known = code <= 0 && code > -1000;

    if (!known || std::string(dyn_error_name(static_cast<int>(code))) ==
                      dyn_error_name(-999))
        return Format("code {}", code);
    return Format("{} ({})", dyn_error_name(static_cast<int>(code)),
                  dyn_error_text(static_cast<int>(code)));
}

std::string Listed(const std::vector<std::string> &items)
{
    std::string list;

    for (const std::string &item : items)
        list += (list.empty() ? "" : ", ") + item;
    return list;
}

std::string DescribeResult(const TraceEvent &event, bool is_put)
{
    std::vector<std::string> values;

    if (event.code != 0)
        return "fails with " + DescribeErrorCode(*event.code);
    if (is_put)
        return "ok";
    if (event.values.empty())
        return "nothing";
    for (const std::string &value : event.values)
        values.push_back(Quoted(value));
    return Listed(values) +
           (values.size() > 1 ? Format(" ({} siblings)", values.size()) : "");
}

std::string DescribeTimer(const TraceEvent &event)
{
    return Format("timer {}", *event.timer);
}

std::string TimerDetail(const TraceEvent &event)
{
    const std::string name = TimerName(*event.timer_kind);

    if (name.empty())
        return Format("kind {}, arg {}", *event.timer_kind, *event.arg);
    return *event.timer_kind < TIMER_PROBE
               ? name + ", " + DescribeOperationNumber(*event.arg)
               : name;
}

std::string DescribeLoss(const std::string &why)
{
    if (why == "loss")
        return "dropped by the network";
    if (why == "cut")
        return "the network is partitioned";
    if (why == "down")
        return "the recipient is down";
    if (why == "wipe")
        return "the sender lost its disk after sending it";
    if (why == "malformed")
        return "it is malformed";
    return why;
}

// Formats an event's task and relation, as in "  [handoff, retransmission]".
std::string RoleMark(const EventLink &link)
{
    const std::string relation = DescribeRelation(link.relation);

    if (link.task.empty() && relation.empty())
        return "";
    const bool has_both = !link.task.empty() && !relation.empty();

    return "  [" + link.task + (has_both ? ", " : "") + relation + "]";
}

struct EventFormatter {
    const Trace &trace;
    const TraceLinks &links;
    size_t index;
    const TraceEvent &event;
    const EventLink &link;

    const OperationLink &Operation() const
    {
        return links.operations.at(*event.op);
    }

    std::string OpSuffix() const
    {
        return Format("(op {})", *event.op);
    }

    // Returns the message's send event, or null if it is unknown.
    const TraceEvent *Send() const
    {
        return link.send == kNoEvent ? nullptr : &trace.events[link.send];
    }

    std::string Message() const
    {
        return Send() != nullptr ? DescribeMessage(*Send())
                                 : Format("message {}", *event.m);
    }

    EventDescription Sent() const
    {
        const MessageLink &message = links.messages.at(*event.m);
        std::string loss;

        if (message.end == kNoEvent)
            loss = std::string("  ") + UndeliveredMark(trace);
        else if (trace.events[message.end].kind == "lose")
            loss = "  [lost: " + *trace.events[message.end].why + "]";
        return {NodeName(*event.n) + " -> " + NodeName(*event.to),
                DescribeMessage(event) + RoleMark(link) + loss};
    }

    EventDescription Received() const
    {
        return {NodeName(*event.n) + " <- " + NodeName(*event.from),
                Message() + RoleMark(link)};
    }

    EventDescription NetworkEvent() const
    {
        const TraceEvent *send = Send();
        const std::string mark = event.kind == "lose" ? " -x " : " => ";

        return {send == nullptr
                    ? "network"
                    : NodeName(*send->n) + mark + NodeName(*send->to),
                event.kind == "lose"
                    ? Message() + " is lost: " + DescribeLoss(*event.why)
                    : Message() + " is duplicated by the network"};
    }

    EventDescription NodeEvent() const
    {
        return {NodeName(*event.n), NodeAction()};
    }

    std::string Opened() const
    {
        if (event.code != 0)
            return "fails to start: " + DescribeErrorCode(*event.code);
        return IsRestart(trace, index) ? "restarts" : "starts";
    }

    std::string DiskFailure() const
    {
        if (OtherField(event, "what") == kFailedByFullDisk)
            return "cannot write because its disk is full, and exits";
        return "cannot sync because of a disk error, and exits";
    }

    std::string Crashed() const
    {
        const uint64_t lost = LostWrites(trace, links, index);

        if (lost == 0)
            return "CRASHES";
        return Format("CRASHES, and {} unsynced write{} lost", lost,
                      lost == 1 ? " is" : "s are");
    }

    std::string Replied() const
    {
        const OperationLink &operation = Operation();
        const std::string replies =
            operation.reply == index
                ? DescribeReplicaReplies(trace, links, operation)
                : "";

        return "replies to " + DescribeClientOp(trace, operation) + " " +
               OpSuffix() + ": " +
               DescribeResult(event, IsPut(trace, operation)) +
               (replies.empty() ? "" : "; it had received " + replies);
    }

    std::string NodeAction() const
    {
        const std::string &kind = event.kind;

        if (kind == "open")
            return Opened();
        if (kind == "crash")
            return Crashed();
        if (kind == "timer")
            return Format("sets {} for {} ms ({})", DescribeTimer(event),
                          *event.after_ms, TimerDetail(event));
        if (kind == "fire")
            return DescribeTimer(event) + " " + DescribeFiring(event);
        if (kind == "cancel")
            return "cancels " + DescribeTimer(event);
        if (kind == "put")
            return Format(
                "local store: {} = {}",
                DescribeStoreKey(*event.key, trace.run.HasOwnProtocol()),
                event.holds ? *event.holds
                            : DescribeStoredValue(trace.run, *event.value));
        if (kind == "delete")
            return "local store: " +
                   DescribeStoreKey(*event.key, trace.run.HasOwnProtocol()) +
                   " is deleted";
        if (kind == "sync")
            return "local store is synced";
        if (kind == "note")
            return "note: " + *event.text;
        if (kind == "request")
            return DescribeClientOp(trace, Operation()) + " arrives " +
                   OpSuffix();
        if (kind == "reply")
            return Replied();
        if (kind == "wipe")
            return "LOSES ITS DISK and will restart with an empty store";
        if (kind == "full")
            return "its disk is full: its next write will be fatal";
        if (kind == "room")
            return "its disk has free space again";
        if (kind == "fail")
            return DiskFailure();
        if (kind == "pause")
            return "is paused: incoming messages are queued";
        if (kind == "resume")
            return "resumes";
        if (kind == "slow")
            return *event.factor <= 1
                       ? "returns to normal speed"
                       : Format("is slow: its messages take {} times as long",
                                *event.factor);
        return Format("its clock is {} ms {}", std::abs(*event.ms),
                      *event.ms < 0 ? "behind" : "ahead");
    }

    EventDescription ClientEvent() const
    {
        const OperationLink &operation = Operation();
        std::string what = DescribeClientOp(trace, operation);

        if (event.kind == "invoke") {
            what += " begins " + OpSuffix() + ", sent to " + NodeName(*event.n);
        } else if (event.kind == "abandon") {
            what += " is abandoned " + OpSuffix() + ": its outcome is unknown";
        } else {
            what += Format(" ends {}: {}", OpSuffix(),
                           DescribeResult(event, IsPut(trace, operation)));
            if (operation.invoke != kNoEvent)
                what += ", after " +
                        FormatTraceTime(
                            trace, event.time_us -
                                       trace.events[operation.invoke].time_us);
        }
        return {ClientName(event), what};
    }

    EventDescription ClusterEvent() const
    {
        if (event.kind == "phase" && event.name == "faults")
            return {"cluster", "fault phase: faults may occur from now on"};
        if (event.kind == "phase" && event.name == "calm")
            return {
                "cluster",
                "healing phase: faults end, and all operations must finish"};
        if (event.kind == "phase")
            return {"cluster", "phase " + *event.name};
        if (event.kind == "violation")
            return {event.n ? NodeName(*event.n) : "cluster",
                    Format("BROKEN: {}: {}", *event.rule, *event.text)};
        return {
            NodeName(*event.from) + (event.kind == "cut" ? " -| " : " -> ") +
                NodeName(*event.to),
            event.kind == "cut" ? "partition: messages are dropped from now on"
                                : "messages are delivered again"};
    }

    EventDescription Unknown() const
    {
        std::string what = event.kind;

        for (const auto &[name, value] : event.others)
            what += Format(" {}={}", name, value);
        return {event.n ? NodeName(*event.n) : "cluster", what};
    }

    EventDescription Render() const
    {
        const std::string &kind = event.kind;
        const auto among = [&](std::initializer_list<const char *> kinds) {
            return std::ranges::contains(kinds, kind);
        };

        if (kind == "send")
            return Sent();
        if (kind == "recv")
            return Received();
        if (among({"lose", "copy"}))
            return NetworkEvent();
        if (among({"invoke", "return", "abandon"}))
            return ClientEvent();
        if (among({"phase", "violation", "cut", "join"}))
            return ClusterEvent();
        if (among({"open", "crash", "timer", "fire", "cancel", "put", "delete",
                   "sync", "note", "request", "reply", "pause", "resume",
                   "slow", "skew", "wipe", "full", "room", "fail"}))
            return NodeEvent();
        return Unknown();
    }
};

} // namespace

std::string DescribeOperationNumber(uint64_t number)
{
    // Components often mark their numbers by setting a high bit.
    for (int bit = 32; bit < 64; bit++)
        if (const uint64_t rest = number - (uint64_t{1} << bit); rest < 1000000)
            return Format("number=2^{}+{}", bit, rest);
    // The last digits are enough to tell random numbers and hashes apart.
    const std::string digits = std::to_string(number);

    return "number=" + (digits.size() > 10
                            ? "..." + digits.substr(digits.size() - 6)
                            : digits);
}

std::string TimerName(int64_t kind)
{
    static const std::map<int64_t, std::string> names = {
        {TIMER_PENDING_RETRY, "retry"}, {TIMER_PENDING_DEADLINE, "deadline"},
        {TIMER_ROUTER, "fallback"},     {TIMER_PROBE, "probe"},
        {TIMER_HANDOFF, "handoff"},     {TIMER_SYNC, "anti-entropy"},
        {TIMER_GOSSIP, "gossip"},       {TIMER_MOVE, "key transfer"},
        {TIMER_READ, "transfer read"},  {TIMER_TREES, "tree rebuild"}};
    const auto found = names.find(kind);

    return found == names.end() ? "" : found->second;
}

PayloadText DescribePayload(const TraceEvent &send)
{
    for (const auto &[name, value] : send.others) {
        if (name != "payload")
            continue;
        const std::string bytes = Unescaped(StringField(value).value_or(""));

        // Only lab 4's "sync" needs a tag. A lab's own messages have labels.
        return {send.label == "sync" ? PayloadName(bytes) : "",
                bytes.find("...(", kTracedBytes) == kTracedBytes
                    ? PlainText(bytes.substr(kTracedBytes + 3))
                    : Format("({}{}", bytes.size(),
                             bytes.size() == 1 ? " byte)" : " bytes)")};
    }
    return {};
}

std::string DescribeMessage(const TraceEvent &send)
{
    std::string result = *send.label;

    if (send.invalid)
        return *send.invalid + " (dropped)";
    if (send.key)
        result += " " + DescribeKey(*send.key);
    if (!VersionOf(send).empty())
        result += " " + VersionOf(send);
    if (send.value)
        result += " " + Quoted(*send.value);
    for (const auto &[name, value] : send.others)
        if (name == "payload") {
            const PayloadText payload = DescribePayload(send);

            result += (payload.name.empty() ? "" : ":") + payload.name + " " +
                      payload.size;
        } else if (name == "numbers") {
            result += " " + *OtherField(send, name);
        } else {
            const auto text = StringField(value);

            result += Format(" {}={}", name, text ? Quoted(*text) : value);
        }
    // Probes and gossip leave the number at 0, because they do not use it.
    if (send.operation && (*send.operation != 0 || send.key))
        result += " " + DescribeOperationNumber(*send.operation);
    if (send.code.value_or(0) != 0)
        result +=
            std::string(": ") + dyn_error_name(static_cast<int>(*send.code));
    return result;
}

const char *UndeliveredMark(const Trace &trace)
{
    const TraceEvent &last = trace.events.back();

    // Monitors stop a run without waiting for its messages.
    return last.n && last.at ? "[still in flight]" : "[never arrives]";
}

std::string DescribeFiring(const TraceEvent &fire)
{
    return "fires (" + TimerDetail(fire) + ")";
}

std::string DescribeKey(const std::string &key)
{
    const bool bare =
        !key.empty() && key.find_first_of(" \",:;()[]") == std::string::npos;

    return bare ? Readable(key) : Quoted(key);
}

std::optional<std::pair<uint64_t, uint64_t>>
RecordVersion(const TraceRun &run, const std::string &value)
{
    const std::string bytes = Unescaped(value);

    if (run.facts.protocol != PROTOCOL_REGISTER ||
        bytes.size() < kRecordVersionBytes)
        return std::nullopt;
    const uint64_t writer = FromBigEndian(bytes.substr(8, 4));

    if (!std::ranges::contains(run.nodes, writer))
        return std::nullopt;
    return std::pair{FromBigEndian(bytes.substr(0, 8)), writer};
}

std::string DescribeStoredValue(const TraceRun &run, const std::string &value)
{
    if (const auto number = StoredInteger(Unescaped(value)))
        return std::to_string(*number);
    const auto version = RecordVersion(run, value);

    if (!version)
        return Quoted(value);
    return Format("{}.{} {}", version->first, version->second,
                  Quoted(AfterBytes(value, kRecordVersionBytes)));
}

// Recognises the keys that the library and lab 4 use for their own records.
// register_node.h and coordinator_node.h list the library's keys.
static std::optional<StoreKey> ParseKitKey(const std::string &key)
{
    const std::string bytes = Unescaped(key);
    const auto prefix = static_cast<uint8_t>(bytes[0]);
    const auto node = [&] { return FromBigEndian(bytes.substr(1, 4)); };

    if (key == "n" || key == "noperations")
        return StoreKey{"its operation number limit",
                        StoreKey::kOperationLimit};
    if (key == "ncounter")
        return StoreKey{"its counter"};
    if (bytes.size() == 5 && prefix == 'o' && bytes[1] == '\0')
        return StoreKey{"the highest put number forwarded by " +
                            NodeName(node()),
                        StoreKey::kForwardLimit};
    if (bytes.size() == 1 && prefix == NAME_KEY)
        return StoreKey{"the number of retired actor IDs",
                        StoreKey::kGeneration};
    if (bytes.size() == 1 && prefix == GOSSIP_VIEW_KEY)
        return StoreKey{"the view", StoreKey::kView};
    if (bytes.size() > 5 && prefix == HINT_PREFIX)
        return StoreKey{Format("the hint for {} (key {})", NodeName(node()),
                               DescribeKey(AfterBytes(key, 5))),
                        StoreKey::kData, AfterBytes(key, 5), node()};
    return std::nullopt;
}

StoreKey ParseStoreKey(const std::string &key,
                       const std::optional<std::string> &handled,
                       bool is_own_layout)
{
    if (const auto known = is_own_layout ? std::nullopt : ParseKitKey(key))
        return *known;
    if (key == "f") // see setup_store
        return {"its storage format", StoreKey::kFormat};
    if (key.size() > 1 && key[0] == 'k' && key != handled && !is_own_layout)
        return {"key " + DescribeKey(key.substr(1)), StoreKey::kData,
                key.substr(1)};
    if (handled && key.size() >= handled->size() &&
        key.substr(key.size() - handled->size()) == handled)
        return {"key " + DescribeKey(*handled), StoreKey::kData, handled};
    return {DescribeKey(key)};
}

std::string DescribeStoreKey(const std::string &key, bool is_own_layout)
{
    return ParseStoreKey(key, {}, is_own_layout).name;
}

StoreKey StoreKeyOf(const Trace &trace, const TraceLinks &links, size_t write)
{
    const size_t handler = links.events[write].handler;

    return ParseStoreKey(*trace.events[write].key,
                         handler == kNoEvent ? std::nullopt
                                             : links.events[handler].key,
                         trace.run.HasOwnProtocol());
}

uint64_t LostWrites(const Trace &trace, const TraceLinks &links, size_t crash)
{
    uint64_t lost = *trace.events[crash].lost, left = lost;

    for (size_t i = crash; left > 0 && i-- > 0;)
        if (const TraceEvent &event = trace.events[i];
            event.n == trace.events[crash].n &&
            (event.kind == "put" || event.kind == "delete")) {
            lost -= StoreKeyOf(trace, links, i).IsKitRecord();
            left--;
        }
    return lost;
}

std::string DescribeRelation(const MessageRelation &relation)
{
    const std::string earlier = kEventPrefix + std::to_string(relation.earlier);
    const std::string crash =
        relation.spans_crash ? ", from before the crash" : "";

    switch (relation.kind) {
    case MessageRelation::kRetransmission:
        return "retransmission" + crash;
    case MessageRelation::kNetworkDuplicate:
        return "duplicate" + crash;
    case MessageRelation::kDuplicateRequest:
        return "duplicate of " + earlier + crash;
    case MessageRelation::kDuplicateReply:
        return "duplicate reply to " + earlier + crash;
    case MessageRelation::kReply:
        return "reply to " + earlier + crash;
    case MessageRelation::kReusedNumber:
        return "same number as " + earlier + crash;
    default:
        return "";
    }
}

std::optional<std::string> OtherField(const TraceEvent &event,
                                      const std::string &name)
{
    for (const auto &[field, json] : event.others)
        if (field == name)
            return StringField(json).value_or(json);
    return std::nullopt;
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

EventDescription DescribeEvent(const Trace &trace, const TraceLinks &links,
                               size_t index)
{
    const EventFormatter formatter{trace, links, index, trace.events[index],
                                   links.events[index]};
    const auto [who, what] = formatter.Render();

    return {Readable(who), Readable(what)};
}

std::string SummarizeEvent(const Trace &trace, const TraceLinks &links,
                           size_t index)
{
    const EventDescription description = DescribeEvent(trace, links, index);
    const TraceEvent &event = trace.events[index];

    // Omit the fate of a message, since the run may have stopped at the send.
    return Format("{}{} {}: {}", kEventPrefix, event.number, description.who,
                  event.kind == "send" ? DescribeMessage(trace, links, index)
                                       : description.what);
}

std::string DescribeMessage(const Trace &trace, const TraceLinks &links,
                            size_t index)
{
    const size_t send =
        trace.events[index].kind == "send" ? index : links.events[index].send;

    return send == kNoEvent ? Format("message {}", *trace.events[index].m)
                            : DescribeMessage(trace.events[send]) +
                                  RoleMark(links.events[index]);
}

std::string DescribeClientOp(const Trace &trace, const OperationLink &operation)
{
    if (operation.invoke == kNoEvent)
        return "an operation";
    const TraceEvent &invoke = trace.events[operation.invoke];

    return *invoke.action + " " + DescribeKey(*invoke.key) +
           (invoke.value ? " " + Quoted(*invoke.value) : "");
}

std::string DescribeOutcome(const Trace &trace, const OperationLink &operation)
{
    if (operation.end == kNoEvent ||
        trace.events[operation.end].kind == "abandon")
        return "unknown";
    return DescribeResult(trace.events[operation.end], IsPut(trace, operation));
}

std::string FormatTraceTime(const Trace &trace, uint64_t time_us)
{
    if (trace.time_decimals == 1)
        return Format("{}.{} ms", time_us / 1000, time_us % 1000 / 100);
    return Format("{}.{:03} ms", time_us / 1000, time_us % 1000);
}

std::string DescribeTest(const TraceRun &run)
{
    return (run.test.empty() ? "a run" : run.test) +
           (run.seed.empty() ? "" : ", seed " + run.seed) +
           (run.case_number ? Format(", case {}", *run.case_number) : "");
}

// Capitalises N, R and W, as in the Dynamo paper.
static std::string PaperName(const std::string &name)
{
    return name == "n" ? "N" : name == "r" ? "R" : name == "w" ? "W" : name;
}

std::string DescribeSetup(const TraceRun &run)
{
    std::string result = run.program.empty() ? "a program" : run.program;

    result += Format(" on {} {}", run.nodes.size(),
                     run.nodes.size() == 1 ? "node" : "nodes");
#define CONFIG_VALUE(name, min, max, fallback, text)                           \
    if (run.name > 0 && !(run.HasOwnProtocol() && PaperName(#name) != #name))  \
        result += ", " + PaperName(#name) + "=" + std::to_string(run.name);
#define CONFIG_VALUE_LAB4(name, min, max, fallback, text)
#include "dynamo/config.def"
    if (run.world == "real")
        result += " (real processes)";
    return result;
}

} // namespace judge
