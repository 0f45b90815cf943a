// ageing.h: helpers for tests that run a node for thousands of rounds and then
// check that it still makes progress. These tests catch counter overflows and
// slow, unbounded growth of the retry backoff.
#pragma once

#include "simulator/sibling_workloads.h"

#include <functional>

namespace judge
{

// Runs `body`, which creates its own nodes. A failure is reported without a
// timeline, which would be too long to read. `history` tells the student what
// happened before the failure, and `body` may update it.
inline void RunAged(Trial &t, const std::string &history,
                    const std::function<void()> &body)
{
    try {
        body();
    } catch (Violation &violation) {
        t.KeepRun("", "", 0, t.NextMoment());
        if (violation.kind == ViolationKind::Expectation) {
            violation.is_summary = true;
            violation.seen += "\n" + history;
        }
        throw;
    }
}

// Runs a get and a put on `node`, drops their initial messages, and checks that
// both finish within the liveness budget for labs 2 and 3. Node `down` is
// unreachable throughout.
inline void ExpectRetriedInTime(World *world, const Setup &setup, uint32_t node,
                                uint32_t down)
{
    constexpr uint64_t kOutageMs = 2, kMessageDelaysMs = 30;
    const uint64_t budget_ms =
        3 * kOutageMs + 4 * setup.retry_ms + kMessageDelaysMs;
    const std::string key = Format("key{}", world->Operations().size());

    for (const bool is_put : {false, true}) {
        CutFromAll(world, node);
        const int op = world->Invoke(node, is_put, key, is_put ? "a" : "");
        world->Quiet(kOutageMs);
        JoinTo(world, node, OthersThan(setup, {node, down}));
        Await(world, op, budget_ms - kOutageMs);
        ExpectReplyCode(world, op, DYN_OK,
                        Format("a request whose first messages are lost "
                               "succeeds within {} ms if retry_ms is {}",
                               budget_ms, setup.retry_ms));
    }
}

// Checks that a lab 2 or lab 3 coordinator still meets the liveness budget
// after long periods of idleness, steady load and repeated timeouts.
inline void ExpectLivenessAtAnyAge(Trial &t, const std::string &program)
{
    Setup setup = StoreOf(program, /*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2);
    const uint32_t node = 0, peer = 1, dead = 2;
    std::string history;

    setup.retry_ms = 10;
    setup.give_up_ms = 10 * setup.retry_ms;
    RunAged(t, history, [&] {
        World world(t, setup);
        const auto request = [&](int number) {
            const bool is_put = number % 8 == 0;

            world.Invoke(node, is_put, Format("old{}", number),
                         is_put ? "a" : "");
        };

        history = "The cluster had been idle for 5,000 retry intervals.";
        world.Quiet(5000 * setup.retry_ms);
        ExpectRetriedInTime(&world, setup, node, /*down=*/dead);
        history = "The node had served 2,000 requests while node 3 was down.";
        for (int i = 0; i < 2000; i++) {
            request(i);
            world.Quiet(setup.retry_ms);
        }
        ExpectRetriedInTime(&world, setup, node, /*down=*/peer);
        history = "Its requests had timed out for 5,000 retry intervals.";
        CutFromAll(&world, node);
        for (int i = 2000; i < 2500; i++) {
            request(i);
            world.Quiet(setup.give_up_ms);
        }
        ExpectRetriedInTime(&world, setup, node, /*down=*/dead);
        world.Close();
    });
}

} // namespace judge
