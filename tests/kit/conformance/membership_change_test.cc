// membership_change_test.cc: tests that reads stay correct while nodes join and
// leave the lab 4 store.
#include "consistency/causal.h"
#include "judge/api/graded_test.h"
#include "judge/support/options.h"
#include "runner/stress.h"
#include "simulator/test_helpers.h"

#include <gtest/gtest.h>

namespace judge
{
namespace
{

constexpr uint32_t kFirst = 4, kNodes = 8;
constexpr uint64_t kRuns = 3, kKeys = 30, kGets = 400;

struct Variant {
    const char *name;
    uint32_t sloppy;
    bool one_is_down; // every key still has enough live owners for a quorum
};

// Without this overload, GoogleTest would print the object's raw bytes.
void PrintTo(const Variant &variant, std::ostream *out)
{
    *out << variant.name;
}

Setup DynamicMembershipSetup(const Variant &variant)
{
    Setup setup;

    setup.program = "dynamo";
    setup.nodes = kNodes;
    setup.n = 3;
    setup.r = setup.w = 2;
    setup.sloppy = variant.sloppy;
    setup.handoff_ms = 200;
    setup.sync_ms = 1000;
    setup.gossip_ms = 300;
    setup.first = kFirst;
    setup.faults.jitter_us = 2000;
    return setup;
}

// Issues joins and leaves while clients read, without waiting for the previous
// change to finish rebalancing.
void ChangeWhileClientsRead(Trial &t, const Variant &variant)
{
    const Setup setup = DynamicMembershipSetup(variant);
    const std::vector<std::pair<node_id, bool>> changes = {
        {5, true}, {6, true}, {1, false}, {7, true}, {2, false}, {8, true}};
    World world(t, setup);
    const auto draw_node = [&] {
        const auto node = static_cast<uint32_t>(t.Choose(kNodes));

        return variant.one_is_down && node == 2 ? 3 : node;
    };

    for (uint64_t i = 0; i < kKeys; i++)
        Await(&world,
              world.Invoke(draw_node(), true, Format("key{}", i), ValueName(i)),
              setup.give_up_ms);
    if (variant.one_is_down)
        world.Crash(2);
    size_t next = 0;
    for (uint64_t i = 0; i < kGets; i++) {
        if (next < changes.size() && i >= 10 && t.Choose(10) == 0) {
            const auto [who, joins] = changes[next++];
            const std::optional<int> code =
                joins ? world.AdminJoin(draw_node(), who)
                      : world.AdminLeave(draw_node(), who);

            // A node that has not yet learned of the earlier joins may reject
            // the command, so retry it later.
            if (code != DYN_OK)
                next--;
        }
        (void)world.Invoke(draw_node(), false, Format("key{}", t.Choose(kKeys)),
                           "");
        world.Quiet(t.Choose(20));
    }
    world.Quiet(2 * setup.give_up_ms);
    world.Expect(NothingIsLost(world.Operations(), {0}));
    for (const Operation &operation : world.Operations())
        if (operation.code != DYN_OK)
            world.Break("operations succeed while the membership changes",
                        DescribeOperation(operation) + " did not succeed");
    world.Close();
}

class WhileKeysMove : public testing::TestWithParam<Variant>
{
};

// Catches a new owner that serves reads before it has received its keys.
TEST_P(WhileKeysMove, GetsReturnAcknowledgedWrites)
{
    for (uint64_t run = 0; run < kRuns; run++) {
        const uint64_t seed = TheOptions().seed + run;
        Trial trial(nullptr, Choices(seed));

        try {
            ChangeWhileClientsRead(trial, GetParam());
        } catch (const Violation &violation) {
            ADD_FAILURE() << TextOf(violation) << "\nAgain: --seed=" << seed;
        }
    }
}

INSTANTIATE_TEST_SUITE_P(
    lab4, WhileKeysMove,
    testing::Values(Variant{"Strict", 0, false}, Variant{"Sloppy", 1, false},
                    Variant{"StrictAndOneIsDown", 0, true}),
    [](const testing::TestParamInfo<Variant> &info) {
        return info.param.name;
    });

} // namespace
} // namespace judge
