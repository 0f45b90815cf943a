// student_at.h: formats the timestamp at the end of each step in a failure
// report. Only instructors' own tests use this header.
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
