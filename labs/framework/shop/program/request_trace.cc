#include "shop/program/request_trace.h"

#include <algorithm>
#include <map>
#include <set>
#include <sstream>

namespace judge
{
namespace
{

using Json = nlohmann::ordered_json;

// Returns the number in a field of an unparsed event, or nullopt. Quotes inside
// JSON strings are escaped, so a string cannot be mistaken for a field.
std::optional<uint64_t> NumberIn(const std::string &line, const char *field)
{
    const std::string prefix = std::string("\"") + field + "\":";
    const size_t at = line.find(prefix);

    if (at == std::string::npos)
        return std::nullopt;
    return std::strtoull(line.c_str() + at + prefix.size(), nullptr, 10);
}

bool IsKind(const std::string &line, const char *kind)
{
    return line.contains(std::string("\"e\":\"") + kind + "\"");
}

void AppendFault(const DayFault &fault, node_id node, std::vector<Json> *events)
{
    switch (fault.kind) {
    case FaultKind::Crash:
    case FaultKind::NewDisk:
    case FaultKind::LostDisk:
        events->push_back({{"e", "crash"}, {"n", node}, {"lost", 0}});
        break;
    case FaultKind::Pause:
        events->push_back({{"e", "pause"}, {"n", node}});
        break;
    case FaultKind::Slow:
        events->push_back(
            {{"e", "slow"}, {"n", node}, {"factor", kSlowFactor}});
        break;
    case FaultKind::Partition:
        for (node_id other = 1; other <= SHOP_NODES; other++)
            if (!fault.Affects(other)) {
                events->push_back(
                    {{"e", "cut"}, {"from", node}, {"to", other}});
                events->push_back(
                    {{"e", "cut"}, {"from", other}, {"to", node}});
            }
        break;
    case FaultKind::Join:
        break;
    }
}

// Returns events for the faults that are already active at `at_us`.
std::vector<Json> ActiveFaults(const SalesDay &day, uint64_t at_us)
{
    std::vector<Json> events;

    for (const DayFault &fault : day.faults) {
        if (fault.begin_us >= at_us || fault.end_us < at_us)
            continue;
        for (const node_id node : fault.nodes)
            AppendFault(fault, node, &events);
    }
    for (Json &event : events)
        event["t"] = at_us;
    return events;
}

// Follows the calls through the trace, one event at a time. An event is kept if
// it is a fault, or belongs to a handler that works on one of the calls.
class CallFollower
{
  public:
    CallFollower(const std::vector<StoreCall> &calls, std::vector<Json> *kept)
        : kept_(*kept)
    {
        for (const StoreCall &call : calls) {
            key_field_ = "\"key\":\"" + ShopKeyName(call.key) + "\"";
            if (call.op >= 0)
                wanted_.insert(uint64_t(call.op));
        }
    }

    void Take(const std::string &line)
    {
        if (IsKind(line, "invoke")) {
            TakeInvoke(line);
        } else if (IsKind(line, "request")) {
            BeginHandler(line, IsOfCall(line));
        } else if (IsKind(line, "recv")) {
            BeginHandler(line, IsFollowedMessage(line));
        } else if (IsKind(line, "fire")) {
            BeginHandler(line, false);
            timer_ = line;
        } else if (IsKind(line, "send")) {
            TakeSend(line);
        } else if (IsKind(line, "reply") || IsKind(line, "return") ||
                   IsKind(line, "abandon")) {
            if (IsOfCall(line))
                KeepInHandler(line);
        } else if (IsKind(line, "lose")) {
            if (IsFollowedMessage(line))
                Keep(line);
        } else if (IsKind(line, "put") || IsKind(line, "sync") ||
                   IsKind(line, "note")) {
            if (is_following_ && NumberIn(line, "n") == node_)
                Keep(line);
        } else if (IsFault(line)) {
            is_following_ = false;
            Keep(line);
        }
    }

