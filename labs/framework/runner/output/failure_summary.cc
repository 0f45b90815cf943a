#include "runner/output/failure_summary.h"

#include "judge/support/regex.h"
#include "runner/output/full_report.h"
#include "runner/output/story_text.h"

#include <algorithm>
#include <sstream>

namespace judge
{
namespace
{

// Removes a field's empty lines, wraps it, and truncates it to `max_lines`
// lines.
FormattedField SummaryField(const FieldType &type, const std::string &text,
                            size_t max_lines, size_t columns)
{
    std::istringstream paragraphs(Abbreviated(text));
    const std::string label = LabelOf(type);
    std::string wrapped, kept, line;

    while (std::getline(paragraphs, line))
        if (!line.empty())
            wrapped += WrappedField(type, line, columns).text + "\n";
    std::istringstream lines(wrapped);
    for (size_t left = max_lines; left > 0 && std::getline(lines, line);
         left--) {
        if (left == 1 && lines.peek() != EOF)
            line =
                Shortened(label + line + " ...", columns).substr(label.size());
        kept += line + "\n";
    }
    return VerbatimField(type, kept);
}

// Returns the lines of a SummaryField, or "" if it is empty.
std::string SummaryLines(const FieldType &type, const std::string &text,
                         size_t max_lines, size_t columns)
{
    const FormattedField field = SummaryField(type, text, max_lines, columns);

    return field.text.empty() ? "" : FieldText(field);
}

std::string LastCalls(const std::vector<ReportedCall> &calls, size_t max_lines,
                      size_t columns)
{
    std::string text;
    size_t shown = 0;

    for (auto at = calls.rbegin(); at != calls.rend(); ++at, shown++) {
        const std::string longer = FormatCall(*at) + text;

        if (ScreenLines(longer, columns) >= max_lines)
            break;
        text = longer;
    }
    if (shown == 0)
        return "";
    return FieldText(BlockField(
        shown == calls.size() ? field::kCalls : field::kLastCalls, text));
}

// A narrow terminal would wrap a long command in the middle of a word, so this
// continues it on a second line, which starts with the seed.
std::string CommandLines(const FieldType &type, std::string command,
                         size_t columns)
{
    const size_t max_width = columns - Width(LabelOf(type));
    const size_t seed = command.find(" SEED=");

    if (columns < kColumns && Width(command) > max_width &&
        seed <= max_width - 2)
        command.replace(seed, 1, " \\\n");
    return command.empty() ? "" : FieldText(VerbatimField(type, command));
}

// Omits the outermost callers if they do not fit in `max_lines` lines.
std::string ShortWhere(std::vector<std::string> where, size_t max_lines,
                       size_t columns)
{
    while (where.size() > 1 &&
           ScreenLines(SummaryLines(field::kWhere, WhereSentence(where),
                                    kSummaryLines, columns)) > max_lines)
        where.pop_back();
    return WhereSentence(where);
}

// Returns the text of the "Seen" field. Prefers the story's wording, which
// refers to the story's steps instead of to trace events.
const std::string &SummarySeen(const ReportFields &fields)
{
    return fields.kind == ViolationKind::Expectation &&
                   fields.expected_is_broken_rule
               ? fields.story.sentence
               : fields.seen;
}

// Omits the test's rule if a monitor reported the violation, because that rule
// may be unrelated to the failure.
std::string SummaryRule(const ReportFields &fields)
{
    return fields.kind != ViolationKind::Expectation ||
                   fields.is_from_monitor || fields.expected_repeats_test_rule
               ? ""
               : fields.rule;
}

// Removes sentences from the end of `seen` until it fits in `max_lines` lines
// or only one sentence remains.
std::string LeadingSentences(std::string seen, size_t max_lines, size_t columns)
{
    for (size_t end; (end = seen.rfind(". ")) != std::string::npos &&
                     ScreenLines(SummaryLines(field::kSeen, seen, kSummaryLines,
                                              columns)) > max_lines;)
        seen.erase(end + 1);
    return seen;
}

// Line limits for the fields that precede a story.
struct StoryLayout {
    size_t seen, expected;
};

std::string SummaryWithLayout(const ReportFields &fields, StoryLayout layout,
                              size_t columns)
{
    // For a crash, the debugger is more useful than the story and the picture.
    const bool prefers_picture =
        fields.is_run && fields.kind == ViolationKind::Expectation;
    const bool has_story = prefers_picture && !fields.story.steps.empty();
    const std::string debug =
        CommandLines(field::kDebug, fields.debug, columns);
    const std::string commands =
        CommandLines(field::kAgain, fields.again, columns) +
        (prefers_picture
             ? CommandLines(field::kPicture, fields.picture, columns)
             : debug);
    std::string text;
    const auto lines_left = [&] {
        return kSummaryLines -
               std::min(kSummaryLines, ScreenLines(text + commands, columns));
    };
    const auto add = [&](const FieldType &type, const std::string &value,
                         size_t max_lines) {
        text += SummaryLines(type, value, std::min(max_lines, lines_left()),
                             columns);
    };

    const std::string seen =
        has_story ? LeadingSentences(SummarySeen(fields), layout.seen, columns)
                  : SummarySeen(fields);

    add(field::kSeen, seen, has_story ? layout.seen : 11);
    add(field::kExpected, fields.expected, has_story ? layout.expected : 4);
    add(field::kWhere, ShortWhere(fields.where, 2, columns), 2);
    add(field::kHint, fields.hint, 3);
    if (!has_story) {
        add(field::kRule, SummaryRule(fields), 3);
        if (fields.kind != ViolationKind::Leak)
            text += LastCalls(fields.calls, lines_left(), columns);
        return text + commands;
    }
    text += ReportText(
        FormatShortStory(fields.story, lines_left(), seen.size(), columns));
    // Add the test's rule and the debugger's command only if they still fit.
    const auto if_it_fits = [&](const std::string &lines) {
        return ScreenLines(lines, columns) <= lines_left() ? lines : "";
    };
    text += if_it_fits(SummaryLines(field::kTestRule, SummaryRule(fields),
                                    kSummaryLines, columns));
    return text + commands + if_it_fits(debug);
}

} // namespace

std::string FormatSummary(const ReportFields &fields, size_t columns)
{
    const std::string text = SummaryWithLayout(fields, {5, 3}, columns);

    // Make room for the steps that the story cannot omit.
    return ScreenLines(text, columns) <= kSummaryLines
               ? text
               : SummaryWithLayout(fields, {3, 2}, columns);
}

std::string Gist(const ReportFields &fields, size_t columns)
{
    std::string seen =
        SummaryField(field::kSeen, SummarySeen(fields), kSummaryLines, columns)
            .text;
    // Strip the node and time prefix, which would take up half of the line.
    const auto prefix = Match(seen, "^[Oo]n [a-z ]*node [0-9][^:]*: ");

    if (!prefix.empty())
        seen.erase(0, prefix[0].size());
    // For a memory error, the first line is already a complete summary.
    if (fields.kind == ViolationKind::Sanitizer ||
        fields.kind == ViolationKind::Leak)
        seen = seen.substr(0, seen.find('\n'));
    return seen;
}

} // namespace judge
