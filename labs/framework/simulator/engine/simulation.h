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
    // The delay before a node restarts after a disk error.
    static constexpr uint64_t kDiskRestartMs = 100;

    struct SetTimer {
        int kind = 0;
        uint64_t arg = 0;
    };

    struct Node {
        Node(uint32_t index, EventQueue &queue)
            : id(index + 1), processor(index, queue)
        {
        }

        node_id id;
        std::unique_ptr<NodeHost> host; // null while the node is down
        ByzantineMode lie = ByzantineMode::None;
        // Set by the command "lie". In contrast to the field above, the program
        // keeps running, and only the requests to its replica are intercepted.
        ByzantineMode replica_lie = ByzantineMode::None;
        Disk first_versions; // for a replica_lie of ByzantineMode::Replay
        uint32_t incarnation = 0;
        Disk disk;
        // Event numbers of the most recent wipe, crash and inbound link
        // failure.
        std::optional<uint64_t> wiped_at, crashed_at;
        bool paused = false;
        std::vector<Event> parked; // events queued during a pause
        Processor processor;
        int64_t skew_ms = 0;
        uint64_t clock_ms = 0; // never goes backwards
        std::unordered_map<uint64_t, SetTimer> timers;
        PollDetector poll_detector;
        bool crash_armed = false; // crash in the next handler
        uint64_t restart_at = 0;  // restart time after the armed crash
        // For a scripted crash, crash_after is the number of effects left
        // before the crash, and crash_keep is the number of unsynced writes
        // that survive. effects_done counts the effects that the node has
        // applied during step effects_step.
        std::optional<uint64_t> crash_after;
        uint64_t crash_keep = 0, effects_done = 0, effects_step = 0;
        // With Order::Chosen, these fields identify the node's state.
        // history_hash covers all events that the node has handled. The other
        // fields are the number of messages sent, the number of requests
        // received, and the depth of the last event.
        uint64_t history_hash = 0, depth = 0;

        Moment EffectMoment() const
        {
            return {processor.FreeAt(), depth};
        }
    };

    Trial &t;
    Setup setup;
    std::vector<node_id> ids;
    std::deque<Node> nodes;
    EventQueue queue{setup};
    Observers observers{t, queue};
    FaultSchedule faults{t, setup.faults, queue, observers.Trace()};
    Network network{t, setup, queue, faults, observers};
    Clients clients{t, setup, queue, observers};
    Administrator administrator{t, setup.nodes, queue, observers};

    size_t unchecked_bytes = 0, reply_bytes = 0;
    // The current instant, and the number of events that preceded it.
    uint64_t moment = 0, events_before_moment = 0;
    uint64_t events = 0, writes = 0, digest = 0xcbf29ce484222325u;
    uint64_t polls = 0;       // the events that setup.event_limit ignores
    uint64_t last_moment = 0; // Trial::NextMoment of the last event
    uint32_t losses = 0, crashes = 0, cut_offs = 0;
    uint32_t current = 0; // the node whose effects are being applied
    std::vector<struct slice> values =
        std::vector<struct slice>(REPLY_VALUES_MAX);
    std::optional<Placement> placement; // built on first use
    std::map<std::string, std::vector<node_id>, std::less<>> owners;

    Simulation(Trial &trial, const Setup &initial) : t(trial), setup(initial)
    {
        for (uint32_t i = 0; i < setup.nodes; i++)
            ids.push_back(i + 1);
        for (uint32_t i = 0; i < setup.nodes; i++)
            nodes.emplace_back(i, queue);

        if (observers.Trace().On())
            BeginTrace(&observers.Trace(), t.TraceHead(), NodeOf(setup, 0),
                       ids);
        for (uint32_t i = 0; i < setup.nodes; i++) {
            const auto lie = setup.liars.find(i);

            nodes[i].lie =
                lie == setup.liars.end() ? ByzantineMode::None : lie->second;
        }
        if (t.IsMonitored())
            observers.SetMonitors(MonitorsFor(setup.program, *this));
        for (const auto &[node, ms] : setup.ahead_ms)
            SkewBy(node, ms);
        // A scenario cannot express handlers that take time.
        if (CallRecorder::IsActive() && setup.handler_us == 0)
            observers.StartRecorder(setup, clients.Operations());
        for (uint32_t i = 0; i < setup.nodes; i++)
            Start(i);
    }

    void Mix(uint64_t number)
    {
        digest = (digest ^ number) * 0x100000001b3u;
    }
    void Mix(slice bytes)
    {
        Mix(std::hash<std::string_view>()(View(bytes)));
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
    uint64_t latest_delivery = 0;
    uint64_t LatestDelivery() const override
    {
        return latest_delivery;
    }
    [[noreturn]] void Break(const BrokenRule &broken) override;

    // ---- Crash demonstrations (CrashDemo in monitors/monitor.h) ----

    // Keys of the current handler's pending writes, in reverse order.
    // Maintained only when tracing is enabled.
    std::vector<std::string> unapplied_puts;
    // Updates `broken` with the result. The run cannot continue afterwards.
    void Demonstrate(const CrashDemo &demo, BrokenRule *broken);
    void SendDemoInput(const CrashDemo &demo, BrokenRule *broken);
    // Returns whether to deliver a message while `node` is being examined.
    bool IsDemoMessage(const CrashDemo &demo, uint32_t node,
                       uint64_t number) const;

    // ---- Time ----

    void AdvanceTo(uint64_t time); // does nothing if `time` has passed

    uint64_t ClockMs(uint32_t node);

    // ---- Nodes ----

    void Start(uint32_t node);

    // Runs `action`. If it throws a Violation, adds the node and the time to
    // the message and records the violation in the trace. `is_logged` means
    // that the action runs the handler of the latest event.
    template <typename F>
    void Guarded(uint32_t node, F &&action, bool is_logged = true)
    {
        try {
            action();
        } catch (Violation &violation) {
            violation.seen = "on node " + std::to_string(nodes[node].id) +
                             ", at " + std::to_string(queue.Now() / kMs) +
                             " ms: " + violation.seen;
            observers.Mark(violation.expected.empty() ? KindName(violation.kind)
                                                      : violation.expected,
                           violation.seen, {}, node, {},
                           is_logged ? std::optional(LatestEvent())
                                     : std::nullopt);
            throw;
        }
    }

    // Implements World::Expect. `node` is the affected node, if any.
    void Expect(const Finding &finding, std::optional<uint32_t> node);

    void Die(uint32_t node, size_t unsynced_kept);

    // Crashes a node, possibly discarding its most recent unsynced writes.
    // Returns the number of unsynced writes that survive.
    size_t CrashNow(uint32_t node);

    // ---- Disks ----

    // Returns the configuration for opening a node.
    NodeSetup SetupOf(uint32_t node) const;

    // Crashes a node if it is running, and erases its disk.
    void Wipe(uint32_t node);

    // Marks a node's disk as full or not full.
    void SetFull(uint32_t node, bool full);

    // Crashes a node because of a disk error, and schedules its restart.
    void CrashOnDiskError(uint32_t node, const char *failure);

    // Returns true if no put depends on the node's disk (see Setup::held).
    bool IsSafeToWipe(uint32_t node) const;

    // ---- Processing time (Setup::handler_us) ----

    // If the event's node is busy, queues the event and returns true. A full
    // queue drops messages from other nodes and refuses requests.
    bool WaitForProcessor(const Event &event);
    void Serve(uint32_t node);
    // Adds a note to the trace if the current event was queued for long.
    void LogQueueDelay(uint32_t node);

    // ---- Handler effects ----

    static Simulation *Self(void *world)
    {
        return static_cast<Simulation *>(world);
    }

    void Apply(uint32_t node, const Effects &effects);
    void CheckMemoryLimit(size_t more);
    void LogPrinted(uint32_t node);

    int Sync(); // returns DYN_OK or DYN_EIO

    void Put(slice key, const slice *value);

    void Note(slice text);

    void Timer(uint64_t timer, uint64_t after_ms, int kind, uint64_t arg);

    void Cancel(uint64_t timer);

    std::optional<uint32_t> IndexOf(node_id id) const
    {
        // Node IDs start at 1.
        if (id >= 1 && id <= ids.size())
            return id - 1;
        return std::nullopt;
    }

    // ---- Network, in the order in which a message passes through it ----

    // Applies an env_send effect of the current node.
    void Send(node_id to, slice message);

    // Delivers a message by running the receiver's handler.
    void Deliver(const Event &event);

    // ---- Clients ----

    bool Serves(uint32_t node) const
    {
        return nodes[node].host != nullptr;
    }

    void Reply(uint64_t request, slice bytes);
    bool ReplyToLocalGet(slice bytes);
    int Submit(const Event &request);
    void DeliverRequest(const Event &event);
    std::optional<int> SendCommand(uint32_t node, node_id who, uint32_t weight);
    size_t Unfinished() const
    {
        return clients.Unfinished() + administrator.Unfinished();
    }

    // ---- Event loop ----

    void Handle(const Event &event);

    // Returns true for a timer event, unless it was cancelled or its node has
    // crashed.
    bool IsLiveTimer(const Event &event) const;
    void Fire(const Event &event);

    // Fails the test if the run seems to be in an infinite loop.
    void CheckEventLimits();

    // Runs the next event. Returns false if no event is due by `until`.
    bool Step(uint64_t until);

    void StepChosen();

    // ---- Single steps (step_control.h, step_recorder.h) ----

    int cause = -1; // the operation that led to the current handler, if known

    // ---- Order::Chosen ----
    //
    // Two schedules that no node or client can distinguish must pass through
    // equal states. The identity of a message or operation therefore depends
    // only on the local history of its sender, never on the global order of
    // events.

    // Adds an event to a node's history hash, and updates the node's depth.
    void RecordNodeEvent(uint32_t node, EventKind kind, uint64_t stable_id,
                         uint64_t depth);
    uint64_t StateNow() const;

    // ---- Faults ----

    uint32_t wipes = 0;
    void Inject(Strike strike);
    void ApplyScriptedFault(const ScheduledFault &fault);

    uint32_t AnyNode()
    {
        return static_cast<uint32_t>(t.Choose(nodes.size()));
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
    void PauseNow(uint32_t node);
    void ResumeNow(uint32_t node);

    void InjectSlowNode();
    void SlowBy(uint32_t node, uint32_t factor);
    void InjectSkew();
    void SkewBy(uint32_t node, int64_t ms);

    // ---- Fault scripts (scenario/fault_script.h) ----

    class ScriptTarget; // the back end of the fault interpreter
    std::shared_ptr<ScriptTarget> script_target; // created on first use

    FaultInterpreter &ScriptedFaults();
    // Returns true if a Restart, Resume or EndCut event must be ignored because
    // a scripted fault still affects the node or link. For a link, `peer` is
    // the receiver.
    bool ScriptPrevents(EventKind end, uint32_t node, uint32_t peer = 0);

    // Ends all node, disk and link faults.
    void Heal();
    // Returns true if the armed crash occurs in the current handler, whose
    // number of effects is `effects`. If so, sets *count to the number of
    // effects that are applied before the crash.
    bool CrashArmed(uint32_t node, size_t effects, size_t *count);

    void RecordCrash(uint32_t node, size_t kept, uint64_t restart);
    std::string Ids(const std::vector<uint32_t> &indexes) const;

    // ---- Byzantine nodes ----

    void HandleAsByzantine(uint32_t node, const InFlight &sent);
    bool IsHandledAsByzantine(const InFlight &sent) const;
    void SetReplicaLie(uint32_t node, ByzantineMode mode);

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

    void Close();
};

} // namespace judge::engine
