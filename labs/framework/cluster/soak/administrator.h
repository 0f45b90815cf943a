// administrator.h: sends join and leave commands to a real cluster of lab 4
// nodes, and keeps track of the membership.
#pragma once

#include "cluster/real_cluster.h"

#include <cstdint>
#include <string>
#include <vector>

namespace judge
{

class Administrator
{
  public:
    explicit Administrator(const RealSetup &setup);

    // Returns the current members in ascending order.
    const std::vector<node_id> &Members() const;

    // Sends `contact` a command that removes `node` from the cluster, or adds
    // `node` if it is not a member. `contact` must be up and must have seen all
    // earlier membership changes. Returns false, without sending a command, if
    // too few members would remain. Throws a Violation if the reply is not OK.
    bool Change(RealCluster &cluster, node_id contact, node_id node);

  private:
    const size_t min_members_;
    std::vector<node_id> members_;
};

} // namespace judge
