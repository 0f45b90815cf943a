// saved_scenarios.cc: runs a student's own scenarios as ungraded tests.
#include "judge/support/printable.h"
#include "launcher/commands.h"
#include "launcher/console.h"
#include "launcher/simulated_run.h"
#include "runner/output/report_layout.h"
#include "runner/output/verdict.h"

#include <set>
#include <utility>

namespace judge
{
namespace
{

struct ScenarioResult {
    std::string failure; // empty if the scenario passed
    size_t skipped_steps = 0;
    bool hung = false;
    bool shows_limitation = false;
};

bool IsForAnotherLab(const LaunchOptions &options, const Nemesis &script)
{
    for (const auto &[name, value] : script.cluster)
        if (name == "program" && !LabOf(value).empty())
            return !options.hosts.contains(LabOf(value));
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
        return ScenarioResult{"", run.interpreter.SkippedSteps(),
                              /*hung=*/false,
                              run.interpreter.ShownLimitation().has_value()};
    } catch (const Violation &violation) {
        return ScenarioResult{DescribeFailure(violation), 0,
                              IsEndless(violation.kind)};
    } catch (const RejectedSettings &) {
        return ScenarioResult{"", 0, /*hung=*/false, /*shows_limitation=*/true};
    } catch (const std::runtime_error &error) {
        return ScenarioResult{Printable(error.what()) + "\n"};
    }
}

// Formats a failure's text, truncated to fit on one screen.
std::string ScenarioSeenField(const std::string &failure)
{
    constexpr int kMaxRows = 14;
    FormattedField seen = WrappedField(field::kSeen, failure);
    size_t end = 0;

    for (int row = 0; row < kMaxRows && end != std::string::npos; row++)
        end = seen.text.find('\n', end + 1);
    if (end != std::string::npos)
        seen.text = seen.text.substr(0, end) + "\n...";
    return FieldText(seen);
}

std::string DescribeScenarioResult(const LaunchOptions &options,
                                   const std::string &path,
                                   const ScenarioResult &result)
{
    const std::string source = options.Text("source", "starter");
    const std::string quote = !path.contains(' ') ? "" : "'";
    const std::string step = "make step SCENARIO=" + quote + path + quote +
                             (source == "starter" ? "" : " SRC=" + source);

    if (!result.failure.empty())
        return "FAILED  " + path + "\n" + ScenarioSeenField(result.failure) +
               FieldText(VerbatimField(field::kStep, step));
    if (result.shows_limitation)
        return "ok      " + path + " (shows a limitation of the protocol)\n";
    if (result.skipped_steps == 0)
        return "ok      " + path + "\n";
    return Format("ok      {} ({} did not apply)\n", path,
                  Count(result.skipped_steps, "step"));
}

} // namespace

int TestScenarios(const LaunchOptions &options)
{
    std::set<std::string> paths;
    std::string heading = "\nYour own scenarios:\n";
    std::string first_failure; // printed last, so that it stays on the screen

    for (const auto &entry :
         std::filesystem::directory_iterator(options.Text("scenario")))
        if (entry.path().extension() == ".scenario" &&
            entry.path().filename().string()[0] != '.')
            paths.insert(entry.path());
    for (const std::string &path : paths) {
        const auto result = TestScenario(options, path);

        if (!result)
            continue;
        const std::string text =
            DescribeScenarioResult(options, Printable(path), *result);

        Print(std::exchange(heading, ""));
        if (!result->failure.empty() && first_failure.empty())
            first_failure = text;
        else
            Print(text);
        if (result->hung && path != *paths.rbegin()) {
            Print("The remaining scenarios were not run, because a call did "
                  "not return.\n");
            break;
        }
    }
    Print(first_failure);
    return first_failure.empty() ? 0 : 1;
}

} // namespace judge
