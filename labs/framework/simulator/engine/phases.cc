#include "simulator/engine/phases.h"

#include "judge/api/placement_model.h"
#include "simulator/node_hosts/student_placement.h"

#include <set>

namespace judge::engine
{
namespace
{

// The time allowed for operations to finish in the healing phase.
constexpr uint64_t kHealingMs = 60 * 1000;

bool IsFinished(const Simulation &sim)
{
    return sim.clients.Unfinished() == 0 && sim.administrator.Unfinished() == 0;
}

std::string Describe(const Operation &operation)
{
    return Format("op {}{}{}\") at node {}", operation.id,
                  operation.is_put ? " (put \"" : " (get \"",
                  TraceBytes(operation.key), operation.node);
}

// Runs events until all operations and commands have finished.
void Drain(Simulation &sim, const char *rule)
{
    const uint64_t until = sim.queue.Now() + kHealingMs * kMs;

    while (!IsFinished(sim) && sim.Step(until))
        continue;
    if (IsFinished(sim))
        return;
    if (StepRecorder *recorder = sim.observers.Recorder())
        recorder->ExpectRecovery();
    for (const Operation &operation : sim.clients.Operations())
        if (operation.returned == kNever && sim.clients.IsPending(operation.id))
            sim.observers.Fail(
                rule,
                Format(
                    "{} is still pending {} seconds after all faults ended{}",
                    Describe(operation), kHealingMs / 1000,
                    sim.queue.Scheduled().empty()
                        ? ", and no messages or timers remain"
                        : ""),
                {operation.id});
    // No client operation is pending, so report an unfinished administrator
    // command instead.
    if (sim.administrator.HasCommands())
        sim.observers.Fail(
            "an administrator's join or leave eventually succeeds, or is "
            "reported as already applied",
            "the last attempt got " +
                (sim.administrator.Result()
                     ? CodeName(*sim.administrator.Result())
                     : "no reply"));
    sim.observers.Fail(rule, "an operation never completed");
}

// Returns a hash of the clients' results and the nodes' stores, which together
// determine the results of the final reads.
uint64_t EndState(const Simulation &sim)
{
    const std::hash<std::string_view> hash;
    uint64_t state = 0;

    for (const Operation &operation : sim.clients.Operations()) {
        state = MixSeed(state, MixSeed(operation.client, operation.code));
        for (const std::string &value : operation.values)
            state = MixSeed(state, hash(value));
    }
    for (const Node &node : sim.nodes.All()) {
        state = MixSeed(state, node.disk.Stored().size());
        for (const auto &[key, value] : node.disk.Stored())
            state = MixSeed(state, MixSeed(hash(key), hash(value)));
    }
    return state;
}

// Returns the index of the key's first owner that is not Byzantine.
uint32_t HonestReplica(const Simulation &sim, const std::string &key)
{
    for (const node_id owner :
         PlacementOf(sim.nodes.SetupOf(0)).Owners(key, sim.setup.n))
        if (sim.nodes[owner - 1].lie == ByzantineMode::None)
            return owner - 1;
    return 0;
}

void ReadAll(Simulation &sim)
{
    const History &history = sim.clients.Operations();
    std::set<std::string> keys;
    std::vector<uint32_t> honest;
    const size_t before = history.size();
    size_t reads = 0;

    for (const Operation &operation : history)
        keys.insert(operation.key);
    for (uint32_t i = 0; i < sim.setup.nodes; i++)
        if (sim.nodes[i].lie == ByzantineMode::None)
            honest.push_back(i);
    for (const std::string &key : keys)
        for (size_t i = 0;
             i < std::min<size_t>(honest.size(), sim.setup.final_readers);
             i++) {
            const uint32_t node = honest[reads++ % honest.size()];

            sim.nodes.Submit(sim.clients.Invoke(-1, node, false, key, ""));
            Drain(sim, "every request gets a reply");
        }
    const size_t afterwards = history.size();
    if (!sim.setup.afterwards.empty()) {
        sim.nodes.Submit(
            sim.clients.Invoke(-1, HonestReplica(sim, kFinalWriteKey), true,
                               kFinalWriteKey, sim.setup.afterwards));
        Drain(sim, "every request gets a reply");
        sim.nodes.Submit(
            sim.clients.Invoke(-1, honest.back(), false, kFinalWriteKey, ""));
        Drain(sim, "every request gets a reply");
    }
    for (size_t i = sim.setup.final_reads_must_succeed ? before : afterwards;
         i < history.size(); i++)
        if (history[i].code != DYN_OK) {
            if (StepRecorder *recorder = sim.observers.Recorder())
                recorder->ExpectRecovery();
            sim.observers.Fail("operations succeed once all faults have ended",
                               Describe(history[i]) + " returned " +
                                   CodeName(history[i].code),
                               {history[i].id});
        }
}

} // namespace

void RunPhases(Simulation &sim)
{
    sim.observers.Log("phase").Whole("name", "faults");
    sim.clients.Start();
    sim.faults.BeginFaultPhase(sim.setup.nodes);
    // The fault phase is long enough for faults to start and end. Any
    // unfinished operations continue in the healing phase.
    const uint64_t until = sim.queue.Now() + kMaxFaultPhaseMs * kMs;
    while ((!IsFinished(sim) || sim.faults.HasScheduledFaults()) &&
           sim.Step(until))
        continue;
    sim.faults.BeginHealingPhase();
    sim.observers.Log("phase").Whole("name", "calm");
    sim.nodes.Heal();
    Drain(
        sim,
        "every request gets a reply, at the latest once all faults have ended");
    // A generated case delays messages for so long that the final reads would
    // otherwise miss their effects.
    if (sim.setup.faults.planned != nullptr)
        while (sim.Step(sim.network.MessageFaultsEndUs()))
            continue;
    SeenEndStates *const ends =
        sim.setup.order == Order::Chosen ? sim.t.EndsToSkip() : nullptr;
    if (sim.setup.read_at_the_end &&
        (ends == nullptr || !ends->IsKnown(EndState(sim))))
        ReadAll(sim);
}

} // namespace judge::engine
