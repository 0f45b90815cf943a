// timeline_lines.h: builds and selects the lines of a narrative (timeline.h).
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
    size_t index;
    size_t handler; // the handler that produced the event
    std::string who, what, mark = "  ";
    // Replaces `who` when the line is indented below its handler.
    std::string child = {};
    std::optional<uint64_t> op = {}; // printed after `what`
    bool focus = false;              // shown even if the run is too long
};

// Returns the timeline marker for a fault, recovery or violation, or null for
// other events.
const char *FaultMark(const std::string &kind);

TimelineLine LineOfEvent(const Trace &trace, const TraceLinks &links,
                         size_t index);

// Selects about `max_lines` lines and returns their indexes. Lines with `focus`
// set are always included. The remaining space is split 1:2 between the start
// and the end of the run.
std::set<size_t> SelectTimelineLines(const std::vector<TimelineLine> &lines,
                                     size_t max_lines);

} // namespace judge
