#include "runner/output/failure_report.h"

#include "judge/support/bytes.h"
#include "judge/support/columns.h"
#include "judge/support/json_text.h"
#include "judge/support/lab_file.h"
#include "judge/support/options.h"
#include "judge/support/printable.h"
#include "runner/output/failure_summary.h"
#include "runner/output/relevant_steps.h"
#include "runner/output/source_lines.h"
#include "scenario/fault_script.h"
#include "trace/timeline.h"
#include "trace/violation_event.h"

#include <algorithm>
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

// Returns the path of the HTML version of the handout, which is the version
// that students read.
std::string HandoutPage()
{
    std::string path = TheLab().handout;

    if (path.size() > 3 && path.compare(path.size() - 3, 3, ".md") == 0)
        path.replace(path.size() - 3, 3, ".html");
    return path;
}

std::string Indented(const std::string &text)
{
    std::string out;

    for (const char c : text) {
        out += c;
        if (c == '\n')
            out += "            ";
    }
    while (!out.empty() && (out.back() == ' ' || out.back() == '\n'))
        out.pop_back();
    return out + "\n";
}

// Formats a step's call or result, truncating long lines and indenting
// continuation lines.
std::string FormatStepText(const std::string &words)
{
    constexpr size_t kMaxLength = 400; // bytes per line
    std::istringstream in(Printable(words));
    std::string text;

    for (std::string line; std::getline(in, line);) {
        if (line.size() > kMaxLength)
            line = Utf8Prefix(line, kMaxLength - 3) + "...";
        text += (text.empty() ? "" : "\n" + std::string(13, ' ')) + line;
    }
    return text;
}

std::string CallAndResult(const Step &step)
{
    const std::string answer = FormatStepText(step.answer);
    std::string text = FormatStepText(step.call);

    if (answer != " ")
        text += answer.empty() ? "  -> no result" : "  -> " + answer;
    return text;
}

std::string FormatStep(const std::vector<Step> &steps, size_t index)
{
    return Right(std::to_string(index + 1), 9) + "  " +
           CallAndResult(steps[index]) + "\n";
}

// Returns the report's "Steps" field. If it omits any steps, the whole list is
// saved to a file.
std::string StepsField(const Outcome &outcome, const FailureFiles &files)
{
    // Only tests with bulk input have more relevant steps than this.
    constexpr size_t kMaxSteps = 80, kEnds = 20;
    const std::vector<Step> &steps = outcome.session->Steps();
    const std::vector<size_t> relevant =
        RelevantSteps(steps, *outcome.violation);
    const size_t excess =
        relevant.size() > kMaxSteps ? relevant.size() - 2 * kEnds : 0;
    std::string text = "  Steps\n", all;

    for (size_t i = 0; i < relevant.size(); i++) {
        if (i == kEnds && excess > 0) {
            text += "            ... " + std::to_string(excess) +
                    " more steps ...\n";
            i += excess;
        }
        text += FormatStep(steps, relevant[i]);
    }
    if (relevant.size() < steps.size())
        text += "            (omitted: earlier read-only calls, and calls on "
                "unrelated objects)\n";
    if (relevant.size() - excess == steps.size() || TheOptions().quiet)
        return text;
    for (size_t i = 0; i < steps.size(); i++)
        all += FormatStep(steps, i);
    if (files.SaveStepList(all))
        text += "            (all steps: " + files.Path(".txt") + ")\n";
    return text;
}

std::string Source()
{
    const std::string &source = TheOptions().source;

    return source.empty() || source == "starter" ? "" : " SRC=" + source;
}

std::string Shifted(const std::string &lines)
{
    std::string text, line;
    std::istringstream in(lines);

    while (std::getline(in, line))
        text += std::string(line.empty() ? 0 : 4, ' ') + line + "\n";
    return text;
}

// Wraps `text` so that each sentence starts on a new line. Full stops inside
// double quotes do not end a sentence.
std::string OneSentencePerLine(const std::string &first,
                               const std::string &text)
{
    std::string out, sentence;
    bool quoted = false;
    const auto end = [&] {
        if (!sentence.empty())
            out += Paragraph(
                out.empty() ? first : std::string(first.size(), ' '), sentence);
        sentence.clear();
    };

    for (size_t i = 0; i < text.size(); i++) {
        quoted ^= text[i] == '"';
        if (text[i] == '\n') {
            end();
            quoted = false;
            continue;
        }
        if (text[i] == ' ' && sentence.empty())
            continue;
        sentence += text[i];
        if (!quoted && text.compare(i, 2, ". ") == 0)
            end();
    }
    if (!out.empty() && !sentence.empty() && sentence.back() != '.' &&
        sentence.back() != ')')
        sentence += '.';
    end();
    return out;
}

