// resource_monitor.h: measures the resource usage of real nodes, in order to
// detect leaks.
#pragma once

#include "cluster/real_cluster.h"
#include "consistency/history.h"

#include <cstdint>
#include <map>
#include <string>

namespace judge
{

// The resource usage of one node.
struct ResourceUsage {
    uint64_t descriptors = 0;
    uint64_t memory = 0; // RssAnon in bytes, which excludes LMDB's pages
    uint64_t store = 0;  // size of the LMDB file in bytes
};

class ResourceMonitor
{
  public:
    // `clients` is the number of connections that the harness may have open to
    // each node.
    explicit ResourceMonitor(uint64_t clients) : clients_(clients)
    {
    }

    // Updates the peak usage of every node that is up.
    void Sample(const RealCluster &cluster);

    // Checks each node against the limits below. The cluster must be idle, with
    // all nodes up, connected and converged.
    //
    //    descriptors  24, plus one per client and two per peer
    //    memory       4 MiB, plus 16 times the data size
    //    store        1 MiB, plus 8 times the data size
    //
    // The data size is the total size of the node's keys and values. The limits
    // use the largest data size seen by any call, because an LMDB file never
    // shrinks, even if the node leaves the cluster and hands over all its data.
    // A leak eventually exceeds these limits, especially on a node that is
    // never restarted.
    Finding CheckIdle(const RealCluster &cluster);

    // Returns a table of each node's usage at the first check, at its peak, and
    // at the last check.
    std::string Show() const;

  private:
    struct Record {
        ResourceUsage first, peak, last;
        uint64_t entries = 0, entries_peak = 0; // data size in bytes
        bool checked = false;
    };

    void UpdatePeak(node_id node, const ResourceUsage &size);

    const uint64_t clients_;
    std::map<node_id, Record> records_;
};

} // namespace judge
