// ring_strategy.h: reads a ring's strategy as an integer.
#pragma once

#include "judge/support/contract.h"

#include <cstdint>
#include <cstring>

namespace judge
{

// Tests also pass out-of-range strategies, and loading such a value as an enum
// is undefined behaviour in C++.
inline uint32_t StrategyOf(const ring_config &config)
{
    uint32_t number = 0;

    static_assert(sizeof number == sizeof config.strategy,
                  "the enum must be 32 bits wide");
    std::memcpy(&number, &config.strategy, sizeof number);
    return number;
}

} // namespace judge
