// owned_message.h: a message between nodes that owns its bytes. A struct message
// (dynamo/message.h) borrows them.
#pragma once

#include "harness/base/contract.h"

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

// Its fields are those of dynamo/message.def, in that order.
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

// What a node sends, each with the node that it goes to.
using SentMessages = std::vector<std::pair<node_id, OwnedMessage>>;

OwnedMessage Owned(const message &borrowed);

// As it goes over the wire.
std::string BytesOf(const OwnedMessage &owned);

} // namespace judge
