// retries_under_load.h: a liveness check for the coordinators of labs 2 to 4.
#pragma once

#include "simulator/test_helpers.h"

namespace judge
{

// Drops the first messages of an operation, and then keeps its coordinator busy
// with gets of another key while one replica stays unreachable. Catches a
// shared retry timer that every new request restarts, and retries that omit a
// replica.
// `setup` must have N = 3 and R = W = 2.
inline void ExpectRetriesUnderLoad(Trial &t, const Setup &setup)
{
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const uint32_t node = replicas[0];
    const std::pair<bool, int> cases[] = {
        {true, 1}, {true, 2}, {false, 1}, {false, 2}};

    for (const auto &[is_put, unreachable] : cases) {
        World world(t, setup);

        CutFromAll(&world, node);
        std::vector<int> ops = {
            world.Invoke(node, is_put, "x", is_put ? "a" : "")};
        world.Quiet(10);
        JoinAll(&world);
        CutFromAll(&world, replicas[unreachable]);
        for (uint64_t ms = 0; ms < setup.give_up_ms && world.IsPending(ops[0]);
             ms += setup.retry_ms / 2) {
            ops.push_back(world.Invoke(node, false, "y", ""));
            world.Quiet(setup.retry_ms / 2);
        }
        for (const int op : ops) {
            Await(&world, op, setup.give_up_ms);
            ExpectReplyCode(&world, op, DYN_OK,
                            "an operation completes once a quorum is "
                            "reachable, even while other requests arrive");
        }
        world.Close();
    }
}

} // namespace judge
