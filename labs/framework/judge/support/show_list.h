// show_list.h: formats lists for failure reports.
#pragma once

#include "judge/support/format.h"

#include <string>
#include <vector>

namespace judge
{

// Formats a list as "[4, 0, 2]". If it is much longer than `max_items`, shows
// only the first `max_items` items and the total count.
template <class T, class F>
std::string ShowList(const std::vector<T> &items, size_t max_items, F show)
{
    std::string text = "[";

    for (size_t i = 0; i < items.size(); i++) {
        if (i == max_items && items.size() > max_items + 4)
            return Format("{}, ... {} in total]", text, items.size());
        text += (i > 0 ? ", " : "") + show(items[i]);
    }
    return text + "]";
}

// Formats a list of numbers.
template <class T>
std::string ShowList(const std::vector<T> &items, size_t max_items = 40)
{
    return ShowList(items, max_items,
                    [](T item) { return std::to_string(item); });
}

} // namespace judge
