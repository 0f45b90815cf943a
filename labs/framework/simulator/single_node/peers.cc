#include "simulator/peers.h"

#include "simulator/messages/version_set.h"
#include "simulator/single_node.h"

#include <algorithm>
#include <tuple>

namespace judge
{

bool IsHigher(version a, version b)
{
    return std::tie(a.counter, a.writer) > std::tie(b.counter, b.writer);
}

OwnedMessage ReplyTo(const OwnedMessage &request, const Copy &copy)
{
    OwnedMessage reply = EmptyReplyTo(request).value();

    if (IsQuery(request.kind))
        reply.version = copy.stamp;
    if (request.kind == MESSAGE_READ)
        reply.value = copy.value;
    return reply;
}

// Returns whether a write adds nothing to the encoded set `held`. Supports
// both encodings.
static bool IsOutdated(const OwnedMessage &write, const std::string &held)
{
    for (const bool dotted : {true, false}) {
        stores::SetDecoder decoder(write.key, dotted);
        const stores::SetRef own = decoder.Decode(held),
                             sent = decoder.Decode(write.versions);

        if (own != nullptr && sent != nullptr)
            return Includes(*own, *sent);
    }
    return false;
}

void Replicas::Store(node_id peer, const Copy &copy, const std::string &key)
{
    Copy &held = copies_[key][peer];

    if (IsHigher(copy.stamp, held.stamp))
        held = copy;
}

std::optional<OwnedMessage> Replicas::Execute(node_id peer,
                                              const OwnedMessage &request)
{
    std::optional<OwnedMessage> reply = EmptyReplyTo(request);

    switch (request.kind) {
    case MESSAGE_STORE:
        Store(peer, {request.version, request.value}, request.key);
        break;
    case MESSAGE_READ:
    case MESSAGE_ASK_VERSION:
        return ReplyTo(request, CopyOf(peer, request.key));
    case MESSAGE_MERGE:
    case MESSAGE_HINT:
        if (!IsOutdated(request, sets[request.key][peer]))
            sets[request.key][peer] = request.versions;
        break;
    case MESSAGE_ASK_VERSIONS:
        reply->versions = sets[request.key][peer];
        break;
    default:
        break;
    }
    return reply;
}

void Peers::Record(const SentMessages &sent)
{
    history.insert(history.end(), sent.begin(), sent.end());
    if (!replied)
        replied = node_.Replied();
}

void Peers::Answer(const SentMessages &sent)
{
    constexpr size_t kMaxMessages = 1000; // guards against infinite loops
    const size_t first = history.size();

    Record(sent);
    for (size_t i = first; i < history.size() && i < first + kMaxMessages;
         i++) {
        const auto [peer, request] = history[i];

        if (silent.contains(peer) || lost_keys.contains(request.key))
            continue;
        if (const auto reply = Execute(peer, request))
            Record(node_.Tell(peer, *reply, &request));
    }
}

void Peers::Run(uint64_t ms, const std::function<bool()> &done)
{
    constexpr uint64_t kStepMs = 10; // much shorter than retry_ms

    for (uint64_t elapsed = 0; elapsed < ms && !(done && done());
         elapsed += kStepMs)
        Answer(node_.Wait(std::min(kStepMs, ms - elapsed)));
}

} // namespace judge
