// figures_main.cc: prints the data for lab 4's figures as JSON. It measures the
// cost of a repair, availability during an outage, the time for one node of a
// large cluster to catch up, and the time for gossip to spread a change.
//
//       lab4-figures [--runs=5] [--seed=1] [--keys=1000000] [--nodes=1000]
//
// Like the explorer, this program runs student code in its own process, so it
// is not used for grading.
#include "lab4-failure/figures_measure.h"

#include "judge/cases/choices.h"
#include "judge/support/violation.h"
#include "simulator/figures.h"

#include <nlohmann/json.hpp>

// Non-null if any part of the program, such as a prebuilt reference object, was
// compiled with AddressSanitizer.
extern "C" void __asan_init() __attribute__((weak));

namespace judge
{
namespace
{

using nlohmann::json;

// With more keys than this, repair is measured on standalone Merkle trees
// instead of complete nodes.
constexpr uint64_t kMaxKeysOnNodes = 100000;
const uint64_t kKeys[] = {1000, 10000, 100000, 1000000};
const uint32_t kNodes[] = {10, 30, 100, 300, 1000};
constexpr uint64_t kGossipRuns = 3; // runs per cluster size

struct Arguments {
    uint64_t runs = 5, seed = 1, keys = 1000000;
    // With AddressSanitizer, building a thousand rings of a thousand members
    // would take minutes.
    uint64_t nodes = __asan_init != nullptr ? 300 : 1000;
    // A flag such as --outage=0 skips that experiment.
    uint64_t outage = 1, repair = 1, scale = 1, gossip = 1;
};

void Add(const std::vector<Repair> &repairs, json *list)
{
    for (const Repair &repair : repairs)
        list->push_back({{"keys", repair.keys},
                         {"differ", repair.differ},
                         {"bytes", repair.bytes},
                         {"trees", repair.trees},
                         {"naive", repair.naive},
                         {"whole", repair.whole}});
}

json Repairs(const Arguments &arguments)
{
    json list = json::array();

    for (const uint64_t keys : kKeys)
        if (keys <= arguments.keys) {
            ShowProgress(Format("repair, {} keys", keys));
            Add(keys <= kMaxKeysOnNodes ? RepairOfNodes(keys)
                                        : RepairOfTrees(keys),
                &list);
        }
    // Measure one size with both methods, which should give the same result.
    Add(RepairOfTrees(10000), &list);
    return list;
}

json Outages(const Arguments &arguments)
{
    json periods = json::array(), modes = json::object();

    for (const OutagePeriod &period : OutagePeriods())
        periods.push_back({{"from_ms", period.from_ms},
                           {"until_ms", period.until_ms},
                           {"down", period.down.size()}});
    for (const bool sloppy : {false, true}) {
        std::vector<SecondStats> sum(kOutageMs / 1000);
        json seconds = json::array();

        for (uint64_t run = 0; run < arguments.runs; run++) {
            ShowProgress(Format("outage, {}, run {}",
                                sloppy ? "sloppy" : "strict", run + 1));
            const auto served = Outage(sloppy, MixSeed(arguments.seed, run));
            for (size_t i = 0; i < sum.size(); i++) {
                sum[i].asked += served[i].asked;
                sum[i].in_time += served[i].in_time;
                sum[i].gets += served[i].gets;
                sum[i].stale += served[i].stale;
            }
        }
        for (const SecondStats &second : sum)
            seconds.push_back({{"asked", second.asked},
                               {"in_time", second.in_time},
                               {"gets", second.gets},
                               {"stale", second.stale}});
        modes[sloppy ? "sloppy" : "strict"] = seconds;
    }
    return {{"in_time_ms", kInTimeMs}, {"troubles", periods}, {"modes", modes}};
}

json Scales(const Arguments &arguments)
{
    json list = json::array();
    const auto to_json = [](const Recovery &recovery) {
        return json{{"missed", recovery.missed},
                    {"ms", recovery.ms},
                    {"bytes", recovery.bytes},
                    {"own_bytes", recovery.own_bytes}};
    };

    for (const uint32_t nodes : kNodes)
        if (nodes <= arguments.nodes) {
            ShowProgress(Format("scale, {} nodes", nodes));
            const Scale scale = ScaleOf(nodes, arguments.seed);

            ClearProgress();
            list.push_back({{"nodes", nodes},
                            {"hints", to_json(scale.hints)},
                            {"trees", to_json(scale.trees)}});
        }
    return list;
}

// Measures gossip. Students implement part F last, so a failure here is only
// recorded in the output and does not prevent the other figures from being
// drawn.
json GossipRuns(const Arguments &arguments)
{
    json list = json::array();
    std::string problem;

    try {
        for (const uint32_t nodes : kNodes)
            for (uint64_t run = 0;
                 nodes <= arguments.nodes && run < kGossipRuns; run++) {
                ShowProgress(
                    Format("gossip, {} nodes, run {}", nodes, run + 1));
                const GossipRun gossip =
                    MeasureGossip(nodes, MixSeed(arguments.seed, nodes + run));

                list.push_back({{"nodes", gossip.nodes},
                                {"bytes", gossip.bytes},
                                {"knowing", gossip.informed}});
            }
    } catch (const Violation &violation) {
        problem = violation.seen;
    } catch (const std::runtime_error &error) {
        problem = error.what();
    }
    if (!problem.empty())
        list.clear();
    return {{"looks", kSamplesPerRound}, {"runs", list}, {"lacks", problem}};
}

json AllOf(const Arguments &arguments)
{
    json results = {{"seed", arguments.seed}, {"runs", arguments.runs}};

    // Run the largest simulation first, so that the other simulations do not
    // affect its measured peak memory usage.
    if (arguments.scale)
        results["scales"] = Scales(arguments);
    if (arguments.gossip)
        results["rumours"] = GossipRuns(arguments);
    if (arguments.repair)
        results["repairs"] = Repairs(arguments);
    if (arguments.outage)
        results["outages"] = Outages(arguments);
    ClearProgress();
    return results;
}

Arguments Parse(int argc, char **argv)
{
    Arguments arguments;

    ReadFlags(argc, argv,
              {{"runs", &arguments.runs, 1, 100},
               {"outage", &arguments.outage, 0, 1},
               {"repair", &arguments.repair, 0, 1},
               {"scale", &arguments.scale, 0, 1},
               {"gossip", &arguments.gossip, 0, 1},
               {"seed", &arguments.seed, 0, UINT64_MAX},
               {"keys", &arguments.keys, 1000, 1000000},
               {"nodes", &arguments.nodes, 10, 1000}});
    return arguments;
}

} // namespace
} // namespace judge

int main(int argc, char **argv)
{
    using namespace judge;

    return PrintFigures([&] { return AllOf(Parse(argc, argv)).dump() + "\n"; },
                        "the store", "make test-lab4");
}
