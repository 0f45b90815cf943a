// store_puts.h: matches versions and "forward" messages with the client puts
// that caused them. A version or a message that matches no put, or a put that
// matches twice, breaks the at-most-once guarantee of coordinator.h.
//
// Puts are recognised by their values and contexts. If a test repeats a put and
// the match is ambiguous, these functions stop monitoring the key.
#pragma once

#include "simulator/monitors/store_state.h"

namespace judge::stores
{

// Returns whether the node has received the put from a client or another node.
bool HasReceived(node_id node, const Put &put);

// Returns whether the code promises that a put has not taken effect.
bool IsRejection(int code);

// Finds the put for which `node` has created a version that no node has sent
// before, and records the version in it. `how` describes the event that
// revealed the version. Returns NULL if the match is ambiguous.
Put *MatchVersion(StoreState &state, node_id node, Key &key,
                  const Version *version,
                  const std::function<std::string()> &how);

// Finds the put of an outgoing "forward" or "stand in". Returns NULL if the
// match is ambiguous.
Put *MatchForward(StoreState &state, const KeyMessage &sent);

// Returns the put that `origin` has forwarded with this number, or NULL.
Put *FindForwarded(Key &key, node_id origin, uint64_t number);

} // namespace judge::stores