std::string Printed(const Outcome &outcome)
{
    const std::string &printed = outcome.session->Printed();

    if (outcome.violation->kind != ViolationKind::Expectation ||
        printed.empty())
        return "";
    return "  Printed   " + Indented(Tail(printed, 12));
}

// Returns the report's "Event" field, or an empty string if no event is known
// to be faulty.
std::string EventField(const FailureTimeline &timeline)
{
    std::istringstream lines(timeline.faulty_event);
    std::string text;

    for (std::string line; std::getline(lines, line);)
        text += Paragraph(text.empty() ? "  Event     " : "            ", line);
    return text;
}

// Other kinds of failure have their own stack traces, or no single cause.
bool HasSourceLines(const Violation &violation)
{
    return violation.kind == ViolationKind::Expectation &&
           !violation.unimplemented && !violation.is_summary;
}

std::string WhereField(const std::vector<std::string> &where)
{
    return where.empty() ? "" : Paragraph("  Where     ", WhereSentence(where));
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

// Returns FailureText::cause: the location of an error, the rule that a node
// broke, or the function whose result was wrong.
std::string CauseOf(const Outcome &outcome)
{
    const Violation &violation = *outcome.violation;
    const std::vector<Step> &steps = outcome.session->Steps();

    if (violation.kind != ViolationKind::Expectation)
        return KindName(violation.kind) + (" " + violation.site);
    if (FailedInNode(outcome) || steps.empty() ||
        steps.back().function.empty() ||
        steps.back().function.rfind("node_", 0) == 0)
        return violation.expected;
    return steps.back().function;
}

} // namespace

FailureReport::FailureReport(const TrialInfo &info, uint64_t seed)
    : info_(info), name_(std::string(info.suite) + "." + info.name),
      seed_(seed), files_(name_)
{
}

FailureText FailureReport::Text(uint64_t number, int shrink_steps,
                                const Outcome &outcome) const
{
    // Files from an earlier failure would describe a different run.
    for (const char *extension :
         {".gdb", ".steps", ".calls", ".jsonl", ".html", ".txt"})
        files_.Remove(extension);
    FailureText text = outcome.trace.empty()
                           ? TextOfCalls(number, shrink_steps, outcome)
                           : TextOfRun(number, shrink_steps, outcome);

    text.cause = CauseOf(outcome);
    text.fields.again = text.again = Command("test", number);
    if (text.fields.rule.empty())
        text.fields.rule = Rule(*outcome.violation);
    text.fields.seen = outcome.violation->seen;
    return text;
}

FailureText FailureReport::Brief(const Outcome &outcome)
{
    const std::string &seen = outcome.violation->seen;
    FailureText text = {"  Seen      " + Indented(seen), FormatSummary({seen}),
                        CauseOf(outcome)};

    text.fields.seen = seen;
    return text;
}

FailureText FailureReport::NothingFound(uint64_t runs) const
{
    const std::string seen = OneSentencePerLine(
        "  Seen      ", "none of the " + std::to_string(runs) +
                            " runs violated this rule. Try another SEED to "
                            "search different runs. The handout explains "
                            "whether a correct program can violate the rule");

    return {Paragraph("  Rule      ", info_.rule) + "            (" +
                HandoutPage() + "#" + Anchor() + ")\n" + seen + "  Again     " +
                Command("test", 0) + "\n",
            seen};
}

std::string FailureReport::TraceHead(uint64_t number) const
{
    // debug.sh relies on the order of the fields. ordered_json would keep it
    // too, but adds several seconds to the first build.
    const auto field = [](const std::string &key, const nlohmann::json &value) {
        return ",\"" + key + "\":" + JsonText(value);
    };

    return field("test", name_) + field("rule", info_.rule) +
           field("seed", Hex(seed_)) + field("case", number) +
           field("lab", TheLab().id) +
           field("page", HandoutPage() + "#" + Anchor());
}

