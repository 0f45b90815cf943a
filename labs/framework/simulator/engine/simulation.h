// simulation.h: the private state of a simulation. Include this header only
// from world.cc and the world_*.cc files, which implement the sections below.
//
// Assertions in these files check only the simulator's own bookkeeping.
// Anything that student code or a script can cause is reported with Fail or an
// exception.
#pragma once

#include "judge/api/graded_test.h"
#include "judge/api/placement_model.h"
#include "judge/support/violation.h"
#include "scenario/fault_interpreter.h"
#include "simulator/engine/administrator.h"
#include "simulator/engine/clients.h"
#include "simulator/engine/disk.h"
#include "simulator/engine/event_queue.h"
#include "simulator/engine/fault_schedule.h"
#include "simulator/engine/network.h"
#include "simulator/engine/nodes.h"
#include "simulator/engine/observers.h"
#include "simulator/engine/processor.h"
#include "simulator/monitors/monitor_list.h"
#include "simulator/node_hosts/call_recorder.h"
#include "simulator/replay/step_recorder.h"
#include "simulator/tracing/trace_message.h"
#include "simulator/workload.h"

extern "C" {
#include "wire/wire.h"
}

#include <deque>
#include <optional>
#include <queue>
#include <set>
#include <tuple>
#include <unordered_map>

namespace judge::engine
{

class Simulation final : public MonitoredCluster
{
  public:
    // The time allowed for operations to finish in the healing phase.
    static constexpr uint64_t kHealingMs = 60 * 1000;

    Trial &t;
    Setup setup;
    std::vector<node_id> ids;
    EventQueue queue{setup};
    Observers observers{t, queue};
    FaultSchedule faults{t, setup.faults, queue, observers.Trace()};
    Network network{t, setup, queue, faults, observers};
    Clients clients{t, setup, queue, observers};
    Administrator administrator{t, setup.nodes, queue, observers};
    Nodes nodes{t,      setup,   queue,   observers,
                faults, network, clients, administrator};

    // The current instant, and the number of events that preceded it.
    uint64_t moment = 0, events_before_moment = 0;
    uint32_t losses = 0, crashes = 0, cut_offs = 0;
    std::optional<Placement> placement; // built on first use
    std::map<std::string, std::vector<node_id>, std::less<>> owners;

    Simulation(Trial &trial, const Setup &initial) : t(trial), setup(initial)
    {
        for (uint32_t i = 0; i < setup.nodes; i++)
            ids.push_back(i + 1);

        if (observers.Trace().On())
            BeginTrace(&observers.Trace(), t.TraceHead(), NodeOf(setup, 0),
                       ids);
        if (t.IsMonitored())
            observers.SetMonitors(MonitorsFor(setup.program, *this));
        for (const auto &[node, ms] : setup.ahead_ms)
            nodes.Skew(node, ms);
        // A scenario cannot express handlers that take time.
        if (CallRecorder::IsActive() && setup.handler_us == 0)
            observers.StartRecorder(setup, clients.Operations());
        for (uint32_t i = 0; i < setup.nodes; i++)
            nodes.Start(i);
    }

    // ---- Monitors (monitors/monitor.h) ----

    NodeSetup ConfigOf(node_id node) const override;
    const Entries &StoreOf(node_id node) const override;
    const std::vector<node_id> &OwnersOf(std::string_view key) override;
    const History &Operations() const override
    {
        return clients.Operations();
    }
    uint64_t NowUs() const override
    {
        return queue.Now();
    }
    bool AssumesNoCrashes() const override
    {
        return t.AssumesNoCrashes();
    }
    uint64_t LatestEvent() const override
    {
        return observers.Trace().Next() - 1;
    }
    uint64_t LatestDelivery() const override
    {
        return nodes.LatestDelivery();
    }
    [[noreturn]] void Break(const BrokenRule &broken) override;

    // ---- Crash demonstrations (CrashDemo in monitors/monitor.h) ----

