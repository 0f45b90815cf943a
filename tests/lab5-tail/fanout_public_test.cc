// fanout_public_test.cc: public graded tests for fanout.h.
#include "lab5-tail/fanout_model.h"

namespace judge
{
namespace
{

// ---- Part G ----

GRADED_TEST(FanoutOver, IsTheShareOfPagesWithASlowCall,
            "A page with n calls is slow if any of its calls is slow. If a "
            "fraction p of the calls is slow, the fraction of slow pages is "
            "1 - (1 - p)^n.")
{
    HistogramTwin call(t), half(t);

    // If one call in a thousand is slow, 9.5 % of pages with a hundred calls
    // are slow.
    call.Record(10000, 999);
    call.Record(400000, 1);
    for (const uint32_t calls : {1, 2, 10, 100, 1000, 1000000})
        for (const uint64_t us : {9000, 300000, 500000})
            ExpectPagesOver(call, calls, us);
    half.Record(100);
    half.Record(200);
    for (const uint32_t calls : {1, 2, 3, 20})
        for (const uint64_t us : {99, 100, 199, 200})
            ExpectPagesOver(half, calls, us);
}

// For a tiny p, computing 1 - (1 - p)^n directly loses almost all significant
// digits.
GRADED_TEST(FanoutOver, IsExactWhereHardlyAnyPageIsSlow,
            "fanout_over has a relative error of at most one part in a "
            "million, even if the fraction of slow pages is tiny.")
{
    HistogramTwin call(t);

    call.Record(10, 1'000'000'000'000'000);
    call.Record(1000, 1);
    for (const uint32_t calls : {1, 7, 100, 1000000})
        ExpectPagesOver(call, calls, 500);
}

GRADED_TEST(FanoutPercentile, IsThatOfTheSlowestCall,
            "A page finishes when its slowest call finishes, so a percentile "
            "of the page latency corresponds to a higher percentile of the "
            "call latency.")
{
    HistogramTwin call(t), one(t), days(t);

    for (uint64_t us = 1; us <= 100; us++)
        call.Record(us, 10);
    for (const uint32_t calls : {1, 2, 10, 100, 100000})
        for (const uint32_t share : {1u, 100000u, 500000u, 990000u, 999999u})
            ExpectPagePercentile(call, calls, share);
    one.Record(1000003, 5);
    ExpectPagePercentile(one, 1, 500000);
    ExpectPagePercentile(one, 1000, 1);
    days.Record(uint64_t{1} << 40); // more than twelve days
    ExpectPagePercentile(days, 10, 999999);
    // Latencies use the full 64-bit range.
    days.Record(0);
    days.Record(UINT64_MAX / 4 * 3);
    for (const uint32_t share : {1u, 400000u, 999999u})
        ExpectPagePercentile(days, 2, share);
}

GRADED_PROPERTY(Fanout, IsRightForAnyCalls, 60,
                "For any call latencies and any number of calls per page, "
                "fanout_over and fanout_percentile return the results that "
                "fanout.h specifies.")
{
    HistogramTwin call(t);
    const uint32_t calls =
        static_cast<uint32_t>(1 + t.Choose(uint64_t{1} << t.Choose(20)));

    for (uint64_t left = t.Between(1, 8); left > 0; left--)
        call.Record(t.Choose(uint64_t{1} << (1 + t.Choose(30))),
                    t.Between(1, uint64_t{1} << t.Choose(20)));
    ExpectPagesOver(call, calls, t.Choose(uint64_t{1} << (1 + t.Choose(30))));
    ExpectPagePercentile(call, calls,
                         static_cast<uint32_t>(t.Between(1, 999999)));
}

GRADED_TEST(FanoutBudget, IsWhatThePageAllowsItsCalls,
            "fanout_budget returns the largest number of slow calls per "
            "million that keeps the fraction of slow pages within the limit.")
{
    for (const uint32_t calls : {1, 2, 10, 100, 1000, 1000000})
        for (const uint32_t share : {1, 100, 1000, 50000, 500000, 999999})
            ExpectBudget(t, calls, share);
    // The exact results for these limits are integers, which a floating-point
    // calculation may narrowly miss. For example, with two calls per page,
    // 8,000 slow calls per million produce exactly 15,936 slow pages per
    // million.
    for (const uint32_t share : {1999, 15936, 91791, 112636, 750000, 999856})
        ExpectBudget(t, 2, share);
}

GRADED_TEST(FanoutInput, IsRefusedOutOfRange,
            "NULL pointers and out-of-range arguments are rejected with "
            "DYN_EINVAL, and an empty histogram with DYN_ENOENT.")
{
    HistogramTwin call(t);
    StudentHistogram empty(t);
    double share = 0;
    uint64_t us = 0;
    uint32_t slow = 0;

    call.Record(10, 3);
    for (const uint32_t calls : {0u, FANOUT_CALLS_MAX + 1u, UINT32_MAX}) {
        t.ExpectCode(DYN_EINVAL, call.seen.FanoutOver(calls, 1, &share),
                     "fanout_over");
        t.ExpectCode(DYN_EINVAL, call.seen.FanoutPercentile(calls, 500000, &us),
                     "fanout_percentile");
        t.ExpectCode(DYN_EINVAL, StudentBudget(t, calls, 500000, &slow),
                     "fanout_budget");
    }
    for (const uint32_t per_million : {0u, 1000000u, UINT32_MAX}) {
        t.ExpectCode(DYN_EINVAL,
                     call.seen.FanoutPercentile(3, per_million, &us),
                     "fanout_percentile");
        t.ExpectCode(DYN_EINVAL, StudentBudget(t, 3, per_million, &slow),
                     "fanout_budget");
    }
    t.ExpectCode(DYN_ENOENT, empty.FanoutOver(3, 1, &share),
                 "fanout_over on an empty histogram");
    t.ExpectCode(DYN_ENOENT, empty.FanoutPercentile(3, 500000, &us),
                 "fanout_percentile on an empty histogram");
    // DYN_EINVAL takes precedence over DYN_ENOENT.
    t.ExpectCode(DYN_EINVAL, empty.FanoutOver(0, 1, &share),
                 "fanout_over with no calls on an empty histogram");
    t.ExpectCode(
        DYN_EINVAL, empty.FanoutPercentile(3, 0, &us),
        "fanout_percentile with a fraction of 0 on an empty histogram");
    ExpectFanoutNullsRefused(t);
}

} // namespace
} // namespace judge
