// byzantine.cc: the behaviour of Byzantine nodes.
#include "simulator/engine/simulation.h"
#include "trace/format.h"

#include <algorithm>
#include <cassert>
#include <cstring>

namespace judge::engine
{

void Simulation::SetReplicaLie(uint32_t node, ByzantineMode mode)
{
    const bool is_honest = mode == ByzantineMode::None;

    if (nodes[node].replica_lie == mode)
        return;
    nodes[node].replica_lie = mode;
    nodes[node].first_versions.Wipe();
    observers.Log("note", node)
        .Whole("text", is_honest ? kStopsLying : kStartsLying);
    // The monitors would blame the node's program for the false replies.
    observers.SetMonitors({});
}

bool Simulation::IsHandledAsByzantine(const InFlight &sent) const
{
    const Node &state = nodes[sent.to];
    struct message message;

    if (state.lie != ByzantineMode::None)
        return true;
    return state.replica_lie != ByzantineMode::None && state.host != nullptr &&
           !state.paused &&
           message_decode(&message, Slice(sent.bytes)) == DYN_OK &&
           (message.kind == MESSAGE_ASK_VERSION ||
            message.kind == MESSAGE_READ || message.kind == MESSAGE_STORE);
}

// A Byzantine node replies with well-formed messages, as a compromised node
// would.
void Simulation::HandleAsByzantine(uint32_t node, const InFlight &sent)
{
    Node &state = nodes[node];
    const bool has_program = state.lie == ByzantineMode::None;
    const ByzantineMode lie = has_program ? state.replica_lie : state.lie;
    Disk &disk = has_program ? state.first_versions : state.disk;
    const Entries &first_versions = disk.Stored();
    struct message incoming, response = {};
    version version = {0, 0};
    std::string value;

    assert(lie != ByzantineMode::None);
    events++;
    if (message_decode(&incoming, Slice(sent.bytes)) != DYN_OK)
        return;
    const std::string key(View(incoming.key));
    // Remember the first version of each key, for ByzantineMode::Replay.
    const auto old = first_versions.find(key);
    if (incoming.kind == MESSAGE_STORE && old == first_versions.end()) {
        std::string first(12, '\0');

        std::memcpy(first.data(), &incoming.version.counter, 8);
        std::memcpy(first.data() + 8, &incoming.version.writer, 4);
        first += View(incoming.value);
        const slice stored = Slice(first);
        disk.Write(key, &stored);
        disk.Sync();
    }
    switch (lie) {
    case ByzantineMode::None:
    case ByzantineMode::Silent:
        return;
    case ByzantineMode::Forge: {
        // All forging nodes collude to return the same version and value.
        const auto first =
            std::find_if(nodes.begin(), nodes.end(), [](const Node &n) {
                return n.lie == ByzantineMode::Forge ||
                       n.replica_lie == ByzantineMode::Forge;
            });

        version = {1000 + incoming.operation % 3 * (UINT64_MAX - 1002),
                   first->id};
        value = "forged";
        break;
    }
    // Return a different version and value to each requester.
    case ByzantineMode::Equivocate:
        version = {1000 + nodes[sent.from].id, state.id};
        value = "forged for " + std::to_string(nodes[sent.from].id);
        break;
    case ByzantineMode::Replay:
        if (old != first_versions.end()) {
            std::memcpy(&version.counter, old->second.data(), 8);
            std::memcpy(&version.writer, old->second.data() + 8, 4);
            value = old->second.substr(12);
        }
        break;
    }
    response.operation = incoming.operation;
    response.key = incoming.key;
    response.version = version;
    if (incoming.kind == MESSAGE_ASK_VERSION) {
        response.kind = MESSAGE_VERSION;
    } else if (incoming.kind == MESSAGE_READ) {
        response.kind = MESSAGE_VALUE;
        response.value = Slice(value);
    } else if (incoming.kind == MESSAGE_STORE) {
        response.kind = MESSAGE_STORED; // acknowledges a write that it ignored
        response.version = incoming.version;
    } else {
        return;
    }
    std::string bytes(message_encode(&response, nullptr, 0), '\0');
    message_encode(&response, reinterpret_cast<uint8_t *>(bytes.data()),
                   bytes.size());
    current = node;
    Send(nodes[sent.from].id, Slice(bytes));
}

} // namespace judge::engine
