#include "judge/calls/fill_pattern.h"

#include "judge/support/host_limits.h"
#include "judge/support/regex.h"

#include <cstdint>
#include <cstdlib>
#include <sstream>

namespace judge
{
namespace
{

unsigned node_host_fill = 0xa5;
constexpr unsigned kLocalFill = 0xfe; // gcc's -ftrivial-auto-var-init=pattern

// Returns whether `value` is within `slack` of a signed or unsigned integer
// whose `bytes` bytes all equal `fill`. The slack allows for an offset or an
// increment.
bool IsNearFill(uint64_t value, unsigned fill, int bytes, uint64_t slack)
{
    const uint64_t mask = UINT64_MAX >> (64 - 8 * bytes);
    const uint64_t pattern = fill * 0x0101010101010101u & mask;
    // Ignore small negative numbers, which often occur legitimately.
    const uint64_t extended =
        fill >= 0x80 && bytes > 1 ? pattern | ~mask : pattern;

    return value - pattern + slack <= 2 * slack ||
           value - extended + slack <= 2 * slack;
}

// A size is often a count that was multiplied by the size of an element.
bool IsMultipleOfFill(uint64_t value, unsigned fill)
{
    const uint32_t count = fill * 0x01010101u;

    for (uint64_t size = 2; size <= 256; size++)
        if (value == size * count ||
            value ==
                size * static_cast<uint64_t>(static_cast<int32_t>(count)) ||
            value == size * fill * 0x0101010101010101u)
            return value >> 24 != 0 && ~value >> 24 != 0;
    return false;
}

} // namespace

unsigned NodeHostFill()
{
    return node_host_fill;
}

void SetNodeHostFill(unsigned fill)
{
    node_host_fill = fill;
}

std::string ExplainFillPattern(const std::string &text)
{
    const bool is_bool = text.contains("load of value");
    std::istringstream words(text.substr(0, 400));

    for (std::string word, before; words >> word; before = word) {
        const auto number = Match(word, "(^|=)(0x[0-9a-f]+|-?[0-9]+)[,)]?$");

        if (number.empty())
            continue;
        const uint64_t value = std::strtoull(number[2].c_str(), nullptr, 0);
        const bool is_pointer = number[2].starts_with("0x");
        const bool may_be_narrow =
            before == "value" || before == "index" || before == "exponent";

        for (const unsigned fill :
             {HostLimits().fill, NodeHostFill(), kLocalFill}) {
            const bool wide =
                IsNearFill(value, fill, 8, 1 << 16) ||
                (!is_pointer && (IsNearFill(value, fill, 4, 256) ||
                                 IsMultipleOfFill(value, fill)));
            const bool narrow =
                may_be_narrow && (IsNearFill(value, fill, 1, 0) ||
                                  IsNearFill(value, fill, 2, 0));

            if (fill != 0 && fill != 0xff && (wide || narrow))
                return (is_pointer ? "The pointer" : "The value " + number[2]) +
                       (wide || is_bool ? " is" : " is probably") +
                       " uninitialised: the tests fill " +
                       (fill == kLocalFill ? "local variables"
                                           : "memory from malloc") +
                       " with this pattern.\n";
        }
    }
    return "";
}

} // namespace judge
