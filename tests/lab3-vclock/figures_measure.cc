#include "lab3-vclock/figures_measure.h"

#include "lab3-vclock/store_fixture.h"

#include <map>
#include <set>
#include <stdexcept>

namespace judge
{
namespace
{

constexpr uint32_t kNodes = 5;
// A simulation is limited both in its number of events and in its duration.
constexpr uint64_t kMaxOperationsPerWorld = 4000, kMaxMsPerWorld = 30 * 1000;
constexpr uint32_t kJitterUs = 2000, kMsPerRound = 20;

// Returns the given values together with all values that they supersede,
// directly or transitively.
std::set<std::string> Covered(const History &history,
                              const std::set<std::string> &values)
{
    std::map<std::string, const Operation *> puts;
    std::map<int, const Operation *> gets;
    std::set<std::string> covered;
    std::vector<std::string> left(values.begin(), values.end());

    for (const Operation &operation : history)
        if (operation.is_put)
            puts[operation.value] = &operation;
        else
            gets[operation.id] = &operation;
    while (!left.empty()) {
        const std::string value = left.back();

        left.pop_back();
        if (!covered.insert(value).second || !puts.contains(value) ||
            !puts[value]->context_of)
            continue;
        const Operation &read = *gets.at(*puts[value]->context_of);
        left.insert(left.end(), read.values.begin(), read.values.end());
    }
    return covered;
}

void Count(const History &history, Measured *sum)
{
    std::set<std::string> last;

    for (const Operation &operation : history) {
        if (!Succeeded(operation))
            throw std::runtime_error(
                DescribeOperation(operation) +
                " failed, although all nodes are up and no messages are lost");
        if (operation.is_put) {
            sum->puts++;
            continue;
        }
        if (operation.client < 0) {
            // This is one of the test's own reads at the end of the run.
            last.insert(operation.values.begin(), operation.values.end());
            continue;
        }
        sum->gets++;
        if (sum->versions.size() <= operation.values.size())
            sum->versions.resize(operation.values.size() + 1);
        sum->versions[operation.values.size()]++;
    }
    const std::set<std::string> covered = Covered(history, last);
    for (const Operation &operation : history)
        sum->lost += operation.is_put && !covered.contains(operation.value);
}

} // namespace

Measured Measure(const Crowd &crowd)
{
    Setup setup = StoreOf(crowd.program, kNodes, /*n=*/3, /*r=*/2, /*w=*/2);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    Measured sum;
    uint64_t left = crowd.rounds, part = 0;

    setup.faults.jitter_us = kJitterUs;
    setup.afterwards = "";
    setup.retry_ms = 5000; // no messages are lost, so avoid retries
    setup.give_up_ms = 20000;
    while (left > 0) {
        Trial trial(nullptr, Choices(MixSeed(crowd.seed, part++)));
        World world(trial, setup);
        const uint64_t rounds =
            std::min({left, 1 + kMaxOperationsPerWorld / crowd.clients,
                      1 + kMaxMsPerWorld / (crowd.pause_ms + kMsPerRound)});
        uint64_t number = 0;

        for (uint32_t client = 0; client < crowd.clients; client++) {
            std::vector<ClientOperation> operations;

            for (uint64_t i = 0; i < rounds; i++) {
                ClientOperation get, put;

                get.key = put.key = "x";
                get.node = DrawNode(trial, setup);
                get.after_ms = static_cast<uint32_t>(
                    trial.Choose(2 * uint64_t{crowd.pause_ms} + 1));
                put.is_put = put.with_context = true;
                put.value = ValueName(number++);
                put.node = crowd.one_coordinator
                               ? replicas[0]
                               : replicas[trial.Choose(replicas.size())];
                operations.push_back(get);
                operations.push_back(put);
            }
            world.Client(operations);
        }
        world.Run();
        world.Close();
        Count(world.Operations(), &sum);
        left -= rounds;
    }
    return sum;
}

} // namespace judge
