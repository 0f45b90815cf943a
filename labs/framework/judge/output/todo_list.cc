#include "judge/output/todo_list.h"

#include "judge/support/options.h"

#include <algorithm>

namespace judge
{

// Takes the place of a function's name; see FindStarterShop.
constexpr char kImproveStarter[] = "improve the starter";

void TodoList::Add(const Verdict &verdict, const GradedTest &test, bool shown)
{
    Place next = *verdict.unimplemented;

    if (next.function.empty())
        next.function = next.file.empty() ? verdict.test : kImproveStarter;
    Function &function = functions_[next.function + " " + next.file];

    if (function.tests++ == 0)
        function = {next.function, next.file, verdict.test, test.place, 1};
    function.place = std::min(function.place, test.place);
    function.shown |= shown;
    function.is_side_trip &= test.is_side_trip;
}

std::vector<TodoList::Function> TodoList::InOrder() const
{
    std::vector<Function> order;

    for (const auto &[key, function] : functions_)
        order.push_back(function);
    std::stable_sort(order.begin(), order.end(),
                     [](const Function &a, const Function &b) {
                         return std::pair(a.is_side_trip, a.place) <
                                std::pair(b.is_side_trip, b.place);
                     });
    return order;
}

std::string TodoList::List() const
{
    std::string text;

    for (const Function &function : InOrder())
        if (function.shown)
            text += "  todo  " + function.name +
                    (function.file.empty() ? "" : " (" + function.file + ")") +
                    ": " +
                    (function.tests == 1
                         ? function.test
                         : std::to_string(function.tests) + " tests") +
                    "\n";
    return text;
}

std::string TodoList::Next(const Verdict *failure) const
{
    const std::vector<Function> order = InOrder();
    std::string fix;

    if (failure != nullptr) {
        fix = "Next: " + failure->test +
              (failure->status == Status::InfraError
                   ? ", which could not run; see its message above\n"
                   : ", which fails\n");
        if (order.empty() || order[0].is_side_trip)
            return fix + (failure->again.empty()
                              ? ""
                              : "      " + failure->again + "\n");
    }
    if (order.empty())
        return "";
    const Function &first = order[0];
    const std::string &source = TheOptions().source;
    const std::string stub =
        first.name + (first.file.empty() ? "" : " in " + first.file) + "; " +
        std::to_string(first.tests) +
        (first.tests == 1 ? " test depends on it" : " tests depend on it");

    if (failure != nullptr && GradedAs(failure->test).place < first.place)
        return fix + "      then " + stub + "\n";
    if (failure != nullptr)
        return "Next: " + stub + ". Then fix the failure above.\n";
    if (first.name == kImproveStarter)
        return "Next: " + stub + "\n      make shop" +
               (source == "starter" ? "" : " SRC=" + source) + "\n";
    return "Next: " + stub + "\n";
}

} // namespace judge
