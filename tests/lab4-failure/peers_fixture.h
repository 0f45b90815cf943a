// peers_fixture.h: classifies the messages that a node sends to its peers.
#pragma once

#include "simulator/peers.h"
#include "simulator/single_node.h"

namespace judge
{

// Returns whether a message asks its recipient to store a set.
bool IsWrite(const OwnedMessage &message);
// Returns whether a message asks its recipient to coordinate a put.
bool IsForward(const OwnedMessage &message);
// Returns whether the operation number is reserved for handoff and
// anti-entropy.
bool IsBackground(const OwnedMessage &message);

} // namespace judge
