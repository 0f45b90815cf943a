// figures_main.cc: prints the data for lab 2's figures as JSON. It compares the
// predictions of staleness.c with the behaviour of register.c in simulated
// clusters that have the same delays.
//
//       lab2-figures [--trials=1000] [--seed=1]
//       lab2-figures --run=stale-get
//
// The second form prints the trace of a single run instead.
//
// This program runs student code in its own process, without isolation, so it
// must not be used for grading.
#include "lab2-quorum/figures_measure.h"
#include "lab2-quorum/figures_run.h"

#include "judge/api/graded_test.h"
#include "simulator/figures.h"

extern "C" {
#include "simulator/direct_heap.h"
}

#include <algorithm>
#include <cstring>
#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

using nlohmann::json;

constexpr uint32_t kN = 3;
constexpr size_t kSamples = 10000; // per leg; enough to capture the tail
constexpr size_t kModelTrials = 100000;
constexpr uint32_t kSettledMs = 500; // longer than any message delay
const uint32_t kWaitsMs[] = {0, 1, 2, 3, 5, 8, 12, 20, 30, 45, 60};
const uint32_t kCurveUs[] = {
    0,     250,   500,   750,   1000,  1500,  2000,  2500,  3000,  4000,
    5000,  6000,  7000,  8000,  10000, 12000, 14000, 16000, 18000, 20000,
    23000, 26000, 30000, 35000, 40000, 45000, 50000, 55000, 60000};
const double kPercentiles[] = {0.5, 0.95, 0.99, 0.999};

struct Arguments {
    uint64_t trials = 1000, seed = 1;
    // A flag such as --freshness=0 skips that experiment.
    uint64_t freshness = 1, latency = 1;
};

void Must(int code, const char *function)
{
    if (code != DYN_OK)
        StopFigures(Format("{} was called with valid arguments but returned "
                           "{}. Run make test-lab2 PART=staleness for details.",
                           function, CodeName(code)));
}

void Progress(const char *what, const quorum_sizes &sizes)
{
    ShowProgress(Format("{}, R {}, W {}", what, sizes.r, sizes.w));
}

// Returns the percentiles listed in kPercentiles, converted to milliseconds.
json Percentiles(std::vector<uint64_t> us)
{
    json list = json::array();

    std::ranges::sort(us);
    for (const double part : kPercentiles) {
        const auto index =
            static_cast<size_t>(part * static_cast<double>(us.size()) + 0.5);

        list.push_back(
            static_cast<double>(us.at(std::min(index, us.size() - 1))) / 1000);
    }
    return list;
}

// ---- Predictions from the student's staleness.c ----

json Predicted(const quorum_sizes &sizes, const Legs &legs, uint64_t seed)
{
    const auto samples = [](const std::vector<uint32_t> &us) {
        return staleness_samples{us.data(), us.size()};
    };
    const staleness_legs passed = {samples(legs.write), samples(legs.ack),
                                   samples(legs.read), samples(legs.response)};
    std::vector<staleness_outcome> outcomes(kModelTrials);
    std::vector<uint64_t> put, get;
    prng generator = prng_seeded(seed);
    json curve = json::array(), at_waits = json::array();
    uint64_t wait_us = 0;

    Must(staleness_many(&sizes, &passed, &generator, outcomes.data(),
                        kModelTrials),
         "staleness_many");
    for (const uint32_t t_us : kCurveUs)
        curve.push_back({t_us / 1000.0,
                         staleness_fresh(outcomes.data(), kModelTrials, t_us)});
    for (const uint32_t t_ms : kWaitsMs)
        at_waits.push_back(staleness_fresh(outcomes.data(), kModelTrials,
                                           uint64_t{t_ms} * 1000));
    Must(staleness_wait(outcomes.data(), kModelTrials, 0.999, &wait_us),
         "staleness_wait");
    for (const staleness_outcome &outcome : outcomes) {
        // A put in the register first queries r replicas for their versions,
        // which takes as long as a get. The two latencies are drawn
        // independently.
        put.push_back(outcome.get_us + outcome.put_us);
        get.push_back(outcome.get_us);
    }
    return {{"curve", curve},
            {"at_waits", at_waits},
            {"wait_999_ms", static_cast<double>(wait_us) / 1000},
            {"put_ms", Percentiles(put)},
            {"get_ms", Percentiles(get)}};
}

