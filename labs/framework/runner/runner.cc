// runner.cc: runs the cases of a graded test and turns their outcomes into a
// verdict.
#include "runner/runner.h"

#include "judge/api/allocation_passes.h"
#include "judge/calls/allocation_stacks.h"
#include "judge/calls/crash_diagnosis.h"
#include "judge/calls/fill_pattern.h"
#include "judge/calls/hang_replay.h"
#include "judge/calls/host_pool.h"
#include "judge/calls/minor_errors.h"
#include "judge/cases/case_sequence.h"
#include "judge/cases/shrink.h"
#include "judge/support/lab_file.h"
#include "judge/support/options.h"
#include "judge/support/printable.h"
#include "runner/explore.h"
#include "runner/failure_shrinking.h"
#include "runner/output/failure_files.h"
#include "runner/output/failure_report.h"
#include "runner/output/outcome.h"
#include "runner/output/stub_finder.h"
#include "runner/output/verdict_printer.h"
#include "scenario/fault_script.h"
#include "simulator/node_hosts/call_recorder.h"
#include "trace/reader.h"
#include "trace/violation_event.h"

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

namespace judge
{
namespace
{

using Clock = std::chrono::steady_clock;

// Hashes a test's original name with FNV-1a. The hash is mixed into the test's
// seed, so renaming a test does not change its cases.
uint64_t HashName(const std::string &name)
{
    uint64_t hash = 0xcbf29ce484222325u;
    const std::string original = NamesOfTest(name).back();

    for (const char c : original)
        hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3u;
    return hash;
}

// See "Which cases run" in tests/README.md.
constexpr uint64_t kStandardSeed = 1, kFirstBoundaryCase = 10000;

// Runs with more events than this are as hard to debug as random runs.
constexpr uint64_t kLongRunEvents = 1000;

class Runner
{
  public:
    Runner(const TrialInfo &info, TrialBody body,
           Reporting reporting = Reporting::Full)
        : info_(info), body_(body), reporting_(reporting),
          name_(std::string(info.suite) + "." + info.name)
    {
        UseSeed(info.race ? RaceSeed() : TheOptions().seed);
    }

    // Returns the seed for a GRADED_RACE test, which is fixed unless an option
    // overrides it.
    static uint64_t RaceSeed()
    {
        return TheOptions().race         ? *TheOptions().race
               : TheOptions().seed_given ? TheOptions().seed
                                         : kStandardSeed;
    }

    Verdict Run()
    {
        const auto start = Clock::now();
        Verdict verdict;

        verdict.test = name_;
        verdict.seed = seed_;
        // The failure of a real cluster is reported without being reproduced.
        record_allocation_stacks = info_.real || !TheOptions().trace.empty();
        try {
            // If the fault script contains recorded choices for this test, run
            // only the case that those choices define.
            const auto only = RecordedChoices(name_) != nullptr
                                  ? std::optional<uint64_t>{0}
                                  : TheOptions().only_case;

            const bool explored = info_.explored > 0 &&
                                  RecordedChoices(name_) == nullptr &&
                                  ExploreAndConfirm(&verdict);
            if (UsesStandardCases())
                UseSeed(kStandardSeed);
            if (!TheOptions().trace.empty() || info_.real) {
                tracing_ = true;
                recording_ = !info_.real;
                trace_head_ = report_->TraceHead(only.value_or(0));
            }
            if (only && !explored)
                RunCase(*only, ChoicesForCase(*only), &verdict);
            for (Cases cases = LocalCases(); !only && !explored &&
                                             cases.Next() &&
                                             verdict.status == Status::Passed;)
                RunCase(cases.Number(), cases.TheChoices(), &verdict);
            // Simulations are excluded, because extreme choices would exceed
            // their fault rates.
            if (!only && HasManyCheapCases() && verdict.events == 0) {
                RunBoundaryCases(&verdict);
                RejectHardCodedAnswers(&verdict);
            }
            if (info_.explored > 0 && verdict.status == Status::Passed)
                CheckDeterminism(only.value_or(0), &verdict);
            if (!only && verdict.stopped_by_monitor && !info_.search_anchor &&
                !TheOptions().results.empty())
                verdict.passes_without_monitors = PassesWithoutMonitors();
        } catch (const InfraError &error) {
            verdict.SetInfraError(
                error.fault,
                std::string("The judge could not run this test: ") +
                    error.what() + "\n");
        } catch (const NemesisError &error) {
            verdict.SetInfraError(Fault::Kit,
                                  std::string("Cannot run the fault script: ") +
                                      error.what() + "\n");
        } catch (const std::exception &error) {
            const std::string reason = error.what() + std::string("\n");

            // A violation still counts if its report cannot be generated.
            if (verdict.report)
                verdict.report->error = reason;
            else
                verdict.SetInfraError(Fault::Kit,
                                      "Internal error in the test: " + reason);
        }
        if (info_.search_anchor != nullptr)
            FinishSearch(&verdict);
        if (verdict.status == Status::Passed || verdict.report_deferred)
            FailureFiles(name_).RemoveAll();
        return Timed(std::move(verdict), start);
    }

