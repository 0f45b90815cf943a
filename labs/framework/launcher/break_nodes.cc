// break_nodes.cc: implements `make break-nodes`, which injects random faults
// into real nodes under load (soak/random_fault_run.h).
#include "cluster/soak/random_fault_run.h"
#include "launcher/commands.h"
#include "launcher/console.h"
#include "runner/output/failure_files.h"

#include <algorithm>
#include <chrono>
#include <climits>
#include <cstdio>
#include <random>

namespace judge
{
namespace
{

// Configures the run to last for `minutes`, and to report progress at most once
// every 20 seconds.
void RunFor(ChaosSetup *setup, uint64_t minutes)
{
    using Clock = std::chrono::steady_clock;
    const auto start = Clock::now();

    setup->cycles = INT_MAX;
    setup->should_finish = [=] {
        return Clock::now() - start >= std::chrono::minutes(minutes);
    };
    setup->on_progress = [start, report = setup->on_progress,
                          reported = start](const std::string &text) mutable {
        const std::chrono::duration<double, std::ratio<60>> elapsed =
            Clock::now() - start;

        if (Clock::now() - reported < std::chrono::seconds(20))
            return;
        reported = Clock::now();
        report(Format("{:6.1f} min: {}", elapsed.count(), text));
    };
}

RealSetup ChaosCluster(const LaunchOptions &options)
{
    RealSetup setup;

    setup.program =
        ProgramOf(options, options.Has("node") || options.hosts.contains("lab2")
                               ? "register"
                               : "dvv");
    const program_facts &program = FactsOf(setup.program);
    const guarantee checked =
        setup.HasContexts() ? GUARANTEE_NO_LOST_WRITES : GUARANTEE_LINEARIZABLE;

    if (program.masks_faults || program.plain_clocks)
        throw UsageError(
            setup.program +
            " does not provide the guarantees that break-nodes checks; use " +
            FormatOption("program", program.plain_clocks ? "dvv" : "register"));
    if (program.is_declared && program.guarantee != checked)
        throw UsageError(
            Format("this command checks the guarantee '{}', which {} does not "
                   "declare; inject faults by hand with make cluster instead",
                   guarantee_names[checked], setup.program));
    setup.node = LinkedNodeOf(options, setup.program);
    setup.wrap = options.wrap;
    setup.retry_ms = 50;
    setup.give_up_ms = 500;
    if (program.protocol == PROTOCOL_RING)
        setup.n = setup.r = setup.w = 1;
    if (setup.HasHints())
        setup = MakeLab4Setup(setup);
    setup.nodes = static_cast<uint32_t>(
        options.Number("nodes", setup.nodes, std::max(2u, setup.n), 99));
    setup.first = std::min(setup.first, setup.nodes);
    setup.traced = options.Has("trace");
    // Gossip ignores initial weights. The convergence check cannot predict the
    // owners under strategy 3, because each implementation chooses its own.
    if (setup.HasHints() &&
        (options.Has("weights") ||
         options.Number("strategy", 1, 1, 3) == RING_PARTITIONS))
        throw UsageError(
            "lab 4's nodes join and leave during this run, which supports "
            "neither weights nor strategy 3; omit " +
            FormatOption(options.Has("weights") ? "weights" : "strategy"));
    ConfigureRing(options, &setup);
    return setup;
}

std::string RingOptions(const RealSetup &setup)
{
    std::string text;

    for (const auto &[name, value] : RingSettings(setup))
        text += " " + FormatOption(name, value);
    return text;
}

int Report(const ChaosResult &result, const std::string &trace_file)
{
    if (StopSignal() != 0) {
        Print(Format("interrupted after {} cycles\n{}", result.cycles,
                     result.resource_table));
        return 128 + StopSignal();
    }
    Print(result.Show() + "\n");
    if (!result.trace.empty()) {
        WriteFile(trace_file, result.trace);
        Print("the trace is in " + trace_file + "\n");
    }
    if (result.finding.verdict == Finding::Verdict::Holds)
        Print("No invariant was violated.\n");
    return result.finding.verdict == Finding::Verdict::Holds    ? 0
           : result.finding.verdict == Finding::Verdict::Broken ? 1
                                                                : 3;
}

} // namespace

int BreakNodes(const LaunchOptions &options)
{
    const uint64_t minutes = options.Number("minutes", 0, 0, 1'000'000);
    ChaosSetup setup;

    setup.cluster = ChaosCluster(options);
    if (setup.cluster.node.empty())
        UseHostOf(options, setup.cluster.program);
    setup.cycles = static_cast<int>(options.Number("cycles", 200, 0, INT_MAX));
    setup.seed = options.Number("seed", std::random_device()(), 0, UINT64_MAX);
    setup.on_progress = [](const std::string &text) {
        Print("  " + text + "\n");
    };
    setup.should_abort = [] { return StopSignal() != 0; };
    Print(Format("make break-nodes PROGRAM={} SEED={}{} NODES={}{}\n",
                 setup.cluster.program, setup.seed,
                 minutes != 0 ? Format(" MINUTES={}", minutes)
                              : Format(" CYCLES={}", setup.cycles),
                 setup.cluster.nodes, RingOptions(setup.cluster)));
    if (minutes != 0)
        RunFor(&setup, minutes);
    try {
        return Report(RunChaos(setup), options.Text("trace"));
    } catch (const Violation &violation) {
        Print("BROKEN: " +
              (violation.expected.empty()
                   ? ""
                   : "expected " + violation.expected + "; ") +
              DescribeFailure(violation));
        return 1;
    } catch (const InfraError &error) {
        std::fprintf(stderr, "break-nodes: %s\n", error.what());
        return 3;
    }
}

} // namespace judge
