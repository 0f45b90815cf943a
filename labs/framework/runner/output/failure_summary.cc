#include "runner/output/failure_summary.h"

#include "judge/support/columns.h"

#include <algorithm>
#include <sstream>

namespace judge
{
namespace
{

// Wraps a labelled field, and truncates it to `max_lines` lines.
std::string SummaryField(const std::string &label, const std::string &text,
                         size_t max_lines, size_t columns)
{
    std::istringstream paragraphs(Abbreviated(text));
    std::string wrapped, field, line;

    while (std::getline(paragraphs, line))
        if (!line.empty())
            wrapped += Paragraph(Left(wrapped.empty() ? "  " + label : "", 12),
                                 line, columns);
    std::istringstream lines(wrapped);
    for (size_t left = max_lines; left > 0 && std::getline(lines, line); left--)
        field += (left == 1 && lines.peek() != EOF
                      ? Shortened(line + " ...", columns)
                      : line) +
                 "\n";
    return field;
}

std::string LastCalls(const std::vector<std::string> &calls, size_t max_lines,
                      size_t columns)
{
    std::string text;
    size_t shown = 0;

    for (auto at = calls.rbegin(); at != calls.rend(); ++at, shown++) {
        if (ScreenLines(*at + text, columns) >= max_lines)
            break;
        text.insert(0, *at);
    }
    if (shown == 0)
        return "";
    return (shown == calls.size() ? "  Steps\n" : "  Last steps\n") + text;
}

// A narrow terminal would wrap a long command in the middle of a word, so this
// continues it on a second line, which starts with the seed.
std::string WrappedCommands(const std::string &commands, size_t columns)
{
    std::istringstream lines(commands);
    std::string text;

    for (std::string line; std::getline(lines, line);) {
        const size_t seed = line.find(" SEED=");

        if (columns < kColumns && Width(line) > columns && seed <= columns - 2)
            line.replace(seed, 1, " \\\n" + std::string(12, ' '));
        text += line + "\n";
    }
    return text;
}

} // namespace

std::string WhereSentence(const std::vector<std::string> &clauses)
{
    std::string text;

    for (const std::string &clause : clauses)
        text += (text.empty() ? "" : ", ") + clause;
    return text.empty() ? "" : text + ".";
}

std::string FormatSummary(const FailureSummary &summary)
{
    const bool has_story = !summary.story.steps.empty();
    const std::string commands =
        WrappedCommands(summary.commands, summary.columns);
    std::string text;
    const auto lines_left = [&] {
        return kSummaryLines -
               std::min(kSummaryLines,
                        ScreenLines(text + commands, summary.columns));
    };
    const auto add = [&](const char *label, const std::string &field,
                         size_t max_lines) {
        text += SummaryField(label, field, std::min(max_lines, lines_left()),
                             summary.columns);
    };

    add("Seen", summary.seen, has_story ? 5 : 11);
    add("Expected", summary.expected, has_story ? 3 : 4);
    // Omit the outermost callers if they do not fit.
    std::vector<std::string> where = summary.where;
    while (where.size() > 1 &&
           ScreenLines(SummaryField("Where", WhereSentence(where),
                                    kSummaryLines, summary.columns)) > 2)
        where.pop_back();
    add("Where", WhereSentence(where), 2);
    add("Hint", summary.hint, 3);
    if (!has_story) {
        add("Rule", summary.rule, 3);
        return text + LastCalls(summary.calls, lines_left(), summary.columns) +
               commands;
    }
    text += FormatShortStory(summary.story, lines_left(), summary.columns);
    // Add the test's rule and the optional command only if they still fit.
    const auto if_it_fits = [&](const std::string &lines) {
        return ScreenLines(lines, summary.columns) <= lines_left() ? lines : "";
    };
    text += if_it_fits(
        SummaryField("Test", summary.rule, kSummaryLines, summary.columns));
    return text + commands +
           if_it_fits(
               WrappedCommands(summary.optional_command, summary.columns));
}

} // namespace judge
