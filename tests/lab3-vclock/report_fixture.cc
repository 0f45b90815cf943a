#include "lab3-vclock/report_fixture.h"

#include "consistency/history.h"

#include <algorithm>

namespace judge
{
namespace
{

using Items = std::vector<std::string>;

constexpr size_t kMaxListedItems = 4;

std::string ListItems(const Items &items)
{
    std::string text;

    for (size_t i = 0; i < std::min(items.size(), kMaxListedItems); i++)
        text += (i > 0 ? "; " : "") + items[i];
    if (items.size() > kMaxListedItems)
        text += Format(" and {} more", items.size() - kMaxListedItems);
    return text;
}

// Lists the items that are not among `others`, after the label.
std::string ListSurplus(const std::string &label, Items items,
                        const Items &others)
{
    for (const std::string &other : others)
        if (const auto at = std::ranges::find(items, other); at != items.end())
            items.erase(at);
    return items.empty() ? "" : label + ListItems(items);
}

} // namespace

std::string ShowNumber(uint64_t number)
{
    constexpr int64_t kMaxOffset = 999;

    for (int bits = 31; bits <= 64 && number > kMaxOffset; bits++) {
        // 2^64 wraps around to 0, which still gives the right offset.
        const auto offset =
            static_cast<int64_t>(number - (uint64_t{2} << (bits - 1)));

        if (offset >= -kMaxOffset && offset <= kMaxOffset)
            return Format("2^{}{}{}", bits, offset > 0 ? "+" : "",
                          offset != 0 ? std::to_string(offset) : "");
    }
    return std::to_string(number);
}

void FailWithDifference(Trial &t, const std::string &what, const char *noun,
                        const Items &expected, const Items &seen)
{
    const auto summary = [&](const Items &items) {
        return items.empty() || items.size() > kMaxListedItems
                   ? Count(items.size(), noun)
                   : ListItems(items);
    };

    t.Fail(what + ": " + summary(expected),
           summary(seen) + ListSurplus(". Missing: ", expected, seen) +
               ListSurplus(". Extra: ", seen, expected));
}

} // namespace judge
