#include "shop/day_verdict.h"

#include "judge/support/bytes.h"
#include "judge/support/options.h"
#include "shop/play_day.h"
#include "shop/scorecard.h"

#include <algorithm>
#include <cmath>

namespace judge
{
namespace
{

constexpr uint64_t kMinPublicSeeds = 2, kMaxPublicSeeds = 5, kSecretSeeds = 3;

struct PlayedDay {
    PlayedDay(const std::string &name, uint64_t seed)
        : record(PlayDay(*PlanSalesDay(name, seed), StoreMode::Simulated)),
          card(record)
    {
    }

    DayRecord record;
    Scorecard card;
};

// SEED= overrides the seed in a student's own runs, but not during grading.
uint64_t FirstPublicSeed()
{
    const Options &options = TheOptions();

    return options.seed_given && !options.race ? options.seed : 1;
}

[[noreturn]] void FailDay(Trial &t, const PlayedDay &played,
                          const std::string &seen)
{
    const SalesDay &day = played.record.day;
    const std::string command =
        Format("make shop STORE=reference DAY={} SEED={}", day.name, day.seed);

    if (!played.card.Meets("lost"))
        t.Guards(Harm::LostWrite);
    Violation violation = t.ViolationOf(
        "the shop meets the goal on the day " + Quoted(day.name),
        seen + ". For its scorecard, run\n" + command + "\n\n" +
            SummaryOf(played.record, played.card, /*shows_met_rules=*/false));

    violation.is_summary = true;
    throw violation;
}

// ---- Public seeds ----

// Fails the test as soon as a rule's average over all public seeds is certain
// to exceed its limit. `rule` is an index into Scorecard::goal.
void ExpectAverage(Trial &t, const std::vector<PlayedDay> &days, size_t rule)
{
    const PlayedDay *worst = &days[0];
    const GoalRow &row = worst->card.goal[rule];
    const size_t limit = kMaxPublicSeeds * row.limit;
    std::vector<std::string> counts;
    size_t sum = 0;

    for (const PlayedDay &day : days) {
        const size_t count = day.card.goal[rule].count;

        sum += count;
        counts.push_back(std::to_string(count));
        if (count > worst->card.goal[rule].count)
            worst = &day;
    }
    if (sum <= limit)
        return;
    if (worst->card.goal[rule].count > limit)
        FailDay(t, *worst, "the result below");
    FailDay(t, *worst,
            Format("{} {} with {}, or {} in total. The limit for {} is {}. The "
                   "worst day is below",
                   Listed(counts), row.name, Count(days.size(), "seed"), sum,
                   Count(kMaxPublicSeeds, "seed"), limit));
}

bool IsClearPass(const PlayedDay &day)
{
    const GoalRow &missed = day.card.goal[0];

    return day.card.MeetsGoal() && 2 * missed.count <= missed.limit;
}

// Returns the scorecard of the first seed.
Scorecard ExpectGoalOnAverage(Trial &t, const std::string &name)
{
    std::vector<PlayedDay> days;

    while (days.size() < kMaxPublicSeeds) {
        const PlayedDay &day =
            days.emplace_back(name, FirstPublicSeed() + days.size());

        // A lost item takes precedence. A day that was cut short has no valid
        // counts to average.
        if (!day.card.Meets("lost") || day.record.collapsed_us)
            FailDay(t, day, "the result below");
        for (size_t rule = 0; rule < day.card.goal.size(); rule++)
            ExpectAverage(t, days, rule);
        if (days.size() == kMinPublicSeeds &&
            std::ranges::all_of(days, IsClearPass))
            break;
    }
    return days[0].card;
}

// ---- Secret seeds ----

// Returns nullopt if the shop crashed or was killed. This is not penalized,
// because the student could not have found the failure with the public seeds.
std::optional<PlayedDay> PlaySecretDay(const std::string &name, uint64_t seed)
{
    try {
        return PlayedDay(name, seed);
    } catch (const Violation &) {
        return std::nullopt;
    }
}

// Fails the test if another seed also loses items. The additional seeds are
// hashes of the secret, so the report can show them without revealing the seed
// that is used for the ranking.
void ExpectNoSecondLoss(Trial &t, const std::string &name, uint64_t secret)
{
    for (uint64_t i = 1; i < kSecretSeeds; i++) {
        const Digest hash = Md5(BigEndian(secret, 8) + name + BigEndian(i, 8));
        const auto day = PlaySecretDay(
            name, FromBigEndian(std::string(hash.begin(), hash.begin() + 4)));

        if (day && !day->card.Meets("lost"))
            FailDay(t, *day,
                    "lost items with two of the grader's additional seeds. One "
                    "of those days is below");
    }
}

// Returns the scorecard of the first secret day that meets the goal, if any.
std::optional<Scorecard> CheckSecretDays(Trial &t, const std::string &name,
                                         bool is_ranked)
{
    const uint64_t secret = *TheOptions().race;

    for (uint64_t i = 0; i < (is_ranked ? kSecretSeeds : 1); i++) {
        const auto day = PlaySecretDay(name, secret + i);

        if (day && day->card.MeetsGoal())
            return day->card;
        if (day && !day->card.Meets("lost"))
            ExpectNoSecondLoss(t, name, secret + i);
    }
    return std::nullopt;
}

void ReportRanking(Trial &t, const Scorecard &card)
{
    const uint64_t p999_us = card.PercentileUs(999000);

    t.Measured(
        {"Cost", "ms", std::round(100 * card.cost_ms) / 100, Metric::kLeast});
    if (p999_us != kNever)
        t.Measured({"99.9th percentile", "ms",
                    std::round(double(p999_us) / 100) / 10, Metric::kNeither});
}

} // namespace

void ExpectGoal(Trial &t, const std::string &name)
{
    const bool is_ranked = name == "full";
    std::optional<Scorecard> card = ExpectGoalOnAverage(t, name);

    if (TheOptions().race)
        card = CheckSecretDays(t, name, is_ranked);
    if (is_ranked && card)
        ReportRanking(t, *card);
}

} // namespace judge
