// timeline_lines.h: builds and selects the lines of a failure's timeline
// (timeline.h). One line may represent several events.
#pragma once

#include "trace/causality.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace judge
{

struct TimelineLine {
    size_t index = 0, last = 0; // the first and last event on the line
    size_t times = 1;
    std::string mark = "  ", who, what;
    // Replaces `who` when the line is indented below its handler.
    std::string child;
    size_t handler = kNoEvent;  // the handler that produced the event
    std::optional<uint64_t> op; // printed after `what`
    std::string after;          // printed after `op`
    std::vector<uint64_t> also; // other nodes with the same action
    bool important = false;     // shown even if the run is too long
    bool focus = false; // the faulty event, its handler or one of its causes
};

// Returns a line that describes only trace.events[index], without a mark.
TimelineLine LineOfEvent(const Trace &trace, const TraceLinks &links,
                         size_t index);

// Returns the lines for the operations `ops` and for the faults in the run.
// Covers all operations if `ops` is empty.
std::vector<TimelineLine> BuildTimelineLines(const Trace &trace,
                                             const TraceLinks &links,
                                             const std::set<uint64_t> &ops);

// Selects about `max_lines` lines and returns their indexes. Important lines
// and the lines in focus are always selected. The puts in `missing` get up to
// two thirds of the remaining space, and the other operations share the rest
// equally, with later lines preferred. If `ops` is empty, the space is instead
// split 1:2 between the start and the end of the run.
std::set<size_t> SelectTimelineLines(const std::vector<TimelineLine> &lines,
                                     const TraceLinks &links,
                                     const std::set<uint64_t> &ops,
                                     const std::set<uint64_t> &missing,
                                     size_t max_lines);

// Returns the numbers that follow `prefix` (trace/format.h) in `text`, in
// order of appearance.
std::vector<uint64_t> ReferencesIn(const std::string &text,
                                   const std::string &prefix);

} // namespace judge
