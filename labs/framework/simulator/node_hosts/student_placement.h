// student_placement.h: the placement of keys in a cluster with any partitioning
// strategy and weights.
#pragma once

#include "judge/api/placement_model.h"
#include "simulator/node_host.h"

namespace judge
{

// Returns the placement on a ring of all configured nodes. Under strategy 3,
// the owners of the partitions come from the ring.c under test, and a Violation
// is thrown if that code fails.
Placement PlacementOf(const NodeSetup &setup);

} // namespace judge
