// wipe_safety.h: decides whether a random fault may wipe a disk.
#pragma once

#include "simulator/engine/clients.h"
#include "simulator/engine/nodes.h"

namespace judge::engine
{

// Returns true if no put depends on the node's disk (see Setup::held).
bool IsSafeToWipe(uint32_t node, const Setup &setup, const Nodes &nodes,
                  const Clients &clients);

} // namespace judge::engine
