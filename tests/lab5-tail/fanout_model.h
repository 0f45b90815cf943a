// fanout_model.h: checks the functions in fanout.h against exact results
// computed from the recorded latencies.
#pragma once

#include "lab5-tail/histogram_model.h"

namespace judge
{

// Checks that fanout_over has a relative error of at most one part in a
// million.
void ExpectPagesOver(const HistogramTwin &call, uint32_t calls, uint64_t us);

// Checks that fanout_percentile is within 1 % of the exact latency. If the
// requested fraction falls on the boundary between two recorded latencies,
// either latency is accepted.
void ExpectPagePercentile(const HistogramTwin &call, uint32_t calls,
                          uint32_t per_million);

void ExpectBudget(Trial &t, uint32_t calls, uint32_t per_million);

} // namespace judge
