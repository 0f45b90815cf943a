// story_reports.cc: describes changes in the values that nodes report.
#include "trace/story_phrases.h"
#include "trace/story_steps.h"

#include <algorithm>
#include <sstream>

namespace judge
{
namespace
{

// Splits "role=leader peers=2 3" into "role=leader" and "peers=2 3".
std::vector<std::string> SplitReport(const std::string &report)
{
    std::istringstream words(report);
    std::vector<std::string> values;

    for (std::string word; words >> word;)
        if (values.empty() || word.contains('='))
            values.push_back(word);
        else
            values.back() += " " + word;
    return values;
}

// Returns the node's previous report since it started, or an empty string.
std::string PreviousReport(const Trace &trace, size_t note)
{
    for (size_t i = note; i-- > 0;) {
        const TraceEvent &event = trace.events[i];

        if (event.n != trace.events[note].n)
            continue;
        if (event.kind == "open")
            break;
        if (const auto report = ReportedIn(event))
            return *report;
    }
    return "";
}

// Returns the changed values. If the only change was a removal, returns all
// current values.
std::string ChangedValues(const Trace &trace, size_t note)
{
    const std::string report = *ReportedIn(trace.events[note]);
    const auto before = SplitReport(PreviousReport(trace, note));
    std::string changed;

    for (const std::string &value : SplitReport(report))
        if (!std::ranges::contains(before, value))
            changed += (changed.empty() ? "" : " ") + value;
    return changed.empty() ? report : changed;
}

} // namespace

StoryStep ReportStep(const StoryScope &scope, const std::vector<size_t> &notes)
{
    const std::vector<TraceEvent> &events = scope.trace.events;
    StoryStep step = {"change", events[notes[0]].n, "", notes};

    for (const size_t note : notes)
        AppendSentence(&step.text, NodesPhrase({*events[note].n}) +
                                       " reports " +
                                       ChangedValues(scope.trace, note));
    step.rank = StoryStep::kState;
    return step;
}

} // namespace judge
