#include "simulator/peer_replies.h"

namespace judge
{

std::optional<message_kind> ReplyKindOf(message_kind request)
{
    switch (request) {
    case MESSAGE_ASK_VERSION:
        return MESSAGE_VERSION;
    case MESSAGE_READ:
        return MESSAGE_VALUE;
    case MESSAGE_STORE:
        return MESSAGE_STORED;
    case MESSAGE_ASK_VERSIONS:
        return MESSAGE_VERSIONS;
    case MESSAGE_MERGE:
        return MESSAGE_MERGED;
    case MESSAGE_FORWARD:
    case MESSAGE_STAND_IN:
        return MESSAGE_FORWARDED;
    case MESSAGE_HINT:
        return MESSAGE_HINTED;
    case MESSAGE_PING:
        return MESSAGE_PONG;
    case MESSAGE_ASK_TREE:
        return MESSAGE_TREE;
    case MESSAGE_ASK_STATUS:
        return MESSAGE_STATUS;
    default:
        return std::nullopt;
    }
}

bool IsQuery(message_kind kind)
{
    return kind == MESSAGE_ASK_VERSION || kind == MESSAGE_READ ||
           kind == MESSAGE_ASK_VERSIONS;
}

std::optional<OwnedMessage> EmptyReplyTo(const OwnedMessage &request)
{
    const std::optional<message_kind> kind = ReplyKindOf(request.kind);

    if (!kind)
        return std::nullopt;
    OwnedMessage reply = {*kind, request.operation, request.key,
                          request.version};

    if (*kind == MESSAGE_HINTED)
        reply.owner = request.owner;
    reply.range = request.range;
    reply.path = request.path;
    return reply;
}

std::optional<OwnedMessage> FindReply(const SentMessages &sent,
                                      node_id requester,
                                      const OwnedMessage &request)
{
    for (const auto &[to, reply] : sent)
        if (to == requester && reply.kind == ReplyKindOf(request.kind) &&
            reply.operation == request.operation && reply.key == request.key)
            return reply;
    return std::nullopt;
}

std::optional<OwnedMessage> FindAttemptedReply(const SentMessages &sent,
                                               node_id requester,
                                               const OwnedMessage &request)
{
    if (const auto reply = FindReply(sent, requester, request))
        return reply;
    for (const auto &[to, message] : sent)
        if (to == requester && !ReplyKindOf(message.kind))
            return message;
    return std::nullopt;
}

} // namespace judge
