// violation_event.h: adds a violation to a finished trace, for failures that
// the cluster itself does not detect.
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

} // namespace judge
