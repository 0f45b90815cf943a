#include "runner/output/failure_report.h"

#include "judge/support/bytes.h"
#include "judge/support/columns.h"
#include "judge/support/json_text.h"
#include "judge/support/lab_file.h"
#include "judge/support/options.h"
#include "judge/support/printable.h"
#include "runner/output/full_report.h"
#include "runner/output/handout_link.h"
#include "runner/output/relevant_steps.h"
#include "runner/output/source_lines.h"
#include "scenario/fault_script.h"
#include "trace/timeline.h"
#include "trace/violation_event.h"

#include <cctype>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <sstream>

namespace judge
{
namespace
{

// Returns the general coding rule that a violation of this kind breaks, or ""
// if the test's own rule applies.
std::string GeneralRule(ViolationKind kind)
{
    if (kind == ViolationKind::Nondeterminism)
        return "A node's behaviour depends only on its messages, clock and "
               "random numbers, so the same inputs produce the same run.";
    if (kind == ViolationKind::Leak)
        return "All allocated memory is freed by the time everything is "
               "closed.";
    if (kind == ViolationKind::Sanitizer)
        return "Your code makes no invalid memory accesses and has no "
               "undefined behaviour.";
    if (kind == ViolationKind::Hang || kind == ViolationKind::Flood)
        return "Every call into your code returns.";
    if (kind == ViolationKind::Exit || kind == ViolationKind::Crash)
        return "Every call into your code returns, for any arguments that the "
               "header allows.";
    if (kind == ViolationKind::Channel || kind == ViolationKind::Forbidden)
        return "Your code keeps no global state, calls only the allowed "
               "functions, and performs no I/O apart from debugging output.";
    if (kind == ViolationKind::Memory)
        return "Your code's memory usage is proportional to the amount of data "
               "that it stores.";
    return "";
}

// Returns true if `rule` equals `phrase`, apart from a capital first letter and
// a final full stop.
bool IsSameRule(const std::string &rule, const std::string &phrase)
{
    return rule.size() == phrase.size() + 1 && !phrase.empty() &&
           std::tolower(static_cast<unsigned char>(rule[0])) == phrase[0] &&
           rule.compare(1, phrase.size() - 1, phrase, 1) == 0;
}

// Sanitizes a step's call or result, and truncates its long lines.
std::string ShortStepText(const std::string &words)
{
    constexpr size_t kMaxLength = 400; // bytes per line
    std::istringstream in(Printable(words));
    std::string text;

    for (std::string line; std::getline(in, line);) {
        if (line.size() > kMaxLength)
            line = Utf8Prefix(line, kMaxLength - 3) + "...";
        text += (text.empty() ? "" : "\n") + line;
    }
    return text;
}

ReportedCall CallAt(const std::vector<Step> &steps, size_t index)
{
    const std::string answer = ShortStepText(steps[index].answer);
    std::string text = ShortStepText(steps[index].call);

    if (answer != " ")
        text += answer.empty() ? "  -> no result" : "  -> " + answer;
    return {index + 1, text};
}

std::string Source()
{
    const std::string &source = TheOptions().source;

    return source.empty() || source == "starter" ? "" : " SRC=" + source;
}

// Other kinds of failure have their own stack traces, or no single cause.
bool HasSourceLines(const Violation &violation)
{
    return violation.kind == ViolationKind::Expectation &&
           !violation.unimplemented && !violation.is_summary;
}

// Returns whether the failure occurred in a simulated node, rather than in a
// direct call to one of the student's functions.
bool FailedInNode(const Outcome &outcome)
{
    const std::vector<Step> &steps = outcome.session->Steps();

    if (outcome.session->Script().empty())
        return outcome.events > 0 || !outcome.calls.empty();
    return !outcome.trace.empty() &&
           (steps.empty() || !steps.back().answer.empty());
}

// Describes where the debugger stops in a simulated run.
std::string DebugHint(const Violation &violation,
                      const FailureTimeline &timeline)
{
    if (violation.kind != ViolationKind::Expectation ||
        timeline.suspect_handler.empty())
        return "add EVENT=NUMBER to stop in the handler of an event";
    return "stops in the handler of " + timeline.suspect_handler +
           "; add EVENT=NUMBER to choose another event";
}

} // namespace

std::string CauseOf(const Outcome &outcome)
{
    const Violation &violation = *outcome.violation;
    const std::vector<Step> &steps = outcome.session->Steps();

    if (violation.kind != ViolationKind::Expectation)
        return KindName(violation.kind) + (" " + violation.site);
    if (FailedInNode(outcome) || steps.empty() ||
        steps.back().function.empty() ||
        steps.back().function.starts_with("node_"))
        return violation.expected;
    return steps.back().function;
}

FailureReport::FailureReport(const TrialInfo &info, uint64_t seed)
    : info_(info), name_(std::string(info.suite) + "." + info.name),
      seed_(seed), files_(name_)
{
}

ReportFields FailureReport::Full(uint64_t number, int shrink_steps,
                                 const Outcome &outcome) const
{
    const Violation &violation = *outcome.violation;
    const std::string general_rule = GeneralRule(violation.kind);
    ReportFields fields = Minimal(outcome);

    // Files from an earlier failure would describe a different run.
    for (const char *extension :
         {".gdb", ".steps", ".calls", ".jsonl", ".html", ".txt"})
        files_.Remove(extension);
    fields.rule = general_rule.empty() ? info_.rule : general_rule;
    fields.link = HandoutLink(general_rule.empty() ? Anchor(violation.rule)
                                                   : "rules-of-the-house");
    fields.expected = violation.expected;
    if (violation.kind == ViolationKind::Expectation)
        fields.printed = Tail(outcome.session->Printed(), 12);
    if (outcome.trace.empty()) {
        AddCalls(outcome, &fields);
        if (shrink_steps > 0)
            fields.found = Found(number, shrink_steps) + " to the steps above.";
    } else {
        AddRun(number, shrink_steps, outcome, &fields);
        AddFaults(number, shrink_steps, outcome, &fields);
    }
    AddCommands(number, outcome, &fields);
    return fields;
}

ReportFields FailureReport::Minimal(const Outcome &outcome)
{
    ReportFields fields;

    fields.kind = outcome.violation->kind;
    fields.seen = outcome.violation->seen;
    return fields;
}

ReportFields FailureReport::NothingFound(uint64_t runs) const
{
    ReportFields fields;

    fields.is_run = true;
    fields.rule = info_.rule;
    fields.link = HandoutLink(Anchor());
    fields.seen = Format("none of the {} runs violated this rule. Try another "
                         "SEED to search different runs. The handout explains "
                         "whether a correct program can violate the rule",
                         runs);
    fields.again = Command("test", 0);
    return fields;
}

std::string FailureReport::TraceHead(uint64_t number) const
{
    // debug.sh relies on the order of the fields. ordered_json would keep it
    // too, but adds several seconds to the first build.
    const auto field = [](const std::string &key, const nlohmann::json &value) {
        return Format(",\"{}\":{}", key, JsonText(value));
    };
    const bool is_seed_secret = info_.race && TheOptions().race;

    return field("test", name_) + field("rule", info_.rule) +
           (is_seed_secret ? "" : field("seed", Hex(seed_))) +
           field("case", number) + field("lab", TheLab().id) +
           field("page", HandoutSection(Anchor()));
}

// Adds the relevant calls. If that omits any, the whole list is saved to a
// file.
void FailureReport::AddCalls(const Outcome &outcome, ReportFields *fields) const
{
    // Only tests with bulk input have more relevant calls than this.
    constexpr size_t kMaxCalls = 80, kEnds = 20;
    const Violation &violation = *outcome.violation;
    const std::vector<Step> &steps = outcome.session->Steps();

    if (HasSourceLines(violation))
        fields->where = LocateLastStep(*outcome.session);
    if (steps.empty() || violation.is_summary)
        return;
    std::vector<size_t> listed = RelevantSteps(steps, violation);

    fields->omits_unrelated_calls = listed.size() < steps.size();
    if (listed.size() > kMaxCalls) {
        fields->skipped_calls = listed.size() - 2 * kEnds;
        listed.erase(listed.begin() + kEnds, listed.end() - kEnds);
    }
    for (const size_t index : listed)
        fields->calls.push_back(CallAt(steps, index));
    if (listed.size() == steps.size() || TheOptions().quiet)
        return;
    std::string all;

    for (size_t i = 0; i < steps.size(); i++)
        all += FormatCall(CallAt(steps, i));
    if (files_.SaveStepList(all))
        fields->calls_file = files_.Path(".txt");
}

// Adds the fields that are derived from the trace, and saves the trace.
void FailureReport::AddRun(uint64_t number, int shrink_steps,
                           const Outcome &outcome, ReportFields *fields) const
{
    const Violation &violation = *outcome.violation;
    const FailureTimeline timeline = BuildFailureTimeline(
        outcome.trace, violation.expected, kColumns - kOperationsIndent);

    fields->is_run = true;
    fields->expected_is_broken_rule = timeline.broken_rule;
    fields->expected_repeats_test_rule =
        IsSameRule(info_.rule, violation.expected);
    fields->is_from_monitor = !violation.rule.empty();
    if (HasSourceLines(violation) && timeline.story.action &&
        FailedInNode(outcome))
        fields->where = LocateAction(*timeline.story.action, outcome.calls);
    fields->event = timeline.faulty_event;
    fields->hint = timeline.hint;
    fields->operations = timeline.operations;
    fields->story = timeline.story;
    // Omit the story for leaks, since it does not help to locate them.
    if (violation.kind == ViolationKind::Leak)
        fields->story.steps.clear();
    if (shrink_steps > 0)
        fields->found = Found(number, shrink_steps) + ". " + timeline.length;
    if (!info_.real && FailedInNode(outcome))
        fields->debug_hint = DebugHint(violation, timeline);
    const std::string trace =
        WithWhere(outcome.trace, WhereSentence(fields->where));

    fields->picture = files_.SaveTrace(trace);
    // A run on real processes cannot be replayed, so its trace is the only
    // record of it.
    if (!TheOptions().results.empty() &&
        (info_.real || TheOptions().all_traces))
        fields->trace = trace;
}

// Returns the anchor of the handout section that teaches a monitor's `rule`, or
// else that of this test's step or part.
std::string FailureReport::Anchor(const std::string &rule) const
{
    if (info_.search_anchor != nullptr)
        return info_.search_anchor;
    const auto test = TheLab().tests.find(name_);

    if (test != TheLab().tests.end() && !test->second.step.empty())
        return StepToReread(name_, rule);
    if (test != TheLab().tests.end())
        for (const Part &part : TheLab().parts)
            if (part.id == test->second.part)
                return part.anchor;
    return "";
}

std::string FailureReport::Found(uint64_t number, int shrink_steps) const
{
    return (RecordedChoices(name_) != nullptr ? "by running the fault script"
            : info_.turns > 0 ? "by enumerating event orderings, simplest first"
                              : Format("in random case {}", number)) +
           std::string(", then shrunk ") +
           (shrink_steps == 1 ? "once" : Format("{} times", shrink_steps));
}

// Adds the injected faults, and saves them as a script.
void FailureReport::AddFaults(uint64_t number, int shrink_steps,
                              const Outcome &outcome,
                              ReportFields *fields) const
{
    if (!outcome.draws_faults || outcome.faults.empty()) {
        files_.Remove(".nemesis");
        return;
    }
    const std::string replay = "make test-" + TheLab().id + " T=" + name_ +
                               " NEMESIS=" + files_.Path(".nemesis") + Source();
    const std::string origin = Format(
        "SEED={} CASE={}{}{}", Hex(seed_), number,
        LoadedFaultScript() != nullptr ? " NEMESIS=" + LoadedFaultScript()->file
                                       : "",
        shrink_steps > 0 ? ", after shrinking" : "");

    fields->faults = outcome.faults;
    if (files_.SaveFaults(outcome, origin, replay))
        fields->fault_replay = replay;
}

// Adds the commands, and saves the files that they need.
void FailureReport::AddCommands(uint64_t number, const Outcome &outcome,
                                ReportFields *fields) const
{
    const bool has_scenario = files_.SaveScenario(outcome.steps);

    fields->again = Command("test", number);
    if (info_.real || !FailedInNode(outcome)) {
        // If saving files is disabled, the debug command reruns the test to
        // create them.
        if (!outcome.session->Script().empty() &&
            (TheOptions().steps.empty() || files_.SaveCalls(*outcome.session)))
            fields->debug = Command("debug", number);
        return;
    }
    if (has_scenario)
        fields->step = "make step T=" + name_ + Source();
    // If there is no recording, the command runs the test again to create one.
    files_.SaveNodeCalls(outcome.calls);
    fields->debug = Command("debug", number);
}

// Returns the make command that reruns case `number`.
std::string FailureReport::Command(const std::string &target,
                                   uint64_t number) const
{
    std::string text = Format(
        "make {}-{} T={}",
        info_.search_anchor != nullptr && target == "test" ? "search" : target,
        TheLab().id, name_);

    if (info_.cases > 0 && RecordedChoices(name_) == nullptr)
        text += Format(" SEED={} CASE={}", Hex(seed_), number);
    else if (info_.race && TheOptions().seed_given && !TheOptions().race)
        text += " SEED=" + Hex(seed_);
    if (LoadedFaultScript() != nullptr)
        text += " NEMESIS=" + LoadedFaultScript()->file;
    return text + Source();
}

} // namespace judge
