// staleness_model.h: a brute-force reference model of staleness.h. It
// enumerates every candidate time, every combination of samples, and every
// subset of live nodes.
#pragma once

#include "lab2-quorum/student_staleness.h"

#include <map>
#include <vector>

namespace judge
{

staleness_outcome OutcomeOf(const quorum_sizes &sizes,
                            const std::vector<staleness_delays> &delays);

// Maps each time to its probability.
using Distribution = std::map<uint64_t, double>;
struct OutcomeDistributions {
    Distribution put, get, fresh_after;
};
// Computes the exact distributions by enumerating all combinations of samples.
// Keep the number of combinations to about 10,000 or fewer.
OutcomeDistributions DistributionsOf(const quorum_sizes &sizes,
                                     const Legs &legs);
// Returns the number of possible combinations of samples.
double CombinationCount(const quorum_sizes &sizes, const Legs &legs);

// Computes the availability by enumerating all subsets of live nodes. n must be
// at most 16.
staleness_availability AvailabilityOf(const quorum_sizes &sizes, double up);

// Generates valid quorum sizes with n <= max.
quorum_sizes ChooseStalenessSizes(Trial &t, uint32_t max);
// Generates delays for n replicas. A small `bound` makes ties likely, except
// between the replies to the get, whose order would then be unspecified.
std::vector<staleness_delays> ChooseDelays(Trial &t, uint32_t n,
                                           uint32_t bound);

// ---- Comparing the student's results with the model ----

void ExpectOutcome(Trial &t, const staleness_outcome &expected,
                   const staleness_outcome &seen);

// Runs staleness_many and compares the observed distributions with the exact
// distributions. A correct implementation fails with a probability below 10^-9.
void CompareSimulation(Trial &t, const quorum_sizes &sizes, const Legs &legs,
                       uint64_t seed);

// Compares the probabilities with the tolerance of 1e-9 that staleness.h
// specifies.
void ExpectAvailability(Trial &t, const staleness_availability &expected,
                        const staleness_availability &seen);

} // namespace judge
