// student_at.h: formats the time that ends a step in a failure report.
#pragma once

#include <cstdint>
#include <string>

namespace judge
{

inline std::string AtTime(uint64_t now_us)
{
    return ", at " + std::to_string(now_us) + " us)";
}

} // namespace judge
