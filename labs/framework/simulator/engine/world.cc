// world.cc: the public methods of World, which tests call.
#include "simulator/world.h"

#include "judge/cases/schedule_enumerator.h"
#include "simulator/engine/phases.h"
#include "simulator/node_hosts/call_recorder.h"
#include "simulator/node_hosts/student_placement.h"
#include "simulator/owned_message.h"
#include "simulator/tracing/trace_message.h"

namespace judge
{

World::World(Trial &t, const Setup &setup)
{
    ReuseCrashedHosts();
    simulation_ = std::make_unique<engine::Simulation>(t, setup);
}

World::~World()
{
    if (Recorder() != nullptr)
        CallRecorder::KeepSteps(simulation_->observers.Trace(),
                                Recorder()->Scenario());
    simulation_->t.KeepRun(
        simulation_->observers.Trace().Text(), simulation_->faults.Recorded(),
        simulation_->nodes.Handlers(), simulation_->nodes.LastMoment());
}

void World::Client(std::vector<ClientOperation> operations)
{
    simulation_->clients.Add(operations);
}

void World::Run()
{
    try {
        engine::RunPhases(*simulation_);
    } catch (const DuplicateState &) {
        Close(); // lets the next run reuse the host processes
        throw;
    }
}

int World::BeginPut(uint32_t node, const std::string &key,
                    const std::string &value)
{
    return Invoke(node, /*is_put=*/true, key, value);
}

int World::BeginGet(uint32_t node, const std::string &key)
{
    return Invoke(node, /*is_put=*/false, key, "");
}

int World::Invoke(uint32_t node, bool is_put, const std::string &key,
                  const std::string &value)
{
    return simulation_->nodes.Submit(
        simulation_->clients.Invoke(-1, node, is_put, key, value));
}

int World::PutAfter(uint32_t node, const std::string &key,
                    const std::string &value, int get)
{
    return simulation_->nodes.Submit(simulation_->clients.Invoke(
        -1, node, true, key, value, {get, ContextOf(get)}));
}

int World::PutWith(uint32_t node, const std::string &key,
                   const std::string &value, const std::string &context)
{
    return simulation_->nodes.Submit(
        simulation_->clients.Invoke(-1, node, true, key, value, {{}, context}));
}

int World::Invoke(const Operation &operation, const std::string &context)
{
    return simulation_->nodes.Submit(simulation_->clients.Invoke(
        operation.client, operation.node - 1, operation.is_put, operation.key,
        operation.value,
        {operation.context_of,
         operation.context_of ? ContextOf(*operation.context_of) : context},
        operation.is_local));
}

void World::InjectOldVersion(const std::string &key, uint64_t counter)
{
    engine::Simulation &sim = *simulation_;
    const std::vector<node_id> owners =
        PlacementOf(sim.nodes.SetupOf(0)).Owners(key, sim.setup.n);
    const uint32_t writer = owners.back() % sim.setup.nodes;
    const engine::Event put = sim.clients.Invoke(-1, writer, true, key, "old");
    const std::string store = BytesOf({MESSAGE_STORE, uint64_t{1} << 62, key,
                                       version{counter, writer + 1}, "old"});

    sim.observers.StopRecorder(); // a scenario cannot invent messages
    sim.clients.Abandon(writer, put.id, {NowUs(), 0});
    for (const node_id owner : owners) {
        if (owner == writer + 1)
            continue;
        const uint64_t number = sim.network.NewNumber();
        TraceLog::Line line = sim.observers.Log("send", writer);

        line.Number("to", owner).Number("m", number);
        if (Trace().On())
            LogMessage(&line, Slice(store));
        sim.network.PutInFlight({writer, owner - 1, store, number},
                                {NowUs(), 0});
    }
}

bool World::IsPending(int op) const
{
    return simulation_->clients.IsPending(op);
}

uint64_t World::NowUs() const
{
    return simulation_->queue.Now();
}

const std::string &World::ContextOf(int op) const
{
    static const std::string none;
    const size_t index = static_cast<size_t>(op);

    return simulation_->clients.Operations().at(index).is_put
               ? none
               : simulation_->clients.ContextOf(op);
}

void World::Quiet(uint64_t ms)
{
    const uint64_t until = simulation_->queue.Now() + ms * engine::kMs;

    while (simulation_->Step(until))
        continue;
    simulation_->AdvanceTo(until);
}

bool World::RunNext(uint64_t until_us)
{
    if (simulation_->Step(until_us))
        return true;
    simulation_->AdvanceTo(until_us);
    return false;
}

void World::Cut(uint32_t from, uint32_t to)
{
    simulation_->network.SetCut(from, to, true);
}

void World::Join(uint32_t from, uint32_t to)
{
    simulation_->network.SetCut(from, to, false);
}

void World::Crash(uint32_t node)
{
    if (simulation_->nodes[node].IsUp())
        simulation_->nodes.Crash(node, 0);
}

void World::Restart(uint32_t node)
{
    if (!simulation_->nodes[node].IsUp())
        simulation_->nodes.Start(node);
}

void World::RestartEmpty(uint32_t node)
{
    simulation_->nodes.Wipe(node);
    simulation_->nodes.Start(node);
}

void World::Pause(uint32_t node)
{
    simulation_->nodes.Pause(node);
}

void World::Resume(uint32_t node)
{
    simulation_->nodes.Resume(node);
}

void World::Wipe(uint32_t node)
{
    // Stop recording, because replaying the recorded `wipe` command would also
    // restart the node.
    simulation_->observers.StopRecorder();
    simulation_->nodes.Wipe(node);
}

void World::Slow(uint32_t node, uint32_t factor)
{
    simulation_->nodes.Slow(node, factor);
}

void World::Heal()
{
    simulation_->nodes.Heal();
}

bool World::IsUp(uint32_t node) const
{
    return simulation_->nodes[node].IsUp();
}

bool World::IsPaused(uint32_t node) const
{
    return simulation_->nodes[node].paused;
}

void World::Close()
{
    simulation_->nodes.Close();
}

const History &World::Operations() const
{
    return simulation_->clients.Operations();
}

const std::vector<node_id> &World::Nodes() const
{
    return simulation_->ids;
}

uint32_t World::DiskOf(uint32_t node) const
{
    return simulation_->nodes[node].disk.Number();
}

const Entries &World::Stored(uint32_t node) const
{
    return simulation_->nodes[node].disk.Stored();
}

uint64_t World::Events() const
{
    return simulation_->nodes.Handlers();
}

uint64_t World::Writes() const
{
    return simulation_->nodes.AppliedEffects().Writes();
}

uint64_t World::Digest() const
{
    return simulation_->nodes.AppliedEffects().Digest();
}

const TraceLog &World::Trace() const
{
    return simulation_->observers.Trace();
}

void World::SetTracing(bool on)
{
    simulation_->observers.Trace().Record(on);
}

StepRecorder *World::Recorder()
{
    return simulation_->observers.Recorder();
}

void World::Expect(const Finding &finding)
{
    simulation_->Expect(finding, {});
}

void World::Break(const std::string &rule, const std::string &text,
                  const std::vector<int> &ops)
{
    if (Recorder() != nullptr)
        Recorder()->Fail(rule, false);
    simulation_->observers.Fail(rule, text, ops);
}

NodeLoad World::LoadOf(uint32_t node) const
{
    const engine::Processor &processor = simulation_->nodes[node].processor;

    return {processor.WorkUs(), processor.Queued()};
}

void World::Administrator(std::vector<AdminCommand> commands)
{
    for (const AdminCommand &command : commands)
        simulation_->administrator.Schedule(command);
}

std::optional<int> World::AdminJoin(uint32_t node, node_id who, uint32_t weight)
{
    return simulation_->nodes.SendCommand(node, who, weight);
}

std::optional<int> World::AdminLeave(uint32_t node, node_id who)
{
    return simulation_->nodes.SendCommand(node, who, 0);
}

void World::Follow(const NemesisLine &line)
{
    simulation_->faults.ScheduleLine(line, simulation_->queue.Now());
}

bool World::HasFaultedMessage(uint64_t number) const
{
    return simulation_->faults.HasFaultedMessage(number);
}

FaultInterpreter &World::ScriptedFaults()
{
    return simulation_->ScriptedFaults();
}

std::optional<bool> World::Joined(node_id who) const
{
    return simulation_->administrator.Joined(who);
}

ReportedValues World::ValuesOf(uint32_t node)
{
    return simulation_->nodes.ValuesOf(node);
}

std::vector<uint32_t> World::NodesWith(const std::string &selector)
{
    return simulation_->nodes.Matching(selector);
}

std::string World::StatusOf(uint32_t node)
{
    return simulation_->nodes.StatusOf(node);
}

} // namespace judge
