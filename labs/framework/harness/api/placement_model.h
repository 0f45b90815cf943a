// placement_model.h: computes a key's owners as ring.h specifies for
// RING_TOKENS, independently of any ring implementation.
#pragma once

#include "harness/base/bytes.h"
#include "harness/base/contract.h"

#include <string>
#include <utility>
#include <vector>

namespace judge
{

class Placement
{
  public:
    // Builds a ring in which each of `nodes` has weight 1.
    Placement(const ring_config &ring, const std::vector<node_id> &nodes);

    // Returns the first `n` nodes of the key's preference list.
    std::vector<node_id> Owners(const std::string &key, size_t n) const;

  private:
    std::vector<std::pair<Digest, node_id>> tokens_; // sorted by position
};

} // namespace judge
