#include "simulator/monitors/guarantees.h"

#include "consistency/causal.h"
#include "consistency/invented_values.h"
#include "consistency/linearizable.h"
#include "consistency/safe.h"
#include "judge/support/program_facts.h"

extern "C" {
#include "dynamo/vclock.h"
}

#include <algorithm>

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

node_id CoordinatorOf(const Operation &put, const RunConditions &conditions)
{
    const auto forward = conditions.forwarded_to.find(put.id);

    return forward != conditions.forwarded_to.end() ? forward->second
                                                    : put.node;
}

// ---- Assumptions that apply to a whole run ----

bool MayTruncateClocks(const History &history, const RunConditions &conditions)
{
    std::map<std::string, std::set<node_id>> coordinators; // by key

    for (const Operation &operation : history)
        if (operation.is_put)
            coordinators[operation.key].insert(
                CoordinatorOf(operation, conditions));
    return std::ranges::any_of(coordinators, [](const auto &key) {
        return key.second.size() > VCLOCK_PAIRS_MAX;
    });
}

// Returns the limitation, if any, that lets the cluster return values that no
// client wrote.
std::optional<Limitation> UnmaskedLies(const NodeSetup &setup,
                                       const RunConditions &conditions)
{
    const bool masks = FactsOf(setup.program).masks_faults;

    if (conditions.byzantine.size() <= (masks ? setup.f : 0))
        return std::nullopt;
    if (!masks)
        return Limitation{"byzantine",
                          "The register trusts every reply, so it does not "
                          "tolerate a Byzantine node.",
                          {}};
    return Limitation{
        "byzantine",
        Format("{} lied, but these masking quorums tolerate only f = {}.",
               Count(conditions.byzantine.size(), "node"), setup.f),
        {}};
}

// Returns the limitation, if any, that lets the replicas permanently lose or
// misorder versions.
std::optional<Limitation> LostState(const NodeSetup &setup,
                                    const History &history,
                                    const RunConditions &conditions)
{
    if (conditions.wiped)
        return Limitation{"wipe",
                          "A node lost its disk, and with it the writes that "
                          "it had acknowledged. Quorums assume that a stored "
                          "write survives.",
                          {}};
    if (FactsOf(setup.program).plain_clocks &&
        MayTruncateClocks(history, conditions))
        return Limitation{"truncation",
                          Format("More than {} nodes coordinated puts of one "
                                 "key, so its clocks are truncated. That can "
                                 "cause false conflicts and lost writes.",
                                 VCLOCK_PAIRS_MAX),
                          {}};
    return std::nullopt;
}

// Returns the limitation, if any, that lets a read quorum and a write quorum be
// disjoint.
std::optional<Limitation> DisjointQuorums(const NodeSetup &setup)
{
    const program_facts &program = FactsOf(setup.program);
    const uint64_t masked = program.masks_faults ? 2 * uint64_t{setup.f} : 0;

    if (program.is_declared)
        return std::nullopt;
    if (setup.r + setup.w <= setup.n + masked)
        return Limitation{"quorums",
                          masked > 0
                              ? "With R + W ≤ N + 2f, a get may reach too few "
                                "honest replicas that have the latest put."
                              : "With R + W ≤ N, a get may reach none of the "
                                "replicas that have stored a put.",
                          {}};
    if (program.protocol == PROTOCOL_DYNAMO && setup.sloppy)
        return Limitation{"sloppy",
                          "With sloppy quorums, a put and a get may use "
                          "different nodes, so reads can be stale until the "
                          "hints are handed off.",
                          {}};
    if (program.protocol == PROTOCOL_DYNAMO && setup.gossip_ms > 0)
        return Limitation{"membership",
                          "While the membership changes, nodes may disagree "
                          "about a key's owners, so reads can be stale.",
                          {}};
    return std::nullopt;
}

// ---- Lost writes caused by plain vector clocks ----

