#include "cluster/trace_merge.h"

#include "judge/support/bytes.h"
#include "judge/support/printable.h"
#include "judge/support/violation.h"
#include "simulator/requests.h"
#include "simulator/tracing/trace_message.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>

namespace judge
{
namespace
{

using Json = nlohmann::ordered_json;

struct TimedEvent {
    uint64_t time_us;
    Json event;
};

// Replaces the `raw` bytes of a message or store entry with the decoded fields
// that the simulator would write.
void DecodeRaw(Json *event)
{
    const std::string bytes = FromHexDigits(event->value("raw", ""));
    std::string text = "{\"raw\":0";

    {
        TraceLog::Line line(&text);

        if ((*event)["e"] == "send")
            LogMessage(&line, Slice(bytes));
        else
            LogEntry(&line, FromHexDigits(event->value("raw_key", "")), bytes);
    }
    Json decoded = Json::parse(text);
    for (const char *name : {"e", "t", "n", "to", "m"})
        if (event->contains(name))
            decoded[name] = (*event)[name];
    decoded.erase("raw");
    *event = std::move(decoded);
}

void AddNode(const std::string &text, std::vector<TimedEvent> *events)
{
    size_t at = 0;

    for (size_t end; (end = text.find('\n', at)) != std::string::npos;
         at = end + 1) {
        Json event =
            Json::parse(text.begin() + static_cast<long>(at),
                        text.begin() + static_cast<long>(end), nullptr, false);

        if (event.is_discarded() || !event.is_object())
            throw InfraError(
                "a node's trace contains a line that is not a JSON object: " +
                Printable(Utf8Prefix(text.substr(at, end - at), 200)));
        if (event.contains("trace"))
            continue;
        if (!event.contains("t") || !event["t"].is_number_unsigned())
            throw InfraError(
                "a node's trace contains an event without a timestamp");
        const uint64_t time = event["t"];
        if (event.contains("raw"))
            DecodeRaw(&event);
        event.erase("raw_key");
        events->push_back({time, std::move(event)});
    }
}

std::string MessageName(node_id sender, uint64_t number)
{
    return Format("{}.{}", sender, number);
}

Json Event(const ProxyEvent &event)
{
    const auto lose = [&](const char *why) {
        return Json{{"e", "lose"},
                    {"m", MessageName(event.from, event.number)},
                    {"why", why}};
    };

    switch (event.kind) {
    case ProxyEvent::Kind::Cut:
        return {{"e", "cut"}, {"from", event.from}, {"to", event.to}};
    case ProxyEvent::Kind::Join:
        return {{"e", "join"}, {"from", event.from}, {"to", event.to}};
    case ProxyEvent::Kind::LoseCut:
        return lose("cut");
    case ProxyEvent::Kind::LoseFault:
        return lose("loss");
    case ProxyEvent::Kind::LoseDown:
        return lose("down");
    case ProxyEvent::Kind::Double:
        break;
    }
    return {{"e", "copy"}, {"of", MessageName(event.from, event.number)}};
}

// Maps message names to integer IDs. A duplicated message is received twice
// under the same name, and its second delivery gets the ID of the duplicate.
class MessageIds
{
  public:
    uint64_t Of(const std::string &name)
    {
        const auto [at, added] = numbers_.try_emplace(name, next_);

        next_ += added ? 1 : 0;
        return at->second;
    }

    uint64_t AddDuplicate(const std::string &name)
    {
        duplicates_[name].push_back(next_);
        return next_++;
    }

    uint64_t Arrived(const std::string &name)
    {
        auto duplicates = duplicates_.find(name);

        if (!arrived_[name]++ || duplicates == duplicates_.end() ||
            duplicates->second.empty())
            return Of(name);
        const uint64_t number = duplicates->second.front();
        duplicates->second.erase(duplicates->second.begin());
        return number;
    }

    bool Known(const std::string &name) const
    {
        return numbers_.contains(name);
    }

  private:
    uint64_t next_ = 1;
    std::map<std::string, uint64_t> numbers_;
    std::map<std::string, std::vector<uint64_t>> duplicates_;
    std::map<std::string, int> arrived_;
};

// Links the nodes' requests and replies to client operations. Adds `invoke` and
// `return` events for external clients such as redis-cli, whose operations the
// harness has not recorded.
class OperationLinker
{
  public:
    explicit OperationLinker(const TraceParts &parts) : announced_(parts.calls)
    {
        for (const auto &[call, op] : announced_)
            next_op_ = std::max(next_op_, op + 1);
    }

