// background_load.h: implements the `load` command, which runs a steady stream
// of gets and puts on a separate set of keys.
#pragma once

#include "cluster/stage/stage.h"

#include <map>
#include <string>
#include <vector>

namespace judge
{

// An open-loop load generator: operations start on schedule, whether or not
// earlier operations have finished. Each key is read and then written with the
// context of that read. Operations are sent round-robin to the nodes that are
// up.
class BackgroundLoad
{
  public:
    BackgroundLoad(Stage &stage, int client, uint32_t per_second);

    // Starts the operations that are due, and counts those that have finished.
    void Tick();

    // Returns a one-line summary of the counts and latencies so far. A failed
    // or unanswered operation is a miss, which is slower than any success.
    std::string Summary() const;

  private:
    // A latency in microseconds, or kNever for a miss, and whether the
    // operation is still in flight.
    using Sample = std::pair<uint64_t, bool>;

    void StartNext(node_id node);
    std::vector<Sample> SortedSamples() const;

    Stage &stage_;
    const int client_;
    const uint64_t interval_us_;
    uint64_t next_us_, started_ = 0, failed_ = 0, unanswered_ = 0;
    std::vector<int> pending_;
    // For each key, the successful get whose context the next put will carry.
    std::map<std::string, int> unused_get_;
    std::vector<uint64_t> latencies_us_; // successful operations only
};

} // namespace judge
