// timeline_lines.h: what happened in a cluster's run, line by line, as a failure's text tells
// it (failure_timeline.h). A line may stand for several events.
#pragma once

#include "harness/trace/causality.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace judge
{

struct RunLine {
    size_t index = 0, last = 0; // the first event, the last
    size_t times = 1;
    std::string mark = "  ", who, what;
    std::string child;          // instead of `who` below the handler's line
    size_t handler = kNoEvent;  // whose effect it is
    std::optional<uint64_t> op; // told after `what`, where it fits
    std::string after;          // told after `op`
    std::vector<uint64_t> also; // and after that: which nodes did the same
    bool important = false;     // is told, however long the run
};

// What was done for these operations, and the faults meanwhile; of all operations if `ops`
// is empty.
std::vector<RunLine> LinesOfRun(const Trace &trace, const TraceLinks &links,
                                const std::set<uint64_t> &ops);

// The lines to be told, by their places, where `most` is the limit: the important ones;
// of `missing`, a put that was lost, as much as leaves a third of the room; and as many
// of each other operation, always the last ones. Of a run without operations the
// beginning and more of the end.
std::set<size_t> ChooseLines(const std::vector<RunLine> &lines,
                             const TraceLinks &links,
                             const std::set<uint64_t> &ops,
                             const std::set<uint64_t> &missing, size_t most);

// Returns the numbers that follow `prefix` (trace/format.h) in `text`, in order.
std::vector<uint64_t> ReferencesIn(const std::string &text,
                                   const std::string &prefix);

} // namespace judge
