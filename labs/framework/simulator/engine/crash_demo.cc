// crash_demo.cc: ends a failing run with the crash that exposes its bug
// (see CrashDemo in monitors/monitor.h).
//
// No messages are forged: all input comes from a client or the network, and
// every node runs the student's code. The simulated clock does not advance, and
// no random choices are made.
#include "simulator/engine/simulation.h"
#include "trace/event_text.h"
#include "trace/format.h"

#include <utility>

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

void Simulation::Demonstrate(const CrashDemo &demo, BrokenRule *broken)
{
    const uint32_t node = broken->node - 1;
    const Setup original = setup;
    bool found = false;

    observers.BeginDemo(
        std::make_unique<DamageWatcher>(*this, demo, broken, &found));
    faults.BeginHealingPhase();
    setup.order = Order::Timed;
    setup.handler_us = setup.sync_us = 0;
    setup.latencies_us.clear();
    setup.on_send = nullptr;
    setup.on_finish = nullptr;
    // Log the pending write, so the student can see it was late, not missing.
    if (nodes.AppliedEffects().CurrentNode() == node &&
        !nodes.AppliedEffects().UnappliedPuts().empty())
        observers.Log("note", node)
            .Whole("text",
                   kPowerFails +
                       ("a later write in this handler stores " +
                        DescribeStoreKey(TraceBytes(
                            nodes.AppliedEffects().UnappliedPuts().back()))));
    try {
        nodes.Crash(node, nodes[node].disk.UnsyncedWrites());
        nodes.Start(node);
        const uint64_t first = network.NextNumber();

        if (nodes[node].IsUp())
            SendDemoInput(demo, broken);
        for (uint64_t number = first; !found && number < network.NextNumber() &&
                                      number < first + kMaxDemoMessages;
             number++)
            if (IsDemoMessage(demo, node, number))
                nodes.Deliver({queue.Now(), 0, EventKind::Deliver,
                               network.Find(number)->to, number, 0});
    } catch (const Violation &) {
        // Ignore further violations so that the original one is reported.
    }
    observers.EndDemo();
    setup = original;
}

void Simulation::SendDemoInput(const CrashDemo &demo, BrokenRule *broken)
{
    const uint32_t node = broken->node - 1;
    uint32_t coordinator = node;

    if (demo.input == CrashDemo::Duplicate) {
        const uint64_t number = network.NewNumber();

        // Scenario scripts cannot duplicate an already delivered message, so
        // record a timer firing on the sender instead.
        observers.RecordNodeStep(StepRecorder::Kind::Handler, "fire",
                                 demo.peer - 1);
        observers.Log("copy").Number("m", number).Number("of", demo.original);
        network.PutInFlight({demo.peer - 1, node, demo.bytes, number},
                            {queue.Now(), 0});
        return;
    }
    for (uint32_t other = 0; other < setup.nodes; other++) {
        network.SetCut(node, other, false);
        network.SetCut(other, node, false);
        if (demo.input == CrashDemo::GetAtPeer && other != node &&
            nodes[other].IsUp() && !nodes[other].paused &&
            (coordinator == node || ids[other] == demo.peer))
            coordinator = other;
    }
    const bool is_put = demo.input == CrashDemo::Put;

    broken->ops.push_back(nodes.Submit(clients.Invoke(
        -1, coordinator, is_put, demo.key, is_put ? "after-restart" : "")));
}

bool Simulation::IsDemoMessage(const CrashDemo &demo, uint32_t node,
                               uint64_t number) const
{
    const InFlight *const found = network.Find(number);
    message decoded;

    if (found == nullptr || nodes.IsHandledAsByzantine(*found))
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
