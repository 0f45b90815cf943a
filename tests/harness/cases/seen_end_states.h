// seen_end_states.h: the ends of runs, of which an explorer looks closer at a few of each kind.
#pragma once

#include <cstdint>
#include <unordered_map>

namespace judge
{

class KnownEnds
{
  public:
    // Whether kLooks runs have ended in this state before.
    bool IsKnown(uint64_t state)
    {
        return ++times_[state] > kLooks;
    }

  private:
    static constexpr int kLooks = 3;
    std::unordered_map<uint64_t, int> times_;
};

} // namespace judge