json PredictedAvailability(const quorum_sizes &sizes)
{
    json rows = json::array();

    for (int nines = 0; nines <= 100; nines++) {
        const double up = nines / 100.0;
        staleness_availability of;

        Must(staleness_available(&sizes, up, &of), "staleness_available");
        rows.push_back({up, of.r_up, of.w_up, of.both_up});
    }
    return rows;
}

// ---- Measurements of the student's register ----

json Freshness(const quorum_sizes &sizes, const Legs &legs,
               const Arguments &arguments)
{
    json rows = json::array();

    for (const uint32_t wait_ms : kWaitsMs) {
        Progress("freshness of gets", sizes);
        const Measured of = Measure(sizes, legs, wait_ms, arguments.trials,
                                    MixSeed(arguments.seed, wait_ms));

        rows.push_back({{"t_ms", wait_ms},
                        {"trials", of.trials},
                        {"fresh", of.fresh},
                        {"back", of.back}});
    }
    return rows;
}

json Latency(const quorum_sizes &sizes, const Legs &legs,
             const Arguments &arguments)
{
    Progress("latencies", sizes);
    const Measured of = Measure(sizes, legs, kSettledMs, 3 * arguments.trials,
                                MixSeed(arguments.seed, 1u << 20));

    return {{"trials", of.trials},
            {"put_ms", Percentiles(of.put_us)},
            {"get_ms", Percentiles(of.get_us)}};
}

json Availability(const quorum_sizes &sizes)
{
    json rows = json::array();

    for (const Survived &of : Survive(sizes))
        rows.push_back({{"down", of.down}, {"put", of.put}, {"get", of.get}});
    return rows;
}

json AllOf(const Arguments &arguments)
{
    const Legs legs = DiskLegs(kSamples);
    json list = json::array();

    for (uint32_t r = 1; r <= kN; r++)
        for (uint32_t w = 1; w <= kN; w++) {
            const quorum_sizes sizes = {kN, r, w, 0};
            json of = {{"r", r}, {"w", w}};

            // Student code may allocate memory, but there is no running node
            // here to own the allocations, so provide a temporary heap.
            direct_heap *const heap = direct_heap_open();
            direct_heap_enter(heap);
            Progress("predictions", sizes);
            of["predicted"] =
                Predicted(sizes, legs, MixSeed(arguments.seed, r * 100 + w));
            of["predicted_availability"] = PredictedAvailability(sizes);
            direct_heap_enter(nullptr);
            direct_heap_close(heap);
            if (arguments.freshness && r <= 2 && w <= 2)
                of["freshness"] = Freshness(sizes, legs, arguments);
            if (arguments.latency)
                of["latency"] = Latency(sizes, legs, arguments);
            of["availability"] = Availability(sizes);
            list.push_back(of);
        }
    ClearProgress();
    return {{"n", kN},
            {"seed", arguments.seed},
            {"samples", kSamples},
            {"plays", kModelTrials},
            {"waits_ms", kWaitsMs},
            {"parts", kPercentiles},
            {"sizes", list}};
}

Arguments Parse(int argc, char **argv)
{
    Arguments arguments;

    ReadFlags(argc, argv,
              {{"trials", &arguments.trials, 10, 1000000},
               {"freshness", &arguments.freshness, 0, 1},
               {"latency", &arguments.latency, 0, 1},
               {"seed", &arguments.seed, 0, UINT64_MAX}},
              "--run=stale-get");
    return arguments;
}

} // namespace
} // namespace judge

int main(int argc, char **argv)
{
    using namespace judge;

    return PrintFigures(
        [&] {
            return argc == 2 && std::strcmp(argv[1], "--run=stale-get") == 0
                       ? StaleGet()
                       : AllOf(Parse(argc, argv)).dump() + "\n";
        },
        "the register", "make test-lab2 'T=Register*'");
}
