// ring_strategy.h: the strategy of a ring as a number.
#pragma once

#include "harness/base/contract.h"

#include <cstdint>
#include <cstring>

namespace judge
{

// Tests also try numbers that no strategy has, which C++ may not load as one.
inline uint32_t StrategyOf(const ring_config &config)
{
    uint32_t number = 0;

    static_assert(sizeof number == sizeof config.strategy, "an enum is an int");
    std::memcpy(&number, &config.strategy, sizeof number);
    return number;
}

} // namespace judge
