#include "simulator/monitors/guarantees.h"

#include "consistency/causal.h"
#include "consistency/invented_values.h"
#include "consistency/linearizable.h"
#include "consistency/safe.h"
#include "judge/support/program_facts.h"

namespace judge
{
namespace
{

Finding UndecidedBecause(const std::string &reason)
{
    Finding finding;

    finding.verdict = Finding::Verdict::Undecided;
    finding.text = reason;
    return finding;
}

// Returns whether all read and write quorums share enough nodes.
bool QuorumsOverlap(const NodeSetup &setup, const program_facts &program)
{
    const uint64_t masked = program.masks_faults ? 2 * uint64_t{setup.f} : 0;
    const bool owners_vary = program.protocol == PROTOCOL_DYNAMO &&
                             (setup.sloppy || setup.gossip_ms > 0);

    return setup.r + setup.w > setup.n + masked && !owners_vary;
}

} // namespace

Finding CheckGuarantees(const NodeSetup &setup, const History &history,
                        const RunConditions &conditions)
{
    const program_facts &program = FactsOf(setup.program);
    const bool applies = program.is_declared || QuorumsOverlap(setup, program);

    if (program.guarantee == GUARANTEE_NONE)
        return UndecidedBecause("lab.toml declares no guarantee for the "
                                "program " +
                                setup.program);
    if (conditions.wiped || program.guarantee == GUARANTEE_NO_INVENTED_VALUES)
        return NoInventedValues(history);
    if (program.guarantee == GUARANTEE_LINEARIZABLE)
        return applies ? Linearizable(history) : NoInventedValues(history);
    if (program.guarantee == GUARANTEE_SAFE)
        return applies ? Safe(history) : NoInventedValues(history);
    try {
        return NothingIsLost(history,
                             {applies ? 0 : conditions.converged_from});
    } catch (const InfraError &) {
        return UndecidedBecause(
            "lost writes cannot be detected, because two puts of a key have "
            "the same value; use a new value for each put");
    }
}

} // namespace judge
