// byzantine.h: the behaviour of Byzantine nodes (ByzantineMode in setup.h).
#pragma once

#include "simulator/engine/disk.h"
#include "simulator/engine/network.h"

namespace judge::engine
{

// Returns a Byzantine node's reply to `sent`, if any. The reply is well formed,
// like that of a compromised node. Forged versions name `forger` as their
// writer. `disk` keeps the first version of each key, for
// ByzantineMode::Replay.
std::optional<std::string> ByzantineReply(ByzantineMode lie,
                                          const InFlight &sent, node_id forger,
                                          Disk *disk);

} // namespace judge::engine
