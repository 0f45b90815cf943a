// stress.cc: lab4-stress, a long-running randomised test of lab 4's store. The
// simulator and the nodes run in a single process.
//
//       lab4-stress --lab=FILE [--seed=1] [--cases=10000] [--jobs=1]
//
// Runs random clients and faults, including disk faults, on five to ten nodes.
// It tries `cases` consecutive seeds, starting at `seed`, in each of four
// configurations: sloppy quorums, strict quorums, anti-entropy, and changing
// membership.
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

constexpr uint32_t kSteps = 100;

void Run(Trial &t, const Setup &setup)
{
    Faults faults = EverythingAndDisks();

    faults.joins = setup.gossip_ms > 0;
    ExpectNothingIsLostInTheEnd(t, {.setup = setup,
                                    .faults = faults,
                                    .features = kAllFeatures | kWeakQuorums,
                                    .steps = kSteps});
}

void RunSloppy(Trial &t)
{
    Run(t, SloppyStoreOf(/*nodes=*/5, /*n=*/3, /*r=*/2, /*w=*/2));
}

void RunStrict(Trial &t)
{
    Setup setup = SloppyStoreOf(/*nodes=*/5, /*n=*/3, /*r=*/2, /*w=*/2);

    setup.sloppy = 0;
    Run(t, setup);
}

void RunSynced(Trial &t)
{
    Setup setup = RepairedStoreOf(/*nodes=*/5, /*n=*/3, /*r=*/1, /*w=*/1);

    setup.sloppy = static_cast<uint32_t>(t.Choose(2));
    Run(t, setup);
}

void RunJoining(Trial &t)
{
    Run(t, GossipStoreOf(/*nodes=*/7, /*first=*/5));
}

} // namespace

int main(int argc, char **argv)
{
    judge::ParseOptions(&argc, argv);
    const std::string what = Format(", about {} requests and faults", kSteps);
    const bool sloppy = RunSeeds("sloppy" + what, RunSloppy);
    const bool strict = RunSeeds("strict" + what, RunStrict);
    const bool compared = RunSeeds("compared" + what, RunSynced);
    const bool joining = RunSeeds("joining" + what, RunJoining);

    return sloppy && strict && compared && joining ? 0 : 1;
}