    // Returns the choices for case `number`.
    Choices ChoicesForCase(uint64_t number) const
    {
        if (RecordedChoices(name_) != nullptr)
            return Choices(*RecordedChoices(name_));
        if (HasManyCheapCases() && number >= kFirstBoundaryCase)
            return Choices::AtBoundaries((number - kFirstBoundaryCase) *
                                         HashName(name_));
        return Cases::One(info_.turns > 0, MixSeed(seed_, HashName(name_)),
                          number);
    }

    // Returns the cases for an explorer to run, starting at --first.
    Cases CasesToExplore() const
    {
        const Options &options = TheOptions();

        if (info_.turns > 0)
            return Cases::Schedules(info_.turns_explored, options.cases);
        return Cases::Random(MixSeed(seed_, HashName(name_)), options.first,
                             options.cases);
    }

    std::string TraceHead(uint64_t number) const
    {
        return report_->TraceHead(number);
    }

  private:
    void UseSeed(uint64_t seed)
    {
        seed_ = seed;
        report_.emplace(info_, seed);
    }

    bool UsesStandardCases() const
    {
        return TheOptions().standard_cases && !info_.race &&
               info_.search_anchor == nullptr;
    }

    bool HasManyCheapCases() const
    {
        return info_.cases >= 15 && info_.explored == 0 && info_.turns == 0 &&
               info_.search_anchor == nullptr && TheOptions().cases == 0;
    }

    void RunBoundaryCases(Verdict *verdict)
    {
        const uint64_t end = kFirstBoundaryCase + 3 + info_.cases / 10;

        for (uint64_t i = kFirstBoundaryCase;
             i < end && verdict->status == Status::Passed; i++)
            RunCase(i, ChoicesForCase(i), verdict);
    }

    // The standard cases are predictable, so grading also tries a few from the
    // submission's own seed. Hard-coded answers fail most of them. A single
    // failure is a rare bug, and counting it would make grades depend on luck.
    void RejectHardCodedAnswers(Verdict *verdict)
    {
        constexpr uint64_t kCases = 4;
        std::set<uint64_t> &failed = verdict->drawn_cases;

        if (!UsesStandardCases() || !TheOptions().seed_given ||
            verdict->status != Status::Passed)
            return;
        UseSeed(TheOptions().seed);
        for (uint64_t i = 0; i < kCases && failed.size() < 2; i++)
            if (Attempt(ChoicesForCase(i), HostChoice::Reuse).violation)
                failed.insert(i);
        if (failed.size() == 2)
            RunCase(*failed.rbegin(), ChoicesForCase(*failed.rbegin()),
                    verdict);
    }