    // Updates `broken` with the result. The run cannot continue afterwards.
    void Demonstrate(const CrashDemo &demo, BrokenRule *broken);
    void SendDemoInput(const CrashDemo &demo, BrokenRule *broken);
    // Returns whether to deliver a message while `node` is being examined.
    bool IsDemoMessage(const CrashDemo &demo, uint32_t node,
                       uint64_t number) const;

    // ---- Time ----

    void AdvanceTo(uint64_t time); // does nothing if `time` has passed

    // ---- Nodes ----

    // Implements World::Expect. `node` is the affected node, if any.
    void Expect(const Finding &finding, std::optional<uint32_t> node);

    // ---- Disks ----

    // Returns true if no put depends on the node's disk (see Setup::held).
    bool IsSafeToWipe(uint32_t node) const;

    // ---- Processing time (Setup::handler_us) ----

    // ---- Handler effects ----

    // ---- Network, in the order in which a message passes through it ----

    // ---- Clients ----

    size_t Unfinished() const
    {
        return clients.Unfinished() + administrator.Unfinished();
    }

    // ---- Event loop ----

    void Handle(const Event &event);

    // Fails the test if the run seems to be in an infinite loop.
    void CheckEventLimits();

    // Runs the next event. Returns false if no event is due by `until`.
    bool Step(uint64_t until);

    void StepChosen();

    // ---- Single steps (step_control.h, step_recorder.h) ----

    // ---- Order::Chosen ----
    //
    // Two schedules that no node or client can distinguish must pass through
    // equal states. The identity of a message or operation therefore depends
    // only on the local history of its sender, never on the global order of
    // events.

    uint64_t StateNow() const;

    // ---- Faults ----

    uint32_t wipes = 0;
    void Inject(Strike strike);
    void ApplyScriptedFault(const ScheduledFault &fault);

    uint32_t AnyNode()
    {
        return static_cast<uint32_t>(t.Choose(setup.nodes));
    }
    uint64_t RandomEndTime() // Returns a random time within the next 300 ms.
    {
        return queue.Now() + (1 + t.Choose(300)) * kMs;
    }

    // Makes a random node crash at some point during its next handler.
    void InjectCrash();

    void InjectCut();
    void InjectOneWayCut();
    // Cuts the links between two groups of nodes. If `until` is kNever, the cut
    // lasts until the healing phase.
    void CutApart(const std::vector<uint32_t> &a,
                  const std::vector<uint32_t> &b, bool one_way, uint64_t until);

    void InjectPause();
    void InjectWipe();
    void InjectFullDisk();
    void InjectWriteError();
    // These faults end at the given time. For FillUntil and PauseUntil, kNever
    // means the start of the healing phase.
    void WipeUntil(uint32_t node, uint64_t restart);
    void FillUntil(uint32_t node, uint64_t until);
    void FailNextWrite(uint32_t node);
    void PauseUntil(uint32_t node, uint64_t until);

    void InjectSlowNode();
    void InjectSkew();

    // ---- Fault scripts (scenario/fault_script.h) ----

    class ScriptTarget; // the back end of the fault interpreter
    std::shared_ptr<ScriptTarget> script_target; // created on first use

    FaultInterpreter &ScriptedFaults();
    // Returns true if a Restart, Resume or EndCut event must be ignored because
    // a scripted fault still affects the node or link. For a link, `peer` is
    // the receiver.
    bool ScriptPrevents(EventKind end, uint32_t node, uint32_t peer = 0);

    std::string Ids(const std::vector<uint32_t> &indexes) const;

    // ---- Byzantine nodes ----

    // ---- Phases of a run ----

    void BeginHealingPhase();

    void Drain(uint64_t ms, const char *rule);

    static std::string Describe(const Operation &operation);

    void Run();
    // Returns a hash of the clients' results and the nodes' stores, which
    // together determine the results of the final reads.
    uint64_t EndState() const;

    // Returns the index of the key's first owner that is not Byzantine.
    uint32_t HonestReplica(const std::string &key) const;

    void ReadAll();
};

} // namespace judge::engine
