// convergence_check.h: checks whether a real cluster of lab 4 nodes has
// converged, by reading the nodes' disks. A cluster has converged when all
// hints are delivered, the replicas of each key are identical, and all nodes
// have the same membership view.
#pragma once

#include "cluster/real_cluster.h"
#include "consistency/convergence.h"

#include <cstddef>
#include <string>
#include <vector>

namespace judge
{

struct ConvergenceStatus {
    size_t hints = 0;                   // undelivered hints on all nodes
    size_t views = 1;                   // distinct membership views
    size_t keys = 0;                    // distinct keys in `stores`
    std::map<uint32_t, Content> stores; // each node's replicas
    Finding finding;                    // the result of Converged

    bool Reached() const;
    std::string Show() const;
};

// Checks a cluster of dynamo-node processes in which every node is a member.
// Nodes may be down.
ConvergenceStatus CheckConvergence(const RealCluster &cluster);
// Checks any cluster with the given members, and also checks that each key is
// stored only on its owners. If the nodes are hosted, only `keys` are compared.
ConvergenceStatus CheckConvergence(const RealCluster &cluster,
                                   const std::vector<node_id> &members,
                                   const std::vector<std::string> &keys);

} // namespace judge
