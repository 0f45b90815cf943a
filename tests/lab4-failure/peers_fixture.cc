#include "lab4-failure/peers_fixture.h"

#include "base/background_operation.h"
#include "lab4-failure/set_model.h"
#include "simulator/messages/version_set.h"

#include <algorithm>

namespace judge
{

bool IsWrite(const OwnedMessage &message)
{
    return (message.kind == MESSAGE_MERGE || message.kind == MESSAGE_HINT) &&
           !IsEmptySet(message.versions);
}

bool IsForward(const OwnedMessage &message)
{
    return ReplyKindOf(message.kind) == MESSAGE_FORWARDED;
}

bool IsBackground(const OwnedMessage &message)
{
    return (message.operation & BACKGROUND_OPERATION) != 0;
}

// Returns whether a write adds nothing to the encoded set `held`.
static bool IsOutdated(const OwnedMessage &write, const std::string &held)
{
    stores::SetDecoder decoder(write.key, /*dotted=*/true);
    const stores::SetRef own = decoder.Decode(held),
                         sent = decoder.Decode(write.versions);

    return own != nullptr && sent != nullptr && Includes(*own, *sent);
}

std::optional<OwnedMessage> ScriptedPeers::Execute(node_id peer,
                                                   const OwnedMessage &request)
{
    std::optional<OwnedMessage> reply = EmptyReplyTo(request);

    if (IsWrite(request) && !IsOutdated(request, sets[request.key][peer]))
        sets[request.key][peer] = request.versions;
    else if (request.kind == MESSAGE_ASK_VERSIONS)
        reply->versions = sets[request.key][peer];
    return reply;
}

void ScriptedPeers::Record(const SentMessages &sent)
{
    history.insert(history.end(), sent.begin(), sent.end());
    if (!replied)
        replied = node_.Replied();
}

void ScriptedPeers::Answer(const SentMessages &sent)
{
    constexpr size_t kMaxMessages = 1000; // guards against infinite loops
    const size_t first = history.size();

    Record(sent);
    for (size_t i = first; i < history.size() && i < first + kMaxMessages;
         i++) {
        const auto [peer, request] = history[i];

        if (silent.contains(peer))
            continue;
        if (const auto reply = Execute(peer, request))
            Record(node_.Tell(peer, *reply, &request));
    }
}

void ScriptedPeers::Run(uint64_t ms)
{
    constexpr uint64_t kStepMs = 10; // much shorter than retry_ms

    for (uint64_t elapsed = 0; elapsed < ms; elapsed += kStepMs)
        Answer(node_.Wait(std::min(kStepMs, ms - elapsed)));
}

} // namespace judge