    // Returns the cases to run in this process.
    Cases LocalCases() const
    {
        const uint64_t count = info_.cases == 0         ? 1
                               : TheOptions().cases > 0 ? TheOptions().cases
                                                        : uint64_t(info_.cases);

        if (info_.turns > 0)
            return Cases::Schedules(info_.turns, count);
        return Cases::Random(MixSeed(seed_, HashName(name_)), 0, count);
    }

    // Returns the total number of runs in a search that found nothing.
    uint64_t Runs() const
    {
        const Options &options = TheOptions();
        const uint64_t here =
            options.cases > 0 ? options.cases : uint64_t(info_.cases);

        return options.only_case        ? 1
               : options.direct.empty() ? here
                                        : here + uint64_t(info_.explored);
    }

    // Adjusts the verdict of a search, which fails if no run violated the rule.
    void FinishSearch(Verdict *verdict) const
    {
        verdict->search = true;
        if (verdict->status == Status::Passed) {
            verdict->status = Status::NotFound;
            verdict->report = report_->NothingFound(Runs());
        }
    }

    void RunCase(uint64_t number, Choices choices, Verdict *verdict)
    {
        // Tracing a test's first case saves CheckDeterminism one of its runs.
        // The enumerator's runs do not qualify, because it may prune them.
        const bool keeps_trace =
            info_.explored > 0 && info_.turns == 0 && !first_trace_;
        const bool was_tracing = tracing_;

        if (keeps_trace) {
            trace_head_ = report_->TraceHead(number);
            tracing_ = true;
        }
        Outcome outcome = Attempt(std::move(choices), HostChoice::Reuse);
        tracing_ = was_tracing;
        if (keeps_trace)
            first_trace_ = outcome.trace;
        if (!TheOptions().trace.empty())
            SaveRequestedTrace(outcome);
        verdict->events += outcome.events;
        verdict->awaited = outcome.violation ? "" : outcome.awaited;
        verdict->measures = outcome.measures;
        verdict->remark = RemarkOnScript(outcome);
        if (outcome.violation) {
            if (seed_ != kStandardSeed &&
                (info_.race || !outcome.taken.empty()))
                verdict->drawn_cases.insert(number);
            ReportFailure(number, std::move(outcome), verdict);
        }
    }

    // Monitors watch every cluster, so one mistake can stop dozens of tests
    // that are about something else. Returns whether this test is one of them.
    bool PassesWithoutMonitors()
    {
        monitored_ = tracing_ = recording_ = record_allocation_stacks = false;
        ignore_minor_errors = TheOptions().classify_minor_errors;
        for (Cases cases = LocalCases(); cases.Next();)
            if (Attempt(cases.TheChoices(), HostChoice::Reuse).violation)
                return false;
        return true;
    }

    // Writes the file that --trace names, and the recording next to it.
    static void SaveRequestedTrace(const Outcome &outcome)
    {
        std::filesystem::path path = TheOptions().trace;

        WriteFile(path, outcome.trace);
        if (path.extension() == ".jsonl" && !outcome.calls.empty())
            WriteFile(path.replace_extension(".calls"), outcome.calls);
    }

    // Returns whether to record failing runs for `make debug-labN`. Nobody
    // debugs the runs of a quiet judge, such as the grader's.
    static bool RecordsFailures()
    {
        return !TheOptions().steps.empty() && !TheOptions().quiet;
    }

    // Returns a warning if the test ignored the fault script. Without the
    // warning, a passing test would suggest that the script's faults are
    // harmless.
    std::string RemarkOnScript(const Outcome &outcome) const
    {
        const auto script = LoadedFaultScript();

        if (script == nullptr ||
            (outcome.draws_faults && outcome.refusal.empty()))
            return "";
        return name_ +
               (outcome.draws_faults ? " " + outcome.refusal
                                     : std::string(" does not inject faults")) +
               ". The test ran normally and ignored " + script->file + ".";
    }

    static Verdict Timed(Verdict verdict, Clock::time_point start)
    {
        verdict.ms = std::chrono::duration_cast<std::chrono::milliseconds>(
                         Clock::now() - start)
                         .count();
        return verdict;
    }

