// placement_model.h: computes a key's owners as ring.h specifies,
// independently of any ring implementation.
#pragma once

#include "judge/support/bytes.h"
#include "judge/support/contract.h"

#include <string>
#include <utility>
#include <vector>

namespace judge
{

class Placement
{
  public:
    // Builds a ring of strategy 1 or 2. `weights` has one entry per node, or is
    // empty if all weights are 1.
    Placement(const ring_config &ring, const std::vector<node_id> &nodes,
              const std::vector<uint32_t> &weights = {});
    // Builds a ring of strategy 3, whose owners the implementation chooses.
    static Placement OfPartitions(const std::vector<node_id> &owners);

    // Returns the first `n` nodes of the key's preference list.
    std::vector<node_id> Owners(const std::string &key, size_t n) const;

  private:
    uint32_t partitions_ = 0;                        // 0 under strategy 1
    std::vector<std::pair<Digest, node_id>> tokens_; // sorted by position
};

} // namespace judge
