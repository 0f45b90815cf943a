#include "shop/program/scorecard_json.h"

#include "judge/support/bytes.h"
#include "judge/support/json_text.h"
#include "shop/program/request_trace.h"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace judge
{
namespace
{

using Json = nlohmann::ordered_json;

constexpr size_t kSlowestRequests = 10;
// A trace shows at most this much of a request, and this many of its calls.
constexpr uint64_t kMaxTracedUs = 2500 * kUsPerMs;
constexpr size_t kMaxTracedCalls = 12;

Json Milliseconds(std::optional<uint64_t> us)
{
    return us.value_or(kNever) == kNever ? Json()
                                         : Json(double(*us) / kUsPerMs);
}

double Rounded(double value)
{
    return std::round(value * 10000) / 10000;
}

// Returns the time until any reply, or kNever.
uint64_t WaitedUs(const DayRecord &record, size_t request)
{
    const uint64_t replied_us = record.replies[request].at_us;

    return replied_us == kNever
               ? kNever
               : replied_us - record.day.requests[request].due_us;
}

// A missed request ranks above all others, even if it failed quickly.
std::vector<size_t> SlowestRequests(const DayRecord &record)
{
    std::vector<size_t> requests;

    for (size_t i = 0; i < record.replies.size(); i++)
        if (record.day.requests[i].due_us <=
            record.collapsed_us.value_or(kNever))
            requests.push_back(i);
    std::ranges::stable_sort(requests, [&](size_t a, size_t b) {
        return std::pair(record.IsMissed(a), WaitedUs(record, a)) >
               std::pair(record.IsMissed(b), WaitedUs(record, b));
    });
    requests.resize(std::min(requests.size(), kSlowestRequests));
    return requests;
}

Json CallJson(const StoreCall &call, size_t request)
{
    return {{"do", call.is_put      ? "put"
                   : call.is_direct ? "read"
                                    : "get"},
            {"key", ShopKeyName(call.key)},
            {"node", call.node},
            {"sent_ms", Milliseconds(call.sent_us)},
            {"done_ms", Milliseconds(call.done_us)},
            {"ok", call.code == DYN_OK},
            {"own", call.origin == request}};
}

Json SlowestJson(const DayRecord &record, const SalesDay *replayed)
{
    const MissAnalysis analysis(record);
    std::vector<std::vector<StoreCall>> calls;
    std::vector<Period> periods;
    Json list = Json::array();

    for (const size_t index : SlowestRequests(record)) {
        const CustomerRequest &request = record.day.requests[index];
        const uint64_t waited_us = WaitedUs(record, index);
        std::vector<StoreCall> &own =
            calls.emplace_back(analysis.CallsOf(index));
        Json entry = {{"request", DescribeRequest(request)},
                      {"due_ms", Milliseconds(request.due_us)},
                      {"waited_ms", Milliseconds(waited_us)},
                      {"ok", record.replies[index].code == DYN_OK},
                      {"cause", analysis.CauseOf(index).what},
                      {"calls", Json::array()}};

        own.resize(std::min(own.size(), kMaxTracedCalls));
        for (const StoreCall &call : own)
            entry["calls"].push_back(CallJson(call, index));
        list.push_back(entry);
        const uint64_t begin_us = std::min(
            request.due_us, own.empty() ? kNever : own.front().sent_us);

        periods.push_back(
            {begin_us, begin_us + std::min(kMaxTracedUs,
                                           std::min(waited_us, kMaxTracedUs) +
                                               request.due_us - begin_us)});
    }
    if (replayed == nullptr || record.mode != StoreMode::Simulated)
        return list;
    const DayTrace trace(TraceOfDay(*replayed, periods));

    for (size_t i = 0; i < list.size(); i++)
        list[i]["trace"] = trace.Reduce(record.day, calls[i], periods[i],
                                        list[i]["request"].get<std::string>());
    return list;
}

Json CostPartsJson(const StoreTraffic &traffic, double cost_ms)
{
    const auto part = [&](uint64_t count, uint64_t each_us) {
        const double share = double(count * each_us) / double(traffic.work_us);

        return Json{{"count", count}, {"ms", Rounded(share * cost_ms)}};
    };

    return {{"calls", part(traffic.handlers.calls, kStoreHandlerUs)},
            {"messages", part(traffic.handlers.messages, kStoreHandlerUs)},
            {"timers", part(traffic.handlers.timers, kStoreHandlerUs)},
            {"syncs", part(traffic.syncs, kStoreSyncUs)}};
}

Json FiguresJson(const DayRecord &record, const Scorecard &card)
{
    const bool is_simulated = record.mode == StoreMode::Simulated;
    Json purposes = Json::object();

    for (size_t i = 0; is_simulated && i < std::size(kMessagePurposes); i++)
        purposes[kMessagePurposes[i]] = record.traffic.by_purpose[i];
    return {
        {"requests", card.latencies_us.size()},
        {"mean_ms", Milliseconds(card.MeanUs())},
        {"median_ms", Milliseconds(card.PercentileUs(500000))},
        {"p99_ms", Milliseconds(card.PercentileUs(990000))},
        {"p999_ms", Milliseconds(card.PercentileUs(999000))},
        {"cost_ms", is_simulated ? Json(Rounded(card.cost_ms)) : Json()},
        {"work_us", is_simulated ? Json(record.traffic.work_us) : Json()},
        {"cost_parts",
         is_simulated ? CostPartsJson(record.traffic, card.cost_ms) : Json()},
        {"calls_per_request", Rounded(card.calls_per_request)},
        {"messages_per_request", Rounded(card.messages_per_request)},
        {"message_bytes", is_simulated ? Json(record.traffic.bytes) : Json()},
        {"messages", purposes},
        {"sibling_share", Rounded(card.sibling_share)},
        {"convergence_ms", Milliseconds(record.convergence_us)},
        {"collapsed_ms", Milliseconds(record.collapsed_us)}};
}

Json TimelineJson(const DayRecord &record)
{
    Json timeline = {{"closing_ms", Milliseconds(record.day.closing_us)},
                     {"faults", Json::array()},
                     {"utilisation", Json::array()},
                     {"night_ms", Milliseconds(record.day.night_us)},
                     {"flash_sales_ms", record.day.flash_sales_ms},
                     {"wrong", record.items.wrong.requests},
                     {"stale", record.items.stale.requests},
                     {"missed", Json::array()},
                     {"due_ms", Json::array()},
                     {"latency_ms", Json::array()}};

    for (const DayFault &fault : record.day.faults)
        timeline["faults"].push_back(
            {{"kind", fault.Name()},
             {"nodes", fault.nodes},
             {"begin_ms", Milliseconds(fault.begin_us)},
             {"end_ms", Milliseconds(fault.end_us)}});
    for (const double share : record.utilisation)
        if (record.mode == StoreMode::Simulated)
            timeline["utilisation"].push_back(Rounded(share));
    for (size_t i = 0; i < record.replies.size(); i++) {
        timeline["due_ms"].push_back(
            Milliseconds(record.day.requests[i].due_us));
        timeline["latency_ms"].push_back(Milliseconds(record.LatencyUs(i)));
        if (record.IsMissed(i))
            timeline["missed"].push_back(i);
    }
    return timeline;
}

} // namespace

std::string ScorecardJson(const DayRecord &record, const Scorecard &card,
                          const std::string &store, const SalesDay *replayed)
{
    const shop_settings &settings = record.settings;
    Json json = {{"scorecard", 1},
                 {"day", record.day.name},
                 {"seed", Hex(record.day.seed)},
                 {"real", record.mode != StoreMode::Simulated},
                 {"store", store},
                 {"settings",
                  {{"n", settings.n},
                   {"r", settings.r},
                   {"w", settings.w},
                   {"sloppy", settings.sloppy},
                   {"retry_ms", settings.retry_ms},
                   {"give_up_ms", settings.give_up_ms},
                   {"handoff_ms", settings.handoff_ms},
                   {"sync_ms", settings.sync_ms},
                   {"strategy", settings.strategy}}},
                 {"deadline_ms", SHOP_DEADLINE_MS},
                 {"meets_goal", card.MeetsGoal()},
                 {"verdict", card.Verdict()},
                 {"notes", NotesOf(card)},
                 {"goal", Json::object()},
                 {"causes", Json::array()}};

    for (const GoalRow &row : card.goal)
        json["goal"][row.name] = {{"title", row.title},
                                  {"rule", row.rule},
                                  {"result", row.result},
                                  {"count", row.count},
                                  {"limit", row.limit},
                                  {"out_of", row.out_of},
                                  {"explanation", row.explanation},
                                  {"advice", row.hint},
                                  {"checked", row.is_checked}};
    for (const CauseCount &each : card.causes)
        json["causes"].push_back(
            {{"name", each.cause->name},
             {"count", each.count},
             {"first_ms", Milliseconds(record.day.requests[each.first].due_us)},
             {"what", each.cause->what},
             {"when", DescribeMoment(record.day,
                                     record.day.requests[each.first].due_us)},
             {"text", DescribeCause(record, each)},
             {"advice", HintFor(each)}});
    json["figures"] = FiguresJson(record, card);
    json["slowest"] = SlowestJson(record, replayed);
    json["timeline"] = TimelineJson(record);
    return JsonText(json, JsonCharset::Ascii) + "\n";
}

} // namespace judge
