// placement_test.cc: compares Placement with the model of lab 1's ring.
#include "judge/api/placement_model.h"

#include "lab1-ring/ring_model.h"

#include <gtest/gtest.h>

namespace judge
{
namespace
{

// If Placement disagreed with the ring, tests would look for keys on the wrong
// nodes.
TEST(Placement, MatchesTheRingModel)
{
    for (const ring_config &config : {Tokens(8), Tokens(1, 7)}) {
        const std::vector<node_id> nodes = {1, 2, 5, 300};
        const Placement placement(config, nodes);
        RingModel model(config);

        for (const node_id node : nodes)
            ASSERT_EQ(DYN_OK, model.Join(node, 1));
        for (int i = 0; i < 200; i++) {
            const std::string key = Format("key{}", i);
            const Position at = PositionOf(key);

            for (const size_t n : {1u, 3u, 4u})
                EXPECT_EQ(model.Walk(at, n), placement.Owners(key, n)) << key;
        }
    }
}

} // namespace
} // namespace judge
