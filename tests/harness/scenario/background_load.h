// background_load.h: the `load` command: a steady stream of gets and puts on its own keys.
#pragma once

#include "harness/scenario/stage.h"

#include <map>
#include <string>
#include <vector>

namespace judge
{

// An open loop: operations start on schedule, whether or not earlier ones have finished. Each
// key is read and then written with the context of that read. The nodes that are up take turns.
class BackgroundLoad
{
  public:
    BackgroundLoad(Stage &stage, int client, uint32_t per_second);

    // Starts the operations that are due, and counts those that have finished.
    void Tick();

    // One line with the counts and latencies so far.
    std::string Summary() const;

  private:
    void StartNext(node_id node);

    Stage &stage_;
    const int client_;
    const uint64_t interval_us_;
    uint64_t next_us_, started_ = 0, failed_ = 0, unanswered_ = 0;
    std::vector<int> pending_;
    std::map<std::string, int> unused_get_; // by key
    std::vector<uint64_t> latencies_us_;    // of successful operations
};

} // namespace judge