// Returns whether `anomaly` is a lost write that plain vector clocks cannot
// avoid. That is the case if the get returned a version whose clock covers the
// missing put only because the same coordinator executed another put later.
bool IsHiddenByLaterPut(const Finding &anomaly, const History &history,
                        const RunConditions &conditions)
{
    if (anomaly.verdict != Finding::Verdict::Broken || !anomaly.missing)
        return false;
    const Operation &lost = history[size_t(*anomaly.missing)];
    const Operation &get = history[size_t(anomaly.operations[0])];
    const auto hides = [&](const Operation &put) {
        if (!put.is_put || put.key != lost.key || Precedes(put, lost) ||
            CoordinatorOf(put, conditions) != CoordinatorOf(lost, conditions))
            return false;
        const std::set<std::string> values = DescendantValues(history, put);

        return !values.contains(lost.value) &&
               std::find_first_of(get.values.begin(), get.values.end(),
                                  values.begin(),
                                  values.end()) != get.values.end();
    };

    return std::ranges::any_of(history, hides);
}

// ---- Checkers ----

// Checks the program's guarantee as if all of its assumptions held. In a store
// with siblings, only the gets from `sees_all_from` on must see every put.
Finding CheckStrictly(const program_facts &program, const History &history,
                      uint64_t sees_all_from = 0)
{
    if (program.guarantee == GUARANTEE_NO_INVENTED_VALUES)
        return NoInventedValues(history);
    if (program.guarantee == GUARANTEE_LINEARIZABLE)
        return Linearizable(history);
    if (program.guarantee == GUARANTEE_SAFE)
        return Safe(history);
    try {
        return NothingIsLost(history, {sees_all_from});
    } catch (const InfraError &) {
        return UndecidedBecause(
            "lost writes cannot be detected, because two puts of a key have "
            "the same value; use a new value for each put");
    }
}

// Like CheckStrictly, but ignores lost writes that are caused by plain vector
// clocks.
Finding CheckPlainClocks(const program_facts &program, const History &history,
                         const RunConditions &conditions)
{
    History relaxed = history;
    Finding finding = CheckStrictly(program, relaxed);

    while (IsHiddenByLaterPut(finding, history, conditions)) {
        // Mark the put's outcome as unknown, so that no get has to see it.
        relaxed[size_t(*finding.missing)].code = DYN_EUNAVAILABLE;
        finding = CheckStrictly(program, relaxed);
    }
    return finding;
}

} // namespace

Finding CheckGuarantees(const NodeSetup &setup, const History &history,
                        const RunConditions &conditions)
{
    const program_facts &program = FactsOf(setup.program);

    if (program.guarantee == GUARANTEE_NONE)
        return UndecidedBecause("lab.toml declares no guarantee for the "
                                "program " +
                                setup.program);
    if (UnmaskedLies(setup, conditions))
        return {};
    if (LostState(setup, history, conditions))
        return NoInventedValues(history);
    if (DisjointQuorums(setup))
        return program.guarantee == GUARANTEE_NO_LOST_WRITES
                   ? CheckStrictly(program, history, conditions.converged_from)
                   : NoInventedValues(history);
    return program.plain_clocks ? CheckPlainClocks(program, history, conditions)
                                : CheckStrictly(program, history);
}

std::optional<Limitation> FindLimitation(const NodeSetup &setup,
                                         const History &history,
                                         const RunConditions &conditions)
{
    const program_facts &program = FactsOf(setup.program);
    std::optional<Limitation> limitation = UnmaskedLies(setup, conditions);

    if (!limitation)
        limitation = LostState(setup, history, conditions);
    if (!limitation)
        limitation = DisjointQuorums(setup);
    if (!limitation && program.plain_clocks)
        limitation = {"coordinator",
                      "One node coordinated two puts, and the later one had "
                      "not read the earlier one. Its vector clock covers the "
                      "earlier write anyway, so that write is lost. Dotted "
                      "version vectors (the program dvv) keep both.",
                      {}};
    if (!limitation || program.guarantee == GUARANTEE_NONE)
        return std::nullopt;
    limitation->anomaly = CheckStrictly(program, history);
    return limitation->anomaly.verdict == Finding::Verdict::Broken
               ? limitation
               : std::nullopt;
}

} // namespace judge
