#include "cluster/stage/real_stage.h"

#include "cluster/node_store.h"
#include "judge/support/bytes.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

// Each round of AwaitIdle moves every message at least one step (into or out of
// the proxy), even on a slow machine. This limit therefore matters only for
// nodes that never stop sending.
constexpr int kMaxIdleRounds = 50;

} // namespace

NodeSetup SetupOfNode(const RealCluster &cluster, node_id node)
{
    NodeSetup setup;

    static_cast<ConfigValues &>(setup) = cluster.Setup();
    setup.program = cluster.Setup().program;
    setup.self = node;
    setup.members = cluster.Nodes();
    setup.ring = cluster.Setup().ring;
    setup.disk = cluster.DiskOf(node);
    return setup;
}

RealStage::RealStage(const RealSetup &setup, std::string trace_head)
    : cluster_(setup), clients_(&cluster_), trace_head_(std::move(trace_head))
{
}

NodeSetup RealStage::SetupOf(node_id node) const
{
    return SetupOfNode(cluster_, node);
}

// ---- Clients ----

int RealStage::Invoke(const Operation &operation, const std::string &context)
{
    return clients_.Invoke(operation, context);
}

bool RealStage::IsPending(int op) const
{
    return clients_.IsPending(op);
}

const History &RealStage::Operations() const
{
    return clients_.Operations();
}

std::string RealStage::ContextOf(int op) const
{
    return FromHexDigits(clients_.HexContextOf(op));
}

std::optional<int> RealStage::ChangeMembership(node_id node, node_id who,
                                               bool joins)
{
    const auto reply = cluster_.Ask(
        node, {joins ? "DYN.JOIN" : "DYN.LEAVE", std::to_string(who)});

    return reply ? std::optional(ErrorCodeOf(*reply)) : std::nullopt;
}

// ---- Faults ----

bool RealStage::IsUp(node_id node) const
{
    return cluster_.IsUp(node);
}

bool RealStage::IsPaused(node_id node) const
{
    return cluster_.IsPaused(node);
}

void RealStage::Crash(node_id node)
{
    // If the node has already failed unnoticed, report that failure instead of
    // hiding it behind the injected crash.
    if (const auto failure = cluster_.Reap(node))
        OnFailure(node, *failure);
    else
        cluster_.Crash(node);
}

void RealStage::Restart(node_id node)
{
    try {
        cluster_.Restart(node);
    } catch (const Violation &violation) {
        // The process failed before it could write to its own trace.
        cluster_.TraceEvent(nlohmann::ordered_json{
            {"e", "note"}, {"n", node}, {"text", "fails to restart"}}
                                .dump());
        OnFailure(node, {violation});
    }
    cluster_.AwaitConnected();
}

void RealStage::Wipe(node_id node)
{
    cluster_.Wipe(node);
}

void RealStage::Pause(node_id node)
{
    cluster_.Pause(node);
}

void RealStage::Resume(node_id node)
{
    cluster_.Resume(node);
    cluster_.AwaitConnected();
}

void RealStage::SetCut(node_id from, node_id to, bool cut)
{
    if (cut)
        cluster_.Cut(from, to);
    else
        cluster_.Join(from, to);
}

void RealStage::Slow(node_id node, uint32_t ms)
{
    delay_ms_[node] = ms > 1 ? ms : 0;
    cluster_.TraceEvent(nlohmann::ordered_json{
        {"e", "slow"},
        {"n", node},
        {"factor", ms}}.dump());
    for (const node_id other : cluster_.Nodes()) {
        const uint32_t delay_ms = std::max(delay_ms_[node], delay_ms_[other]);

        cluster_.Delay(node, other, delay_ms);
        cluster_.Delay(other, node, delay_ms);
    }
}

void RealStage::Heal()
{
    for (const node_id node : cluster_.Nodes()) {
        if (delay_ms_[node] > 0)
            Slow(node, 1);
        for (const node_id other : cluster_.Nodes())
            cluster_.Join(node, other);
    }
    for (const node_id node : cluster_.Nodes())
        if (!IsUp(node))
            Restart(node);
        else if (IsPaused(node))
            Resume(node);
}

uint32_t RealStage::NodeCount() const
{
    return cluster_.Setup().nodes;
}

uint32_t RealStage::DiskOf(node_id node) const
{
    return cluster_.DiskOf(node);
}

void RealStage::ScheduleEnd(const ActiveFault &fault, uint64_t us)
{
    fault_ends_.emplace(NowUs() + us, fault);
}

std::optional<uint64_t> RealStage::NextFaultEndUs() const
{
    if (fault_ends_.empty())
        return std::nullopt;
    return fault_ends_.begin()->first;
}

void RealStage::EndDueFaults(uint64_t until_us,
                             std::optional<ActiveFault::Kind> except)
{
    for (auto next = fault_ends_.begin();
         next != fault_ends_.end() && next->first <= until_us;) {
        const auto due = next++;

        if (due->second.kind != except)
            faults_.End(fault_ends_.extract(due).mapped().id);
    }
}

FaultInterpreter &RealStage::ScriptedFaults()
{
    return faults_;
}

World *RealStage::Simulator()
{
    return nullptr;
}

// ---- Time ----

uint64_t RealStage::NowUs() const
{
    return cluster_.NowUs();
}

void RealStage::Collect(int wait_ms)
{
    clients_.Poll(wait_ms);
    for (const node_id node : cluster_.Nodes())
        if (const auto failure = cluster_.Reap(node))
            OnFailure(node, *failure);
}

void RealStage::Advance(uint32_t ms)
{
    if (!cluster_.Setup().stepped) {
        Collect(static_cast<int>(ms));
        EndDueFaults(NowUs());
        return;
    }
    for (uint32_t passed = 0; passed < ms; passed += kTickMs) {
        cluster_.AdvanceClock(std::min(kTickMs, ms - passed));
        EndDueFaults(NowUs());
        Settle();
    }
}

void RealStage::Settle()
{
    // Send any requests whose connections were still being established.
    Collect(0);
    cluster_.AwaitIdle(kMaxIdleRounds);
    Collect(0);
}

void RealStage::OnFailure(node_id, const NodeFailure &failure)
{
    failure.Throw();
}

// ---- Inspection ----

Entries RealStage::Stored(node_id node)
{
    return ReadStore(cluster_.StoreFolder(node));
}

std::string RealStage::StatusOf(node_id node)
{
    return cluster_.Ask(node, {"DYN.STATUS"}).value_or(RespReply()).text;
}

ReportedValues RealStage::ValuesOf(node_id node)
{
    const std::string program = SetupOf(node).program;

    if (!IsRunning(node) || ReportedNames(program).empty())
        return {};
    return ParseReportedValues(program, StatusOf(node));
}

std::string RealStage::Trace()
{
    return cluster_.Trace(trace_head_);
}

std::string RealStage::TakePrinted()
{
    return "";
}

} // namespace judge
