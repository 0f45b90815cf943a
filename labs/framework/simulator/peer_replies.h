// peer_replies.h: matches requests between nodes to their replies.
//
// A correct node may send any other message before, after or between the ones
// that a test expects. A test therefore recognizes a message by what it does,
// and never by its kind alone, its position, or the handler that sent it.
#pragma once

#include "simulator/owned_message.h"

#include <optional>

namespace judge
{

// Returns the kind of the reply to a request, or nullopt if messages of this
// kind need no reply.
std::optional<message_kind> ReplyKindOf(message_kind request);

// Returns whether a request of this kind reads a replica's copy of a key.
bool IsQuery(message_kind kind);

// Returns the reply of a peer that holds no data and acknowledges every write,
// or nullopt if the message needs no reply.
std::optional<OwnedMessage> EmptyReplyTo(const OwnedMessage &request);

// Returns the message in `sent` that replies to a request from `requester`: it
// has the right kind, and echoes the operation number and the key.
std::optional<OwnedMessage> FindReply(const SentMessages &sent,
                                      node_id requester,
                                      const OwnedMessage &request);

// Like FindReply, for a check of the reply's fields. If no message matches,
// returns the first one to `requester` that is not a request itself.
std::optional<OwnedMessage> FindAttemptedReply(const SentMessages &sent,
                                               node_id requester,
                                               const OwnedMessage &request);

} // namespace judge