    // Returns the events that replace a node's `request` or `reply` event.
    std::vector<Json> Link(Json event)
    {
        const auto announced =
            announced_.find(event["n"].dump() + ":" + event.value("call", ""));
        const Json details = event;

        for (const char *name : {"call", "key", "value"})
            event.erase(name);
        if (announced == announced_.end())
            return event["e"] == "request" ? ExternalRequest(event, details)
                                           : ExternalReply(event);
        event["op"] = announced->second;
        return {event};
    }

  private:
    // The client ID for external clients. It is higher than the ID of any
    // client of the harness.
    static constexpr int kExternalClient = 1000;

    static Json ClientEvent(const char *kind, int op)
    {
        return {{"e", kind},
                {"op", op},
                {"client", kExternalClient},
                {"name", "redis"}};
    }

    std::vector<Json> ExternalRequest(Json event, const Json &details)
    {
        if (!details.contains("key")) {
            const bool joins = details.contains("joins");
            const node_id who = details.value(joins ? "joins" : "leaves", 0u);

            return {Json{{"e", "note"},
                         {"n", event["n"]},
                         {"text", AdminCommandText(who, joins ? 1 : 0)}}};
        }
        Json invoke = ClientEvent("invoke", next_op_);

        invoke["n"] = event["n"];
        invoke["do"] = details.contains("value") ? "put" : "get";
        for (const char *name : {"key", "value"})
            if (details.contains(name))
                invoke[name] = details[name];
        event["op"] = external_[{event["n"], event["request"]}] = next_op_++;
        return {invoke, event};
    }

    std::vector<Json> ExternalReply(Json event)
    {
        const auto op = external_.extract({event["n"], event["request"]});

        // The reply belongs to a membership change or to an untraced command.
        if (!op)
            return {};
        Json returned = ClientEvent("return", op.mapped());

        event["op"] = op.mapped();
        returned["code"] = event["code"];
        returned["values"] = event["values"];
        return {event, returned};
    }

    const std::map<std::string, int> &announced_;
    // The operation IDs of external requests, by node and request ID.
    std::map<std::pair<node_id, uint64_t>, int> external_;
    int next_op_ = 0;
};

// Replaces the message names in an event with integer IDs. Returns false if the
// event must be omitted because the message's `send` event is missing, which
// happens if the sender was killed before it could write that event.
bool AssignMessageIds(MessageIds *numbers, Json *event)
{
    const std::string kind = event->value("e", "");

    if (kind == "copy") {
        const std::string of = (*event)["of"];

        if (!numbers->Known(of))
            return false;
        (*event)["m"] = numbers->AddDuplicate(of);
        (*event)["of"] = numbers->Of(of);
    } else if (event->contains("m")) {
        const std::string name = (*event)["m"];

        if (kind != "send" && !numbers->Known(name))
            return false;
        (*event)["m"] =
            kind == "recv" ? numbers->Arrived(name) : numbers->Of(name);
    }
    return true;
}

} // namespace

std::string MergeTraces(const TraceParts &parts)
{
    std::vector<TimedEvent> events;
    std::ostringstream text;
    MessageIds numbers;
    OperationLinker operations(parts);
    uint64_t i = 0;

    // The sort is stable, so this insertion order breaks ties: a client's
    // invocation comes before the node's request event, and a node's send comes
    // before the proxy's event for that message.
    for (const HarnessEvent &event : parts.harness)
        events.push_back({event.time_us, Json::parse(event.json)});
    for (const std::string &node : parts.nodes)
        AddNode(node, &events);
    for (const ProxyEvent &event : parts.proxy)
        events.push_back({event.time_us, Event(event)});
    std::ranges::stable_sort(events,
                             [](const TimedEvent &a, const TimedEvent &b) {
                                 return a.time_us < b.time_us;
                             });
    text << parts.header << "\n";
    for (TimedEvent &timed : events) {
        if (!AssignMessageIds(&numbers, &timed.event))
            continue;
        const auto step = parts.steps_us.upper_bound(timed.time_us);

        const uint64_t elapsed_us =
            timed.time_us - std::min(timed.time_us, parts.start_us);
        const uint64_t time_us =
            (parts.lockstep ? 0 : elapsed_us) +
            (step == parts.steps_us.begin() ? 0 : std::prev(step)->second);

        for (const Json &event : timed.event.contains("call")
                                     ? operations.Link(timed.event)
                                     : std::vector<Json>(1, timed.event)) {
            Json line = {{"i", i++}, {"e", event["e"]}};

            line.update(event);
            line["t"] = time_us;
            text << line.dump() << "\n";
        }
    }
    return text.str();
}

} // namespace judge
