// key_replicas.h: replays the nodes' writes to find out what each node stores
// for one client key, including its hints.
#pragma once

#include "trace/causality.h"

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

class KeyReplicas
{
  public:
    // Maps the store keys of one node to the put events that last wrote them.
    using Entries = std::map<std::string, size_t>;

    KeyReplicas(const Trace &trace, const TraceLinks &links, std::string key);

    // Applies the next event. If the event changes a node's entries for the
    // key, returns the node's previous entries.
    std::optional<Entries> Apply(size_t index);

    const std::map<uint64_t, Entries> &ByNode() const
    {
        return entries_;
    }

  private:
    const Trace &trace_;
    const TraceLinks &links_;
    const std::string key_;
    std::map<uint64_t, Entries> entries_;
    // For each node, a snapshot of its entries before each unsynced write.
    std::map<uint64_t, std::vector<Entries>> unsynced_;
};

} // namespace judge
