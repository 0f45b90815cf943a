// saved_scenarios.cc: runs a student's own scenarios as ungraded tests.
#include "cluster/launcher/commands.h"
#include "cluster/launcher/console.h"
#include "cluster/launcher/simulated_run.h"
#include "judge/support/printable.h"

#include <set>
#include <utility>

namespace judge
{
namespace
{

struct ScenarioResult {
    std::string failure; // empty if the scenario passed
    size_t skipped_steps = 0;
};

bool IsForAnotherLab(const LaunchOptions &options, const Nemesis &script)
{
    for (const auto &[name, value] : script.cluster)
        if (name == "program" && !LabOf(value).empty())
            return options.hosts.count(LabOf(value)) == 0;
    return false;
}

// Returns nullopt if the scenario belongs to another lab.
std::optional<ScenarioResult> TestScenario(const LaunchOptions &options,
                                           const std::string &path)
{
    try {
        const Nemesis script = ReadNemesis(path);

        if (IsForAnotherLab(options, script))
            return std::nullopt;
        SimulatedRun run(options, ScenarioCluster(options, script),
                         [](const std::string &) {});
        CheckScript(script, run.stage.SetupOf(1), true);
        run.interpreter.RunScript(script);
        if (const auto &failure = run.interpreter.FirstFailure())
            return ScenarioResult{Printable(failure->text) + "\n"};
        run.stage.Close();
        return ScenarioResult{"", run.interpreter.SkippedSteps()};
    } catch (const Violation &violation) {
        return ScenarioResult{DescribeFailure(violation)};
    } catch (const std::runtime_error &error) {
        return ScenarioResult{Printable(error.what()) + "\n"};
    }
}

std::string DescribeScenarioResult(const LaunchOptions &options,
                                   const std::string &path,
                                   const ScenarioResult &result)
{
    const std::string source = options.Text("source", "starter");
    const std::string quote = path.find(' ') == path.npos ? "" : "'";

    if (!result.failure.empty())
        return "FAILED  " + path + "\n  Seen      " + result.failure +
               "  Step      make step SCENARIO=" + quote + path + quote +
               (source == "starter" ? "" : " SRC=" + source) + "\n";
    if (result.skipped_steps == 0)
        return "ok      " + path + "\n";
    return "ok      " + path + " (" + Count(result.skipped_steps, "step") +
           " did not apply)\n";
}

} // namespace

int TestScenarios(const LaunchOptions &options)
{
    std::set<std::string> paths;
    std::string heading = "\nYour own scenarios:\n";
    int status = 0;

    for (const auto &entry :
         std::filesystem::directory_iterator(options.Text("scenario")))
        if (entry.path().extension() == ".scenario" &&
            entry.path().filename().string()[0] != '.')
            paths.insert(entry.path());
    for (const std::string &path : paths) {
        const auto result = TestScenario(options, path);

        if (!result)
            continue;
        Print(std::exchange(heading, "") +
              DescribeScenarioResult(options, Printable(path), *result));
        if (!result->failure.empty())
            status = 1;
    }
    return status;
}

} // namespace judge
