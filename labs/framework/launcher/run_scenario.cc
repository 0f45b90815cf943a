// run_scenario.cc: implements `make scenario`, which runs a scenario file in
// the simulator or on real nodes.
#include "cluster/stage/lockstep_stage.h"
#include "cluster/stage/replicas.h"
#include "cluster/stage/simulated_stage.h"
#include "judge/support/json_text.h"
#include "launcher/commands.h"
#include "launcher/console.h"
#include "launcher/interpreter/interpreter.h"
#include "launcher/simulated_run.h"
#include "runner/output/failure_files.h"
#include "simulator/node_hosts/call_recorder.h"

namespace judge
{
namespace
{

// "save mine" at the prompt writes mine.scenario, so the extension is optional
// here too.
std::string ScenarioPath(const std::string &name)
{
    std::error_code ignored;
    const std::string extended = name + ".scenario";

    return !std::filesystem::exists(name, ignored) &&
                   std::filesystem::exists(extended, ignored)
               ? extended
               : name;
}

// Returns the command that replays the scenario in gdb. `options` must not
// include the scenario's own settings.
std::string DebugCommand(const LaunchOptions &options, const std::string &lab)
{
    const std::string source = options.Text("source", "starter");
    std::string command = "make debug-" + options.Text("debug-lab", lab);
    std::vector<std::string> names = {"scenario", "program", "nodes", "n",
                                      "r",        "w",       "f",     "first"};

    names.insert(names.end(), std::begin(kRingSettings),
                 std::end(kRingSettings));
    names.push_back("seed");
    for (const std::string &name : names)
        if (options.Has(name))
            command += " " + FormatOption(name, options.Text(name));
    return command + (source == "starter" ? "" : " SRC=" + source);
}

} // namespace

Setup SimulatedSetup(const RealSetup &real, const Nemesis &script)
{
    Setup setup;

    static_cast<ConfigValues &>(setup) = real;
    setup.program = real.program;
    setup.nodes = real.nodes;
    setup.ring = real.ring;
    // The simulator needs the script for faults that target individual
    // messages.
    setup.faults.script = std::make_shared<const Nemesis>(script);
    return setup;
}

int RunScenario(const LaunchOptions &options)
{
    if (!options.Has("scenario")) {
        Print(CommandHelp({true, true, true, true}) + "\n");
        throw UsageError(
            "specify a file, as in: make scenario SCENARIO=mine.scenario");
    }
    const Nemesis script = ReadNemesis(ScenarioPath(options.Text("scenario")));
    const bool real = options.Text("real", "0") != "0";
    const std::string name = std::filesystem::path(script.file).stem();
    const std::string head =
        ",\"test\":" + JsonText(nlohmann::json(name), JsonCharset::Ascii);
    const ScenarioCluster cluster(options, script);
    const uint64_t seed = cluster.seed, page_events = options.PageEvents();
    RealSetup setup = cluster.real;
    const Setup &simulated = cluster.simulated;
    Trial trial(nullptr, cluster.choices);
    // With --record=PATH, the run is saved as PATH.calls and PATH.jsonl.
    std::optional<CallRecorder> recorder;
    const auto save_calls = [&](const Violation *violation) {
        if (const std::string calls =
                recorder ? recorder->Finish(violation) : "";
            !calls.empty())
            WriteFile(options.Text("record") + ".calls", calls);
    };
    std::unique_ptr<Stage> stage;

    CheckScript(script, NodeOf(simulated, 1), !real);
    UseHostOf(options, setup.program);
    CheckWeights(NodeOf(simulated, 1));
    Print(Format("{}{}, SEED={}\n", cluster.line,
                 real ? "   # real processes" : "   # simulated", seed));
    setup.traced = setup.stepped = true;
    setup.budget_mb = 128;
    setup.trace_mb = 8;
    trial.Trace(head);
    trial.SetMonitored(options.IsMonitored());
    if (options.Has("record") && !real)
        recorder.emplace();
    try {
        if (real)
            stage = std::make_unique<LockstepStage>(setup, head);
        else
            stage = std::make_unique<SimulatedStage>(trial, simulated);
    } catch (const Violation &violation) {
        save_calls(&violation);
        throw;
    }
    CheckCoordinator(*stage, 1);
    Interpreter interpreter(*stage, {Print, ThrowIfInterrupted}, seed);
    bool node_failed = false;

    try {
        interpreter.RunScript(script);
        save_calls(nullptr);
    } catch (const Violation &violation) {
        Print("FAILED " + DescribeFailure(violation));
        // Unlike the kit's monitors, an invariant need not restate its rule.
        if (FactsOf(setup.program).is_declared && !violation.rule.empty())
            Print("Broken rule: " + violation.rule + "\n");
        save_calls(&violation);
        node_failed = true;
    }
    const size_t failed = interpreter.FailedExpectations();
    if (!node_failed)
        Print(failed == 0 ? "\nNo expectation failed.\n"
                          : "\n" + Count(failed, "expectation") + " failed.\n");
    Print("Page: " +
          WriteTracePage(
              interpreter.Trace(),
              options.Text("record", options.Text("out", ".") + "/" + name),
              options.Root(), page_events) +
          "\n");
    if (!node_failed && failed == 0)
        return 0;
    if (!real && !recorder)
        Print("Debug: " + DebugCommand(options, LabOf(setup.program)) + "\n");
    return 1;
}

} // namespace judge
