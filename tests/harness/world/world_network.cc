// world_network.cc: the simulated network, which can lose, duplicate and delay
// messages.
#include "harness/world/trace_message.h"
#include "harness/world/world_state.h"

#include <algorithm>
#include <cassert>
#include <utility>

namespace judge
{

void World::State::Send(node_id to, slice message)
{
    const auto target = IndexOf(to);
    const uint64_t number = next_message++;

    Mix(to);
    Mix(message);
    {
        TraceLog::Line line = Log("send", current);

        line.Number("to", to).Number("m", number);
        if (trace.On())
            LogMessage(&line, message);
    }
    if (!target)
        Fail("messages go to members of the cluster",
             "node " + std::to_string(nodes[current].id) +
                 " sends a message to node " + std::to_string(to) +
                 ", which does not exist");
    if (setup.on_send)
        setup.on_send(current, *target, View(message));
    Transmit(current, *target, View(message), number);
}

void World::State::Transmit(uint32_t from, uint32_t to, std::string_view bytes,
                            uint64_t number)
{
    if (in_flight.size() >= kInFlightMost)
        Fail("nodes do not flood the network",
             std::to_string(kInFlightMost) +
                 " messages are on their way at one time");
    // A message from a node to itself is lost only if the node crashes.
    if (from == to) {
        PutInFlight(from, to, bytes, number, now, nodes[from].life);
        return;
    }
    if (cut[from * nodes.size() + to]) {
        Log("lose").Number("m", number).Whole("why", "cut");
        return;
    }
    if (setup.order == Order::Chosen) {
        PutInFlight(from, to, bytes, number, now, 0);
        return;
    }
    const uint64_t undisturbed = LatencyUs(bytes);
    const MessageFaults faults =
        calm ? MessageFaults{} : FaultsOfMessage(number);
    if (faults.lost) {
        Log("lose").Number("m", number).Whole("why", "loss");
        return;
    }
    if (faults.copied_us) {
        const uint64_t twin = next_message++;

        Log("copy").Number("m", twin).Number("of", number);
        PutInFlight(from, to, bytes, twin,
                    now + undisturbed + *faults.copied_us, 0);
    }
    uint64_t latency = undisturbed + faults.late_us;
    latency *= std::max(nodes[from].slow, nodes[to].slow);
    PutInFlight(from, to, bytes, number, now + latency, 0);
}

MessageFaults World::State::FaultsOfMessage(uint64_t number)
{
    const Faults &faults = setup.faults;
    const uint64_t chances = faults.loss + faults.copy + faults.late;
    MessageFaults it;

    if (ScriptMessage(number, &it))
        return it;
    if (chances > 0) {
        // Invert the choice, so that 0 means no fault.
        const uint64_t drawn = 999 - std::min<uint64_t>(t.Choose(1000), 999);

        if (drawn < faults.loss)
            it.lost = true;
        else if (drawn < faults.loss + faults.copy)
            it.copied_us = t.Choose(faults.late_ms * kMs + 1);
        else if (drawn < chances)
            it.late_us = 1 + t.Choose(faults.late_ms * kMs);
    }
    if (faults.jitter_us > 0 && !it.lost)
        it.late_us += t.Choose(faults.jitter_us + 1);
    TellMessage(number, it);
    return it;
}

uint64_t World::State::LatencyUs(std::string_view bytes)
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

void World::State::PutInFlight(uint32_t from, uint32_t to,
                               std::string_view bytes, uint64_t number,
                               uint64_t arrives, uint32_t life)
{
    assert(from < nodes.size() && to < nodes.size());
    assert(number < next_message && in_flight.count(number) == 0);
    in_flight.emplace(number, InFlight{from, to, std::string(bytes), number,
                                       life, NameOf(from, nodes[from].sent++)});
    if (setup.order == Order::Chosen)
        MakeReady(
            {now, 0, What::Deliver, to, number, 0, nodes[from].depth + 1});
    else
        At(arrives, What::Deliver, to, number);
}

void World::State::Deliver(const Event &event)
{
    const auto found = in_flight.find(event.id);
    Node &it = nodes[event.node];

    if (found == in_flight.end())
        return;
    const InFlight &sent = found->second;
    assert(sent.number == event.id && sent.to == event.node);
    assert(sent.life <= nodes[sent.from].life);
    if (it.lie != Lie::None) {
        const InFlight taken = std::move(found->second);

        in_flight.erase(found);
        Happened(event.node, event.what, taken.name, event.depth);
        Deceive(event.node, taken);
        return;
    }
    if (it.host == nullptr || (sent.from == sent.to && sent.life != it.life)) {
        Lose(event, "down");
        return;
    }
    if (it.paused) {
        it.parked.push_back(event);
        return;
    }
    Log("recv", event.node)
        .Number("from", nodes[sent.from].id)
        .Number("m", event.id);
    const InFlight taken = std::move(found->second);
    in_flight.erase(found);
    Happened(event.node, event.what, taken.name, event.depth);
    Effects effects;
    int decoded = DYN_OK;
    events++;
    Guarded(event.node, [&] {
        effects = it.host->Message(ClockMs(event.node), nodes[taken.from].id,
                                   Slice(taken.bytes), &decoded);
    });
    Apply(event.node, effects);
}

void World::State::Lose(const Event &event, const char *why)
{
    const auto found = event.what == What::Deliver ? in_flight.find(event.id)
                                                   : in_flight.end();

    if (found == in_flight.end())
        return;
    Log("lose").Number("m", event.id).Whole("why", why);
    lost += MixSeed(found->second.name, 0);
    in_flight.erase(found);
}

} // namespace judge