    // Splits a trace into lines, and removes the data that may contain
    // addresses: notes, which include printed output, and timer arguments.
    // Event numbers are removed too, since they depend on the number of notes.
    static std::vector<std::string> ComparableLines(const std::string &trace)
    {
        std::istringstream in(trace);
        std::vector<std::string> lines;

        for (std::string line; std::getline(in, line);) {
            auto event = nlohmann::json::parse(line);

            if (event.value("e", "") == "note")
                continue;
            event.erase("i");
            event.erase("arg");
            lines.push_back(event.dump());
        }
        return lines;
    }

    // Returns the number of the event on a line of ComparableLines(trace).
    static std::optional<uint64_t> EventOfLine(const std::string &trace,
                                               size_t line)
    {
        if (trace.empty())
            return std::nullopt;
        for (const TraceEvent &event : ReadTrace(trace).events)
            if (event.kind != "note" && --line == 0)
                return event.number;
        return std::nullopt;
    }

    // Runs case `i` in other hosts, which fill allocated memory with another
    // byte.
    Outcome AttemptWithOtherMemory(uint64_t i)
    {
        const unsigned fill = NodeHostFill();

        SetNodeHostFill(fill ^ 0xff);
        Outcome outcome = Attempt(ChoicesForCase(i), HostChoice::Reuse);
        SetNodeHostFill(fill);
        return outcome;
    }

    // Checks for nondeterminism by running case `i` twice, in processes with
    // different memory addresses and different contents in uninitialised
    // memory. The two traces must match.
    void CheckDeterminism(uint64_t i, Verdict *verdict)
    {
        trace_head_ = report_->TraceHead(i);
        tracing_ = true;
        if (!first_trace_)
            first_trace_ = Attempt(ChoicesForCase(i), HostChoice::Reuse).trace;
        Outcome second = AttemptWithOtherMemory(i);
        tracing_ = !TheOptions().trace.empty();
        if (*first_trace_ == second.trace)
            return;
        const auto before = ComparableLines(*first_trace_),
                   after = ComparableLines(second.trace);
        size_t at = 0;
        while (at < before.size() && at < after.size() &&
               before[at] == after[at])
            at++;
        if (at == before.size() && at == after.size())
            return;
        const auto line = [at](const std::vector<std::string> &lines) {
            return at < lines.size() ? lines[at] : "(end of trace)";
        };
        if (RecordsFailures()) {
            tracing_ = recording_ = true;
            second = AttemptWithOtherMemory(i);
        }
        second.violation = Violation{
            ViolationKind::Nondeterminism,
            "a node behaves identically when given the same events, clock "
            "readings and random numbers",
            Format(
                "case {} was run twice, in processes with different addresses "
                "and different bytes in uninitialised memory, and the results "
                "differed. The first difference between the traces is:\n  run "
                "1: {}\n  run 2: {}\nLook for reads of uninitialised memory, "
                "and for code that sorts or hashes by address.\n",
                i, line(before), line(after))};
        second.trace =
            WithViolation(second.trace, {second.violation->expected,
                                         second.violation->seen,
                                         {},
                                         EventOfLine(second.trace, at)});
        verdict->kind = ViolationKind::Nondeterminism;
        MarkFailed(second, verdict);
        verdict->report = report_->Full(i, 0, second);
    }

