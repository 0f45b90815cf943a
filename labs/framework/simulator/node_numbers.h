// node_numbers.h: lets tests refer to the nodes of a World by the numbers that
// reports show, which start at 1.
//
// World and its helpers identify a node by an index. Tests treat the index as
// an opaque handle. They get it from these functions or from ReplicasOf, and
// convert it with IdOf where a message or a report needs the node's ID:
//
//     world.Crash(Node(1));
//     for (const uint32_t node : AllNodes(setup))
//         GetNow(&world, node, "x", "a", kGetMs, rule);
#pragma once

#include "simulator/test_helpers.h"

#include <vector>

namespace judge
{

constexpr uint32_t Node(node_id id)
{
    return id - 1;
}

constexpr node_id IdOf(uint32_t node)
{
    return node + 1;
}

inline std::vector<node_id> IdsOf(std::vector<uint32_t> nodes)
{
    for (uint32_t &node : nodes)
        node = IdOf(node);
    return nodes;
}

// Returns the nodes `first` to `last`, inclusive.
inline std::vector<uint32_t> NodeRange(node_id first, node_id last)
{
    std::vector<uint32_t> nodes;

    for (node_id id = first; id <= last; id++)
        nodes.push_back(Node(id));
    return nodes;
}

inline std::vector<uint32_t> AllNodes(const Setup &setup)
{
    return NodeRange(1, setup.nodes);
}

// Returns the node whose ID is `steps` higher. Node 1 follows the last node.
inline uint32_t NodeAfter(const Setup &setup, uint32_t node, uint32_t steps = 1)
{
    return (node + steps) % setup.nodes;
}

// Returns a random node from `first` to `last`, inclusive.
inline uint32_t DrawNode(Trial &t, node_id first, node_id last)
{
    return Node(first) + static_cast<uint32_t>(t.Choose(last - first + 1));
}

inline uint32_t DrawNode(Trial &t, const Setup &setup)
{
    return DrawNode(t, 1, setup.nodes);
}

} // namespace judge
