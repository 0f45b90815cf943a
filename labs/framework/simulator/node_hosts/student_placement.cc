#include "simulator/node_hosts/student_placement.h"

#include "judge/calls/session.h"
#include "judge/support/lab_file.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

std::vector<node_id> PartitionOwners(const NodeSetup &setup)
{
    using nlohmann::json;
    const ring_config &ring = setup.ring;
    Session session(TheLab().limits);
    const json reply =
        session.Call("ring_owner of each partition", "node_partitions",
                     {setup.members, setup.weights, uint32_t(ring.strategy),
                      ring.tokens, ring.partitions, ring.seed},
                     "ring_owner");
    const auto is_member = [&](const json &owner) {
        return owner.is_number_unsigned() &&
               std::ranges::contains(setup.members, owner.get<uint64_t>());
    };

    if (!reply.is_array() || reply.size() != 2 || !reply[1].is_array() ||
        reply[1].size() != ring.partitions ||
        !std::ranges::all_of(reply[1], is_member))
        throw Violation{ViolationKind::Expectation, "",
                        "ring_owner does not return a member for every "
                        "partition. Finish strategy 3 in ring.c, or use "
                        "strategy 1."};
    return reply[1].get<std::vector<node_id>>();
}

} // namespace

Placement PlacementOf(const NodeSetup &setup)
{
    return setup.ring.strategy == RING_PARTITIONS
               ? Placement::OfPartitions(PartitionOwners(setup))
               : Placement(setup.ring, setup.members, setup.weights);
}

} // namespace judge
