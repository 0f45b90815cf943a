// race_public_test.cc: graded tests for race.h, which also record the metrics
// for the ranking.
#include "lab5-tail/race_model.h"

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
    Race, AsksEachGetOfNodesThatHoldIt, 20,
    "A get queries only replicas of its key, queries each replica at most "
    "once, and sends no more queries after the first reply. race_next "
    "reports the time of the next query.")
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
    StudentRace::CloseNull(t);
}

GRADED_RACE(Race, CutsTheTail,
            "At half load, the 99th percentile latency is at most half that "
            "of a baseline client that queries only the first replica of "
            "each key.")
{
    const auto [baseline, seen] = RunBoth(t, kHalfLoad);
    const uint64_t max_us = baseline.Percentile(990000) / 2;

    t.Measured({"99.9th percentile", "ms", Ms(seen.Percentile(999000)),
                Metric::kLeast});
    ReportOtherMetrics(t, seen);
    t.Expect(seen.Percentile(990000) <= max_us,
             "a 99th percentile latency of at most " + ShowMs(max_us) +
                 ", half that of a client that queries only the first replica",
             ShowMs(seen.Percentile(990000)) +
                 ". Slowest get: " + seen.slowest);
}

GRADED_RACE(
    Race, KeepsAllNodesBusy,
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
             "at least " + std::to_string(min_rate) +
                 " gets per second complete within 25 ms; a client that "
                 "queries only the first replica achieves " +
                 std::to_string(rate(baseline)),
             std::to_string(rate(seen)) + ". Slowest get: " + seen.slowest);
}

} // namespace
} // namespace judge
