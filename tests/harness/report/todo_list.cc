#include "harness/report/todo_list.h"

#include "harness/base/regex.h"
#include "harness/report/stub_finder.h"

#include <algorithm>
#include <fstream>

namespace judge
{
namespace
{

// What a story says in its line of that name, or nothing.
std::string LineOf(const std::string &story, const std::string &name)
{
    const std::string head = "\n  " + name;
    const size_t at = story.find(head);
    const size_t begin = at == std::string::npos
                             ? at
                             : story.find_first_not_of(' ', at + head.size());

    return begin == std::string::npos
               ? ""
               : story.substr(begin, story.find('\n', begin) - begin);
}

// The student's file that defines a function of the contract. The host was linked as
// `names` says (labs/host/compile/object-rules.awk).
std::string FileOf(const std::string &function)
{
    std::ifstream names = NextToHost("names");
    const std::string kept = " --keep-global-symbol=" + function + " ";

    for (std::string line; std::getline(names, line);) {
        const std::string object = line.substr(0, line.find(' '));

        if ((line + " ").find(kept) != std::string::npos)
            return Match(object, R"(([^/]*)\.o$)").at(1) + ".c";
    }
    return "";
}

// The function that a test needs next, as far as its story tells.
Place NextOf(const Verdict &verdict)
{
    const std::string &story = verdict.message;
    const std::string seen = LineOf(story, "Seen");
    const auto program = Match(seen, R"-(program "(\w+)" does not open$)-");

    if (!program.empty()) {
        const Place stub = StubOfProgram(program[1]);

        if (!stub.function.empty())
            return stub;
    }
    // "... notes: read of dvv.c fails", "ring_open of strategy 1 gives DYN_OK", or a step.
    auto match = Match(seen, R"((\w+)( of (\w+\.c))? fails$)");

    if (match.empty())
        match = Match(LineOf(story, "Expected"), R"(^(\w+_\w+).* gives )");
    if (match.empty())
        match = Match(story, "\n +[0-9]+  ([a-z0-9_]+)\\([^\n]*  -> DYN_ETODO");
    if (match.empty()) {
        const Place stub = FirstStub();
        return stub.function.empty() ? Place{verdict.test, ""} : stub;
    }
    return StubBehind({match[1], match.size() > 3 && !match[3].empty()
                                     ? match[3]
                                     : FileOf(match[1])});
}

} // namespace

Place StubBehindFailure(const std::string &seen)
{
    Verdict verdict;

    verdict.message = "\n  Seen      " + seen + "\n";
    return NextOf(verdict);
}

bool SeesTodo(const std::string &story)
{
    return LineOf(story, "Seen").find("DYN_ETODO") != std::string::npos;
}

void Unwritten::Add(const Verdict &verdict, const GradedTest &test, bool shown)
{
    if (!SeesTodo(verdict.message)) {
        if (verdict.status == Status::Failed && !verdict.hunt &&
            (failure_.empty() || test.place < failure_place_)) {
            failure_ = verdict.test;
            failure_place_ = test.place;
        }
        return;
    }
    const Place next = NextOf(verdict);
    Function &function = functions_[next.function + " " + next.file];

    if (function.tests++ == 0)
        function = {next.function, next.file, verdict.test, test.place, 1};
    function.place = std::min(function.place, test.place);
    function.shown |= shown;
}

std::vector<Unwritten::Function> Unwritten::InOrder() const
{
    std::vector<Function> order;

    for (const auto &[key, function] : functions_)
        order.push_back(function);
    std::stable_sort(
        order.begin(), order.end(),
        [](const Function &a, const Function &b) { return a.place < b.place; });
    return order;
}

std::string Unwritten::List() const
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

std::string Unwritten::Next() const
{
    if (functions_.empty())
        return "";
    const Function first = InOrder().front();
    const bool fails = !failure_.empty() && failure_place_ < first.place;

    return "Next: " + (fails ? failure_ + ", which fails\n      then " : "") +
           first.name + (first.file.empty() ? "" : " in " + first.file) + "; " +
           std::to_string(first.tests) +
           (first.tests == 1 ? " test waits for it\n" : " tests wait for it\n");
}

} // namespace judge
