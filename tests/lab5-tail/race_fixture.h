// race_fixture.h: the simulated store for the latency race, and the code that
// runs a client against it.
#pragma once

#include "lab5-tail/histogram_model.h"
#include "lab5-tail/student_race.h"

#include <cstdint>
#include <string>
#include <vector>

namespace judge
{

// A cluster of nodes that each serve requests in FIFO order. All randomness is
// fixed in advance, so service times and pauses are the same for every client.
// Clients can see where keys are placed. The other random values use separate
// 64-bit seeds, so a client can neither derive them from the placement nor find
// them by brute force.
class RaceStore
{
  public:
    static constexpr uint32_t kNodes = 9, kReplicas = 3;

    // Each key is stored on `replicas` of the `nodes` nodes.
    explicit RaceStore(Trial &t, uint32_t nodes = kNodes,
                       uint32_t replicas = kReplicas);
    uint32_t Nodes() const
    {
        return static_cast<uint32_t>(nodes_.size());
    }
    // Returns the replicas of a get's key.
    std::vector<uint32_t> NodesOf(uint64_t get) const;
    // Queues a request at a node and returns the time of the reply. `now_us`
    // must not decrease from one call to the next.
    uint64_t ReplyTime(uint64_t get, uint32_t node, uint64_t now_us);
    // Returns the total time that a node spent paused between `from_us` and
    // `to_us`. The interval must be in the past.
    uint64_t PausedUs(uint32_t node, uint64_t from_us, uint64_t to_us) const;

  private:
    struct Pause {
        uint64_t at_us = 0, for_us = 0;
    };
    struct Node {
        uint64_t free_us = 0; // when the node's queue becomes empty
        uint64_t slot = 0;    // of the node's current or next pause
    };

    // Time is divided into slots. The nodes take turns pausing, one per slot,
    // so that every seed is about equally difficult.
    Pause PauseIn(uint64_t slot) const;

    uint32_t replicas_;
    uint64_t placement_seed_, service_seed_, pause_seed_;
    uint32_t slow_node_;
    std::vector<Node> nodes_;
};

// The workload of a race. If `users` is 0, a get starts every `every_us` (open
// loop). Otherwise `users` gets are kept in progress (closed loop).
struct Race {
    uint64_t gets, every_us, users = 0;
    uint64_t begin_us = 0; // start time of the first get, if `users` is 0
};

struct RaceResult : Latencies {
    uint64_t requests = 0;
    uint64_t took_us = 0; // time until the last get completed
    uint64_t slowest_us = 0;
    std::string slowest; // a description of the slowest get

    // Returns the number of gets with a latency of at most `us`.
    uint64_t Within(uint64_t us) const;
    void Add(const RaceResult &other);
};

std::string ShowMs(uint64_t us); // "3.1 ms"

// Runs a race and checks that the client follows the rules in race.h. If
// `client` is NULL, every get queries only its first replica.
RaceResult Run(Trial &t, StudentRace *client, RaceStore store,
               const Race &race);

} // namespace judge
