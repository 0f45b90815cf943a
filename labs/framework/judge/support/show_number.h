// show_number.h: formats floating-point numbers for failure reports.
#pragma once

#include "judge/support/format.h"

#include <string>

namespace judge
{

// Formats nine significant digits. Use this for results of student code, since
// std::to_string prints an uninitialised double with hundreds of digits.
inline std::string ShowNumber(double number)
{
    return Format("{:.9g}", number);
}

} // namespace judge
