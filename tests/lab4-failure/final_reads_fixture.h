// final_reads_fixture.h: checks that a healed cluster has lost nothing.
#pragma once

#include "lab4-failure/store_fixture.h"
#include "simulator/generator.h"

namespace judge
{

// Reads every key of a healed cluster, and returns the position from which the
// gets must see every acknowledged put. Without anti-entropy, an earlier round
// of gets triggers read repair.
uint64_t RunFinalReads(World *world, const Setup &setup);

// Runs a random case, heals the cluster, and waits until every hint is
// delivered. Then checks that every acknowledged put is present and that no
// value appears that was never written.
//
// With anti-entropy (sync_ms > 0), the replicas must converge before the final
// gets. With gossip (gossip_ms > 0), all keys must end up on their owners. If
// the case cuts a node off permanently, the others must first converge without
// it.
void ExpectNothingIsLostInTheEnd(Trial &t, Preset preset);

} // namespace judge
