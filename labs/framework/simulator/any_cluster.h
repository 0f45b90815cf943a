// any_cluster.h: checks the liveness budget that labs 2 and 3 share, with
// extreme timers and in clusters of any size.
#pragma once

#include "simulator/sibling_workloads.h"

#include <algorithm>
#include <initializer_list>

namespace judge
{

inline uint32_t DrawOneOf(Trial &t, std::initializer_list<uint32_t> values)
{
    return values.begin()[t.Choose(values.size())];
}

// Runs a put and a get with as few replicas as possible. Their node is first
// cut off for `outage_ms`, and its messages then take `latency_ms`.
inline void ExpectLivenessBudget(Trial &t, Setup setup, uint32_t outage_ms,
                                 uint32_t latency_ms)
{
    constexpr uint32_t kMessageDelays = 30;
    const uint32_t budget_ms =
        3 * outage_ms + 4 * setup.retry_ms + kMessageDelays * latency_ms;
    const std::string rule =
        Format("a request succeeds within {} ms if retry_ms is {}, messages "
               "take {} ms, and a quorum is reachable after {} ms",
               budget_ms, setup.retry_ms, latency_ms, outage_ms);
    std::vector<uint32_t> replicas = ReplicasOf(setup, "x"), down;

    setup.give_up_ms = 2 * budget_ms;
    World world(t, setup);
    while (replicas.size() > std::max(setup.r, setup.w)) {
        std::swap(replicas[t.Choose(replicas.size())], replicas.back());
        down.push_back(replicas.back());
        replicas.pop_back();
        world.Crash(down.back());
    }
    const std::vector<uint32_t> up = OthersThan(setup, down);
    for (const bool is_put : {true, false}) {
        const uint32_t node = up[t.Choose(up.size())];

        if (latency_ms > 1)
            world.Slow(node, latency_ms);
        if (outage_ms > 0)
            CutFromAll(&world, node);
        const int op = world.Invoke(node, is_put, "x", is_put ? "a" : "");
        world.Quiet(outage_ms);
        JoinAll(&world);
        Await(&world, op, budget_ms - outage_ms);
        ExpectReplyCode(&world, op, DYN_OK, rule);
        if (!is_put)
            ExpectFound(&world, op, "a", "a get returns the latest put");
    }
    world.Close();
}

// Combines short and long timers with outages and slow links. Every seed covers
// every combination and every N.
inline void ExpectLivenessInAnyCluster(Trial &t, const std::string &program)
{
    const auto cluster = [&](uint32_t n, uint32_t retry_ms) {
        // Smaller quorums would not need the network.
        const uint32_t min = std::min(n, 2u);
        const auto r = static_cast<uint32_t>(t.Between(min, n));
        const auto w =
            static_cast<uint32_t>(t.Between(std::max(min, n + 1 - r), n));
        Setup setup = StoreOf(program, n + DrawOneOf(t, {0, 1, 2}), n, r, w);

        setup.ring.tokens = DrawOneOf(t, {8, 1, 32});
        setup.retry_ms = retry_ms;
        return setup;
    };
    uint32_t n = 1;

    ExpectLivenessBudget(t, cluster(n++, 50), 0, 1);
    for (const uint32_t retry_ms : {5, 500}) {
        ExpectLivenessBudget(t, cluster(n++, retry_ms), 70 * retry_ms, 1);
        ExpectLivenessBudget(t, cluster(n++, retry_ms), 0, 2 * retry_ms);
        ExpectLivenessBudget(t, cluster(n++, retry_ms), 2, 1);
    }
    // This outage is long enough to cause an overflow in backoff code that
    // shifts first and applies the cap afterwards.
    ExpectLivenessBudget(t, cluster(/*n=*/2, /*retry_ms=*/5), 600 * 5, 1);
}

} // namespace judge
