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
constexpr Race kCalm = {kGets, 250}; // half of the store's capacity
constexpr Race kBusy = {kGets, 0, 100};
constexpr uint64_t kSoonUs = 25000;

// Results for the baseline client, which queries only the first replica, and
// for the student's client, on identical stores.
struct Both {
    Raced simple, seen;
};

Both RunBoth(Trial &t, const Race &race)
{
    Both both;

    for (int i = 0; i < kStores; i++) {
        const RaceStore store(t);
        StudentRace client(t, RaceStore::kNodes);

        both.simple.Add(Run(t, nullptr, store, race));
        both.seen.Add(Run(t, &client, store, race));
        client.Close();
    }
    return both;
}

double Ms(uint64_t us)
{
    return static_cast<double>(us) / 1000;
}

void TellMore(Trial &t, const Raced &raced)
{
    t.Measured(
        {"Median", "ms", Ms(raced.Percentile(500000)), Metric::kNeither});
    t.Measured({"99th percentile", "ms", Ms(raced.Percentile(990000)),
                Metric::kNeither});
    t.Measured(
        {"Requests for 100 gets", "",
         static_cast<double>(100 * raced.requests / raced.latencies_us.size()),
         Metric::kNeither});
}

GRADED_PROPERTY(
    Race, AsksEachGetOfNodesThatHoldIt, 20,
    "A get asks only nodes that hold its key, each at most once, and none "
    "after the first answer. race_next gives the time of the next question.")
{
    const uint64_t gets = 1 + t.Choose(100), every_us = t.Choose(300);

    for (const uint64_t replicas : {uint64_t{RaceStore::kReplicas}, uint64_t{1},
                                    t.Between(2, RACE_REPLICAS_MAX)}) {
        const RaceStore store(
            t, static_cast<uint32_t>(t.Between(replicas, RACE_NODES_MAX)),
            static_cast<uint32_t>(replicas));
        StudentRace client(t, store.Nodes());

        Run(t, &client, store, {gets, every_us});
        client.Close();
    }
    StudentRace::CloseNull(t);
}

GRADED_RACE(Race, CutsTheTail,
            "When the store has half as much to do as it can, the 99th "
            "percentile is at most half of what it is for a client that asks "
            "the first node of each key.")
{
    const auto [simple, seen] = RunBoth(t, kCalm);
    const uint64_t most_us = simple.Percentile(990000) / 2;

    t.Measured({"99.9th percentile", "ms", Ms(seen.Percentile(999000)),
                Metric::kLeast});
    TellMore(t, seen);
    t.Expect(seen.Percentile(990000) <= most_us,
             "a 99th percentile of at most " + ShowMs(most_us) +
                 ", half of that of a client that asks the first node",
             ShowMs(seen.Percentile(990000)) +
                 ". The slowest one: " + seen.slowest);
}

GRADED_RACE(
    Race, KeepsAllNodesBusy,
    "With 100 users at a time, 25 % more gets per second are answered within "
    "25 ms than with a client that asks the first node of each key.")
{
    const auto [simple, seen] = RunBoth(t, kBusy);
    const auto rate = [](const Raced &raced) {
        return raced.Within(kSoonUs) * 1000000 / raced.took_us;
    };
    const uint64_t least = rate(simple) * 5 / 4;

    t.Measured({"Throughput", "gets/s", static_cast<double>(rate(seen)),
                Metric::kMost});
    TellMore(t, seen);
    t.Expect(rate(seen) >= least,
             "at least " + std::to_string(least) +
                 " gets a second within 25 ms; a client that asks the first "
                 "node has " +
                 std::to_string(rate(simple)),
             std::to_string(rate(seen)) + ". The slowest one: " + seen.slowest);
}

} // namespace
} // namespace judge
