#include "shop/scorecard.h"

#include <algorithm>
#include <cstdio>
#include <sstream>

namespace judge
{
namespace
{

// The limits of dynamo/shop.h. A short day has the same limits as the full day,
// so that it is never harder to pass.
constexpr size_t kMaxMissed = 10, kMaxStale = 150, kMaxOutdated = 10;
// A short day has too few removals for a purely relative limit.
constexpr size_t kMinResurrectedLimit = 30;

const char kStaleAdvice[] =
    "A page can be stale if it comes from a cache, if it ignores a sibling, if "
    "R + W <= N, or if a sloppy quorum has read from fallback nodes.";
const char kOutdatedAdvice[] =
    "Build each page from the latest results for its keys, and merge all of "
    "their siblings.";
const char kResurrectedAdvice[] =
    "Merging siblings brings back an item that only one of them has removed. "
    "This becomes common if puts carry no context or an outdated one.";

GoalRow RowOf(const char *name, const char *title, const Offences &offences,
              size_t limit, size_t out_of, const char *advice)
{
    return {name,
            title,
            offences.requests.size(),
            limit,
            out_of,
            offences.requests.empty()
                ? ""
                : "For example, " + offences.example + ". " + advice};
}

std::vector<CauseCount> CountCauses(const DayRecord &record)
{
    const MissAnalysis analysis(record);
    std::vector<CauseCount> causes;

    for (size_t i = 0; i < record.replies.size(); i++) {
        if (!record.IsMissed(i))
            continue;
        const MissCause *const cause = &analysis.CauseOf(i);
        const auto found = std::find_if(
            causes.begin(), causes.end(),
            [&](const CauseCount &each) { return each.cause == cause; });

        if (found == causes.end())
            causes.push_back({cause, 1, i});
        else
            found->count++;
    }
    std::stable_sort(causes.begin(), causes.end(),
                     [](const CauseCount &a, const CauseCount &b) {
                         return a.count > b.count;
                     });
    return causes;
}

std::string Decimal(double value, int digits)
{
    char text[32];

    std::snprintf(text, sizeof text, "%.*f", digits, value);
    return text;
}

std::string LatencyText(uint64_t us)
{
    return us == kNever ? "failed" : Decimal(double(us) / kUsPerMs, 1) + " ms";
}

std::string Padded(std::string text, size_t width)
{
    text.resize(std::max(width, text.size()), ' ');
    return text;
}

std::string Wrapped(const std::string &paragraph)
{
    constexpr size_t kWidth = 80;
    std::istringstream words(paragraph);
    std::string text, line = "  -";

    for (std::string word; words >> word; line += " " + word)
        if (line.size() + 1 + word.size() > kWidth) {
            text += line + "\n";
            line = "   ";
        }
    return text + line + "\n";
}

} // namespace

Scorecard::Scorecard(const DayRecord &record) : causes(CountCauses(record))
{
    const ItemFindings &items = record.items;
    const size_t requests = record.replies.size();
    size_t missed = 0, gets = 0, with_siblings = 0;

    for (size_t i = 0; i < requests; i++) {
        latencies_us.push_back(record.LatencyUs(i));
        missed += record.IsMissed(i);
    }
    std::sort(latencies_us.begin(), latencies_us.end());
    for (const StoreCall &call : record.calls) {
        gets += !call.is_put && call.code == DYN_OK;
        with_siblings += call.siblings > 1;
    }
    goal = {
        {"missed", "Missed requests", missed, kMaxMissed, requests, ""},
        RowOf("lost", "Lost items", items.lost, 0, items.added, ""),
        RowOf("stale", "Stale pages", items.stale, kMaxStale, items.pages,
              kStaleAdvice),
        RowOf("outdated", "Outdated pages", items.outdated, kMaxOutdated,
              items.pages, kOutdatedAdvice),
        RowOf("invented", "Invented pages", items.invented, 0, items.pages, ""),
        RowOf("resurrected", "Resurrected items", items.resurrected,
              std::max(kMinResurrectedLimit, items.removed / 4), items.removed,
              kResurrectedAdvice)};
    // After a collapse, the totals cover only the requests until then.
    const double served = double(std::max<long>(
        1, std::count_if(record.day.requests.begin(), record.day.requests.end(),
                         [&](const CustomerRequest &request) {
                             return request.due_us <=
                                    record.collapsed_us.value_or(kNever);
                         })));

    cost_ms = double(record.traffic.work_us) / kUsPerMs / served;
    calls_per_request = double(record.calls.size()) / served;
    messages_per_request = double(record.traffic.messages) / served;
    sibling_share = double(with_siblings) / double(std::max<size_t>(gets, 1));
    if (record.collapsed_us) // even if it happened at the very end
        goal[0].count = std::max(goal[0].count, goal[0].limit + 1);
}

bool Scorecard::MeetsGoal() const
{
    return std::all_of(goal.begin(), goal.end(),
                       [](const GoalRow &row) { return row.IsMet(); });
}

uint64_t Scorecard::PercentileUs(uint32_t per_million) const
{
    const size_t rank = (latencies_us.size() * per_million + 999999) / 1000000;

    return latencies_us.at(rank - 1);
}

std::vector<std::string> ExplainScorecard(const DayRecord &record,
                                          const Scorecard &card)
{
    std::vector<std::string> paragraphs;

    for (const CauseCount &each : card.causes)
        if (!card.goal[0].IsMet())
            paragraphs.push_back(
                std::to_string(each.count) + " missed, starting at " +
                DayTime(record.day.requests[each.first].due_us) +
                ": the request " + each.cause->what + ". " +
                each.cause->advice);
    for (const GoalRow &row : card.goal)
        if (!row.IsMet() && !row.explanation.empty())
            paragraphs.push_back(std::string(row.title) + ": " +
                                 std::to_string(row.count) + ". " +
                                 row.explanation);
    return paragraphs;
}

std::string SummaryOf(const DayRecord &record, const Scorecard &card)
{
    constexpr size_t kTitleWidth = 22;
    const auto line = [](const std::string &title, const std::string &value) {
        return "  " + Padded(title, kTitleWidth) + value + "\n";
    };
    std::string text;

    for (const GoalRow &row : card.goal)
        text +=
            line(row.title, Padded(std::to_string(row.count) + " of " +
                                       std::to_string(row.out_of),
                                   16) +
                                (row.IsMet() ? "ok" : "TOO MANY") + " (limit " +
                                std::to_string(row.limit) + ")");
    if (const auto &excused = record.day.excused)
        text += line("Not counted as missed",
                     "requests from " + DayTime(excused->begin_us) + " to " +
                         DayTime(excused->end_us));
    text += line("Latency",
                 "median " + LatencyText(card.PercentileUs(500000)) + ", p99 " +
                     LatencyText(card.PercentileUs(990000)) + ", p99.9 " +
                     LatencyText(card.PercentileUs(999000)));
    if (record.mode == StoreMode::Simulated)
        text += line("Cost", Decimal(card.cost_ms, 2) +
                                 " ms of the nodes' time per request");
    text += line("Traffic per request",
                 Decimal(card.calls_per_request, 2) + " calls, " +
                     Decimal(card.messages_per_request, 1) +
                     " messages between nodes");
    text +=
        line("Gets with siblings", Decimal(100 * card.sibling_share, 1) + "%");
    if (record.collapsed_us)
        text += line("Collapsed at", DayTime(*record.collapsed_us) +
                                         "; the final carts were not checked");
    else
        text += line("Time to converge",
                     record.convergence_us
                         ? DayTime(*record.convergence_us) +
                               " from closing until all replicas agree"
                         : "more than " + DayTime(kMaxConvergenceUs));
    text += card.MeetsGoal() ? "\nThe shop meets the goal.\n"
                             : "\nThe shop misses the goal:\n";
    for (const std::string &paragraph : ExplainScorecard(record, card))
        text += Wrapped(paragraph);
    return text;
}

std::string DescribeRequest(const CustomerRequest &request)
{
    std::vector<std::string> keys;

    for (const uint32_t key : request.keys)
        keys.push_back(ShopKeyName(key));
    if (request.action == SHOP_VIEW)
        return "view " + Listed(keys);
    return request.action == SHOP_ADD
               ? "add " + request.item + " to " + keys[0]
               : "remove " + request.item + " from " + keys[0];
}

} // namespace judge