    // Runs many cases in an explorer. Returns true if one of them failed and
    // the failure was reproduced in this process.
    bool ExploreAndConfirm(Verdict *verdict)
    {
        const auto only = TheOptions().only_case;
        if (!TheOptions().trace.empty() || (only && info_.turns > 0))
            return false;
        Outcome outcome;
        bool hung = false;
        const auto hangs = [&](uint64_t number) {
            outcome = Attempt(ChoicesForCase(number), HostChoice::Reuse);
            hung = outcome.violation && IsEndless(outcome.violation->kind);
            return hung;
        };
        const bool shrinks = reporting_ == Reporting::Full &&
                             !TheOptions().verdicts_only && !SavedCase();
        const auto found =
            RunExplorer(name_, only.value_or(0),
                        only ? 1 : uint64_t(info_.explored), shrinks, hangs);

        if (!found)
            return false;
        if (!hung)
            outcome =
                Attempt(found->choices.empty() ? ChoicesForCase(found->number)
                                               : Choices(found->choices),
                        HostChoice::Reuse);
        if (!outcome.violation)
            return false;
        verdict->remark = RemarkOnScript(outcome);
        explorer_shrink_steps_ = found->shrink_steps;
        explorer_shrink_time_ = found->shrink_time;
        ReportFailure(found->number, std::move(outcome), verdict);
        return true;
    }

    // Runs one case. Only tests of allocation failures can need more than one
    // pass.
    Outcome Attempt(const Choices &choices, HostChoice host_choice)
    {
        Outcome outcome;

        FirstAllocationPass();
        do
            outcome = RunPass(choices, host_choice);
        while (!outcome.violation && NextAllocationPass());
        return outcome;
    }

    // Runs the test body once, in either an idle host or a fresh host.
    Outcome RunPass(Choices choices, HostChoice host_choice)
    {
        const std::shared_ptr<Session> host = TakeHost(host_choice);
        Outcome outcome;

        host->Stepwise(stepwise_);
        std::optional<CallRecorder> recorder;
        if (recording_)
            recorder.emplace();
        Trial trial(host, std::move(choices));
        trial.SetMonitored(monitored_);
        trial.SetEventBudget(event_budget_);
        if (tracing_)
            trial.Trace(trace_head_);
        try {
            try {
                body_(trial);
            } catch (const DuplicateState &) {
                // Another run already covers the rest of this schedule.
            }
            trial.Finish();
        } catch (const Violation &violation) {
            // These strings may contain arbitrary bytes from the student's
            // code.
            outcome.violation = violation;
            outcome.violation->expected = Printable(violation.expected);
            outcome.violation->seen = Printable(violation.seen);
        }
        outcome.taken = trial.TheChoices().Taken();
        outcome.step_starts = trial.StepStarts();
        outcome.session = trial.TheSession();
        outcome.trace = trial.TheTrace();
        if (outcome.violation && !outcome.trace.empty())
            outcome.trace =
                WithViolation(outcome.trace, EventFor(*outcome.violation));
        if (recorder)
            outcome.calls = recorder->Finish(
                outcome.violation ? &*outcome.violation : nullptr);
        outcome.steps = recorder ? recorder->Steps() : "";
        outcome.events = trial.Events();
        outcome.hit = trial.IsHit();
        outcome.awaited = trial.Awaited();
        outcome.measures = trial.Measures();
        outcome.draws_faults = trial.DrawsFaults();
        outcome.faults = trial.TheFaults();
        outcome.has_scripted_faults = trial.HasScriptedFaults();
        outcome.refusal = trial.Refusal();
        outcome.drawn = trial.DrawnBeforeRun();
        // After a violation, the host's state is unknown, so it cannot be
        // reused.
        if (!outcome.violation)
            KeepHost(outcome.session);
        else
            DropSecondHost();
        return outcome;
    }

    // Describes a violation that the cluster did not record in its trace.
    ViolationEvent EventFor(const Violation &violation) const
    {
        if (violation.kind == ViolationKind::Expectation)
            return {info_.rule, Format("expected: {}; seen: {}",
                                       violation.expected, violation.seen)};
        ViolationEvent event = {KindName(violation.kind), violation.seen};
        event.in_last_handler = violation.kind != ViolationKind::Leak;
        return event;
    }

    // Sets a minimal report, in case generating the full report throws.
    static void MarkFailed(const Outcome &outcome, Verdict *verdict)
    {
        verdict->status = Status::Failed;
        verdict->cause = CauseOf(outcome);
        verdict->report = FailureReport::Minimal(outcome);
    }

