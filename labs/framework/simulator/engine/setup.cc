#include "simulator/setup.h"

namespace judge
{

NodeSetup NodeOf(const Setup &setup, node_id self)
{
    NodeSetup node;

    static_cast<ConfigValues &>(node) = setup;
    node.program = setup.program;
    node.self = self;
    for (node_id id = 1; id <= setup.nodes; id++)
        node.members.push_back(id);
    node.ring = setup.ring;
    return node;
}

} // namespace judge
