// day_store.h: the store behind the shop, either simulated or on real
// processes. It runs the program that linked_store.cc selects.
#pragma once

#include "cluster/stage/stage.h"
#include "shop/counted_node.h"
#include "shop/sales_day.h"
#include "simulator/world.h"

#include <array>
#include <memory>

namespace judge
{

enum class StoreMode {
    Simulated,
    Real,    // real processes on the system clock
    Stepped, // real processes whose clocks advance in steps (real_test.h)
};

constexpr const char *kMessagePurposes[] = {
    "gets and puts", "fallback writes", "anti-entropy comparisons",
    "handoffs and repairs", "gossip and probes"};

// The simulated durations of a handler and a disk sync (see shop.h).
constexpr uint32_t kStoreHandlerUs = 300, kStoreSyncUs = 1000;

// The store's totals since the start of the day.
struct StoreTraffic {
    uint64_t messages = 0; // between different nodes
    // The total size of those messages, and the total busy time of all nodes.
    // Only the simulator measures these.
    uint64_t bytes = 0, work_us = 0;
    // The number of messages for each of kMessagePurposes, in the simulator.
    std::array<uint64_t, std::size(kMessagePurposes)> by_purpose = {};
    // Counts of the events that contribute to work_us (simulator only).
    HandlerCounts handlers;
    uint64_t syncs = 0;
};

class DayStore
{
  public:
    struct Finished {
        int op;
        uint64_t at_us; // when the reply left the node
    };

    // With `traced`, the simulator can record a trace (World::SetTracing).
    static std::unique_ptr<DayStore> Open(StoreMode mode,
                                          const shop_settings &settings,
                                          uint64_t seed, bool traced);
    virtual ~DayStore() = default;

    virtual Stage &TheStage() = 0;
    virtual uint64_t NowUs() = 0; // 0 at the start of the day
    // The time that a call or a result takes between the shop and a node.
    virtual uint64_t LatencyUs() const = 0;

    // Starts an operation at a node that is up, and returns its ID.
    virtual int Start(const Operation &operation,
                      const std::string &context) = 0;
    // Runs the store until `until_us`, or until operations have finished, and
    // returns those. A stepped clock may pass `until_us`.
    virtual std::vector<Finished> Run(uint64_t until_us) = 0;

    virtual StoreTraffic Traffic() = 0;
    // Returns the length of a node's queue, or 0 if it is unknown.
    virtual size_t Queued(node_id node) = 0;
};

} // namespace judge
