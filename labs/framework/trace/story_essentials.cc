#include "trace/story_essentials.h"

#include <algorithm>

namespace judge
{
namespace
{

// Returns whether `later` is the recovery from `fault`.
bool EndsFault(const TraceEvent &fault, const TraceEvent &later)
{
    if (fault.kind == "cut")
        return later.kind == "join" && later.from == fault.from &&
               later.to == fault.to;
    return later.n == fault.n &&
           (later.kind == "open" ||
            (fault.kind == "pause" && later.kind == "resume"));
}

// Returns the trace positions that matter most for the violation: the faulty
// event, the end of the story, and the ends of the first operations named in
// the violation.
std::set<size_t> DecisiveMoments(const StoryScope &scope)
{
    constexpr size_t kMaxOperations = 2; // such as a get and the put it missed
    const std::vector<uint64_t> &named = scope.violation.ops;
    std::set<size_t> moments = {scope.faulty, scope.end};

    for (size_t i = 0; i < std::min(named.size(), kMaxOperations); i++)
        if (scope.ops.contains(named[i]))
            moments.insert(scope.links.operations.at(named[i]).end);
    moments.erase(moments.upper_bound(scope.end), moments.end());
    return moments;
}

// Returns the faults in `events` that a story must keep: faults that are active
// at a decisive moment, faults that destroy data, and the last crash and
// restart before the faulty event and before the end of the story. If a node is
// blamed, the last crash is chosen among that node's crashes.
std::set<size_t> EssentialFaults(const StoryScope &scope,
                                 const std::set<size_t> &events)
{
    const std::vector<TraceEvent> &all = scope.trace.events;
    const std::set<size_t> moments = DecisiveMoments(scope);
    const auto blamed =
        scope.faulty == kNoEvent ? scope.violation.n : all[scope.faulty].n;
    std::map<size_t, std::pair<size_t, size_t>> last_crashes; // by moment
    std::set<size_t> faults;

    for (const size_t index : events) {
        const TraceEvent &fault = all[index];

        if (fault.kind == "wipe" ||
            (fault.kind == "crash" &&
             LostWrites(scope.trace, scope.links, index) > 0))
            faults.insert(index);
        if (fault.kind != "cut" && fault.kind != "crash" &&
            fault.kind != "pause")
            continue;
        size_t recovery = index + 1;

        while (recovery < scope.end && !EndsFault(fault, all[recovery]))
            recovery++;
        if (const auto next = moments.upper_bound(index);
            next != moments.end() && *next <= recovery)
            faults.insert(index);
        for (const size_t moment : {scope.faulty, scope.end})
            if (fault.kind == "crash" && index < moment &&
                (!blamed || fault.n == blamed))
                last_crashes[moment] = {index, recovery};
    }
    for (const auto &[moment, crash] : last_crashes)
        faults.insert({crash.first, crash.second});
    return faults;
}

} // namespace

void MarkEssentialSteps(const StoryScope &scope, std::vector<StoryStep> *steps)
{
    std::set<size_t> events;

    for (const StoryStep &step : *steps)
        if (step.kind == "fault")
            events.insert(step.events.begin(), step.events.end());
    const std::set<size_t> faults = EssentialFaults(scope, events);
    std::set<size_t> left = scope.essential;

    for (StoryStep &step : *steps) {
        step.is_essential = step.is_wrong || &step == &steps->back();
        for (const size_t index : step.events)
            step.is_essential |= left.erase(index) > 0 ||
                                 (index < scope.end && faults.contains(index));
    }
}

} // namespace judge
