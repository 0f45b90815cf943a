// counted_node.h: counts the handlers that the store's nodes run, so that the
// scorecard can split the cost.
#pragma once

#include "simulator/node_host.h"

namespace judge
{

struct HandlerCounts {
    // Includes the few times that a node starts or gets an admin command.
    uint64_t calls = 0;
    uint64_t messages = 0; // includes those that a node sends to itself
    uint64_t timers = 0;   // only those that fire
};

// Like SetNodeFactory, but the nodes count their handlers.
void SetCountedNodeFactory(std::unique_ptr<NodeHost> (*factory)());

// The totals of all nodes. A process simulates one store at a time, which
// resets the totals when it opens.
HandlerCounts &CountedHandlers();

} // namespace judge
