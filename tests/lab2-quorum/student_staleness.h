// student_staleness.h: test-side proxies for staleness.h. The student's code
// runs in the host process.
#pragma once

#include "judge/api/graded_test.h"
#include "judge/support/contract.h"
#include "lab2-quorum/student_quorum.h"

extern "C" {
#include "dynamo/staleness.h"
}

#include <string>
#include <vector>

namespace judge
{

// The delay samples for each of the four legs, in microseconds.
struct Legs {
    std::vector<uint32_t> write, ack, read, response;
};

std::string Show(const staleness_delays &delays); // "4+1/0+2"
std::string Show(const Legs &legs);
// "put 5, get 2, fresh after 0"
std::string Show(const staleness_outcome &outcome);

// Calls staleness_once. `delays` must have one entry for each of the N
// replicas.
int StudentOnce(Trial &t, const quorum_sizes &sizes,
                const std::vector<staleness_delays> &delays,
                staleness_outcome *outcome);

// Calls staleness_many. *generator holds the seed on entry and the generator's
// state on return.
int StudentMany(Trial &t, const quorum_sizes &sizes, const Legs &legs,
                uint64_t *generator, size_t count,
                std::vector<staleness_outcome> *outcomes);

// These two functions call staleness_fresh and staleness_wait on outcomes that
// have the given fresh_after_us values.
double StudentFresh(Trial &t, const std::vector<uint32_t> &fresh_after,
                    uint64_t t_us);
int StudentWait(Trial &t, const std::vector<uint32_t> &fresh_after,
                double share, uint64_t *t_us);

int StudentAvailable(Trial &t, const quorum_sizes &sizes, double up,
                     staleness_availability *availability);

void ExpectStalenessNullsRefused(Trial &t);

} // namespace judge
