// random_test.cc: tests that run random workloads on simulated clusters.
#include "judge/support/bytes.h"
#include "lab4-failure/final_reads_fixture.h"
#include "lab4-failure/gossip_fixture.h"
#include "lab4-failure/handoff_fixture.h"
#include "lab4-failure/peers_fixture.h"
#include "lab4-failure/store_fixture.h"
#include "simulator/ageing.h"
#include "simulator/owned_message.h"
#include "simulator/single_node.h"

namespace judge
{
namespace
{

// The random crashes below rarely hit the only copy of a hint.
void ExpectHintDeliveredAfterRestart(Trial &t)
{
    HintHolder holder(t);

    holder.Keep({holder.owners[0], "x"}, SetOf({{7, 1, "a"}}));
    holder.Restart();
    holder.ExpectDelivered();
    holder.node.Close();
}

GRADED_WORLD(
    Membership, NoLostWritesInLargeClusters, /*cases=*/3, /*explored=*/0,
    "No acknowledged put is lost in a nine-node cluster in which three nodes "
    "join and two leave while every kind of fault occurs.")
{
    Setup setup = GossipStoreOf(/*nodes=*/9, /*first=*/6);
    std::vector<AdminCommand> commands;

    setup.faults = DrawFaults(t, EverythingAndJoins());
    for (node_id who = 7; who <= 9; who++)
        commands.push_back(DrawJoin(t, setup, who, /*until_ms=*/600));
    for (const node_id who : {2, 5})
        commands.push_back(DrawLeave(t, setup, who, /*until_ms=*/600));
    ExpectNothingIsLostInTheEnd(
        t, setup, Shoppers(/*clients=*/4, /*rounds=*/4, /*keys=*/3), commands);
}

// A node must also hand off its hints after it recovers from a crash.
GRADED_WORLD(Handoff, CompletesDespiteRepeatedCrashes, /*cases=*/4,
             /*explored=*/100,
             "Every hint eventually reaches its owner, no matter how often "
             "the owner and the node that holds the hint crash.")
{
    Setup setup = SloppyStoreOf(/*nodes=*/5, /*n=*/3, /*r=*/1, /*w=*/1);

    ExpectHintDeliveredAfterRestart(t);
    setup.faults = DrawFaults(t, Everything());
    setup.faults.crashes = true;
    setup.faults.strike = 400;
    ExpectNothingIsLostInTheEnd(
        t, setup,
        Shoppers(/*clients=*/3, /*rounds=*/10, /*keys=*/12, /*pause_ms=*/30));
}

GRADED_WORLD(SloppyStore, NoLostWritesInLargeClusters, /*cases=*/6,
             /*explored=*/200,
             "No acknowledged put is lost, even with more nodes, more "
             "clients and more faults.")
{
    Setup setup =
        SloppyStoreOf(/*nodes=*/static_cast<uint32_t>(t.Between(7, 9)), /*n=*/3,
                      /*r=*/2, /*w=*/2);

    setup.faults = DrawFaults(t, Everything());
    ExpectNothingIsLostInTheEnd(
        t, setup,
        Shoppers(/*clients=*/5, /*rounds=*/8, /*keys=*/3, /*pause_ms=*/40));
}

// Exercises replicas and fallback nodes with a range of quorum sizes.
GRADED_WORLD(SloppyStore, SupportsArbitraryQuorumSizes, /*cases=*/9,
             /*explored=*/200,
             "No acknowledged put is lost, for any values of N, R and W.")
{
    const uint32_t n = static_cast<uint32_t>(t.Between(1, 5));
    const auto w = static_cast<uint32_t>(t.Between(1, n));
    const auto r = static_cast<uint32_t>(t.Between(1, n));
    const auto nodes = static_cast<uint32_t>(t.Between(n, n + 2));
    Setup setup = SloppyStoreOf(nodes, n, r, w);

    setup.faults = DrawFaults(t, Everything());
    ExpectNothingIsLostInTheEnd(
        t, setup, Shoppers(/*clients=*/3, /*rounds=*/4, /*keys=*/2));
}

} // namespace
} // namespace judge