  private:
    static bool IsFault(const std::string &line)
    {
        for (const char *kind : {"crash", "wipe", "open", "pause", "resume",
                                 "slow", "cut", "join"})
            if (IsKind(line, kind))
                return true;
        return false;
    }
    bool IsOfCall(const std::string &line) const
    {
        return numbers_.contains(*NumberIn(line, "op"));
    }
    bool IsFollowedMessage(const std::string &line) const
    {
        return messages_.contains(*NumberIn(line, "m"));
    }

    // Appends an event. Operations are renumbered from 0, and each gets its own
    // client, because the shop's calls overlap.
    void Keep(const std::string &line)
    {
        Json &event = kept_.emplace_back(Json::parse(line));

        if (!event.contains("op"))
            return;
        const size_t number = numbers_.at(event["op"].get<uint64_t>());

        event["op"] = number;
        if (event.contains("client")) {
            event["client"] = number;
            event["name"] = Format("call {}", number + 1);
        }
    }

    // A timer's handler is kept once it turns out to work on a call.
    void KeepInHandler(const std::string &line)
    {
        if (!timer_.empty() && !IsKind(line, "abandon")) {
            Keep(std::exchange(timer_, ""));
            is_following_ = true;
        }
        Keep(line);
    }

    void BeginHandler(const std::string &line, bool is_followed)
    {
        node_ = NumberIn(line, "n");
        is_following_ = is_followed;
        timer_.clear();
        if (is_followed)
            Keep(line);
    }

    void TakeInvoke(const std::string &line)
    {
        const uint64_t op = *NumberIn(line, "op");

        if (!wanted_.contains(op))
            return;
        numbers_.emplace(op, numbers_.size());
        Keep(line);
    }

    // A retransmission has the same operation number as the original.
    void TakeSend(const std::string &line)
    {
        if (!line.contains(key_field_))
            return;
        const auto operation = std::pair(node_, NumberIn(line, "operation"));

        if (!is_following_ &&
            (timer_.empty() || !operations_.contains(operation)))
            return;
        operations_.insert(operation);
        messages_.insert(*NumberIn(line, "m"));
        KeepInHandler(line);
    }

    std::vector<Json> &kept_;
    std::string key_field_;
    std::set<uint64_t> wanted_, messages_;
    std::map<uint64_t, size_t> numbers_; // the new numbers of the operations
    // The nodes' own operation numbers, as pairs of a node and a number.
    std::set<std::pair<std::optional<uint64_t>, std::optional<uint64_t>>>
        operations_;
    // The current handler.
    std::optional<uint64_t> node_;
    bool is_following_ = false;
    std::string timer_; // its "fire" event, if that has not been kept yet
};

} // namespace

DayTrace::DayTrace(const std::string &trace)
{
    std::istringstream in(trace);
    std::string line;

    std::getline(in, line);
    header_ = Json::parse(line);
    header_["world"] = "direct";
    while (std::getline(in, line))
        lines_.emplace_back(*NumberIn(line, "t"), line);
}

std::string DayTrace::Reduce(const SalesDay &day,
                             const std::vector<StoreCall> &calls, Period period,
                             const std::string &title) const
{
    std::vector<Json> events = ActiveFaults(day, period.begin_us);
    CallFollower follower(calls, &events);
    Json header = header_;

    for (const auto &[time_us, line] : lines_)
        if (time_us >= period.begin_us && time_us <= period.end_us)
            follower.Take(line);
    // A call to a crashed or unreachable node never reaches the store.
    for (const StoreCall &call : calls) {
        if (call.op >= 0 || call.sent_us < period.begin_us)
            continue;
        const auto later = std::ranges::find_if(events, [&](const Json &event) {
            return event["t"].get<uint64_t>() > call.sent_us;
        });

        events.insert(
            later, Json{{"e", "note"},
                        {"t", call.sent_us},
                        {"n", call.node},
                        {"text", "is down or unreachable, so a call fails"}});
    }
    header["test"] = title;
    std::string text = header.dump() + "\n";

    for (size_t i = 0; i < events.size(); i++) {
        events[i]["i"] = i;
        events[i]["t"] = events[i]["t"].get<uint64_t>() - period.begin_us;
        text += events[i].dump() + "\n";
    }
    return text;
}

} // namespace judge
