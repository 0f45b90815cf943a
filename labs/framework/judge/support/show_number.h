// show_number.h: formats floating-point numbers for failure reports.
#pragma once

#include <cstdio>
#include <string>

namespace judge
{

// Formats nine significant digits. Use this for results of student code, since
// std::to_string prints an uninitialised double with hundreds of digits.
inline std::string ShowNumber(double number)
{
    char text[40];

    std::snprintf(text, sizeof text, "%.9g", number);
    return text;
}

} // namespace judge
