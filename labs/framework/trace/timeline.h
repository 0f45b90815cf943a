// timeline.h: renders a trace as text, for failure reports and for trace-tool's
// narrative output (one line per event).
#pragma once

#include "trace/story.h"

#include <cstddef>
#include <optional>
#include <string>

namespace judge
{

struct FailureTimeline {
    // The operations involved in the violation, in order of invocation. Each is
    // shown with its interval, its result and the replies that its coordinator
    // had received. Empty if the violation names no operations.
    std::string operations;
    Story story;
    // A sentence that gives the number of events in the run.
    std::string length;
    // The first event that broke the rule, followed on a second line by its
    // handler. Empty if the violation names no event.
    std::string faulty_event;
    // The event whose handler the debugger stops in, such as "#12", if any.
    std::string suspect_handler;
    // A misuse of the library that may have caused the failure, if any.
    std::string hint;
    // Whether the violated rule is the `rule` passed to BuildFailureTimeline.
    bool broken_rule = false;
};

// Describes the failure in the trace `jsonl`. `operations` is wrapped to
// `columns`. Throws std::runtime_error if the trace is invalid.
FailureTimeline BuildFailureTimeline(const std::string &jsonl,
                                     const std::string &rule, size_t columns);

struct NarrativeOptions {
    // The approximate number of events to print, or 0 for no limit. Events near
    // the start and end of the run take priority. The latest faults and the
    // operations involved in a violation are always printed.
    size_t max_events = 0;
    // If set, prints only faults, violations and the events for this key. The
    // key must be escaped as in the trace.
    std::optional<std::string> key;
};

// Throws std::runtime_error if the trace is invalid.
std::string Narrative(const std::string &jsonl,
                      const NarrativeOptions &options = {});

} // namespace judge
