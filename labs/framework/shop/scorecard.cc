#include "shop/scorecard.h"

#include <algorithm>
#include <numeric>
#include <sstream>

namespace judge
{
namespace
{

// A request that takes longer is slow, so the goal limits the median to this.
constexpr uint64_t kSlowUs = 20 * kUsPerMs;

const char kSlowHint[] =
    "On a healthy store, a call takes a few milliseconds. Look for requests "
    "that wait for a timer, or that read their keys one after another.";
const char kLostHint[] =
    "A put replaces every version in its context, so its cart must contain all "
    "of their items. If disks were lost, ask how many nodes had the item when "
    "it was acknowledged, and which mechanism restores carts to a new disk if "
    "they are never read.";
const char kStaleHint[] = "A page can be out of date if it comes from a cache, "
                          "if it ignores a sibling, if R + W <= N, or if a "
                          "sloppy quorum has read from fallback nodes. ";
const char kOutdatedHint[] =
    "Build each page from the latest results for its keys, and merge all of "
    "their siblings.";
const char kInventedHint[] =
    "Show only the customers' items, in the order of the request's keys. If a "
    "key cannot be read, fail the request.";
const char kResurrectedHint[] =
    "Merging siblings brings back an item that only one of them has removed. "
    "This becomes common if puts are duplicated, or carry an outdated context.";

GoalRow RowOf(const char *name, const char *title, const Offences &offences,
              size_t out_of, const std::string &hint)
{
    return {name,
            title,
            offences.requests.size(),
            out_of,
            offences.requests.empty()
                ? ""
                : "For example, " + offences.example + ".",
            hint};
}

// Counts the requests that failed or took longer than `us`, unless excused.
size_t CountSlowerThan(const DayRecord &record, uint64_t us)
{
    size_t count = 0;

    for (size_t i = 0; i < record.replies.size(); i++)
        count += record.LatencyUs(i) > us &&
                 !record.day.IsExcused(record.day.requests[i]);
    return count;
}

GoalRow RowOf(GoalRule rule, const DayRecord &record)
{
    const ItemFindings &items = record.items;
    const size_t requests = record.replies.size();

    switch (rule) {
    case GoalRule::Missed:
        return {"missed",
                "Missed requests",
                CountSlowerThan(record, SHOP_DEADLINE_MS * kUsPerMs),
                requests,
                "",
                ""};
    case GoalRule::Slow:
        return {"slow",
                "Requests slower than 20 ms",
                CountSlowerThan(record, kSlowUs),
                requests,
                "The median latency is too high.",
                kSlowHint};
    case GoalRule::Lost:
        return RowOf("lost", "Lost items", items.lost, items.added, kLostHint);
    case GoalRule::Wrong:
        return RowOf("wrong", "Wrong pages", items.wrong, items.pages,
                     std::string(kStaleHint) + kResurrectedHint);
    case GoalRule::Stale:
        return RowOf("stale", "Stale pages", items.stale, items.pages,
                     kStaleHint);
    case GoalRule::Outdated:
        return RowOf("outdated", "Outdated pages", items.outdated, items.pages,
                     kOutdatedHint);
    case GoalRule::Invented:
        return RowOf("invented", "Invented pages", items.invented, items.pages,
                     kInventedHint);
    case GoalRule::Resurrected:
        return RowOf("resurrected", "Resurrected items", items.resurrected,
                     items.removed, kResurrectedHint);
    }
    throw std::logic_error("unknown rule");
}

// States a rule in the words of the handout.
std::string RuleText(const GoalLimit &limit)
{
    const std::string at_most = Format("At most {}", limit.count);

    switch (limit.rule) {
    case GoalRule::Missed:
        return Format("{} requests fail or take longer than {} ms", at_most,
                      SHOP_DEADLINE_MS);
    case GoalRule::Slow:
        return Format("The median latency is at most {} ms",
                      kSlowUs / kUsPerMs);
    case GoalRule::Lost:
        return "No added item is lost";
    case GoalRule::Wrong:
        return at_most + " pages are wrong";
    case GoalRule::Stale:
        return at_most + " pages are stale";
    case GoalRule::Outdated:
        return at_most + " pages are outdated";
    case GoalRule::Invented:
        return "No page is invented";
    case GoalRule::Resurrected:
        return "At most a quarter of the removed items are resurrected";
    }
    throw std::logic_error("unknown rule");
}

GoalRow RowOf(const GoalLimit &limit, const DayRecord &record)
{
    GoalRow row = RowOf(limit.rule, record);

    row.limit = std::max(limit.count, row.out_of * limit.percent / 100);
    // A collapse misses the goal even if it happens at the very end. It says
    // nothing about the median, because the remaining requests were never sent.
    if (record.collapsed_us && limit.rule == GoalRule::Missed)
        row.count = std::max(row.count, row.limit + 1);
    if (record.collapsed_us && limit.rule == GoalRule::Slow)
        row.count = 0;
    row.is_checked = !row.IsMet() || (!record.collapsed_us && row.out_of > 0);
    row.rule = RuleText(limit);
    row.result =
        row.is_checked ? Format("{} {}", row.count, row.name) : "not checked";
    return row;
}

std::vector<CauseCount> CountCauses(const DayRecord &record)
{
    const MissAnalysis analysis(record);
    std::vector<CauseCount> causes;

    for (size_t i = 0; i < record.replies.size(); i++) {
        if (!record.IsMissed(i))
            continue;
        const MissCause *const cause = &analysis.CauseOf(i);
        auto found = std::ranges::find_if(causes, [&](const CauseCount &each) {
            return each.cause == cause;
        });

        if (found == causes.end())
            found = causes.insert(found, {cause, 0, i});
        found->count++;
        found->unhedged += analysis.WasDeniedHedge(i);
    }
    std::ranges::stable_sort(causes,
                             [](const CauseCount &a, const CauseCount &b) {
                                 return a.count > b.count;
                             });
    return causes;
}

std::string Decimal(double value, int digits)
{
    return Format("{:.{}f}", value, digits);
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

// Every day allows the same number of misses, so a short day can pass although
// more than 0.1% of its requests missed.
bool PassesAboveDeadline(const Scorecard &card)
{
    return card.MeetsGoal() &&
           card.PercentileUs(999000) > SHOP_DEADLINE_MS * kUsPerMs;
}

// We cannot inspect the hedging budget, so require several occurrences.
bool SuggestsEmptyBudget(const CauseCount &cause)
{
    return cause.unhedged >= 3 && 4 * cause.unhedged >= cause.count;
}

} // namespace

Scorecard::Scorecard(const DayRecord &record) : causes(CountCauses(record))
{
    size_t gets = 0, with_siblings = 0;

    for (size_t i = 0; i < record.replies.size(); i++)
        if (!record.day.IsExcused(record.day.requests[i]))
            latencies_us.push_back(record.LatencyUs(i));
    std::ranges::sort(latencies_us);
    for (const StoreCall &call : record.calls) {
        gets += !call.is_put && call.code == DYN_OK;
        with_siblings += call.siblings > 1;
        stray_puts += call.is_stray;
    }
    for (const GoalLimit &limit : record.day.rules->goal) {
        GoalRow &row = goal.emplace_back(RowOf(limit, record));

        if (limit.rule != GoalRule::Slow || !row.is_checked)
            continue;
        // Unlike the percentiles, this rule counts exempt requests as fast, so
        // it cannot fail if most of the day's requests are exempt.
        if (latencies_us.size() <= row.limit) {
            row.result = "does not apply";
        } else {
            const uint64_t us =
                latencies_us[latencies_us.size() - 1 - row.limit];

            row.result = us == kNever
                             ? "most failed"
                             : Decimal(double(us) / kUsPerMs, 1) + " ms";
        }
    }
    // After a collapse, the totals cover only the requests until then.
    const double served = double(std::max<long>(
        1, std::ranges::count_if(
               record.day.requests, [&](const CustomerRequest &request) {
                   return request.due_us <=
                          record.collapsed_us.value_or(kNever);
               })));

    cost_ms = double(record.traffic.work_us) / kUsPerMs / served;
    calls_per_request = double(record.calls.size()) / served;
    messages_per_request = double(record.traffic.messages) / served;
    sibling_share = double(with_siblings) / double(std::max<size_t>(gets, 1));
}

bool Scorecard::MeetsGoal() const
{
    return std::ranges::all_of(goal,
                               [](const GoalRow &row) { return row.IsMet(); });
}

std::string Scorecard::Verdict() const
{
    if (PassesAboveDeadline(*this))
        return "stays within this day's limits";
    return MeetsGoal() ? "meets the goal" : "misses the goal";
}

bool Scorecard::Meets(std::string_view name) const
{
    return std::ranges::all_of(goal, [&](const GoalRow &row) {
        return row.name != name || row.IsMet();
    });
}

uint64_t Scorecard::PercentileUs(uint32_t per_million) const
{
    const size_t rank = (latencies_us.size() * per_million + 999999) / 1000000;

    return latencies_us.at(rank - 1);
}

uint64_t Scorecard::MeanUs() const
{
    const auto end = std::ranges::lower_bound(latencies_us, kNever);

    if (end == latencies_us.begin())
        return kNever;
    return std::accumulate(latencies_us.begin(), end, uint64_t{0}) /
           uint64_t(end - latencies_us.begin());
}

std::string DescribeMoment(const SalesDay &day, uint64_t us)
{
    const uint64_t deadline_us = SHOP_DEADLINE_MS * kUsPerMs;

    for (const uint64_t sale_ms : day.flash_sales_ms)
        if (sale_ms * kUsPerMs <= us + deadline_us / 10 &&
            us <= sale_ms * kUsPerMs + deadline_us)
            return DayTime(us) + ", during a flash sale";
    return DayTime(us);
}

std::string DescribeCause(const DayRecord &record, const CauseCount &cause)
{
    std::string text = Format(
        "{} missed, starting at {}: {} request {}.", cause.count,
        DescribeMoment(record.day, record.day.requests[cause.first].due_us),
        cause.count == 1 ? "the" : "each", cause.cause->what);

    if (SuggestsEmptyBudget(cause))
        text += " The shop had probably run out of hedging budget.";
    return text;
}

std::string HintFor(const CauseCount &cause)
{
    if (!SuggestsEmptyBudget(cause))
        return cause.cause->hint;
    return Format("The shop did not hedge {} of these requests, although it "
                  "had just hedged others. It needs fewer hedges if it avoids "
                  "busy replicas, and hedges only unusually slow calls. {}",
                  cause.unhedged, cause.cause->hint);
}

std::vector<std::string> ExplainScorecard(const DayRecord &record,
                                          const Scorecard &card)
{
    std::vector<std::string> paragraphs;

    for (const CauseCount &each : card.causes)
        if (!card.goal[0].IsMet())
            paragraphs.push_back(DescribeCause(record, each));
    for (const GoalRow &row : card.goal)
        if (!row.IsMet() && !row.explanation.empty())
            paragraphs.push_back(
                Format("{}: {}. {}", row.title, row.count, row.explanation));
    return paragraphs;
}

std::vector<std::string> NotesOf(const Scorecard &card)
{
    std::vector<std::string> notes;

    if (PassesAboveDeadline(card))
        notes.push_back(
            "A short day allows as many misses as the full day, although it "
            "has fewer requests. More than 0.1% of them missed, which would "
            "fail the full day.");
    if (card.stray_puts > 0)
        notes.push_back(
            "The shop sent " + Count(card.stray_puts, "put") +
            " for keys that no request was changing. Unless that is "
            "deliberate, look for a timer that fires after its task has "
            "finished.");
    return notes;
}

std::string SummaryOf(const DayRecord &record, const Scorecard &card,
                      bool shows_met_rules)
{
    constexpr size_t kVerdictWidth = 6, kResultWidth = 17;
    std::string text;

    for (const GoalRow &row : card.goal) {
        const char *const verdict = row.IsMet() ? "ok" : "FAIL";

        if (row.IsMet() && !shows_met_rules)
            continue;
        text += "  " + Padded(row.is_checked ? verdict : "", kVerdictWidth) +
                Padded(row.result, kResultWidth) + row.rule + ".\n";
    }
    if (const auto &excused = record.day.excused)
        text += Format("\nThe requests from {} to {} do not count as missed.\n",
                       DayTime(excused->begin_us), DayTime(excused->end_us));
    if (record.collapsed_us)
        text += "\nThe store collapsed at " + DayTime(*record.collapsed_us) +
                ", so the day was cut short.\n";
    text += "\nThe shop " + card.Verdict() + (card.MeetsGoal() ? ".\n" : ":\n");
    for (const std::string &paragraph : ExplainScorecard(record, card))
        text += Wrapped(paragraph);
    for (const std::string &note : NotesOf(card))
        text += Wrapped(note);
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
               ? Format("add {} to {}", request.item, keys[0])
               : Format("remove {} from {}", request.item, keys[0]);
}

} // namespace judge
