#include "simulator/monitors/guarantees.h"

#include "consistency/causal.h"
#include "consistency/invented_values.h"
#include "consistency/linearizable.h"
#include "consistency/safe.h"

namespace judge
{

Finding CheckGuarantees(const NodeSetup &setup, const History &history,
                        const RunConditions &conditions)
{
    const std::string &program = setup.program;
    const uint64_t masked = program == "masking" ? 2 * uint64_t{setup.f} : 0;
    const bool owners_vary =
        program == "dynamo" && (setup.sloppy || setup.gossip_ms > 0);
    const bool overlap = setup.r + setup.w > setup.n + masked && !owners_vary;

    if (conditions.wiped || program == "ring")
        return NoInventedValues(history);
    if (program == "register")
        return overlap ? Linearizable(history) : NoInventedValues(history);
    if (program == "masking")
        return overlap ? Safe(history) : NoInventedValues(history);
    try {
        return NothingIsLost(history,
                             {overlap ? 0 : conditions.converged_from});
    } catch (const InfraError &) {
        Finding finding;

        finding.verdict = Finding::Verdict::Undecided;
        finding.text = "lost writes cannot be detected, because two puts of a "
                       "key have the same value; use a new value for each put";
        return finding;
    }
}

} // namespace judge
