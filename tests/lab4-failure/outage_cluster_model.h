// outage_cluster_model.h: the simulated cluster for outage.h, and its series of
// outages.
#pragma once

extern "C" {
#include "dynamo/outage.h"
}

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

namespace judge
{

enum class OutageKind {
    kLongCrash,
    kShortCrashes,
    kFlapping,
    kLossy,
    kSlow,
    kPartition,
};
constexpr size_t kOutageKinds = 6;

// Returns a phrase such as "long crashes".
const char *NameOf(OutageKind kind);

// All randomness is fixed in advance, so every policy faces the same outages
// and the same fate for the same message. Policies can see preference lists and
// delays. The outages use a separate seed, so they cannot be derived from
// either.
class OutageCluster
{
  public:
    // `draw` returns random 64-bit numbers. Without `outages`, all nodes stay
    // healthy.
    OutageCluster(const std::function<uint64_t()> &draw, bool outages);

    // Returns the preference list of the request that starts at `begun_ms`.
    std::array<node_id, OUTAGE_NODES> ListOf(uint64_t begun_ms) const;
    // Returns the delay until `node` replies to a message that is sent at
    // `now_ms`, or nullopt if it never replies. `message` distinguishes the
    // messages that are sent to the node at the same time.
    std::optional<uint64_t> ReplyDelayMs(node_id node, uint64_t now_ms,
                                         uint64_t message) const;
    // Returns the kind of the outage at a time, or nullopt if there is none.
    std::optional<OutageKind> KindAt(uint64_t now_ms) const;

  private:
    enum class Health : uint8_t { kUp, kDown, kLossy, kSlow };
    struct Tick {
        OutageKind kind;
        std::array<Health, OUTAGE_NODES> nodes;
    };
    class Random;

    void AddOutage(OutageKind kind, uint64_t ticks, Random *random);

    uint64_t placement_seed_, network_seed_;
    std::vector<Tick> ticks_; // all nodes are healthy after the last tick
};

} // namespace judge
