// race_public_test.cc: graded tests for race.h, which also record the metrics
// for the ranking.
#include "judge/support/options.h"
#include "lab5-tail/race_fixture.h"

#include <string>

namespace judge
{
namespace
{

// ---- Part H ----

constexpr uint64_t kGets = 8000; // per store
constexpr int kStores = 3;
constexpr Race kHalfLoad = {kGets, 250}; // half of the store's capacity
constexpr Race kClosedLoop = {kGets, 0, 100};
constexpr uint64_t kDeadlineUs = 25000;

// Results for the baseline client, which queries only the first replica, and
// for the student's client, on identical stores.
struct Comparison {
    RaceResult baseline, seen;
};

Comparison RunBoth(Trial &t, const Race &race)
{
    Comparison both;

    for (int i = 0; i < kStores; i++) {
        const RaceStore store(t);
        StudentRace client(t, RaceStore::kNodes);

        both.baseline.Add(Run(t, nullptr, store, race));
        both.seen.Add(Run(t, &client, store, race));
        client.Close();
    }
    return both;
}

double Ms(uint64_t us)
{
    return static_cast<double>(us) / 1000;
}

uint64_t TailCostUs(const RaceResult &result)
{
    return result.Percentile(999000) * result.requests /
           result.latencies_us.size();
}

void ReportOtherMetrics(Trial &t, const RaceResult &result)
{
    t.Measured(
        {"Median", "ms", Ms(result.Percentile(500000)), Metric::kNeither});
    t.Measured({"99th percentile", "ms", Ms(result.Percentile(990000)),
                Metric::kNeither});
    t.Measured({"Requests for 100 gets", "",
                static_cast<double>(100 * result.requests /
                                    result.latencies_us.size()),
                Metric::kNeither});
}

GRADED_PROPERTY(
    Race, SendsOnlyValidRequests, 20,
    "A get queries only replicas of its key, queries each replica at most "
    "once, and sends no more queries after the first reply. Every get "
    "completes.")
{
    const uint64_t gets = 1 + t.Choose(100), every_us = t.Choose(300);
    // Sometimes start just before the time exceeds 32 bits.
    const uint64_t begin_us = t.Choose(3) < 2 ? 0 : UINT32_MAX - 2000;

    for (const uint64_t replicas : {uint64_t{RaceStore::kReplicas}, uint64_t{1},
                                    t.Between(2, RACE_REPLICAS_MAX)}) {
        const uint64_t nodes[] = {t.Between(replicas, RACE_NODES_MAX), replicas,
                                  RACE_NODES_MAX};
        const RaceStore store(t, static_cast<uint32_t>(nodes[t.Choose(3)]),
                              static_cast<uint32_t>(replicas));
        StudentRace client(t, store.Nodes());

        Run(t, &client, store, {gets, every_us, 0, begin_us});
        client.Close();
    }
}

GRADED_RACE(Race, HalvesP99Latency,
            "At half load, the 99th percentile latency is at most half that "
            "of a baseline client that queries only the first replica of "
            "each key.")
{
    const auto [baseline, seen] = RunBoth(t, kHalfLoad);
    const uint64_t max_us = baseline.Percentile(990000) / 2;

    t.Measured({"Tail cost", "ms", Ms(TailCostUs(seen)), Metric::kLeast});
    t.Measured({"99.9th percentile", "ms", Ms(seen.Percentile(999000)),
                Metric::kNeither});
    ReportOtherMetrics(t, seen);
    t.Expect(seen.Percentile(990000) <= max_us,
             "a 99th percentile latency of at most " + ShowMs(max_us) +
                 ", half that of a client that queries only the first replica",
             ShowMs(seen.Percentile(990000)) +
                 ". Slowest get: " + seen.slowest);
}

// Catches clients that hedge too late, too often or not at all.
GRADED_RACE(Race, MeetsTailLatencyTarget,
            "At half load, the 99.9th percentile latency multiplied by the "
            "number of requests per get is at most 10 ms.")
{
    const RaceResult seen = RunBoth(t, kHalfLoad).seen;
    // The secret workload in grading may be harder than the one at home.
    const uint64_t max_us = TheOptions().race ? 10500 : 10000;

    t.Expect(TailCostUs(seen) <= max_us,
             "a tail cost of at most " + ShowMs(max_us),
             Format("{}, from a 99.9th percentile of {} and {} requests for {} "
                    "gets. Slowest get: {}",
                    ShowMs(TailCostUs(seen)), ShowMs(seen.Percentile(999000)),
                    seen.requests, seen.latencies_us.size(), seen.slowest));
}

GRADED_RACE(
    Race, ImprovesGoodputAtSaturation,
    "With 100 concurrent users, goodput (gets per second that complete "
    "within 25 ms) is at least 25 % higher than for a baseline client that "
    "queries only the first replica.")
{
    const auto [baseline, seen] = RunBoth(t, kClosedLoop);
    const auto rate = [](const RaceResult &result) {
        return result.Within(kDeadlineUs) * 1000000 / result.took_us;
    };
    const uint64_t min_rate = rate(baseline) * 5 / 4;

    t.Measured({"Throughput", "gets/s", static_cast<double>(rate(seen)),
                Metric::kMost});
    ReportOtherMetrics(t, seen);
    t.Expect(rate(seen) >= min_rate,
             Format("at least {} gets per second complete within 25 ms; a "
                    "client that queries only the first replica achieves {}",
                    min_rate, rate(baseline)),
             Format("{}. Slowest get: {}", rate(seen), seen.slowest));
}

} // namespace
} // namespace judge
