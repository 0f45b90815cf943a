// random_test.cc: hidden tests that run parts C, E and F on random cases.
#include "lab3-vclock/cart_model.h"

#include <set>

namespace judge
{
namespace
{

// ---- Part C ----

GRADED_WORLD(StoreQuorums, SupportsArbitraryQuorumSizes, /*cases=*/10,
             /*explored=*/0,
             "If R + W > N, no acknowledged put is lost. Otherwise, a get "
             "may miss a put, but it still returns only values that were "
             "written, and none of them is duplicated or superseded by "
             "another returned value.")
{
    ExpectGuarantees(t, {.setup = StoreOf("vclock", /*nodes=*/3, kN3R2W2),
                         .faults = Everything(),
                         .features = kSpareNodes | kWeakQuorums | kLongOutages,
                         .always = kQuorums});
}

GRADED_WORLD(ReadRepair, ReplicasConverge, /*cases=*/8, /*explored=*/0,
             "Once all nodes are up and a key has been read, all its replicas "
             "hold the same versions.")
{
    const Setup setup =
        StoreOf("vclock", /*nodes=*/4, /*n=*/3, /*r=*/1, /*w=*/1);
    const RandomCase drawn =
        DrawCase(t, {.setup = setup, .faults = Everything()});
    World world(t, drawn.setup);

    drawn.Run(&world); // ends by reading the key through every node
    world.Quiet(setup.give_up_ms + 100);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    for (const uint32_t node : AllNodes(setup))
        CutFromAll(&world, node);
    std::set<std::string> first;
    for (size_t i = 0; i < replicas.size(); i++) {
        const int get = world.BeginGet(replicas[i], "x");

        world.Quiet(kGetMs);
        ExpectReplyCode(&world, get, DYN_OK,
                        "with R = 1, an isolated replica can serve a get by "
                        "itself");
        const Operation &seen = OperationOf(world, get);
        const std::set<std::string> values(seen.values.begin(),
                                           seen.values.end());
        if (i == 0)
            first = values;
        else if (values != first)
            world.Break("all replicas hold the same versions after read repair",
                        Format("{} returned {}, but the previous replica "
                               "returned different values",
                               DescribeOperation(seen), Outcome(seen)),
                        {get, get - 1});
    }
    world.Close();
}

// ---- Part E ----

GRADED_WORLD(DottedStore, NoLostWritesInLargeCluster, /*cases=*/6,
             /*explored=*/0,
             "With six or more nodes, several keys, any R + W > N and every "
             "kind of fault, no put is lost or duplicated.")
{
    ExpectGuarantees(t, {.setup = StoreOf("dvv", /*nodes=*/6, kN3R2W2),
                         .faults = Everything(),
                         .features = kAllFeatures,
                         .always = kSeveralKeys,
                         .steps = 40});
}

// ---- Part F ----

GRADED_WORLD(CartStore, NoLostItemsUnderCrashes, /*cases=*/8, /*explored=*/0,
             "Several clients update one cart while nodes crash, the network "
             "is partitioned and messages are lost. Every added item stays in "
             "the cart until a client removes it.")
{
    ExpectNoItemIsLost(t, Everything());
}

} // namespace
} // namespace judge
