// owned_message.h: a message that owns its bytes, unlike struct message
// (dynamo/message.h), which borrows them.
#pragma once

#include "judge/support/contract.h"

#include <iterator>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

#define OWNED_uint uint64_t
#define OWNED_int int
#define OWNED_bytes std::string
#define OWNED_set std::string
#define OWNED_version ::version
#define OWNED_node node_id

// The fields are generated from dynamo/message.def, in the same order.
struct OwnedMessage {
    message_kind kind = MESSAGE_READ;
#define MESSAGE_FIELD(number, type, name, text) OWNED_##type name = {};
#include "dynamo/message.def"
};

#undef OWNED_uint
#undef OWNED_int
#undef OWNED_bytes
#undef OWNED_set
#undef OWNED_version
#undef OWNED_node

// The messages that a node sent, as (recipient, message) pairs.
using SentMessages = std::vector<std::pair<node_id, OwnedMessage>>;

inline void Append(SentMessages *sent, SentMessages more)
{
    sent->insert(sent->end(), std::make_move_iterator(more.begin()),
                 std::make_move_iterator(more.end()));
}

OwnedMessage Owned(const message &borrowed);

// Returns the wire encoding of a message.
std::string BytesOf(const OwnedMessage &owned);

// Explains why an encoded message is invalid (see message_problem in wire.h).
std::string ProblemOf(slice bytes);

} // namespace judge
