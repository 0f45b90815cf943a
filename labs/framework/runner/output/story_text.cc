#include "runner/output/story_text.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>

namespace judge
{
namespace
{

// Formats a step, followed by its debug output if `is_detailed` is true.
FormattedReport FormatStoryStep(const Story &story, size_t index,
                                bool is_detailed, size_t columns)
{
    const StoryStep &step = story.steps[index];
    const std::string label =
        Right(std::to_string(index + 1), kLabelIndent + 3) + ". ";
    const std::string event =
        is_detailed ? Format(" [#{}]", step.event_number) : "";
    FormattedReport fields = {
        WrappedField(field::kStoryStep, label, step.text + event, columns)};

    if (step.is_wrong) {
        const std::string mark =
            step.is_first_wrong ? "<- first wrong step" : "<- wrong step";
        std::string &text = fields[0].text;
        const std::string last_line = text.substr(text.rfind('\n') + 1);
        const bool fits = Width(label + last_line + "  " + mark) <= columns;

        text += (fits ? "  " : "\n") + mark;
    }
    for (size_t i = 0; is_detailed && i < step.notes.size(); i++)
        fields.push_back(WrappedField(field::kStoryNote,
                                      Right("| ", kTextIndent - 1),
                                      step.notes[i], columns));
    return fields;
}

FormattedField StoryHeading(const Story &story, size_t shown, size_t columns)
{
    const size_t count = story.steps.size();
    const std::string label = LabelOf(field::kStory);
    const std::string share =
        shown == count ? "" : Format("{} of {} steps; ", shown, count);
    const std::string line =
        Shortened(label + "(" + share + story.setting, columns - 1) + ")";

    return VerbatimField(field::kStory, line.substr(label.size()));
}

// Selects the essential steps and those that the first `seen_size` bytes of the
// story's sentence mention, even if they exceed `max_lines`. Fills the
// remaining lines by importance, and with later steps before earlier ones. Gaps
// in the numbering show where steps were omitted.
FormattedReport FitStory(const Story &story, size_t max_lines, size_t seen_size,
                         bool is_detailed, size_t columns)
{
    constexpr size_t kRecent = 3;
    constexpr int kRequired = 2 * StoryStep::kDecisive + 1;
    const size_t count = story.steps.size();
    std::set<std::pair<int, size_t>, std::greater<>> order;
    std::map<size_t, FormattedReport> shown;
    size_t lines = 1;

    for (size_t i = 0; i < count; i++) {
        const StoryStep &step = story.steps[i];

        order.insert(
            {step.is_essential || step.mentioned_at < seen_size
                 ? kRequired
                 : std::max(2 * step.rank, i + kRecent >= count ? 3 : 0),
             i});
    }
    for (const auto &[importance, index] : order) {
        const FormattedReport step =
            FormatStoryStep(story, index, is_detailed, columns);

        lines += ScreenLines(ReportText(step), columns);
        if (lines > max_lines && importance < kRequired)
            break;
        shown[index] = step;
    }
    if (shown.empty())
        return {};
    FormattedReport fields = {StoryHeading(story, shown.size(), columns)};

    for (const auto &[index, step] : shown)
        fields.insert(fields.end(), step.begin(), step.end());
    return fields;
}

} // namespace

FormattedReport FormatStory(const Story &story)
{
    constexpr size_t kMaxLines = 80;

    return FitStory(story, kMaxLines, story.sentence.size(), true, kColumns);
}

FormattedReport FormatShortStory(const Story &story, size_t max_lines,
                                 size_t seen_size, size_t columns)
{
    return FitStory(story, max_lines, seen_size, false, columns);
}

} // namespace judge
