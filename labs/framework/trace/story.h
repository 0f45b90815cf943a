// story.h: explains a failed run in a few numbered steps, as a teacher would on
// a whiteboard. Failure reports and the trace viewer both show this story.
#pragma once

#include "trace/causality.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

struct StoryStep {
    // If a story must be shortened, the steps of the lowest rank go first.
    enum Rank { kDetail, kState, kEvidence };

    std::string kind; // "operation", "fault", "change" or "message"
    std::optional<uint64_t> node = {}; // the node that acts
    std::string text = {};
    // The indexes of the events that the text describes, in ascending order.
    // Never empty.
    std::vector<size_t> events = {};
    // The new state of each replica that changed in this step.
    std::map<uint64_t, std::string> holds = {};
    Rank rank = kDetail;
    bool is_wrong = false; // set only if the trace proves that it broke a rule
    uint64_t event_number = 0;           // the event to examine in a debugger
    std::vector<std::string> notes = {}; // the nodes' debug output
};

struct Story {
    std::string rule;
    std::string sentence; // the violation, in terms of the steps
    std::string setting;  // such as "4 nodes, N=3, R=2, W=2, key x"
    std::vector<StoryStep> steps;
};

// Returns the story of the first violation, or an empty story if there is none.
// `links` must come from LinkTraceWithRoles.
Story BuildStory(const Trace &trace, const TraceLinks &links);

// Describes every operation on `key`, every change to its replicas and every
// crash in uniform wording, for an examination. The story has no verdict, and
// omits network faults. The trace need not contain a violation.
Story BuildNeutralStory(const Trace &trace, const TraceLinks &links,
                        const std::string &key);

// Formats all steps for a terminal, with event numbers and debug output.
std::string FormatStory(const Story &story);

// Formats as many of the most important steps as fit in `max_lines` lines.
std::string FormatShortStory(const Story &story, size_t max_lines);

} // namespace judge
