// world_liars.cc: the behaviour of Byzantine nodes.
#include "harness/world/world_state.h"

#include <algorithm>
#include <cassert>
#include <cstring>

namespace judge
{

// A Byzantine node replies with well-formed messages, as a compromised node
// would.
void World::State::Deceive(uint32_t node, const InFlight &sent)
{
    Node &it = nodes[node];
    struct message asked, answer = {};
    version version = {0, 0};
    std::string value;

    assert(it.lie != Lie::None && it.host == nullptr);
    events++;
    Log("recv", node)
        .Number("from", nodes[sent.from].id)
        .Number("m", sent.number);
    if (message_decode(&asked, Slice(sent.bytes)) != DYN_OK)
        return;
    const std::string key(View(asked.key));
    // Remember the first version of each key, for Lie::Replay.
    const auto old = it.stored.find(key);
    if (asked.kind == MESSAGE_STORE && old == it.stored.end()) {
        std::string first(12, '\0');

        std::memcpy(first.data(), &asked.version.counter, 8);
        std::memcpy(first.data() + 8, &asked.version.writer, 4);
        it.stored[key] = first + std::string(View(asked.value));
    }
    switch (it.lie) {
    case Lie::None:
    case Lie::Silent:
        return;
    case Lie::Forge: {
        // All forging nodes collude to return the same version and value.
        const auto first =
            std::find_if(nodes.begin(), nodes.end(),
                         [](const Node &n) { return n.lie == Lie::Forge; });

        version = {1000 + asked.operation % 3 * (UINT64_MAX - 1002), first->id};
        value = "forged";
        break;
    }
    // Return a different version and value to each requester.
    case Lie::Equivocate:
        version = {1000 + nodes[sent.from].id, it.id};
        value = "forged for " + std::to_string(nodes[sent.from].id);
        break;
    case Lie::Replay:
        if (old != it.stored.end()) {
            std::memcpy(&version.counter, old->second.data(), 8);
            std::memcpy(&version.writer, old->second.data() + 8, 4);
            value = old->second.substr(12);
        }
        break;
    }
    answer.operation = asked.operation;
    answer.key = asked.key;
    answer.version = version;
    if (asked.kind == MESSAGE_ASK_VERSION) {
        answer.kind = MESSAGE_VERSION;
    } else if (asked.kind == MESSAGE_READ) {
        answer.kind = MESSAGE_VALUE;
        answer.value = Slice(value);
    } else if (asked.kind == MESSAGE_STORE) {
        answer.kind = MESSAGE_STORED; // acknowledges a write that it ignored
        answer.version = asked.version;
    } else {
        return;
    }
    std::string bytes(message_encode(&answer, nullptr, 0), '\0');
    message_encode(&answer, reinterpret_cast<uint8_t *>(bytes.data()),
                   bytes.size());
    current = node;
    Send(nodes[sent.from].id, Slice(bytes));
}

} // namespace judge
