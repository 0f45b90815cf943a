// phases.cc: the fault phase and the healing phase of a run, and the
// final reads.
#include "consistency/value_tracking.h"
#include "judge/api/placement_model.h"
#include "simulator/engine/simulation.h"
#include "simulator/node_hosts/student_placement.h"

#include <set>

namespace judge::engine
{

void Simulation::BeginHealingPhase()
{
    faults.BeginHealingPhase();
    observers.Log("phase").Whole("name", "calm");
    nodes.Heal();
}

void Simulation::Drain(uint64_t ms, const char *rule)
{
    const uint64_t until = queue.Now() + ms * kMs;

    while (Unfinished() > 0 && Step(until))
        continue;
    if (Unfinished() == 0)
        return;
    if (StepRecorder *recorder = observers.Recorder())
        recorder->ExpectRecovery();
    for (const Operation &operation : clients.Operations())
        if (operation.returned == kNever && clients.IsPending(operation.id))
            observers.Fail(rule,
                           Describe(operation) + " is still pending " +
                               std::to_string(ms / 1000) +
                               " seconds after all faults ended" +
                               (queue.Scheduled().empty()
                                    ? ", and no messages or timers remain"
                                    : ""),
                           {operation.id});
    // No client operation is pending, so report an unfinished administrator
    // command instead.
    if (administrator.HasCommands())
        observers.Fail(
            "an administrator's join or leave eventually succeeds, or is "
            "reported as already applied",
            "the last attempt got " + (administrator.Result()
                                           ? CodeName(*administrator.Result())
                                           : "no reply"));
    observers.Fail(rule, "an operation never completed");
}

std::string Simulation::Describe(const Operation &operation)
{
    return "op " + std::to_string(operation.id) +
           (operation.is_put ? " (put \"" : " (get \"") +
           TraceBytes(operation.key) + "\") at node " +
           std::to_string(operation.node);
}

void Simulation::Run()
{
    observers.Log("phase").Whole("name", "faults");

    clients.Start();
    faults.BeginFaultPhase(setup.nodes);
    // The fault phase is long enough for faults to start and end. Any
    // unfinished operations continue in the healing phase.
    const uint64_t until = queue.Now() + kMaxFaultPhaseMs * kMs;
    while ((Unfinished() > 0 || faults.HasScheduledFaults()) && Step(until))
        continue;
    BeginHealingPhase();
    Drain(
        kHealingMs,
        "every request gets a reply, at the latest once all faults have ended");
    SeenEndStates *const ends =
        setup.order == Order::Chosen ? t.EndsToSkip() : nullptr;
    if (setup.read_at_the_end &&
        (ends == nullptr || !ends->IsKnown(EndState())))
        ReadAll();
}

uint64_t Simulation::EndState() const
{
    const std::hash<std::string_view> hash;
    uint64_t state = 0;

    for (const Operation &operation : clients.Operations()) {
        state = MixSeed(state, MixSeed(operation.client, operation.code));
        for (const std::string &value : operation.values)
            state = MixSeed(state, hash(value));
    }
    for (const Node &node : nodes.All()) {
        state = MixSeed(state, node.disk.Stored().size());
        for (const auto &[key, value] : node.disk.Stored())
            state = MixSeed(state, MixSeed(hash(key), hash(value)));
    }
    return state;
}

uint32_t Simulation::HonestReplica(const std::string &key) const
{
    for (const node_id owner :
         PlacementOf(nodes.SetupOf(0)).Owners(key, setup.n))
        if (nodes[owner - 1].lie == ByzantineMode::None)
            return owner - 1;
    return 0;
}

void Simulation::ReadAll()
{
    std::set<std::string> keys;
    std::vector<uint32_t> honest;
    const size_t before = clients.Operations().size();

    for (const Operation &operation : clients.Operations())
        keys.insert(operation.key);
    for (uint32_t i = 0; i < setup.nodes; i++)
        if (nodes[i].lie == ByzantineMode::None)
            honest.push_back(i);
    for (const std::string &key : keys)
        for (const uint32_t i : honest) {
            nodes.Submit(clients.Invoke(-1, i, false, key, ""));
            Drain(kHealingMs, "every request gets a reply");
        }
    const size_t afterwards = clients.Operations().size();
    if (!setup.afterwards.empty()) {
        nodes.Submit(clients.Invoke(-1, HonestReplica(kFinalWriteKey), true,
                                    kFinalWriteKey, setup.afterwards));
        Drain(kHealingMs, "every request gets a reply");
        nodes.Submit(
            clients.Invoke(-1, honest.back(), false, kFinalWriteKey, ""));
        Drain(kHealingMs, "every request gets a reply");
    }
    for (size_t i = setup.final_reads_must_succeed ? before : afterwards;
         i < clients.Operations().size(); i++)
        if (clients.Operations()[i].code != DYN_OK) {
            if (StepRecorder *recorder = observers.Recorder())
                recorder->ExpectRecovery();
            observers.Fail("operations succeed once all faults have ended",
                           Describe(clients.Operations()[i]) + " returned " +
                               CodeName(clients.Operations()[i].code),
                           {clients.Operations()[i].id});
        }
}

void Simulation::Expect(const Finding &finding, std::optional<uint32_t> node)
{
    if (finding.verdict == Finding::Verdict::Undecided)
        throw std::runtime_error("the checker could not reach a verdict: " +
                                 finding.text);
    // A stub that fails every put never loses a write, so the checkers alone
    // would not catch it.
    for (const Operation &op : Operations())
        if (op.code == DYN_ETODO) {
            const char *const rule = "every handler is implemented";

            if (StepRecorder *recorder = observers.Recorder())
                recorder->Fail(rule, false);
            observers.Fail(rule, DescribeOperation(op) + " returned DYN_ETODO",
                           {op.id});
        }
    if (finding.verdict == Finding::Verdict::Broken) {
        std::string text = finding.text;

        // Tracing is enabled only for runs that appear in a report.
        if (observers.Trace().On() && finding.at) {
            const std::string where =
                DescribeHolders(observers.Trace().Text(), finding);

            text += (where.empty() ? "" : ". ") + where;
        }
        if (StepRecorder *recorder = observers.Recorder()) {
            recorder->Fail(finding.rule, false);
            recorder->ExpectGuarantees();
        }
        t.Concerns(finding.key);
        observers.Mark(finding.rule, text, finding.operations, node,
                       finding.missing, finding.at, /*is_symptom=*/true);
        Violation violation = t.ViolationOf(finding.rule, text);
        violation.harm = HarmOf(finding);
        throw violation;
    }
}

} // namespace judge::engine
