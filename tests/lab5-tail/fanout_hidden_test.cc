// fanout_hidden_test.cc: hidden graded tests for fanout.h.
#include "lab5-tail/fanout_model.h"

namespace judge
{
namespace
{

// ---- Part G ----

GRADED_TEST(FanoutPercentile, IsFinerThanAMillionth,
            "fanout_percentile stays accurate when a page makes so many "
            "calls that the corresponding per-call percentile is too precise "
            "to express in millionths.")
{
    HistogramTwin call(t);

    for (uint64_t i = 0; i <= 30; i++)
        call.Record(uint64_t{100} << i, uint64_t{1} << (2 * (30 - i)));
    for (const uint32_t calls : {1, 1000, 1000000})
        for (const uint32_t share : {1u, 500000u, 999000u, 999999u})
            ExpectPagePercentile(call, calls, share);
    for (uint64_t us = 90; us < uint64_t{1} << 37; us *= 5)
        ExpectPagesOver(call, 1000000, us);
}

GRADED_TEST(FanoutBudget, IsRightForAllPages,
            "For any number of calls per page, fanout_budget returns the "
            "largest number of slow calls per million that keeps the "
            "fraction of slow pages within the limit.")
{
    for (uint32_t calls = 1; calls <= FANOUT_CALLS_MAX; calls += 1 + calls / 3)
        for (uint32_t share = 1; share <= 999999; share += 1 + 2 * share / 3)
            ExpectBudget(t, calls, share);
    for (const uint32_t share : {271000, 488000, 737856})
        ExpectBudget(t, 3, share);
    for (uint32_t share = 7; share <= 999999; share += 23457)
        ExpectBudget(t, 1, share);
}

} // namespace
} // namespace judge
