// figures_measure.h: measures the student's register in simulated clusters. It
// records how often the first get after a put is fresh, the latencies of both
// operations, and which operations succeed while nodes are down.
//
// Puts and gets are coordinated by nodes that are not replicas of the key.
// Every message therefore crosses the network, as in the model of staleness.h.
#pragma once

#include "lab2-quorum/student_staleness.h"
#include "simulator/world.h"

#include <vector>

namespace judge
{

// Returns delay samples from the distributions that the PBS paper fits to
// LinkedIn's disk-backed stores. The `write` leg has its own distribution, and
// the other three legs share one. Each leg has `count` equally likely samples
// in ascending order.
Legs DiskLegs(size_t count);

// The results of many trials, each on a separate key. A trial consists of a
// put, a get issued `wait_ms` after the put returns, and a second get through a
// different node as soon as the first get returns.
struct Measured {
    uint64_t trials = 0;
    uint64_t fresh = 0;                   // the first get saw the put
    uint64_t back = 0;                    // only the first get saw the put
    std::vector<uint64_t> put_us, get_us; // get_us is for the first get
};
Measured Measure(const quorum_sizes &sizes, const Legs &legs, uint32_t wait_ms,
                 uint64_t trials, uint64_t seed);

// The outcome of a put and a get while a subset of the replicas is down. Bit i
// of `down` is set if the key's i-th replica is down. The coordinators are
// always up.
struct Survived {
    uint32_t down = 0;
    bool put = false, get = false; // true if the operation returned DYN_OK
};
std::vector<Survived> Survive(const quorum_sizes &sizes);

} // namespace judge
