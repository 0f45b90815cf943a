// store_rules.h: the families of rules for coordinator.h and surroundings.h.
// Each family is in its own file, store_NAME.cc.
#pragma once

#include "simulator/monitors/store_state.h"

namespace judge::stores
{

// Dots are unique, and a set supersedes only the versions that a client read.
std::unique_ptr<StoreRules> CreateVersionRules(StoreState &state);
// Nodes store sets before they acknowledge them, and do not lose them later.
std::unique_ptr<StoreRules> CreateDurabilityRules(StoreState &state);
// Replicas reply to each request immediately.
std::unique_ptr<StoreRules> CreateReplyRules(StoreState &state);
// A result is based on R replies or W acknowledgements.
std::unique_ptr<StoreRules> CreateQuorumRules(StoreState &state);
// Coordinators contact all N targets at once, and wait only for a quorum.
std::unique_ptr<StoreRules> CreateFanoutRules(StoreState &state);
// Forwarded puts are numbered, deduplicated and answered correctly.
std::unique_ptr<StoreRules> CreateForwardingRules(StoreState &state);
// Read repair reaches every stale replica that has replied.
std::unique_ptr<StoreRules> CreateReadRepairRules(StoreState &state);
// A coordinator keeps hints for the owners that have missed a put.
std::unique_ptr<StoreRules> CreateMissedOwnerRules(StoreState &state);

} // namespace judge::stores