    void Classify(const Violation &violation, Verdict *verdict)
    {
        verdict->kind = violation.kind;
        verdict->site = violation.site;
        verdict->stopped_by_monitor = !violation.rule.empty();
        verdict->stopped_by_minor_error = violation.is_minor;
        verdict->harm = violation.unimplemented ? Harm::None : violation.harm;
        verdict->unimplemented.reset();
        if (violation.unimplemented)
            verdict->unimplemented =
                FindStubFor(*violation.unimplemented, verdict->test);
        else if (!TheOptions().quiet)
            verdict->unimplemented = FindStarterShop(info_.suite);
    }

    // Shrinks a failure, reproduces it in a fresh host, and builds its report.
    void ReportFailure(uint64_t number, Outcome first, Verdict *verdict)
    {
        const ViolationKind kind = first.violation->kind;
        int shrink_steps = explorer_shrink_steps_;

        MarkFailed(first, verdict);
        Classify(*first.violation, verdict);
        if (TheOptions().verdicts_only)
            return;
        Outcome shown = std::move(first);

        trace_head_ = report_->TraceHead(number);
        verdict->random_run =
            info_.real || info_.explored > 0 || shown.draws_faults ||
            shown.violation->is_summary || shown.events > kLongRunEvents;
        const bool is_endless = IsEndless(kind);
        if (!is_endless && !info_.real && !shown.violation->is_summary) {
            verdict->report_deferred = reporting_ == Reporting::Deferred;
            if (verdict->report_deferred)
                return;
            verdict->shrinkable = info_.cases > 0 && TheOptions().shrink_s == 0;
            shown = ShrinkAndConfirm(number, std::move(shown), &shrink_steps);
        }
        tracing_ = true;
        std::optional<HangReplay> replay;
        if (is_endless && !TheOptions().quiet)
            replay.emplace();
        if (is_endless && !info_.real && RecordsFailures() &&
            shown.session->Script().empty()) {
            recording_ = true;
            Outcome again = Attempt(Choices(shown.taken), HostChoice::Fresh);
            if (again.violation && again.violation->kind == kind)
                shown = std::move(again);
        }
        // If the host died during a batch of calls, rerun them one at a time to
        // find the call that was responsible.
        if (shown.violation->kind != ViolationKind::Expectation &&
            !info_.real && !shown.session->Steps().empty() &&
            shown.session->Steps().back().answer.empty() &&
            shown.session->LastBatch() > 1) {
            stepwise_ = true;
            Outcome again = Attempt(Choices(shown.taken), HostChoice::Fresh);
            stepwise_ = false;
            if (again.violation && again.violation->kind == kind)
                shown = std::move(again);
        }
        Classify(*shown.violation, verdict);
        verdict->report = report_->Full(number, shrink_steps, shown);
        verdict->cause = CauseOf(shown);
        if (shown.hit && verdict->kind == ViolationKind::Expectation)
            verdict->status = Status::Found;
    }

    // Shrinks a failure if possible, and reproduces it in a fresh host. Returns
    // the original failure, with a note, if it cannot be reproduced.
    Outcome ShrinkAndConfirm(uint64_t number, Outcome failure,
                             int *shrink_steps)
    {
        // A case that is defined by a fault script is reported without
        // shrinking.
        const bool shrinks =
            info_.cases > 0 && RecordedChoices(name_) == nullptr;
        const std::vector<uint64_t> choices =
            shrinks ? ShrinkChoices(number, failure, shrink_steps)
                    : failure.taken;

        tracing_ = record_allocation_stacks = true;
        recording_ = RecordsFailures();
        Outcome again = Attempt(Choices(choices), HostChoice::Fresh);
        if (!again.violation && shrinks) {
            *shrink_steps = 0;
            again = Attempt(ChoicesForCase(number), HostChoice::Fresh);
        }
        if (again.violation)
            return again;
        failure.violation->seen +=
            "\nThe same calls succeeded in a new process, so your code "
            "depends on something other than its input, such as "
            "uninitialised memory or an address.\n";
        return failure;
    }

