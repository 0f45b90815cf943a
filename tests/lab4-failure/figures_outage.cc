// figures_outage.cc: measures availability and stale reads while nodes crash
// one at a time, while two nodes are down, and while the cluster is partitioned
// into two halves.
#include "lab4-failure/figures_measure.h"
#include "lab4-failure/store_fixture.h"

#include <algorithm>
#include <map>
#include <set>

namespace judge
{

const uint64_t kOutageMs = 44 * 1000, kInTimeMs = 30;

namespace
{

constexpr uint32_t kCluster = 6;
constexpr uint64_t kStepMs = 10; // interval between operations
constexpr uint64_t kKeyCount = 40;
constexpr uint32_t kJitterUs = 2000;
constexpr uint64_t kAfterMs = 3000; // time for the last operations to finish

bool IsActive(const OutagePeriod &period, uint64_t ms)
{
    return period.from_ms <= ms && ms < period.until_ms;
}

void Begin(World *world, const OutagePeriod &period)
{
    for (const uint32_t node : period.down)
        world->Crash(node);
    if (period.down.empty())
        for (const uint32_t node : NodeRange(1, kCluster / 2))
            CutFrom(world, node, NodeRange(kCluster / 2 + 1, kCluster));
}

void End(World *world, const OutagePeriod &period)
{
    for (const uint32_t node : period.down)
        world->Restart(node);
    if (period.down.empty())
        JoinAll(world);
}

// The causal history of one key during the run.
struct KeyHistory {
    int last_get = -1; // the get whose context the next put uses
    // Maps each written value to the values that it supersedes.
    std::map<std::string, std::set<std::string>> superseded;
};

// Returns whether a get missed a previously acknowledged put, by returning
// neither that put's value nor a value that supersedes it.
bool IsStale(const Operation &get, const std::vector<const Operation *> &puts,
             const KeyHistory &history)
{
    std::set<std::string> seen;

    for (const std::string &value : get.values) {
        const auto found = history.superseded.find(value);

        seen.insert(value);
        if (found != history.superseded.end())
            seen.insert(found->second.begin(), found->second.end());
    }
    return std::ranges::any_of(puts, [&](const Operation *put) {
        return Succeeded(*put) && Precedes(*put, get) &&
               !seen.contains(put->value);
    });
}

} // namespace

const std::vector<OutagePeriod> &OutagePeriods()
{
    static const std::vector<OutagePeriod> all = [] {
        std::vector<OutagePeriod> periods;

        for (node_id id = 1; id <= kCluster; id++)
            periods.push_back({id * 3000ull, id * 3000ull + 2000, {Node(id)}});
        periods.push_back({24000, 29000, {Node(1), Node(2)}});
        periods.push_back({33000, 39000, {}});
        return periods;
    }();

    return all;
}

std::vector<SecondStats> Outage(bool sloppy, uint64_t seed)
{
    Setup setup = SloppyStoreOf(kCluster, /*n=*/3, /*r=*/2, /*w=*/2);
    Trial trial(nullptr, Choices(seed));
    std::map<std::string, KeyHistory> keys;
    std::vector<SecondStats> seconds(kOutageMs / 1000);

    setup.sloppy = sloppy ? 1 : 0;
    setup.faults.jitter_us = kJitterUs;
    setup.event_limit = 4 * 1000 * 1000;
    World world(trial, setup);
    for (uint64_t ms = 0; ms < kOutageMs; ms += kStepMs) {
        std::vector<uint32_t> up;

        for (const OutagePeriod &period : OutagePeriods())
            if (period.from_ms == ms)
                Begin(&world, period);
            else if (period.until_ms == ms)
                End(&world, period);
        for (const uint32_t node : AllNodes(setup))
            if (std::ranges::none_of(
                    OutagePeriods(), [&](const OutagePeriod &period) {
                        return IsActive(period, ms) &&
                               std::ranges::contains(period.down, node);
                    }))
                up.push_back(node);
        // The client picks any running node, on either side of a partition.
        const uint32_t node = up[trial.Choose(up.size())];
        const std::string key = Format("key{}", trial.Choose(kKeyCount));
        KeyHistory &history = keys[key];

        for (int op = history.last_get + 1;
             op < static_cast<int>(world.Operations().size()); op++) {
            const Operation &operation = OperationOf(world, op);

            if (operation.key == key && !operation.is_put &&
                Succeeded(operation))
                history.last_get = op;
        }
        if (trial.Choose(2) == 0) {
            (void)world.BeginGet(node, key);
        } else {
            const std::string value = ValueName(ms / kStepMs);
            std::set<std::string> &superseded = history.superseded[value];

            if (history.last_get < 0) {
                (void)world.BeginPut(node, key, value);
            } else {
                const std::vector<std::string> found =
                    OperationOf(world, history.last_get).values;

                (void)world.PutAfter(node, key, value, history.last_get);
                for (const std::string &read : found) {
                    const std::set<std::string> below =
                        history.superseded[read];

                    superseded.insert(read);
                    superseded.insert(below.begin(), below.end());
                }
            }
        }
        world.Quiet(kStepMs);
    }
    world.Quiet(kAfterMs);
    std::map<std::string, std::vector<const Operation *>> puts;
    for (const Operation &operation : world.Operations())
        if (operation.is_put)
            puts[operation.key].push_back(&operation);
    for (const Operation &operation : world.Operations()) {
        SecondStats &second = seconds[operation.invoked_us / 1000000];
        const bool answered = Succeeded(operation);

        second.asked++;
        second.in_time +=
            answered &&
            operation.returned_us - operation.invoked_us <= kInTimeMs * 1000;
        if (answered && !operation.is_put) {
            second.gets++;
            second.stale +=
                IsStale(operation, puts[operation.key], keys[operation.key]);
        }
    }
    world.Close();
    return seconds;
}

} // namespace judge
