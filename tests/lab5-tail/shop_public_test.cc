// shop_public_test.cc: graded tests for shop.h. They play sales days against
// the reference store, so that a student's lab 4 cannot cost points here.
#include "judge/support/options.h"
#include "shop/play_day.h"
#include "shop/scorecard.h"

#include <cmath>

namespace judge
{
namespace
{

// ---- Part I ----

// Whether a store collapses can depend on the seed. So that a shop that passes
// at home does not lose points to bad luck, it must meet the goal on every day
// at home, but on only one of the secret days in grading.
constexpr uint64_t kDaysAtHome = 2, kDaysInGrading = 3;

void ReportRanking(Trial &t, const Scorecard &card)
{
    const uint64_t p999_us = card.PercentileUs(999000);

    t.Measured(
        {"Cost", "ms", std::round(100 * card.cost_ms) / 100, Metric::kLeast});
    if (p999_us != kNever)
        t.Measured({"99.9th percentile", "ms",
                    std::round(double(p999_us) / 100) / 10, Metric::kNeither});
}

[[noreturn]] void FailDay(Trial &t, const DayRecord &record,
                          const Scorecard &card)
{
    std::string command = "make shop STORE=reference DAY=" + record.day.name;

    if (!TheOptions().race)
        command += " SEED=" + std::to_string(record.day.seed);
    if (!record.items.lost.requests.empty())
        t.Guards(Harm::LostWrite);
    Violation violation = t.ViolationOf(
        "the shop meets the goal on the day " + Quoted(record.day.name),
        "the result below. For its scorecard, run\n" + command + "\n\n" +
            SummaryOf(record, card));

    violation.is_summary = true;
    throw violation;
}

// Returns the scorecard of the first day that meets the goal.
Scorecard ExpectGoal(Trial &t, const std::string &name)
{
    const Options &options = TheOptions();
    const bool is_grading = options.race.has_value();
    const uint64_t days = is_grading ? kDaysInGrading : kDaysAtHome;
    const uint64_t first_seed =
        options.race.value_or(options.seed_given ? options.seed : 1);
    std::optional<Scorecard> first_met;
    uint64_t losses = 0; // the number of days that lost items

    for (uint64_t i = 0; i < days && !(is_grading && first_met && losses == 0);
         i++) {
        const DayRecord record =
            PlayDay(*PlanSalesDay(name, first_seed + i), StoreMode::Simulated);
        const Scorecard card(record);

        losses += !card.Meets("lost");
        const bool is_forgiven = is_grading && (i + 1 < days || first_met) &&
                                 losses <= record.day.rules->forgiven_losses &&
                                 card.Meets("invented");

        if (!card.MeetsGoal() && !is_forgiven)
            FailDay(t, record, card);
        if (card.MeetsGoal() && !first_met)
            first_met = card;
    }
    return *first_met;
}

// Catches shops that do not retry a failed call.
GRADED_RACE(Shop, MeetsTheGoalWhileNodesCrash,
            "The shop meets the goal on a short day on which one node at a "
            "time is down.")
{
    ExpectGoal(t, "crashes");
}

// Catches shops that wait for a call without a timeout.
GRADED_RACE(Shop, MeetsTheGoalWhileNodesStall,
            "The shop meets the goal on a short day on which nodes pause, and "
            "one becomes slow.")
{
    ExpectGoal(t, "stalls");
}

// Catches settings with which the store takes too long to use fallback nodes.
GRADED_RACE(Shop, MeetsTheGoalDuringAnOutage,
            "The shop meets the goal on a short day with a network partition, "
            "and with two nodes down at once.")
{
    ExpectGoal(t, "outage");
}

// Catches shops that acknowledge a change when time runs out, that mishandle
// late results or many siblings, or whose retries prevent the recovery.
GRADED_RACE(
    Shop, RecoversFromABlackout,
    "The shop loses no item while all nodes pause for a few seconds, and "
    "meets its deadline again soon afterwards.")
{
    ExpectGoal(t, "blackout");
}

// Catches W = 1, and stores that do not repair carts that nobody reads.
GRADED_RACE(Shop, SurvivesTheLossOfDisks,
            "The shop meets the goal on a short day on which one disk is "
            "destroyed, and five are replaced in turn.")
{
    ExpectGoal(t, "disks");
}

// Also catches shops that overload the store at the peak.
GRADED_RACE(Shop, MeetsTheGoalOnTheBusiestDay,
            "On the full day, 99.9 % of the requests are answered within 300 "
            "ms, no acknowledged item is lost, and few pages are wrong.")
{
    ReportRanking(t, ExpectGoal(t, "full"));
}

} // namespace
} // namespace judge
