#include "judge/support/format.h"

namespace judge
{

std::string VFormat(std::string_view format, std::format_args arguments)
{
    return std::vformat(format, arguments);
}

} // namespace judge
