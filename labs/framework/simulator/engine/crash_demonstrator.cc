#include "simulator/engine/crash_demonstrator.h"

#include "trace/event_text.h"
#include "trace/format.h"

extern "C" {
#include "wire/wire.h"
}

namespace judge::engine
{
namespace
{

// Guards against nodes that keep exchanging messages.
constexpr uint64_t kMaxDemoMessages = 200;

// Delivering only reads keeps the other replicas unchanged.
bool IsReadOrItsReply(message_kind kind)
{
    return kind == MESSAGE_ASK_VERSION || kind == MESSAGE_VERSION ||
           kind == MESSAGE_READ || kind == MESSAGE_VALUE ||
           kind == MESSAGE_ASK_VERSIONS || kind == MESSAGE_VERSIONS;
}

// Waits for the message that exposes the bug, and then updates the violation.
class DamageWatcher : public Monitor
{
  public:
    DamageWatcher(MonitoredCluster &cluster, const CrashDemo &demo,
                  BrokenRule *broken, bool *found)
        : Monitor(cluster), demo_(demo), broken_(broken), found_(found)
    {
    }

    void OnSend(node_id node, node_id, const message &sent) override
    {
        if (*found_ || node != broken_->node || View(sent.key) != demo_.key)
            return;
        const std::string seen = demo_.explain(sent);

        if (seen.empty())
            return;
        *found_ = true;
        broken_->seen = seen;
        if (demo_.blames_restarted_node)
            broken_->at = cluster_.LatestEvent();
    }

  private:
    const CrashDemo &demo_;
    BrokenRule *broken_;
    bool *found_;
};

} // namespace

void CrashDemonstrator::Run(const CrashDemo &demo, MonitoredCluster &cluster,
                            BrokenRule *broken)
{
    const EffectApplier &effects = nodes_.AppliedEffects();

    if (!observers_.Trace().On() ||
        (demo.needs_late_write && effects.UnappliedPuts().empty()))
        return;
    const uint32_t node = broken->node - 1;
    const Setup original = setup_;
    bool found = false;

    observers_.BeginDemo(
        std::make_unique<DamageWatcher>(cluster, demo, broken, &found));
    faults_.BeginHealingPhase();
    setup_.order = Order::Timed;
    setup_.handler_us = setup_.sync_us = 0;
    setup_.latencies_us.clear();
    setup_.on_send = nullptr;
    setup_.on_finish = nullptr;
    // Log the pending write, so the student can see it was late, not missing.
    if (effects.CurrentNode() == node && !effects.UnappliedPuts().empty())
        observers_.Log("note", node)
            .Whole("text",
                   kPowerFails + ("a later write in this handler stores " +
                                  DescribeStoreKey(TraceBytes(
                                      effects.UnappliedPuts().back()))));
    try {
        nodes_.Crash(node, nodes_[node].disk.UnsyncedWrites());
        nodes_.Start(node);
        const uint64_t first = network_.NextNumber();

        if (nodes_[node].IsUp())
            SendInput(demo, broken);
        for (uint64_t number = first;
             !found && number < network_.NextNumber() &&
             number < first + kMaxDemoMessages;
             number++)
            if (ShouldDeliver(demo, node, number))
                nodes_.Deliver({queue_.Now(), 0, EventKind::Deliver,
                                network_.Find(number)->to, number, 0});
    } catch (const Violation &) {
        // Ignore further violations so that the original one is reported.
    }
    observers_.EndDemo();
    setup_ = original;
}

void CrashDemonstrator::SendInput(const CrashDemo &demo, BrokenRule *broken)
{
    const uint32_t node = broken->node - 1;
    uint32_t coordinator = node;

    if (demo.input == CrashDemo::Duplicate) {
        const uint64_t number = network_.NewNumber();

        // Scenario scripts cannot duplicate an already delivered message, so
        // record a timer firing on the sender instead.
        observers_.RecordNodeStep(StepRecorder::Kind::Handler, "fire",
                                  demo.peer - 1);
        observers_.Log("copy").Number("m", number).Number("of", demo.original);
        network_.PutInFlight({demo.peer - 1, node, demo.bytes, number},
                             {queue_.Now(), 0});
        return;
    }
    for (uint32_t other = 0; other < setup_.nodes; other++) {
        network_.SetCut(node, other, false);
        network_.SetCut(other, node, false);
        if (demo.input == CrashDemo::GetAtPeer && other != node &&
            nodes_[other].IsUp() && !nodes_[other].paused &&
            (coordinator == node || nodes_[other].id == demo.peer))
            coordinator = other;
    }
    const bool is_put = demo.input == CrashDemo::Put;

    broken->ops.push_back(nodes_.Submit(clients_.Invoke(
        -1, coordinator, is_put, demo.key, is_put ? "after-restart" : "")));
}

bool CrashDemonstrator::ShouldDeliver(const CrashDemo &demo, uint32_t node,
                                      uint64_t number) const
{
    const InFlight *const found = network_.Find(number);
    message decoded;

    if (found == nullptr || nodes_.IsHandledAsByzantine(*found))
        return false;
    const InFlight &sent = *found;

    if (demo.input == CrashDemo::GetAtPeer ||
        demo.input == CrashDemo::Duplicate || sent.from == sent.to)
        return sent.to == node;
    return message_decode(&decoded, Slice(sent.bytes)) == DYN_OK &&
           IsReadOrItsReply(decoded.kind) &&
           !(demo.is_delayed && demo.is_delayed(decoded));
}

} // namespace judge::engine