    // Returns the result of an earlier run's shrinking, if this run repeats
    // that run's case.
    std::optional<ShrunkCase> SavedCase() const
    {
        const auto number = TheOptions().only_case;

        if (!number || TheOptions().shrink_s == 0)
            return std::nullopt;
        return FailureFiles(name_).LoadShrunkCase(seed_, *number);
    }

    // Shrinks `failure`, unless the saved result still fails in the same way.
    // Shrinking has a time limit, so repeating it could give a different run.
    std::vector<uint64_t> ShrinkChoices(uint64_t number, const Outcome &failure,
                                        int *shrink_steps)
    {
        const bool has_steps = failure.draws_faults
                                   ? !failure.step_starts.empty()
                                   : info_.explored == 0 && info_.turns == 0;
        const auto run = [this](const std::vector<uint64_t> &choices) {
            return Attempt(Choices(choices), HostChoice::Reuse);
        };
        std::optional<ShrunkCase> shrunk = SavedCase();

        event_budget_ = CandidateEventBudget(failure.events);
        if (!shrunk || !IsSameFailure(run(shrunk->choices), failure)) {
            shrunk =
                ShrinkFailure(failure, has_steps, explorer_shrink_time_, run);
            shrunk->reductions += explorer_shrink_steps_;
        }
        event_budget_ = UINT64_MAX;
        if (TheOptions().shrink_s > 0)
            FailureFiles(name_).SaveShrunkCase(seed_, number, *shrunk);
        *shrink_steps = shrunk->reductions;
        return shrunk->choices;
    }

    const TrialInfo info_;
    const TrialBody body_;
    const Reporting reporting_;
    const std::string name_;
    uint64_t seed_ = 0; // of the cases that are running
    std::optional<FailureReport> report_;
    bool stepwise_ = false, tracing_ = false, recording_ = false;
    bool monitored_ = true;
    uint64_t event_budget_ = UINT64_MAX;
    std::string trace_head_;
    std::optional<std::string> first_trace_; // the trace of the first case
    // The shrinking that the explorer has already done.
    int explorer_shrink_steps_ = 0;
    std::chrono::milliseconds explorer_shrink_time_{0};
};

} // namespace

Verdict RunGradedTest(const TrialInfo &info, TrialBody body,
                      Reporting reporting)
{
    ignore_minor_errors = false;
    Verdict strict = Runner(info, body, reporting).Run();
    if (!TheOptions().classify_minor_errors ||
        strict.status != Status::Failed || !strict.stopped_by_minor_error)
        return strict;
    // Repeat all cases, so that a minor error cannot hide a wrong result.
    ignore_minor_errors = true;
    Verdict lenient = Runner(info, body, reporting).Run();
    lenient.ms += strict.ms;
    strict.ms = lenient.ms;
    strict.passes_without_minor_errors = lenient.Succeeded();
    if (lenient.Succeeded())
        strict.harm = Harm::None;
    // If the error leads to a crash, the first report is closer to the bug.
    return lenient.Succeeded() || lenient.kind == strict.kind ? strict
                                                              : lenient;
}

void RunAsExplorer(const TrialInfo &info, TrialBody body)
{
    const Runner runner(info, body);

    if (!TheOptions().trace.empty()) {
        const uint64_t i = TheOptions().only_case.value_or(0);

        WriteFile(TheOptions().trace,
                  TraceInProcess(body, runner.ChoicesForCase(i),
                                 runner.TraceHead(i)));
        return;
    }
    Cases cases = runner.CasesToExplore();
    ExploreInProcess(body, &cases);
}

void RecordOrExit(const Verdict &verdict, bool shown)
{
    if (Record(verdict, shown))
        return;
    StopAllProcesses();
    std::_Exit(3);
}

void RecordSkipped(const TrialInfo &info)
{
    Verdict verdict;

    verdict.test = std::string(info.suite) + "." + info.name;
    verdict.skipped = true;
    RecordOrExit(verdict);
}

} // namespace judge
