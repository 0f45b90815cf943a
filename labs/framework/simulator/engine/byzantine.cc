#include "simulator/engine/byzantine.h"

extern "C" {
#include "wire/wire.h"
}

#include <cassert>
#include <cstring>

namespace judge::engine
{

std::optional<std::string> ByzantineReply(ByzantineMode lie,
                                          const InFlight &sent, node_id forger,
                                          Disk *disk)
{
    const Entries &first_versions = disk->Stored();
    const node_id requester = sent.from + 1;
    struct message incoming, response = {};
    version version = {0, 0};
    std::string value;

    assert(lie != ByzantineMode::None);
    if (message_decode(&incoming, Slice(sent.bytes)) != DYN_OK)
        return std::nullopt;
    const std::string key(View(incoming.key));
    // Remember the first version of each key, for ByzantineMode::Replay.
    const auto old = first_versions.find(key);
    if (incoming.kind == MESSAGE_STORE && old == first_versions.end()) {
        std::string first(12, '\0');

        std::memcpy(first.data(), &incoming.version.counter, 8);
        std::memcpy(first.data() + 8, &incoming.version.writer, 4);
        first += View(incoming.value);
        const slice stored = Slice(first);
        disk->Write(key, &stored);
        disk->Sync();
    }
    switch (lie) {
    case ByzantineMode::None:
    case ByzantineMode::Silent:
        return std::nullopt;
    case ByzantineMode::Forge:
        // All forging nodes collude to return the same version and value.
        version = {1000 + incoming.operation % 3 * (UINT64_MAX - 1002), forger};
        value = "forged";
        break;
    // Return a different version and value to each requester.
    case ByzantineMode::Equivocate:
        version = {1000 + requester, sent.to + 1};
        value = Format("forged for {}", requester);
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
        return std::nullopt;
    }
    std::string bytes(message_encode(&response, nullptr, 0), '\0');
    message_encode(&response, reinterpret_cast<uint8_t *>(bytes.data()),
                   bytes.size());
    return bytes;
}

} // namespace judge::engine
