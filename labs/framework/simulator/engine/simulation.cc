#include "simulator/engine/simulation.h"

#include "consistency/value_tracking.h"
#include "simulator/engine/script_target.h"
#include "simulator/engine/wipe_safety.h"
#include "simulator/monitors/monitor_list.h"
#include "simulator/node_hosts/call_recorder.h"
#include "simulator/tracing/trace_message.h"

#include <cassert>

namespace judge::engine
{

Simulation::Simulation(Trial &trial, const Setup &initial)
    : t(trial), setup(initial)
{
    for (const Node &node : nodes.All())
        ids.push_back(node.id);
    if (observers.Trace().On())
        BeginTrace(&observers.Trace(), t.TraceHead(), NodeOf(setup, 0), ids);
    if (t.IsMonitored())
        observers.SetMonitors(MonitorsFor(setup, view_));
    for (const auto &[node, ms] : setup.ahead_ms)
        nodes.Skew(node, ms);
    // A scenario cannot express handlers that take time.
    if (CallRecorder::IsActive() && setup.handler_us == 0)
        observers.StartRecorder(setup, clients.Operations());
    for (uint32_t i = 0; i < setup.nodes; i++)
        nodes.Start(i);
}

bool Simulation::Step(uint64_t until)
{
    CheckEventLimits();
    if (setup.order == Order::Chosen && !queue.Ready().empty()) {
        StepChosen();
        return true;
    }
    if (const std::optional<ScheduledFault> fault = faults.TakeDue(until)) {
        ApplyScriptedFault(*fault);
        return true;
    }
    if (queue.Scheduled().empty() || queue.Scheduled().front().time > until)
        return false;
    const Event event = queue.PopEarliest();
    if (network.HoldBack(event))
        return true;
    AdvanceTo(event.time);
    if (event.kind != EventKind::FaultTick)
        queue.CountStep();
    Handle(event);
    return true;
}

void Simulation::AdvanceTo(uint64_t time)
{
    if (time <= queue.Now())
        return;
    if (StepRecorder *recorder = observers.Recorder())
        recorder->AdvanceTo(time);
    observers.Notify(&Monitor::OnTimeAdvance, time);
    queue.AdvanceTo(time);
}

void Simulation::Handle(const Event &event)
{
    assert(event.node < setup.nodes);
    switch (event.kind) {
    case EventKind::Deliver:
        nodes.Deliver(event);
        break;
    case EventKind::Fire:
        nodes.Fire(event);
        break;
    case EventKind::Next:
        if (const std::optional<Event> request =
                clients.Next(static_cast<int>(event.id), [this](uint32_t node) {
                    return nodes[node].IsUp();
                }))
            nodes.Submit(*request);
        break;
    case EventKind::FaultTick:
        if (const std::optional<Strike> strike = faults.Tick())
            random_faults_.Inject(*strike);
        break;
    case EventKind::Restart:
        if (!nodes[event.node].IsUp() &&
            nodes[event.node].incarnation == event.incarnation &&
            !ScriptPrevents(event.kind, event.node))
            nodes.Start(event.node);
        break;
    case EventKind::EndCut:
        for (const auto &[from, to] : network.LinksOf(event.id))
            if (!ScriptPrevents(event.kind, from, to))
                network.SetCut(from, to, false);
        break;
    case EventKind::Resume:
        if (!ScriptPrevents(event.kind, event.node))
            nodes.Resume(event.node);
        break;
    case EventKind::EndFault:
        if (!faults.IsHealing())
            ScriptedFaults().End(event.id);
        break;
    case EventKind::FreeDisk:
        nodes.SetFullDisk(event.node, false);
        break;
    case EventKind::Command: {
        const AdminCommand &command = administrator.Command(event.id);

        administrator.Attempted(
            event.id,
            nodes.SendCommand(command.node, command.who, command.weight));
        break;
    }
    case EventKind::Serve:
        nodes.Serve(event.node);
        break;
    }
}

void Simulation::CheckEventLimits()
{
    const uint64_t events = nodes.Handlers(), polls = nodes.Polls();
    const TraceLog &trace = observers.Trace();

    assert(queue.Now() >= instant_); // simulated time never goes backwards
    assert(setup.order == Order::Chosen || queue.Ready().empty());
    if (events > t.EventBudget())
        observers.Fail("a shrunk run is not much longer than the original",
                       "the run exceeded its budget of events");
    if (events - polls > setup.event_limit)
        observers.Fail(
            "a few operations finish within a few thousand events",
            Format("the run has not finished after {} events; look for a loop "
                   "in which nodes keep sending messages or setting timers",
                   setup.event_limit));
    if (queue.Now() != instant_) {
        instant_ = queue.Now();
        events_before_instant_ = events;
    }
    if (setup.order != Order::Chosen &&
        events - events_before_instant_ > setup.event_limit / 20)
        observers.Fail("simulated time keeps advancing",
                       Format("more than {} events occurred at the same "
                              "instant; look for a node that keeps setting 0 "
                              "ms timers or sending messages to itself",
                              setup.event_limit / 20));
    if (trace.CountedEvents() >
            4 * setup.event_limit + (1 + kEffectsPerPoll) * polls ||
        trace.CountedBytes() > kMaxTraceBytes)
        observers.Fail(
            "handlers produce a bounded number of effects",
            Format(
                "the trace is too large: {} handler calls produced {} events",
                events, trace.CountedEvents()));
}

void Simulation::Expect(const Finding &finding, std::optional<uint32_t> node)
{
    if (finding.verdict == Finding::Verdict::Undecided)
        throw std::runtime_error("the checker could not reach a verdict: " +
                                 finding.text);
    // A stub that fails every put never loses a write, so the checkers alone
    // would not catch it.
    for (const Operation &op : clients.Operations())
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

// ---- Fault scripts ----

FaultInterpreter &Simulation::ScriptedFaults()
{
    if (script_target_ == nullptr) {
        script_target_ =
            CreateScriptTarget(queue, faults, network, administrator, nodes);
        interpreter_.emplace(*script_target_);
    }
    return *interpreter_;
}

void Simulation::ApplyScriptedFault(const ScheduledFault &fault)
{
    AdvanceTo(fault.time);
    if (fault.line == nullptr)
        ScriptedFaults().End(fault.number);
    else if (!faults.RunsPlannedFaults() || !fault.line->Has("wipe") ||
             IsSafeToWipe(fault.line->nodes.listed.at(0) - 1, setup, nodes,
                          clients))
        ScriptedFaults().Apply(*fault.line, fault.number,
                               [this] { return random_faults_.AnyNode() + 1; });
}

bool Simulation::ScriptPrevents(EventKind end, uint32_t node, uint32_t peer)
{
    using Kind = ActiveFault::Kind;

    if (script_target_ == nullptr || faults.IsHealing() ||
        faults.ReplaysRandomFaults())
        return false;
    if (end == EventKind::EndCut)
        return ScriptedFaults().CutLinks().contains({node + 1, peer + 1});
    const Kind kind = end == EventKind::Restart ? Kind::Down : Kind::Paused;
    return ScriptedFaults().Find(kind, node + 1) != nullptr;
}

// ---- Order::Chosen ----

void Simulation::StepChosen()
{
    const size_t count = queue.Ready().size();
    const bool may_lose = !faults.IsHealing() && losses_ < setup.max_losses;
    const bool may_crash = !faults.IsHealing() && crashes_ < setup.max_crashes;
    const bool may_cut = !faults.IsHealing() && cut_offs_ < setup.max_cuts;
    const uint64_t options = count + (may_lose ? count : 0) +
                             (may_crash ? setup.nodes : 0) +
                             (may_cut ? setup.nodes : 0);
    uint64_t pick =
        faults.IsHealing() ? t.Choose(options) : t.Turn(options, StateNow());

    assert(count > 0 && pick < options);
    assert(losses_ <= setup.max_losses && crashes_ <= setup.max_crashes);
    observers.AdvanceTraceTime();
    if (pick < count) {
        Handle(queue.TakeReady(pick));
        return;
    }
    pick -= count;
    if (may_lose && pick < count) {
        const Event event = queue.Ready()[pick];

        if (event.kind == EventKind::Deliver &&
            network.Find(event.id)->from != event.node) {
            losses_++;
            network.RecordStep(StepRecorder::Kind::Action, "drop",
                               *network.Find(event.id));
            network.Lose(event.id, "loss");
        }
        return;
    }
    pick -= may_lose ? count : 0;
    if (may_crash && pick < setup.nodes) {
        if (nodes[pick].IsUp()) {
            crashes_++;
            nodes.CrashLosingWrites(static_cast<uint32_t>(pick));
            queue.At(queue.Now() + 20 * kMs, EventKind::Restart,
                     static_cast<uint32_t>(pick), 0, nodes[pick].incarnation);
        }
        return;
    }
    pick -= may_crash ? setup.nodes : 0;
    assert(may_cut && pick < setup.nodes);
    cut_offs_++;
    network.IsolateUntil(static_cast<uint32_t>(pick), queue.Now() + 20 * kMs);
}

uint64_t Simulation::StateNow() const
{
    uint64_t state = MixSeed(
        MixSeed(clients.ObservedHash(), network.LostHash()), queue.Now());

    for (const Node &node : nodes.All())
        state = MixSeed(state, node.history_hash);
    for (const Event &event : queue.Ready())
        state = MixSeed(state, MixSeed(event.rank, event.depth));
    if (setup.max_cuts > 0)
        for (uint32_t from = 0; from < setup.nodes; from++)
            for (uint32_t to = 0; to < setup.nodes; to++)
                state = MixSeed(state, network.IsCut(from, to) ? 2 : 1);
    return MixSeed(state, cut_offs_);
}

} // namespace judge::engine
