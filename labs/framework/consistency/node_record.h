// node_record.h: per-node state reconstructed from a trace: when the node wrote
// to its store, when the writes became durable, and when it learned of each
// version.
#pragma once

#include "trace/reader.h"

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

// A version as a (counter, writer) pair.
using TraceVersion = std::pair<uint64_t, uint64_t>;

// Returns the version in a message, or {0, 0} if the message has none.
TraceVersion VersionOf(const TraceEvent &event);
std::string Shown(const TraceVersion &version); // for example, "3.1"

// Tracks the writes to one node's store. Times are event numbers, and must be
// passed in ascending order.
class DiskRecord
{
  public:
    void Change(uint64_t at);
    void Sync(uint64_t at);
    // Discards the last `lost` unsynced writes and makes the rest durable.
    void Crash(uint64_t at, uint64_t lost);

    // Returns whether a write made after `since` became durable before `until`.
    bool Durable(uint64_t since, uint64_t until) const;

  private:
    struct DurableWrite {
        uint64_t changed, durable;
    };
    std::vector<uint64_t> unsynced_;
    std::vector<DurableWrite> durable_;
};

// Tracks the earliest time at which a node could have held each version of a
// key.
class VersionRecord
{
  public:
    void Learn(const TraceVersion &version, uint64_t at);

    // Returns when the node first learned of `version` or a higher one, or
    // UINT64_MAX if it never did.
    uint64_t Since(const TraceVersion &version) const;

  private:
    // A version is recorded only if the node learned of it before any higher
    // version, so higher versions always have later times.
    std::map<TraceVersion, uint64_t> first_;
};

} // namespace judge
