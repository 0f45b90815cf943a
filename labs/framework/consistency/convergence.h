// convergence.h: checks that the replicas of each key hold identical data at
// the end of a run.
#pragma once

#include "consistency/history.h"

#include <map>
#include <string>
#include <vector>

namespace judge
{

// The contents of one node's store.
using Content = std::map<std::string, std::string, std::less<>>;

// Checks that, for each key in `replicas`, either all of its replicas hold the
// same bytes or none holds the key. Other nodes and other keys are ignored. The
// verdict is Undecided if a replica is missing from `stores`.
Finding Converged(const std::map<uint32_t, Content> &stores,
                  const std::map<std::string, std::vector<uint32_t>> &replicas);

} // namespace judge
