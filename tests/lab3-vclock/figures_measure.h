// figures_measure.h: measures the student's store in simulated clusters while
// clients write one key concurrently. Counts the lost writes and the number of
// siblings that gets return.
#pragma once

#include "consistency/history.h"

#include <cstdint>
#include <string>
#include <vector>

namespace judge
{

// A workload without faults. Each client repeatedly gets the key and then
// immediately puts it through one of the key's replicas.
struct Crowd {
    std::string program;  // "vclock" or "dvv"
    uint32_t clients = 2; // at least 1
    // If true, all puts go through the same replica. Otherwise, each put goes
    // through a random replica.
    bool one_coordinator = false;
    uint32_t pause_ms = 20; // mean time from a put's reply to the next get
    uint64_t rounds = 100;  // get-and-put rounds per client
    uint64_t seed = 1;
};

struct Measured {
    uint64_t puts = 0; // acknowledged puts
    // puts that were not superseded but are missing from the final reads
    uint64_t lost = 0;
    uint64_t gets = 0;              // gets issued by clients
    std::vector<uint64_t> versions; // versions[i]: gets that returned i values
};

// Runs the workload. Throws std::runtime_error with a description if an
// operation fails.
Measured Measure(const Crowd &crowd);

} // namespace judge
