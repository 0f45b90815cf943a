// story_scope.h: selects the keys, operations and events to include in a story
// (story.h), and the level of detail.
#pragma once

#include "trace/event_text.h"
#include "trace/wrong_step.h"

#include <set>
#include <string>
#include <vector>

namespace judge
{

struct StoryScope {
    // The trace must contain a violation.
    StoryScope(const Trace &run, const TraceLinks &run_links);

    // Returns the client key that an event concerns, in abbreviated form.
    std::optional<std::string> KeyOf(size_t index) const;
    // Returns whether the event concerns one of `keys`.
    bool Follows(size_t index) const;
    StoreKey StoreKeyOf(size_t write) const;
    const std::vector<size_t> &EffectsOf(size_t handler) const;
    // Returns the message for a "recv", "lose" or "copy" event, or null for
    // other events.
    const TraceEvent *MessageOf(size_t index) const;

    const Trace &trace;
    const TraceLinks &links;
    const TraceEvent &violation;
    const size_t detected; // see DetectedAt
    const WrongStep wrong; // has no event if nothing can be blamed
    const size_t faulty = wrong.event;
    // The story covers the events before this index. A history checker runs
    // after the workload, so the run may have continued past the violation.
    const size_t end;

    std::set<uint64_t> ops; // the operations that the violation names
    std::set<std::string> keys;
    // Handlers to describe in full, even if they involve other keys.
    std::set<size_t> handlers;
    // The handlers that even a shortened story must show.
    std::set<size_t> essential;
    // Replies that may have been counted towards the wrong operation.
    std::set<size_t> stray_replies;
    // The "send" event of the last invalid message that a node sent.
    size_t invalid_send = kNoEvent;
    std::set<size_t> network_faults; // see decisive_messages.h
    // These details are shown only if the violation mentions them.
    bool shows_versions = false, shows_numbers = false, shows_timers = false;
    bool is_about_forwarding = false;

  private:
    void FindOperations();
    void FindHandlers();
    void FindInvalidSend();
    void FindCrashDemo();
    void FindFirstUseOfVersion();
    void FindInterruptedHandler();
    void FindStrayReplies(uint64_t op);
    void FindKeys();
    void FindKeyInMessage();

    std::vector<std::vector<size_t>> effects_; // indexed by handler
};

// Returns whether a message asks its receiver to coordinate a put.
inline bool IsForwardLabel(const std::string &label)
{
    return label == "forward" || label == "stand in";
}

// Returns whether the event is a warning about library misuse, as opposed to
// the student's own debug output.
bool IsLibraryWarning(const TraceEvent &event);

// If the event records a change in a node's reported values, returns them.
std::optional<std::string> ReportedIn(const TraceEvent &event);

} // namespace judge
