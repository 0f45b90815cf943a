// trace_merge.h: merges the traces of several processes into one trace in the
// format of labs/framework/trace/schema.md.
#pragma once

#include "cluster/proxy.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace judge
{

// An event that the harness observed or caused.
struct HarnessEvent {
    uint64_t time_us; // monotonic clock
    std::string json; // {"e":...}, without the fields "i" and "t"
};

struct TraceParts {
    std::string header;             // JSON of the first line
    uint64_t start_us = 0;          // start time of the run
    std::vector<std::string> nodes; // contents of each node's trace file
    std::vector<ProxyEvent> proxy;
    std::vector<HarnessEvent> harness;
    // Operation IDs by call name (see CallName in real_cluster.h).
    std::map<std::string, int> calls;
    // For a stepped clock, maps the monotonic time at which each step occurred
    // to the cumulative time that the clock had advanced by then.
    std::map<uint64_t, uint64_t> steps_us;
    bool lockstep = false; // timestamps use only the stepped clock
};

// Sorts the events by time, numbers them, and gives each message an integer ID.
// Ignores an incomplete last line left by a killed node. Throws an InfraError
// if any other line is malformed.
std::string MergeTraces(const TraceParts &parts);

} // namespace judge
