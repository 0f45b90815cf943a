// show_list.h: lists in the steps of a failure.
#pragma once

#include <string>
#include <vector>

namespace judge
{

// "[4, 0, 2]"; of many more than `most` items the first ones, and how many there are.
template <class T, class F>
std::string ShowList(const std::vector<T> &items, size_t most, F show)
{
    std::string text = "[";

    for (size_t i = 0; i < items.size(); i++) {
        if (i == most && items.size() > most + 4)
            return text + ", ... " + std::to_string(items.size()) + " in all]";
        text += (i > 0 ? ", " : "") + show(items[i]);
    }
    return text + "]";
}

// Of plain numbers.
template <class T>
std::string ShowList(const std::vector<T> &items, size_t most = 40)
{
    return ShowList(items, most, [](T item) { return std::to_string(item); });
}

} // namespace judge
