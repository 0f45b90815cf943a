// terminal_text.h: renders a trace as a timeline for a 100-column terminal.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

namespace judge
{

struct NarrativeOptions {
    // The maximum number of events to print, or 0 for no limit. Events near the
    // start and end of the run take priority. Events of the operations involved
    // in a violation are always printed, even if they exceed the limit.
    size_t max_events = 0;
    // If set, prints only faults, violations and the events for this key. The
    // key must be escaped as in the trace.
    std::optional<std::string> key;
};

// Renders a trace as text. Throws std::runtime_error if the trace is invalid.
std::string Narrative(const std::string &jsonl,
                      const NarrativeOptions &options = {});

} // namespace judge
