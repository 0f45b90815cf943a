// simulation.h: connects the parts of a simulated cluster, and runs its event
// loop. World (world.h) and StepControl (step_control.h) wrap it for tests.
//
// Nodes are passed by index, which is the node's ID minus 1.
//
// Assertions in this folder check only the simulator's own bookkeeping.
// Anything that student code or a script can cause is reported with Fail or an
// exception.
#pragma once

#include "scenario/fault_interpreter.h"
#include "simulator/engine/administrator.h"
#include "simulator/engine/clients.h"
#include "simulator/engine/event_queue.h"
#include "simulator/engine/fault_schedule.h"
#include "simulator/engine/monitor_view.h"
#include "simulator/engine/network.h"
#include "simulator/engine/nodes.h"
#include "simulator/engine/observers.h"
#include "simulator/engine/random_faults.h"

namespace judge::engine
{

class Simulation
{
  public:
    // Starts all nodes.
    Simulation(Trial &trial, const Setup &initial);

    // Each member depends only on the members declared before it, and never on
    // the Simulation itself.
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

    // Runs the next event. Returns false if no event is due by `until`.
    bool Step(uint64_t until);
    void AdvanceTo(uint64_t time); // does nothing if `time` has passed
    // Fails the test if the run seems to be in an infinite loop.
    void CheckEventLimits();
    FaultInterpreter &ScriptedFaults();
    // Implements World::Expect. `node` is the affected node, if any.
    void Expect(const Finding &finding, std::optional<uint32_t> node);

  private:
    void Handle(const Event &event);
    void ApplyScriptedFault(const ScheduledFault &fault);
    // Returns true if a Restart, Resume or EndCut event must be ignored because
    // a scripted fault still affects the node or link. For a link, `peer` is
    // the receiver.
    bool ScriptPrevents(EventKind end, uint32_t node, uint32_t peer = 0);
    // With Order::Chosen, lets the trial choose a ready event or a fault.
    void StepChosen();
    // Returns a hash of the current state. Equivalent schedules produce the
    // same hash (see event_queue.h).
    uint64_t StateNow() const;

    RandomFaults random_faults_{t,      setup,   queue,   observers,
                                faults, network, clients, nodes};
    CrashDemonstrator demonstrator_{setup,   queue,   observers, faults,
                                    network, clients, nodes};
    MonitorView view_{t,       setup,   queue, observers,
                      network, clients, nodes, demonstrator_};
    // These two are created on first use.
    std::unique_ptr<FaultTarget> script_target_;
    std::optional<FaultInterpreter> interpreter_;
    // The current instant, and the number of events that preceded it.
    uint64_t instant_ = 0, events_before_instant_ = 0;
    uint32_t losses_ = 0, crashes_ = 0, cut_offs_ = 0; // chosen so far
};

} // namespace judge::engine
