// network.cc: the simulated network, which can lose, duplicate and delay
// messages.
#include "scenario/message_pattern.h"
#include "simulator/engine/simulation.h"
#include "simulator/tracing/trace_message.h"
#include "trace/reader.h"

#include <algorithm>
#include <cassert>
#include <utility>

namespace judge::engine
{

// Decodes a message, which points into `bytes`. Returns a zeroed message if the
// input is malformed.
message DecodeOrEmpty(const std::string &bytes)
{
    message decoded = {};

    return message_decode(&decoded, Slice(bytes)) == DYN_OK ? decoded
                                                            : message{};
}

void Simulation::Send(node_id to, slice message)
{
    if (to == kClientSender && ReplyToLocalGet(message))
        return;
    const auto target = IndexOf(to);
    const uint64_t number = next_message++;

    Mix(to);
    Mix(message);
    {
        TraceLog::Line line = observers.Log("send", current);

        line.Number("to", to).Number("m", number);
        if (observers.Trace().On())
            LogMessage(&line, message);
    }
    if (!target)
        observers.Fail("messages are sent only to members of the cluster",
                       "node " + std::to_string(nodes[current].id) +
                           " sent a message to node " + std::to_string(to) +
                           ", which does not exist");
    struct message decoded;
    if (nodes[current].lie == ByzantineMode::None && observers.HasMonitors() &&
        message_decode(&decoded, message) == DYN_OK)
        observers.Notify(&Monitor::OnSend, nodes[current].id, to, decoded);
    if (setup.on_send)
        setup.on_send(current, *target, View(message));
    Transmit(current, *target, View(message), number);
}

void Simulation::CheckNetworkLimit()
{
    // Recording a step is linear in the number of in-flight messages, so stop
    // recording if there are too many.
    constexpr size_t kMaxRecordedInFlight = 2000;

    if (in_flight.size() >= kMaxRecordedInFlight)
        observers.StopRecorder();
    if (in_flight.size() >= kMaxInFlight)
        observers.Fail("nodes do not flood the network",
                       std::to_string(kMaxInFlight) +
                           " messages are in flight at once");
}

void Simulation::Transmit(uint32_t from, uint32_t to, std::string_view bytes,
                          uint64_t number)
{
    const uint64_t departs = nodes[from].processor.FreeAt();

    CheckNetworkLimit();
    // A message from a node to itself is lost only if the node crashes.
    if (from == to) {
        PutInFlight(from, to, bytes, number, departs, nodes[from].incarnation);
        return;
    }
    if (cut[from * nodes.size() + to]) {
        observers.Log("lose").Number("m", number).Whole("why", "cut");
        return;
    }
    if (setup.order == Order::Chosen) {
        PutInFlight(from, to, bytes, number, queue.Now(), 0);
        return;
    }
    const uint64_t base_latency = LatencyUs(bytes);
    const MessageFaults faults = this->faults.OfMessage(number);
    if (faults.lost) {
        if (observers.Recorder()) {
            // In a replay, the message is in flight until a step drops it.
            in_flight[number] = {from, to,    std::string(bytes), number, 0,
                                 0,    number};
            RecordMessageStep(StepRecorder::Kind::Action, "drop", number);
            in_flight.erase(number);
        }
        observers.Log("lose").Number("m", number).Whole("why", "loss");
        return;
    }
    const uint64_t duplicate = faults.copied_us ? next_message++ : 0;
    if (faults.copied_us) {
        observers.Log("copy").Number("m", duplicate).Number("of", number);
        PutInFlight(from, to, bytes, duplicate,
                    departs + base_latency + *faults.copied_us, 0);
        in_flight.at(duplicate).original = number;
    }
    uint64_t latency = base_latency + faults.late_us;
    latency *= std::max(nodes[from].processor.Slowdown(),
                        nodes[to].processor.Slowdown());
    PutInFlight(from, to, bytes, number, departs + latency, 0);
    if (observers.Recorder() && faults.copied_us) {
        RecordMessageStep(StepRecorder::Kind::Action, "duplicate", number);
        observers.Recorder()->Postpone(DescriptionOf(duplicate),
                                       base_latency + *faults.copied_us);
    }
    if (observers.Recorder() && base_latency + faults.late_us != kLatencyUs)
        observers.Recorder()->Postpone(DescriptionOf(number), latency);
}

uint64_t Simulation::LatencyUs(std::string_view bytes)
{
    struct message m;

    if (setup.latencies_us.empty() ||
        message_decode(&m, Slice(bytes)) != DYN_OK)
        return kLatencyUs;
    const auto found = setup.latencies_us.find(m.kind);
    if (found == setup.latencies_us.end())
        return kLatencyUs;
    return found->second.at(t.Choose(found->second.size()));
}

void Simulation::PutInFlight(uint32_t from, uint32_t to, std::string_view bytes,
                             uint64_t number, uint64_t arrives,
                             uint32_t incarnation)
{
    assert(from < nodes.size() && to < nodes.size());
    assert(number < next_message && in_flight.count(number) == 0);
    in_flight.emplace(
        number, InFlight{from, to, std::string(bytes), number, incarnation,
                         StableId(from, nodes[from].sent++), number, cause});
    if (setup.order == Order::Chosen)
        queue.MakeReady(EventKind::Deliver, to, number,
                        in_flight.at(number).stable_id, nodes[from].depth + 1);
    else
        queue.At(arrives, EventKind::Deliver, to, number);
}

void Simulation::Deliver(const Event &event)
{
    const auto found = in_flight.find(event.id);
    Node &state = nodes[event.node];

    if (found == in_flight.end())
        return;
    const InFlight &sent = found->second;
    assert(sent.number == event.id && sent.to == event.node);
    assert(sent.incarnation <= nodes[sent.from].incarnation);
    // Always record the delivery of a duplicate explicitly. A replay enqueues
    // duplicates later, which could reorder simultaneous events.
    RecordMessageStep(sent.original == sent.number
                          ? StepRecorder::Kind::Routine
                          : StepRecorder::Kind::Handler,
                      "deliver", event.id);
    if (IsHandledAsByzantine(sent)) {
        const InFlight taken = std::move(found->second);

        in_flight.erase(found);
        RecordNodeEvent(event.node, event.kind, taken.stable_id, event.depth);
        cause = taken.cause;
        HandleAsByzantine(event.node, taken);
        return;
    }
    if (state.host == nullptr ||
        (sent.from == sent.to && sent.incarnation != state.incarnation)) {
        Lose(event, "down");
        return;
    }
    if (state.paused) {
        state.parked.push_back(event);
        return;
    }
    if (WaitForProcessor(event))
        return;
    observers.Log("recv", event.node)
        .Number("from", nodes[sent.from].id)
        .Number("m", event.id);
    const InFlight taken = std::move(found->second);
    in_flight.erase(found);
    RecordNodeEvent(event.node, event.kind, taken.stable_id, event.depth);
    cause = taken.cause;
    latest_delivery = taken.original;
    Effects effects;
    int decoded = DYN_OK;
    events++;
    Guarded(event.node, [&] {
        effects = state.host->Message(ClockMs(event.node), nodes[taken.from].id,
                                      Slice(taken.bytes), &decoded);
    });
    message received;
    if (observers.HasMonitors() &&
        message_decode(&received, Slice(taken.bytes)) == DYN_OK)
        observers.Notify(&Monitor::OnReceive, state.id, nodes[taken.from].id,
                         received);
    Apply(event.node, effects);
}

void Simulation::Lose(const Event &event, const char *why)
{
    const auto found = event.kind == EventKind::Deliver
                           ? in_flight.find(event.id)
                           : in_flight.end();

    if (found == in_flight.end())
        return;
    observers.Log("lose").Number("m", event.id).Whole("why", why);
    queue.CancelReadyDelivery(event.id);
    lost_hash += MixSeed(found->second.stable_id, 0);
    in_flight.erase(found);
}

std::string Simulation::DescriptionOf(uint64_t number) const
{
    const InFlight &sent = in_flight.at(number);
    const message_kind kind = DecodeOrEmpty(sent.bytes).kind;
    size_t position = 1;

    for (const auto &[other_number, other] : in_flight)
        position += other.from == sent.from && other.to == sent.to &&
                    other.IsOlderThan(sent) &&
                    DecodeOrEmpty(other.bytes).kind == kind;
    return MessageDescription(position, KindWord(kind), ids[sent.from],
                              ids[sent.to]);
}

void Simulation::RecordMessageStep(StepRecorder::Kind kind, const char *verb,
                                   uint64_t number)
{
    if (StepRecorder *recorder = observers.Recorder())
        recorder->Add(kind, verb + (" " + DescriptionOf(number)));
}

bool Simulation::HoldBack(const Event &event)
{
    if (!held || event.kind != EventKind::Deliver)
        return false;
    const auto found = in_flight.find(event.id);
    if (found == in_flight.end() || found->second.from == found->second.to)
        return false;
    overdue.push_back(event);
    return true;
}

std::optional<Event> Simulation::Unschedule(EventKind kind, uint32_t node,
                                            uint64_t id)
{
    const auto matches = [&](const Event &event) {
        return event.kind == kind && event.node == node && event.id == id &&
               (kind != EventKind::Fire || IsLiveTimer(event));
    };

    const auto found = std::find_if(overdue.begin(), overdue.end(), matches);

    if (found == overdue.end())
        return queue.Remove(matches);
    const Event event = *found;
    overdue.erase(found);
    return event;
}

} // namespace judge::engine
