#include "harness/runner/previous_results.h"

#include "harness/base/options.h"

#include <fstream>
#include <map>

namespace judge
{
namespace
{

struct Ending {
    std::string how = "passed"; // "failed", "todo"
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
        Ending ending;

        for (std::string test; file >> test >> ending.how >> ending.ms;)
            read[test] = ending;
        return read;
    }();

    return endings;
}

} // namespace

bool LastRun::Failed(const std::string &test)
{
    const auto found = Endings().find(test);

    return found != Endings().end() && found->second.how == "failed";
}

long LastRun::Ms(const std::string &test)
{
    const auto found = Endings().find(test);

    return found == Endings().end() ? 0 : found->second.ms;
}

bool LastRun::Note(const Verdict &verdict)
{
    Ending &ending = Endings()[verdict.test];
    const std::string before = ending.how;

    ending.how = verdict.verdict == "passed" ? "passed"
                 : SeesTodo(verdict.message) ? "todo"
                                             : "failed";
    ending.ms = verdict.ms;
    // Whoever cannot write it only waits longer the next time.
    std::ofstream file(Path());
    for (const auto &[test, last] : Endings())
        file << test << " " << last.how << " " << last.ms << "\n";
    return ending.how != before;
}

} // namespace judge
