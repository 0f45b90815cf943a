// membership_test.cc: tests DYN.JOIN and DYN.LEAVE on real nodes.
#include "cluster/await.h"
#include "cluster/resp_client.h"
#include "cluster/soak/convergence_check.h"
#include "kit/runtime/cluster_options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace judge
{
namespace
{

using testing::HasSubstr;
using testing::StartsWith;

constexpr size_t kStored = 100;

RealSetup ThreeOfFive()
{
    RealSetup setup = ClusterSetup();

    setup.program = "dynamo";
    setup.nodes = 5;
    setup.n = 3;
    setup.r = setup.w = 2;
    setup.handoff_ms = setup.sync_ms = setup.gossip_ms = 100;
    setup.first = 3;
    return setup;
}

// Catches membership views that do not propagate, and keys that are lost or
// remain on their former owners.
TEST(Membership, RebalancesKeysAfterJoinsAndLeaves)
{
    RealCluster cluster(ThreeOfFive());

    for (size_t i = 0; i < kStored; i++)
        ASSERT_EQ("OK", Ask(cluster, 1, {"SET", Format("k{}", i), "v"}));
    EXPECT_EQ("OK", Ask(cluster, 1, {"DYN.JOIN", "4"}));
    EXPECT_EQ("OK", Ask(cluster, 3, {"DYN.JOIN", "5", "1"}));
    Await("all five nodes store the keys that they own", [&] {
        const ConvergenceStatus agreement = CheckConvergence(cluster);

        return agreement.Reached() && agreement.keys == kStored &&
               !agreement.stores.at(4).empty() &&
               !agreement.stores.at(5).empty();
    });
    // A node that has left stores no keys, but still serves clients.
    EXPECT_EQ("OK", Ask(cluster, 4, {"DYN.LEAVE", "1"}));
    Await("node 1 has transferred all of its keys",
          [&] { return CheckConvergence(cluster).stores.at(1).empty(); });
    for (size_t i = 0; i < kStored; i++)
        EXPECT_EQ("\"v\"", Ask(cluster, 2, {"GET", Format("k{}", i)}));
}

TEST(Membership, RejectsInvalidChanges)
{
    RealCluster cluster(ThreeOfFive());

    EXPECT_THAT(Ask(cluster, 1, {"DYN.JOIN", "2"}),
                StartsWith("(error) EXIST"));
    EXPECT_THAT(Ask(cluster, 1, {"DYN.JOIN", "9"}),
                StartsWith("(error) INVAL"));
    EXPECT_THAT(Ask(cluster, 1, {"DYN.LEAVE", "2"}),
                // fewer than N nodes would remain
                StartsWith("(error) RANGE"));
    EXPECT_THAT(Ask(cluster, 1, {"DYN.JOIN", "four"}), HasSubstr("integers"));
}

// Catches a runtime that passes a join to a program that would treat it as a
// get.
TEST(Membership, IsRejectedByOtherPrograms)
{
    RealSetup setup = ClusterSetup();
    RealCluster cluster(setup);

    EXPECT_THAT(Ask(cluster, 1, {"DYN.JOIN", "2"}),
                HasSubstr("membership changes are disabled"));
    EXPECT_THAT(Ask(cluster, 1, {"DYN.LEAVE", "2"}),
                HasSubstr("membership changes are disabled"));
}

} // namespace
} // namespace judge
