// final_reads_fixture.h: checks that a healed cluster has lost nothing.
#pragma once

#include "lab4-failure/store_fixture.h"

namespace judge
{

// Reads every key through every node of a healed cluster, and checks that no
// acknowledged put is missing. Without anti-entropy, an earlier round of gets
// triggers read repair.
void ExpectFinalReadsLoseNothing(World *world, const Setup &setup);

// Runs shoppers under faults, heals the cluster, and waits until every hint is
// delivered. Then checks that every acknowledged put is present and that no
// value appears that was never written.
//
// With anti-entropy (sync_ms > 0), the replicas must converge before the final
// gets. Without it, every key is first read through every node to trigger read
// repair. With gossip (gossip_ms > 0), an administrator issues `commands`
// during the run, and all keys must end up on their owners.
void ExpectNothingIsLostInTheEnd(
    Trial &t, Setup setup, const ReadModifyWriteLoad &shoppers,
    const std::vector<AdminCommand> &commands = {});

} // namespace judge
