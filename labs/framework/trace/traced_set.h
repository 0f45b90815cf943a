// traced_set.h: parses version sets in the human-readable format used in
// traces, such as "<1:2> a | <2:1> b" or "(1, 2) a | (1, 3) b of <1:3>".
#pragma once

#include "trace/reader.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

using TracedClock = std::map<std::string, uint64_t>; // counters by actor ID

struct TracedVersion {
    std::string text;  // such as "<1:2> a"
    std::string value; // escaped, and truncated if it is long
    TracedClock clock; // for a dotted version, just its dot
};

struct TracedSet {
    std::string text;
    std::vector<TracedVersion> versions;
    std::optional<TracedClock> seen; // the clock of a dotted set

    // Returns whether the set's clocks include `version`.
    bool Covers(const TracedVersion &version) const;
};

// Returns nullopt if the text is truncated or does not describe a set.
std::optional<TracedSet> ParseTracedSet(const std::string &text);

// Returns the set that a put event stores or a send event carries, if the trace
// shows all of it.
std::optional<TracedSet> SetOfEvent(const TraceEvent &event);

// Returns whether every counter of `other` is at most the one in `clock`.
bool ClockIncludes(const TracedClock &clock, const TracedClock &other);

// Unescapes a value and truncates it to the length shown in a traced set, so
// that values from sets and from clients can be compared.
std::string ValueId(const std::string &value);

} // namespace judge
