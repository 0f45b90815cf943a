// value_history.h: follows the value of a put through the nodes' stores and
// messages, in a trace of a simulated or a real cluster.
//
// A value is not lost as long as one of its successors exists. In a store with
// version sets, the successors are the values written by clients that had read
// it, directly or transitively. In a register, they are the values with higher
// versions. In this file, "the value" includes its successors.
#pragma once

#include "trace/key_replicas.h"
#include "trace/traced_set.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace judge
{

// An event at which the value disappears.
struct ValueDrop {
    size_t event = kNoEvent;
    std::string value;   // the put's value, or the successor that disappears
    std::string version; // such as "<1:2> a"; empty in a register
    std::optional<uint64_t> owner = {}; // set if the copy was a hint
    bool is_last_copy = false;
};

class ValueHistory
{
  public:
    // Follows the put `op` through the events before the index `until`.
    ValueHistory(const Trace &trace, const TraceLinks &links, uint64_t op,
                 size_t until);

    // Returns false if this value cannot be distinguished from others in the
    // trace, or if a stored entry cannot be decoded. The members below are then
    // incomplete.
    bool IsKnown() const
    {
        return is_known_;
    }

    // These check for the value in the data of a put, send or reply event. Both
    // return false if the trace does not show that data.
    bool IsIn(const TraceEvent &event) const;
    bool IsMissingFrom(const TraceEvent &event) const;

    // Returns whether `node` had stored the value at any time before `index`.
    bool WasStoredBy(uint64_t node, size_t index) const;

    // Returns the clock that `value` had when it first appeared in the trace.
    TracedClock ClockOf(const std::string &value) const;

    const TraceEvent &put; // the invoke event
    const size_t end;
    std::set<uint64_t> holders; // the nodes that store the value at the end
    // The overwrites, deletions, crashes and wipes that removed a copy.
    std::vector<ValueDrop> drops;
    // The first write or message whose set lacks the value even though the
    // set's clocks cover it. Every correct node that merges this set drops the
    // value.
    std::optional<ValueDrop> superseded;
    // True if the value's version was already covered by an earlier set when it
    // was created. `superseded` is then the event that created the version.
    bool is_version_reused = false;
    // True if the set in `superseded` may have originated in an earlier event
    // that the trace does not show.
    bool may_have_hidden_origin = false;

  private:
    using RegisterVersion = std::pair<uint64_t, uint64_t>;

    void FindSuccessors();
    void FindRegisterVersions();
    void ObserveSet(size_t index);
    void ObserveChange(size_t index, const KeyReplicas::Entries &before,
                       const KeyReplicas::Entries &after);
    // Returns the copies of the value in an event, or nullopt if the trace does
    // not show the event's contents.
    std::optional<std::vector<TracedVersion>>
    CopiesIn(const TraceEvent &event) const;

    const Trace &trace_;
    const TraceLinks &links_;
    const bool is_register_;
    bool is_known_ = true;
    std::set<std::string> lineage_; // the value and its successors, as ValueIds
    std::optional<RegisterVersion> version_;
    std::map<RegisterVersion, std::string> register_values_;
    std::map<std::string, TracedVersion> versions_; // first seen, by ValueId
    std::map<std::string, TracedSet> sets_;         // all so far, by text
    std::map<uint64_t, size_t> first_stored_;       // by node
};

} // namespace judge
