#include "harness/runner/previous_results.h"

#include "harness/base/options.h"

#include <fstream>
#include <iterator>
#include <map>

namespace judge
{
namespace
{

enum class Result { Passed, Failed, Todo };

// The names used in the file, indexed by Result.
constexpr const char *kResultNames[] = {"passed", "failed", "todo"};

Result ParseResult(const std::string &name)
{
    for (size_t i = 0; i < std::size(kResultNames); i++)
        if (name == kResultNames[i])
            return static_cast<Result>(i);
    return Result::Passed;
}

struct Ending {
    Result result = Result::Passed;
    long ms = 0;
};

std::string Path()
{
    return TheOptions().steps + "/last-run";
}

std::map<std::string, Ending> &Endings()
{
    static std::map<std::string, Ending> endings = [] {
        std::ifstream file(Path());
        std::map<std::string, Ending> read;
        long ms = 0;

        for (std::string test, result; file >> test >> result >> ms;)
            read[test] = {ParseResult(result), ms};
        return read;
    }();

    return endings;
}

} // namespace

bool LastRun::Failed(const std::string &test)
{
    const auto found = Endings().find(test);

    return found != Endings().end() && found->second.result == Result::Failed;
}

long LastRun::Ms(const std::string &test)
{
    const auto found = Endings().find(test);

    return found == Endings().end() ? 0 : found->second.ms;
}

bool LastRun::Note(const Verdict &verdict)
{
    Ending &ending = Endings()[verdict.test];
    const Result before = ending.result;

    ending.result = verdict.status == Status::Passed ? Result::Passed
                    : verdict.unimplemented          ? Result::Todo
                                                     : Result::Failed;
    ending.ms = verdict.ms;
    // Write errors are ignored, because losing this file only makes the next
    // run less convenient.
    std::ofstream file(Path());
    for (const auto &[test, last] : Endings())
        file << test << " " << kResultNames[static_cast<int>(last.result)]
             << " " << last.ms << "\n";
    return ending.result != before;
}

} // namespace judge
