// stress.cc: lab4-stress, a long-running randomised test of lab 4's store. The
// simulator and the nodes run in a single process.
//
//       lab4-stress --lab=FILE [--seed=1] [--cases=10000] [--jobs=1]
//
// Runs random clients and faults, including disk faults, on seven nodes. It
// tries `cases` consecutive seeds, starting at `seed`, in each of four
// configurations: sloppy quorums, strict quorums, anti-entropy, and changing
// membership (two nodes join and one leaves).
//
// After the cluster has healed, every hint must be delivered and every
// acknowledged put must be present. In the last two configurations, the
// replicas must also converge before the final gets. Exits with status 1 if a
// check fails.
#include "runner/stress.h"
#include "judge/support/options.h"
#include "lab4-failure/final_reads_fixture.h"
#include "lab4-failure/gossip_fixture.h"

namespace
{

using namespace judge;

constexpr uint32_t kNodes = 7;
constexpr int kClients = 4;

ReadModifyWriteLoad Workload()
{
    return Shoppers(kClients, /*rounds=*/12, /*keys=*/3);
}

void RunSloppy(Trial &t)
{
    Setup setup = SloppyStoreOf(kNodes, /*n=*/3, /*r=*/2, /*w=*/2);

    setup.faults = DrawFaults(t, EverythingAndDisks());
    ExpectNothingIsLostInTheEnd(t, setup, Workload());
}

void RunStrict(Trial &t)
{
    Setup setup = SloppyStoreOf(kNodes, /*n=*/3, /*r=*/2, /*w=*/2);

    setup.sloppy = 0;
    setup.faults = DrawFaults(t, EverythingAndDisks());
    // R + W > N guarantees fresh reads only if no disk is lost. Otherwise the
    // store is only eventually consistent.
    if (setup.faults.wipes == 0)
        ExpectWorkloadLosesNothing(t, setup, Workload());
    else
        ExpectNothingIsLostInTheEnd(t, setup, Workload());
}

void RunSynced(Trial &t)
{
    Setup setup = RepairedStoreOf(kNodes, /*n=*/3, /*r=*/1, /*w=*/1);

    setup.sloppy = static_cast<uint32_t>(t.Choose(2));
    setup.faults = DrawFaults(t, EverythingAndDisks());
    ExpectNothingIsLostInTheEnd(t, setup, Workload());
}

void RunJoining(Trial &t)
{
    constexpr uint32_t kFirst = kNodes - 2;
    Setup setup = GossipStoreOf(kNodes, kFirst);
    std::vector<AdminCommand> commands;

    setup.faults = DrawFaults(t, EverythingAndDisks());
    for (const node_id joiner : {kFirst + 1, kFirst + 2})
        commands.push_back(DrawJoin(t, setup, joiner, /*until_ms=*/600));
    const auto leaver = static_cast<node_id>(t.Between(1, kFirst));
    commands.push_back(DrawLeave(t, setup, leaver, /*until_ms=*/600));
    ExpectNothingIsLostInTheEnd(t, setup, Workload(), commands);
}

} // namespace

int main(int argc, char **argv)
{
    judge::ParseOptions(&argc, argv);
    const std::string what = Format(
        ", {} nodes, {} clients, at most 96 operations", kNodes, kClients);
    const bool sloppy = RunSeeds("sloppy" + what, RunSloppy);

    const bool strict = RunSeeds("strict" + what, RunStrict);

    const bool compared = RunSeeds("compared" + what, RunSynced);

    const bool joining = RunSeeds("joining" + what, RunJoining);

    return sloppy && strict && compared && joining ? 0 : 1;
}
