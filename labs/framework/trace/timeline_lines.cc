#include "trace/timeline_lines.h"

#include "judge/support/columns.h"
#include "trace/event_text.h"

#include <algorithm>
#include <map>

namespace judge
{

const char *FaultMark(const std::string &kind)
{
    static const std::map<std::string, const char *> marks = {
        {"crash", "!!"}, {"wipe", "!!"}, {"fail", "!!"},  {"violation", "!!"},
        {"cut", "--"},   {"join", "--"}, {"pause", "--"}, {"resume", "--"},
        {"slow", "--"},  {"skew", "--"}, {"full", "--"},  {"room", "--"},
        {"open", "  "},  {"phase", "=="}};
    const auto mark = marks.find(kind);

    return mark == marks.end() ? nullptr : mark->second;
}

TimelineLine LineOfEvent(const Trace &trace, const TraceLinks &links,
                         size_t index)
{
    const TraceEvent &event = trace.events[index];
    const EventDescription description = DescribeEvent(trace, links, index);
    TimelineLine line = {index, links.events[index].handler, description.who,
                         description.what};

    if (const char *const mark = FaultMark(event.kind))
        line.mark = mark;
    else if (event.kind == "invoke")
        line.mark = ">>";
    else if (event.kind == "return" || event.kind == "abandon")
        line.mark = "<<";
    else if (event.kind == "lose")
        line.mark = "xx";
    else if (event.kind == "send")
        line.child = Left("-> " + NodeName(*event.to), 6) + " ";
    else
        line.child = line.what;
    if (event.kind == "violation") // the explanation is printed at the end
        line.what = "broken rule: " + *event.rule;
    if (!event.op) // otherwise the text includes it
        line.op = links.events[index].op;
    return line;
}

std::set<size_t> SelectTimelineLines(const std::vector<TimelineLine> &lines,
                                     size_t max_lines)
{
    constexpr size_t kMaxCrashLines = 5;
    std::set<size_t> chosen;

    for (size_t i = 0; i < lines.size(); i++)
        if (lines.size() <= max_lines || lines[i].focus)
            chosen.insert(i);
    // Without the latest crashes, the remaining lines would be misleading.
    for (size_t i = lines.size(), left = kMaxCrashLines; left > 0 && i-- > 0;)
        if (lines[i].mark == "!!") {
            chosen.insert(i);
            left--;
        }
    size_t budget = max_lines - std::min(max_lines, chosen.size());
    const size_t head = std::min(lines.size(), budget / 3);

    for (size_t i = 0; i < head; i++)
        budget -= chosen.insert(i).second;
    for (size_t i = lines.size(); budget > 0 && i-- > 0;)
        budget -= chosen.insert(i).second;
    for (size_t i = 0; i < lines.size(); i++)
        if ((i == 0 || chosen.contains(i - 1)) &&
            (i + 1 == lines.size() || chosen.contains(i + 1)))
            // Replacing one line with an omission marker saves no space.
            chosen.insert(i);
    return chosen;
}

} // namespace judge
