#include "runner/output/todo_list.h"

#include "judge/support/columns.h"
#include "judge/support/options.h"
#include "runner/output/handout_link.h"

#include <algorithm>

namespace judge
{

// Takes the place of a function's name; see FindStarterShop.
constexpr char kImproveStarter[] = "improve the starter";

// Formats the Next: line, with a link to a step of the handout. The
// detail is omitted if the link would not fit otherwise.
static std::string NextLine(const std::string &task, const std::string &detail,
                            const std::string &step)
{
    const std::string start = "Next: " + task;
    const std::string section = step.empty() ? "" : HandoutLink(step);

    if (section.empty())
        return start + detail + "\n";
    const std::string link = " (" + section + ")";

    for (const std::string &line : {start + detail + link, start + link})
        if (line.size() <= TerminalColumns())
            return line + "\n";
    return Format("{}\n     {}\n", start, link);
}

void TodoList::Add(const Verdict &verdict, const GradedTest &test, bool shown)
{
    Place next = *verdict.unimplemented;

    if (next.function.empty())
        next.function = next.file.empty() ? verdict.test : kImproveStarter;
    Function &function = functions_[next.function + " " + next.file];

    if (function.tests++ == 0)
        function = {next.function, next.file, verdict.test, test.place, 1};
    if (test.place < function.place) {
        function.place = test.place;
        function.test = verdict.test;
    }
    function.shown |= shown;
    function.is_side_trip &= test.is_side_trip;
}

std::vector<TodoList::Function> TodoList::InOrder() const
{
    std::vector<Function> order;

    for (const auto &[key, function] : functions_)
        order.push_back(function);
    std::ranges::stable_sort(order, [](const Function &a, const Function &b) {
        return std::pair(a.is_side_trip, a.place) <
               std::pair(b.is_side_trip, b.place);
    });
    return order;
}

std::string TodoList::List(bool with_side_trips) const
{
    std::string text;

    for (const Function &function : InOrder())
        if (function.shown && (with_side_trips || !function.is_side_trip))
            text += "  todo  " + function.name +
                    (function.file.empty() ? "" : " (" + function.file + ")") +
                    ": " +
                    (function.tests == 1 ? function.test
                                         : Format("{} tests", function.tests)) +
                    "\n";
    return text;
}

std::string NextForFailure(const Verdict &failure)
{
    if (failure.status == Status::InfraError)
        return "Next: " + failure.test +
               ", which could not run; see its message above\n";
    return NextLine(failure.test, ", which fails",
                    StepToReread(failure.test, failure.cause));
}

std::string TodoList::Next() const
{
    const std::vector<Function> order = InOrder();

    if (order.empty())
        return "";
    const Function &first = order[0];
    const std::string &step = GradedAs(first.test).step;
    const std::string &source = TheOptions().source;
    const std::string stub =
        first.name + (first.file.empty() ? "" : " in " + first.file);
    const std::string count =
        Format("; {} {}", first.tests,
               first.tests == 1 ? "test depends on it" : "tests depend on it");

    if (first.name == kImproveStarter)
        return NextLine(stub, count, step) + "      make shop DAY=crashes" +
               (source == "starter" ? "" : " SRC=" + source) + "\n";
    return NextLine(stub, count, step);
}

} // namespace judge
