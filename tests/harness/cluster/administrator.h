// administrator.h: tells lab 4's nodes that another joins the store, or leaves it.
#pragma once

#include "harness/cluster/real_cluster.h"

#include <cstdint>
#include <string>
#include <vector>

namespace judge
{

class Administrator
{
  public:
    explicit Administrator(const RealSetup &setup);

    // The nodes that belong to the store, ascending.
    const std::vector<node_id> &Members() const;

    // Tells the node `told` that `who` leaves the store, or joins it if it is no member.
    // `told` must be up and know of all earlier changes. False if too few members would be
    // left: then nothing is said. Throws a Violation if the answer is not OK.
    bool Change(RealCluster &cluster, node_id told, node_id who);

  private:
    const size_t least_;
    std::vector<node_id> members_;
};

} // namespace judge
