// student_at.h: the time of a call, as the steps of a test end with it.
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
