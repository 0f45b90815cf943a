// counted_node.h: counts the handlers that the store's nodes run, so that the
// scorecard can split the cost.
#pragma once

#include "simulator/node_host.h"

namespace judge
{

struct HandlerCounts {
    // Also counts node startups and admin commands, which are rare.
    uint64_t calls = 0;
    uint64_t messages = 0; // includes those that a node sends to itself
    uint64_t timers = 0;   // only those that fire
};

// Like SetNodeFactory, but also counts handler invocations.
void SetCountedNodeFactory(std::unique_ptr<NodeHost> (*factory)());

// Returns the counts summed over all nodes. A process simulates one store at a
// time, and opening a store resets the counts.
HandlerCounts &CountedHandlers();

} // namespace judge
