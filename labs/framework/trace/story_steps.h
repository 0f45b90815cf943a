// story_steps.h: builds the steps of a story (story.h).
#pragma once

#include "trace/story_scope.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace judge
{

struct StoryStep {
    // If a story must be shortened, the lowest-ranked steps are dropped first,
    // unless they are essential or mentioned.
    enum Rank { kDetail, kState, kEvidence, kDecisive };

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
    bool is_first_wrong = true; // false if an earlier step is wrong too
    uint64_t event_number = 0;  // the event to examine in a debugger
    std::vector<std::string> notes = {}; // the nodes' debug output
    bool is_essential = false;           // see story_essentials.h
    // The position in Story::sentence at which it first mentions this step.
    size_t mentioned_at = std::string::npos;
};

// Returns the steps of a cluster run: operations, faults and replica changes.
std::vector<StoryStep> ClusterSteps(const StoryScope &scope);

// Returns the steps of a single-node test: the node's inputs and responses.
std::vector<StoryStep> TestedNodeSteps(const StoryScope &scope);

// Describes one handler: its trigger, followed by its effects in order.
StoryStep HandlerStep(const StoryScope &scope, size_t handler);

// Adds a sentence about a handler's effects to `step`.
void AddEffects(const StoryScope &scope, size_t handler,
                const std::string &subject, StoryStep *step);

// Describes an effect other than a send, or returns "" if it is irrelevant.
std::string EffectPredicate(const StoryScope &scope, size_t index);

// Returns whether a periodic timer fired, and was never set again.
bool IsLastFiring(const StoryScope &scope, size_t handler);

// Describes an operation's progress. `events` lists the events to include:
// invoke, return, abandon, writes, deliveries and losses. `first_step` is the
// number of the operation's first step, or 0 if this is the first.
StoryStep OperationStep(const StoryScope &scope, uint64_t op,
                        const std::vector<size_t> &events, size_t first_step);

// Describes writes and lost messages that belong to no client operation.
StoryStep ChangeStep(const StoryScope &scope,
                     const std::vector<size_t> &events);

// Describes consecutive changes in the nodes' reported values.
StoryStep ReportStep(const StoryScope &scope, const std::vector<size_t> &notes);

// Returns the faults and recoveries that affected the story's keys or nodes.
std::set<size_t> RelevantFaults(const StoryScope &scope);

// Returns the story step for an event in StoryScope::network_faults.
StoryStep NetworkFaultStep(const StoryScope &scope, size_t index);

// Describes consecutive faults and recoveries.
StoryStep FaultStep(const StoryScope &scope, const std::vector<size_t> &events);

} // namespace judge
