// violation_event.h: adds a violation, or details of one, to a finished trace.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// The fields of a violation event (labs/framework/trace/schema.md).
struct ViolationEvent {
    std::string rule, text;
    std::vector<int> ops = {};
    std::optional<uint64_t> at = {};
    // If set, the last event is the faulty one, provided that it starts a
    // handler.
    bool in_last_handler = false;
};

// Returns `trace` with the violation as its last event. A trace that has no
// events, or already contains a violation, is returned unchanged.
std::string WithViolation(const std::string &trace,
                          const ViolationEvent &violation);

// Returns `trace` with the field `where` added to its first violation.
std::string WithWhere(const std::string &trace, const std::string &where);

} // namespace judge
