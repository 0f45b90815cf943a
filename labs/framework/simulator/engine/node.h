// node.h: the state of one simulated node. Only Nodes (nodes.h) and its
// EffectApplier modify it.
#pragma once

#include "judge/support/reported_values.h"
#include "simulator/engine/disk.h"
#include "simulator/engine/processor.h"
#include "simulator/setup.h"

#include <unordered_map>

namespace judge::engine
{

struct SetTimer {
    int kind = 0;
    uint64_t arg = 0;
};

// A pending crash, which will occur during one of the node's next handlers.
struct ArmedCrash {
    bool is_armed = false;
    uint64_t restart_at = 0;
    // For a scripted crash, `after` is the number of effects left before the
    // crash, and `keep` is the number of unsynced writes that survive.
    std::optional<uint64_t> after;
    uint64_t keep = 0;
};

struct Node {
    Node(uint32_t index, EventQueue &queue)
        : id(index + 1), processor(index, queue)
    {
    }

    bool IsUp() const
    {
        return host != nullptr;
    }
    // Returns the time and depth of the effect that is being applied.
    Moment EffectMoment() const
    {
        return {processor.FreeAt(), depth};
    }

    node_id id;
    std::unique_ptr<NodeHost> host; // null while the node is down
    uint32_t incarnation = 0;
    Disk disk;
    Processor processor;

    int64_t skew_ms = 0;
    uint64_t clock_ms = 0; // never goes backwards
    std::unordered_map<uint64_t, SetTimer> timers;
    PollDetector poll_detector;
    ReportedValues values; // the result of the latest Nodes::PollValues

    bool paused = false;
    std::vector<Event> parked; // events queued during a pause
    ArmedCrash crash;
    // The number of effects that the node has applied during step effects_step.
    uint64_t effects_done = 0, effects_step = 0;
    // Event numbers of the most recent wipe and crash.
    std::optional<uint64_t> wiped_at, crashed_at;

    ByzantineMode lie = ByzantineMode::None;
    // Set by the command "lie". In contrast to the field above, the program
    // keeps running, and only the requests to its replica are intercepted.
    ByzantineMode replica_lie = ByzantineMode::None;
    Disk first_versions; // for a replica_lie of ByzantineMode::Replay

    int cause = -1; // the operation that led to the current handler, if known
    // With Order::Chosen, these fields identify the node's state: a hash of all
    // events that the node has handled, and the depth of the last one.
    uint64_t history_hash = 0, depth = 0;
};

// Returns the index of a node, or nullopt if it does not exist.
inline std::optional<uint32_t> IndexOf(const Setup &setup, node_id id)
{
    // Node IDs start at 1.
    if (id >= 1 && id <= setup.nodes)
        return id - 1;
    return std::nullopt;
}

} // namespace judge::engine