FailureText FailureReport::TextOfCalls(uint64_t number, int shrink_steps,
                                       const Outcome &outcome) const
{
    const Violation &violation = *outcome.violation;
    const std::vector<Step> &steps = outcome.session->Steps();
    const auto where = HasSourceLines(violation)
                           ? LocateLastStep(*outcome.session)
                           : std::vector<std::string>{};
    std::string text =
        "  Rule      " + Indented(Rule(violation)) + Place(violation);

    if (!steps.empty() && !violation.is_summary)
        text += StepsField(outcome, files_);
    if (!violation.expected.empty())
        text += "  Expected  " + Indented(violation.expected);
    text += "  Seen      " + Indented(violation.seen) + WhereField(where) +
            Printed(outcome);
    if (shrink_steps > 0)
        text += "  Found     " + Found(number, shrink_steps) +
                " to the steps above.\n";
    FailureSummary summary = {violation.seen, violation.expected};

    summary.where = where;
    summary.columns = TerminalColumns();
    if (violation.kind == ViolationKind::Expectation)
        summary.rule = info_.rule;
    if (violation.kind != ViolationKind::Leak && !violation.is_summary)
        for (const size_t index : RelevantSteps(steps, violation))
            summary.calls.push_back(FormatStep(steps, index));
    const ReportCommands commands = Commands(number, outcome);

    summary.commands = commands.again + commands.debug;
    FailureText result = {text + commands.again + commands.step +
                              commands.debug,
                          FormatSummary(summary)};

    result.fields.expected = violation.expected;
    if (!steps.empty() && !violation.is_summary)
        for (const size_t index : RelevantSteps(steps, violation))
            result.fields.calls.push_back(CallAndResult(steps[index]));
    return result;
}

// Describes the violation first, followed by the story of the run.
FailureText FailureReport::TextOfRun(uint64_t number, int shrink_steps,
                                     const Outcome &outcome) const
{
    const Violation &violation = *outcome.violation;
    const FailureTimeline timeline =
        BuildFailureTimeline(outcome.trace, violation.expected,

                             kColumns - 4);
    const bool is_other_rule =
        timeline.broken_rule && !IsSameRule(info_.rule, violation.expected);
    const auto where = HasSourceLines(violation) && timeline.story.action &&
                               FailedInNode(outcome)
                           ? LocateAction(*timeline.story.action, outcome.calls)
                           : std::vector<std::string>{};
    std::string finding;

    if (!violation.expected.empty() && (is_other_rule || !timeline.broken_rule))
        finding += Paragraph("  Expected  ", violation.expected);
    finding += EventField(timeline);
    // Other kinds of violation, such as sanitizer reports, are already
    // formatted.
    finding += violation.kind == ViolationKind::Expectation
                   ? OneSentencePerLine("  Seen      ", violation.seen)
                   : "  Seen      " + Indented(violation.seen);
    finding += WhereField(where);
    if (!timeline.hint.empty())
        finding += Paragraph("  Hint      ", timeline.hint);
    // Report the violated rule first, because it may be unrelated to what the
    // test checks.
    const bool is_unrelated_test =
        is_other_rule && violation.kind == ViolationKind::Expectation;
    std::string text = is_unrelated_test
                           ? finding +
                                 Paragraph("  Test      ", Rule(violation)) +
                                 Place(violation)
                           : Paragraph("  Rule      ", Rule(violation)) +
                                 Place(violation) + finding;
    text += Printed(outcome);
    if (!timeline.operations.empty())
        text += "\n" + Shifted(timeline.operations) + "\n";
    // Omit the story for leaks, since it does not help to locate them.
    if (violation.kind != ViolationKind::Leak)
        text += FormatStory(timeline.story);
    if (shrink_steps > 0)
        text += Paragraph("  Found     ",
                          Found(number, shrink_steps) + ". " + timeline.length);
    const ReportCommands commands = Commands(number, outcome);

    text += Faults(number, shrink_steps, outcome) + commands.again +
            commands.step + commands.debug;
    if (!info_.real && FailedInNode(outcome))
        text += violation.kind == ViolationKind::Expectation &&
                        !timeline.suspect_handler.empty()
                    ? "            (stops in the handler of " +
                          timeline.suspect_handler +
                          "; add EVENT=NUMBER to choose another event)\n"
                    : "            (add EVENT=NUMBER to stop in the handler of "
                      "an event)\n";
    const std::string picture =
        files_.SaveTrace(WithWhere(outcome.trace, WhereSentence(where)));
    FailureSummary summary = {violation.seen, violation.expected};

    summary.where = where;
    summary.columns = TerminalColumns();
    summary.hint = timeline.hint;
    summary.commands = commands.again + commands.debug;
    if (violation.kind == ViolationKind::Expectation) {
        if (timeline.broken_rule)
            summary.seen = timeline.story.sentence;
        // Omit the test's rule if a monitor reported the violation, because
        // that rule may be unrelated to the failure.
        if (violation.rule.empty() &&
            !IsSameRule(info_.rule, violation.expected))
            summary.rule = info_.rule;
        summary.story = timeline.story;
        summary.optional_command = commands.debug;
        summary.commands = commands.again + picture;
    }
    FailureText result = {text + picture, FormatSummary(summary)};

    if (is_unrelated_test)
        result.fields.rule = violation.expected;
    else if (is_other_rule || !timeline.broken_rule)
        result.fields.expected = violation.expected;
    result.fields.event = timeline.faulty_event;
    result.fields.setting = timeline.story.setting;
    if (violation.kind != ViolationKind::Leak)
        for (const StoryStep &step : timeline.story.steps)
            result.fields.story.push_back(
                std::to_string(result.fields.story.size() + 1) + ". " +
                step.text);
    return result;
}

