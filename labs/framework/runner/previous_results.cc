#include "runner/previous_results.h"

#include "judge/support/options.h"

#include <filesystem>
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

struct LastResult {
    Result result = Result::Passed;
    long ms = 0;
};

std::string LastRunPath()
{
    return TheOptions().steps + "/last-run";
}

std::map<std::string, LastResult> &LastResults()
{
    static std::map<std::string, LastResult> results = [] {
        std::ifstream file(LastRunPath());
        std::map<std::string, LastResult> read;
        long ms = 0;

        for (std::string test, result; file >> test >> result >> ms;)
            read[test] = {ParseResult(result), ms};
        return read;
    }();

    return results;
}

void SaveLastResults()
{
    // Write errors are ignored, because losing this file only makes the next
    // run less convenient.
    std::error_code ignored;
    std::filesystem::create_directories(TheOptions().steps, ignored);
    std::ofstream file(LastRunPath());
    for (const auto &[test, last] : LastResults())
        file << test << " " << kResultNames[static_cast<int>(last.result)]
             << " " << last.ms << "\n";
}

} // namespace

bool LastRun::Failed(const std::string &test)
{
    const auto found = LastResults().find(test);

    return found != LastResults().end() &&
           found->second.result != Result::Passed;
}

long LastRun::Ms(const std::string &test)
{
    const auto found = LastResults().find(test);

    return found == LastResults().end() ? 0 : found->second.ms;
}

bool LastRun::Update(const Verdict &verdict)
{
    LastResult &entry = LastResults()[verdict.test];
    const Result before = entry.result;

    entry.result = verdict.status == Status::Passed ? Result::Passed
                   : verdict.unimplemented          ? Result::Todo
                                                    : Result::Failed;
    entry.ms = verdict.ms;
    SaveLastResults();
    return entry.result != before;
}

void LastRun::ForgetFailure(const std::string &test)
{
    if (!Failed(test))
        return;
    LastResults().erase(test);
    SaveLastResults();
}

} // namespace judge
