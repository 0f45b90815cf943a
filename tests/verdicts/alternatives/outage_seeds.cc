// outage_seeds.cc: scores the outage.c that it is linked with on the seeds
// 1 .. COUNT. It prints a line with the targets and the allowances in grading,
// and then a percentage and a total cost per line. It uses the judge's model
// without a host, which is much faster.
//
//     outage_seeds COUNT
#include "judge/cases/choices.cc"
#include "judge/support/format.cc"
#include "lab4-failure/outage_cluster_model.cc"
#include "lab4-failure/outage_model.cc"

#include "dynamo/err.h"

#include <cstdlib>
#include <iostream>

namespace
{

void Check(int code)
{
    if (code != DYN_OK)
        std::abort();
}

judge::OutageMessages RunTick(outage *policy, const judge::OutageTick &tick)
{
    judge::OutageMessages messages;
    node_id nodes[OUTAGE_NODES];
    size_t count = 0;

    for (const auto &[node, sent_ms] : tick.replies)
        Check(outage_heard(policy, tick.now_ms, node, sent_ms));
    for (const outage_request &request : tick.requests) {
        Check(outage_send(policy, tick.now_ms, &request, nodes, &count));
        messages.sends.emplace_back(nodes, nodes + count);
    }
    Check(outage_probe(policy, tick.now_ms, nodes, &count));
    messages.probes.assign(nodes, nodes + count);
    return messages;
}

judge::OutageScore Score(judge::Choices &choices)
{
    const judge::OutageCluster cluster(
        [&] { return choices.Choose(UINT64_MAX); }, true);
    outage *policy = nullptr;

    Check(outage_open(&policy));
    const judge::OutageScore score = judge::RunOutages(
        cluster, OUTAGE_REQUESTS,
        [&](const judge::OutageTick &tick) { return RunTick(policy, tick); });
    outage_close(policy);
    return score;
}

} // namespace

int main(int argc, char **argv)
{
    if (argc != 2) {
        std::cerr << "usage: outage_seeds COUNT\n";
        return 2;
    }
    std::cout << judge::kOutageLowerTarget << ' ' << judge::kOutageFullTarget
              << ' ' << judge::kOutageAllowance << ' '
              << judge::kOutageCostTarget << ' ' << judge::kOutageCostAllowance
              << '\n';
    for (int seed = 1; seed <= std::atoi(argv[1]); seed++) {
        judge::Choices choices(static_cast<uint64_t>(seed));
        judge::OutageScore total;

        for (int run = 0; run < judge::kOutageRuns; run++)
            total.Add(Score(choices));
        std::cout << total.Percent() << ' ' << total.TotalCost() << '\n';
    }
}