std::string FailureReport::Rule(const Violation &violation) const
{
    const std::string general = GeneralRule(violation.kind);

    return general.empty() ? info_.rule : general;
}

std::string FailureReport::Place(const Violation &violation) const
{
    return "            (" + HandoutPage() + "#" +
           (GeneralRule(violation.kind).empty() ? Anchor(violation.rule)
                                                : "rules-of-the-house") +
           ")\n";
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
                              : "in random case " + std::to_string(number)) +
           std::string(", then shrunk ") +
           (shrink_steps == 1 ? "once"
                              : std::to_string(shrink_steps) + " times");
}

// Saves the injected faults as a script, and returns the report's "Faults"
// field. The field lists the faults if there are only a few, and gives the
// command that replays them.
std::string FailureReport::Faults(uint64_t number, int shrink_steps,
                                  const Outcome &outcome) const
{
    constexpr std::ptrdiff_t kLines = 8;
    const std::string margin(12, ' ');
    const std::ptrdiff_t lines =
        std::count(outcome.faults.begin(), outcome.faults.end(), '\n');
    std::string text;

    if (!outcome.draws_faults || lines == 0) {
        files_.Remove(".nemesis");
        return "";
    }
    if (lines <= kLines) {
        std::istringstream in(outcome.faults);

        for (std::string line; std::getline(in, line);)
            text += (text.empty() ? "  Faults    " : margin) + line + "\n";
    }
    const std::string again = "make test-" + TheLab().id + " T=" + name_ +
                              " NEMESIS=" + files_.Path(".nemesis") + Source();
    const std::string origin = "SEED=" + Hex(seed_) +
                               " CASE=" + std::to_string(number) +
                               (LoadedFaultScript() != nullptr
                                    ? " NEMESIS=" + LoadedFaultScript()->file
                                    : "") +
                               (shrink_steps > 0 ? ", after shrinking" : "");
    if (!files_.SaveFaults(outcome, origin, again))
        return text;
    if (text.empty())
        text = "  Faults    " + std::to_string(lines) + " lines\n";
    return text + margin + "(" + again + "\n" + margin +
           " replays these faults)\n";
}

FailureReport::ReportCommands
FailureReport::Commands(uint64_t number, const Outcome &outcome) const
{
    const std::string again = "  Again     " + Command("test", number) + "\n";
    const std::string debug = "  Debug     " + Command("debug", number) + "\n";
    const std::string step =
        files_.SaveScenario(outcome.steps)
            ? "  Step      make step T=" + name_ + Source() + "\n"
            : "";

    if (info_.real || !FailedInNode(outcome))
        return {again, "", files_.SaveCalls(*outcome.session) ? debug : ""};
    // If there is no recording, the command runs the test again to create one.
    files_.SaveNodeCalls(outcome.calls);
    return {again, step, debug};
}

// Returns the make command that reruns case `number`.
std::string FailureReport::Command(const std::string &target,
                                   uint64_t number) const
{
    std::string text =
        "make " +
        (info_.search_anchor != nullptr && target == "test" ? "search"
                                                            : target) +
        "-" + TheLab().id + " T=" + name_;

    if (info_.cases > 0 && RecordedChoices(name_) == nullptr)
        text += " SEED=" + Hex(seed_) + " CASE=" + std::to_string(number);
    else if (info_.race && TheOptions().seed_given && !TheOptions().race)
        text += " SEED=" + Hex(seed_);
    if (LoadedFaultScript() != nullptr)
        text += " NEMESIS=" + LoadedFaultScript()->file;
    return text + Source();
}

} // namespace judge
