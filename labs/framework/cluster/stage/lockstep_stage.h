// lockstep_stage.h: real processes that follow the simulator's timing, for
// `make scenario REAL=1`.
//
// The nodes' clocks jump from one event to the next. A message takes 1 ms, and
// messages that are due together are delivered in the order of sending. A
// scenario's results therefore do not depend on the machine's scheduler.
#pragma once

#include "cluster/stage/real_stage.h"

namespace judge
{

class LockstepStage : public RealStage
{
  public:
    // `setup` must also have `stepped` and `traced` set.
    LockstepStage(const RealSetup &setup, std::string trace_head);

    int Invoke(const Operation &operation, const std::string &context) override;
    void Advance(uint32_t ms) override;
    void Settle() override;
    std::string TakePrinted() override;

  private:
    uint64_t NowMs() const;
    // Returns the time of the next message, timer or end of a fault.
    uint64_t NextEventMs();
    std::set<node_id> PausedNodes() const;

    // The number of bytes that TakePrinted has read from each node's trace.
    std::map<std::filesystem::path, size_t> printed_;
};

} // namespace judge
