// staleness_public_test.cc: public tests of part D. They cover a single put and
// get, the Monte Carlo simulation, and availability.
#include "judge/support/show_number.h"
#include "lab2-quorum/staleness_model.h"

#include <cmath>

namespace judge
{
namespace
{

staleness_outcome Once(Trial &t, const quorum_sizes &sizes,
                       const std::vector<staleness_delays> &delays)
{
    staleness_outcome outcome = {};

    t.ExpectCode(DYN_OK, StudentOnce(t, sizes, delays, &outcome),
                 "staleness_once with valid sizes");
    return outcome;
}

void ExpectTime(Trial &t, const char *name, uint64_t expected, uint64_t seen)
{
    t.Expect(seen == expected, Format("{} {}", name, expected),
             Format("{} {}", name, seen));
}

// Catches an implementation that waits for all replicas, or that ignores the
// delay of the replies. The table comes from the handout.
GRADED_TEST(StalenessSingleTrial, MatchesWorkedExample,
            "staleness_once reproduces the handout's worked example with "
            "three replicas.")
{
    const std::vector<staleness_delays> delays = {{1000, 1000, 4000, 1000},
                                                  {9000, 1000, 1000, 1000},
                                                  {6000, 2000, 2000, 1000}};
    const struct {
        uint32_t r, w;
        staleness_outcome expected;
    } cases[] = {
        {1, 1, {2000, 2000, 6000}}, {2, 1, {2000, 3000, 2000}},
        {3, 1, {2000, 5000, 0}},    {1, 2, {8000, 2000, 0}},
        {1, 3, {10000, 2000, 0}},
    };

    for (const auto &c : cases)
        ExpectOutcome(t, c.expected, Once(t, {3, c.r, c.w, 0}, delays));
}

// Checks fresh_after_us, which quantifies the "eventual" in eventual
// consistency, as well as the put and get latencies.
GRADED_PROPERTY(StalenessSingleTrial, HandlesRandomDelays, /*cases=*/80,
                "A get is fresh if at least one of the first r replicas to "
                "reply had already received the value when the get's request "
                "arrived, or received both at the same time.")
{
    const quorum_sizes sizes = ChooseStalenessSizes(t, /*max=*/5);
    // Usually use a small range of delays, which produces many ties. Sometimes
    // use a large range.
    const std::vector<staleness_delays> delays =
        ChooseDelays(t, sizes.n, t.Choose(3) == 2 ? 1000 : 3);

    ExpectOutcome(t, OutcomeOf(sizes, delays), Once(t, sizes, delays));
}

// The staleness model must agree with the quorum intersection rule from part A.
GRADED_PROPERTY(Staleness, OverlappingQuorumsAreNeverStale, /*cases=*/30,
                "If R + W > N, every get that starts after the put has "
                "returned is fresh, so the fresh fraction is exactly 1.")
{
    quorum_sizes sizes = ChooseStalenessSizes(t, /*max=*/7);
    std::vector<staleness_outcome> outcomes;
    uint64_t seed = t.Choose(1000);

    sizes.w = static_cast<uint32_t>(t.Between(sizes.n - sizes.r + 1, sizes.n));
    ExpectTime(t, "fresh_after_us", 0,
               Once(t, sizes, ChooseDelays(t, sizes.n, 1 + t.Choose(1000)))
                   .fresh_after_us);
    t.ExpectCode(DYN_OK,
                 StudentMany(t, sizes, {{1, 500, 90000}, {0, 7}, {0, 3}, {1}},
                             &seed, /*count=*/200, &outcomes),
                 "staleness_many with valid arguments");
    std::vector<uint32_t> fresh_after;
    for (const staleness_outcome &outcome : outcomes)
        fresh_after.push_back(outcome.fresh_after_us);
    const double fresh = StudentFresh(t, fresh_after, /*t_us=*/0);
    t.Expect(fresh == 1, "exactly 1", ShowNumber(fresh));
}

// Biased sampling would make every prediction wrong.
GRADED_TEST(StalenessMonteCarlo, MatchesExactDistribution,
            "The simulated times follow the distribution that results from "
            "drawing each of the 4n delays uniformly and independently.")
{
    // Each entry is {N, R, W, f}.
    const quorum_sizes sizes[] = {
        {1, 1, 1, 0}, {2, 1, 1, 0}, {3, 1, 1, 0}, {3, 2, 1, 0}, {3, 1, 2, 0}};
    uint64_t seed = 1;

    for (const quorum_sizes &of : sizes) {
        CompareSimulation(t, of, {{1, 9}, {2}, {0, 4}, {1}}, seed++);
        // The write leg has more samples than the others, including a
        // duplicate.
        CompareSimulation(t, of, {{3, 40, 3, 12}, {1, 6}, {2}, {0, 5}}, seed++);
    }
    // With one sample per leg, the outcome is deterministic.
    CompareSimulation(t, {3, 1, 1, 0}, {{70}, {5}, {20}, {9}}, seed);
}

GRADED_PROPERTY(
    FreshReads, ComputesFractionAndQuantile, /*cases=*/60,
    "staleness_fresh returns the fraction of gets that are fresh at a given "
    "time. staleness_wait returns the earliest time at which a given "
    "fraction is fresh.")
{
    std::vector<uint32_t> fresh_after(t.Between(1, 16));

    for (uint32_t &after : fresh_after)
        after = static_cast<uint32_t>(t.Choose(2) == 0 ? t.Choose(4)
                                                       : t.Choose(100000));
    const uint32_t some = fresh_after[t.Choose(fresh_after.size())];
    // Call staleness_wait first, because staleness_fresh has no way to return
    // DYN_ETODO.
    uint64_t last;

    t.ExpectCode(DYN_OK, StudentWait(t, fresh_after, /*share=*/1, &last),
                 "staleness_wait");
    for (const uint64_t at : {uint64_t{0}, uint64_t{some}, uint64_t{some} + 1,
                              uint64_t{some > 0 ? some - 1 : 0}}) {
        size_t fresh = 0;

        for (const uint32_t after : fresh_after)
            fresh += after <= at;
        const double expected = static_cast<double>(fresh) /
                                static_cast<double>(fresh_after.size()),
                     seen = StudentFresh(t, fresh_after, at);
        t.Expect(std::fabs(expected - seen) < 1e-6, ShowNumber(expected),
                 ShowNumber(seen));
    }
    // Pick a fraction strictly between (enough - 1) / count and enough / count,
    // so that exactly `enough` outcomes must be fresh.
    const size_t enough = t.Between(1, fresh_after.size());
    const double share =
        (static_cast<double>(enough) - (t.Choose(2) == 0 ? 0.5 : 0.01)) /
        static_cast<double>(fresh_after.size());
    uint64_t expected = UINT64_MAX, seen = 0;
    for (const uint32_t candidate : fresh_after) {
        size_t fresh = 0;

        for (const uint32_t after : fresh_after)
            fresh += after <= candidate;
        if (fresh >= enough)
            expected = std::min(expected, uint64_t{candidate});
    }
    t.ExpectCode(DYN_OK, StudentWait(t, fresh_after, share, &seen),
                 "staleness_wait");
    ExpectTime(t, "t_us", expected, seen);
}

// Larger quorums need more live replicas, which reduces availability.
GRADED_PROPERTY(Availability, MatchesBinomialDistribution, /*cases=*/60,
                "staleness_available returns the probabilities that at least "
                "r, at least w, and at least max(r, w) of the n replicas are "
                "up.")
{
    const quorum_sizes sizes = ChooseStalenessSizes(t, /*max=*/9);
    const double up = static_cast<double>(t.Choose(1001)) / 1000;
    staleness_availability seen;

    t.ExpectCode(DYN_OK, StudentAvailable(t, sizes, up, &seen),
                 "staleness_available with valid arguments");
    ExpectAvailability(t, AvailabilityOf(sizes, up), seen);
}

GRADED_TEST(BadInput, StalenessRejectsInvalidArguments,
            "NULL pointers, out-of-range arguments and legs with no samples "
            "are rejected with DYN_EINVAL.")
{
    // Each entry is {N, R, W, f}.
    const quorum_sizes wrong[] = {{0, 0, 0, 0}, {0, 1, 1, 0}, {3, 0, 1, 0},
                                  {3, 1, 0, 0}, {3, 4, 1, 0}, {3, 1, 4, 0},
                                  {65, 1, 1, 0}};
    const std::vector<staleness_delays> delays(65, {1, 1, 1, 1});
    const std::vector<uint32_t> none, one = {1};
    std::vector<staleness_outcome> outcomes;
    staleness_outcome outcome;
    staleness_availability availability;
    uint64_t time, seed = 1;

    ExpectStalenessNullsRefused(t);
    for (const quorum_sizes &sizes : wrong) {
        t.ExpectCode(DYN_EINVAL, StudentOnce(t, sizes, delays, &outcome),
                     Show(sizes));
        t.ExpectCode(DYN_EINVAL,
                     StudentMany(t, sizes, {one, one, one, one}, &seed,
                                 /*count=*/2, &outcomes),
                     Show(sizes));
        t.ExpectCode(DYN_EINVAL,
                     StudentAvailable(t, sizes, /*up=*/0.5, &availability),
                     Show(sizes));
    }
    for (const Legs &legs :
         {Legs{none, one, one, one}, Legs{one, none, one, one},
          Legs{one, one, none, one}, Legs{one, one, one, none}})
        t.ExpectCode(DYN_EINVAL,
                     StudentMany(t, {/*n=*/3, /*r=*/2, /*w=*/2, /*f=*/0}, legs,
                                 &seed, /*count=*/2, &outcomes),
                     "staleness_many with a leg that has no samples");
    for (const double number :
         {-0.001, 1.001, -HUGE_VAL, HUGE_VAL, double{NAN}}) {
        const std::string text = std::to_string(number);

        t.ExpectCode(DYN_EINVAL,
                     StudentAvailable(t, {/*n=*/3, /*r=*/2, /*w=*/2, /*f=*/0},
                                      number, &availability),
                     "staleness_available with up = " + text);
        t.ExpectCode(DYN_EINVAL, StudentWait(t, {1, 2}, number, &time),
                     "staleness_wait with share = " + text);
    }
    t.ExpectCode(DYN_EINVAL, StudentWait(t, none, /*share=*/0.5, &time),
                 "staleness_wait with no outcomes");
    t.Expect(StudentFresh(t, none, /*t_us=*/5) == 0,
             "staleness_fresh returns 0 if there are no outcomes",
             "a nonzero fraction");
    // The field f must be ignored.
    t.ExpectCode(DYN_OK, StudentOnce(t, {1, 1, 1, 9}, {{1, 1, 1, 1}}, &outcome),
                 "staleness_once with f = 9");
    t.ExpectCode(DYN_OK,
                 StudentMany(t, {/*n=*/1, /*r=*/1, /*w=*/1, /*f=*/0},
                             {one, one, one, one}, &seed, /*count=*/0,
                             &outcomes),
                 "staleness_many with count = 0");
}

} // namespace
} // namespace judge
