#include "judge/output/todo_list.h"

#include "judge/support/options.h"

#include <algorithm>

namespace judge
{

// Takes the place of a function's name; see FindStarterShop.
constexpr char kImproveStarter[] = "improve the starter";

void TodoList::Add(const Verdict &verdict, const GradedTest &test, bool shown)
{
    if (!verdict.unimplemented) {
        if (verdict.status != Status::NotFound &&
            (!failure_ || test.place < failure_place_)) {
            failure_ = verdict;
            failure_place_ = test.place;
        }
        return;
    }
    Place next = *verdict.unimplemented;

    if (next.function.empty())
        next.function = next.file.empty() ? verdict.test : kImproveStarter;
    Function &function = functions_[next.function + " " + next.file];

    if (function.tests++ == 0)
        function = {next.function, next.file, verdict.test, test.place, 1};
    function.place = std::min(function.place, test.place);
    function.shown |= shown;
}

std::vector<TodoList::Function> TodoList::InOrder() const
{
    std::vector<Function> order;

    for (const auto &[key, function] : functions_)
        order.push_back(function);
    std::stable_sort(
        order.begin(), order.end(),
        [](const Function &a, const Function &b) { return a.place < b.place; });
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

std::string TodoList::Next() const
{
    const std::string failure =
        !failure_ ? ""
                  : failure_->test +
                        (failure_->status == Status::InfraError
                             ? ", which could not run; see its message above\n"
                             : ", which fails\n");

    if (functions_.empty())
        return !failure_ ? ""
                         : "Next: " + failure +
                               (failure_->again.empty()
                                    ? ""
                                    : "      " + failure_->again + "\n");
    const Function first = InOrder().front();
    const bool fails = failure_ && failure_place_ < first.place;
    const std::string &source = TheOptions().source;
    std::string command;

    if (first.name == kImproveStarter)
        command = "      make shop" +
                  (source == "starter" ? "" : " SRC=" + source) + "\n";
    return "Next: " + (fails ? failure + "      then " : "") + first.name +
           (first.file.empty() ? "" : " in " + first.file) + "; " +
           std::to_string(first.tests) +
           (first.tests == 1 ? " test depends on it\n"
                             : " tests depend on it\n") +
           command;
}

} // namespace judge
