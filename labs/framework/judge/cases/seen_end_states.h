// seen_end_states.h: counts the final states of runs, so that an explorer
// performs its final reads only for the first few runs that reach each state.
#pragma once

#include <cstdint>
#include <unordered_map>

namespace judge
{

class SeenEndStates
{
  public:
    // Records that a run ended in `state`. Returns true if at least kMaxChecks
    // earlier runs ended in the same state.
    bool IsKnown(uint64_t state)
    {
        return ++counts_[state] > kMaxChecks;
    }

  private:
    static constexpr int kMaxChecks = 3;
    std::unordered_map<uint64_t, int> counts_;
};

} // namespace judge
