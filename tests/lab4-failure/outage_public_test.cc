// outage_public_test.cc: graded tests for outage.h, which also record the
// metric for the ranking.
#include "judge/support/options.h"
#include "lab4-failure/student_outage.h"

#include <string>

namespace judge
{
namespace
{

// ---- Part H ----

OutageScore ScorePolicy(Trial &t, bool outages, uint64_t requests)
{
    const OutageCluster cluster([&] { return t.Choose(UINT64_MAX); }, outages);
    StudentOutage policy(t);
    const OutageScore score =
        RunOutages(cluster, requests,
                   [&](const OutageTick &tick) { return policy.Tick(tick); });

    policy.Close();
    return score;
}

OutageScore ScoreAllRuns(Trial &t)
{
    OutageScore total;

    for (int run = 0; run < kOutageRuns; run++)
        total.Add(ScorePolicy(t, /*outages=*/true, OUTAGE_REQUESTS));
    return total;
}

void ExpectShare(Trial &t, const OutageScore &score, uint64_t target)
{
    const uint64_t percent =
        target - (TheOptions().race ? kOutageAllowance : 0);

    if (score.Reaches(percent))
        return;
    Violation violation = t.ViolationOf(
        Format("at least {} % of requests are answered in time", percent),
        score.Report());

    violation.is_summary = true;
    throw violation;
}

// Shows where a passing policy can improve. A failure report has the same data.
void ReportLosses(Trial &t, const OutageScore &score)
{
    const auto report = [&](const std::string &name, uint64_t part,
                            uint64_t whole) {
        t.Measured({name, Format("of {}", whole), static_cast<double>(part),
                    Metric::kNeither});
    };

    report("Budget used in all runs", score.Cost(), score.runs * OUTAGE_BUDGET);
    report("Missing copies", score.missing_copies,
           OUTAGE_OWNERS * score.requests);
    for (size_t i = 0; i < kOutageKinds; i++)
        report(std::string("Lost during ") + NameOf(static_cast<OutageKind>(i)),
               score.by_kind[i].lost, score.by_kind[i].requests);
    if (score.exhausted_ms)
        report("Lost after the budget ran out", score.lost_to_budget,
               score.requests);
}

// Catches invalid output, leaks, and policies that cannot reach a quorum even
// without failures.
GRADED_PROPERTY(Outage, ReachesQuorumInHealthyCluster, /*cases=*/4,
                "The policy chooses only nodes that exist. While all nodes are "
                "healthy, every request reaches a quorum before its deadline.")
{
    const OutageScore score =
        ScorePolicy(t, /*outages=*/false, t.Between(1, 100));

    t.Expect(score.succeeded == score.requests,
             "every request is answered in time", score.Report());
}

// Catches policies that do not remember failures, or never notice a recovery.
GRADED_RACE(Outage, Reaches85PercentAvailability,
            "During a series of outages, at least 85 % of requests reach a "
            "quorum before their deadline, within the message budget.")
{
    ExpectShare(t, ScoreAllRuns(t), kOutageLowerTarget);
}

// Catches policies that handle only some kinds of outage.
GRADED_RACE(Outage, Reaches94PercentAvailability,
            "During a series of outages, at least 94 % of requests reach a "
            "quorum before their deadline, within the message budget.")
{
    const OutageScore score = ScoreAllRuns(t);

    t.Measured({"Total cost", "per put", score.TotalCost(), Metric::kLeast});
    t.Measured(
        {"Answered during outages", "%", score.Percent(), Metric::kNeither});
    ExpectShare(t, score, kOutageFullTarget);
    ReportLosses(t, score);
}

// Catches policies that meet the other targets wastefully.
GRADED_RACE(Outage, MeetsTheCostTarget,
            "During a series of outages, messages, missing copies and failures "
            "together cost at most 6.7 per request.")
{
    const OutageScore score = ScoreAllRuns(t);
    const double max =
        kOutageCostTarget + (TheOptions().race ? kOutageCostAllowance : 0);

    t.Expect(score.TotalCost() <= max,
             "a total cost of at most " + std::to_string(max).substr(0, 3) +
                 " per request",
             score.Report());
}

static_assert(kOutageCostTarget == 6.7 && kOutageLowerTarget == 85 &&
                  kOutageFullTarget == 94,
              "update the rules above and the handout");

} // namespace
} // namespace judge
