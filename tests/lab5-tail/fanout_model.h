// fanout_model.h: checks the functions in fanout.h against exact results
// computed from the recorded latencies.
#pragma once

#include "lab5-tail/histogram_model.h"

namespace judge
{

void ExpectPagesOver(const HistogramTwin &call, uint32_t calls, uint64_t us);

void ExpectPagePercentile(const HistogramTwin &call, uint32_t calls,
                          uint32_t per_million);

void ExpectBudget(Trial &t, uint32_t calls, uint32_t per_million);

} // namespace judge
