// fanout_public_test.cc: public graded tests for fanout.h.
#include "lab5-tail/fanout_model.h"

namespace judge
{
namespace
{

// ---- Part G ----

GRADED_TEST(Fanout, ComputesFractionOfSlowPages,
            "A page with n calls is slow if any of its calls is slow. If a "
            "fraction p of the calls is slow, the fraction of slow pages is "
            "1 - (1 - p)^n.")
{
    HistogramTwin call(t), half(t);

    // If one call in a thousand is slow, 9.5 % of pages with a hundred calls
    // are slow.
    call.Record(/*us=*/10000, /*requests=*/999);
    call.Record(/*us=*/400000, /*requests=*/1);
    for (const uint32_t calls : {1, 2, 10, 100, 1000})
        for (const uint64_t us : {9000, 300000, 500000})
            ExpectPagesOver(call, calls, us);
    half.Record(100);
    half.Record(200);
    for (const uint32_t calls : {1, 2, 3, 20})
        for (const uint64_t us : {99, 100, 199, 200})
            ExpectPagesOver(half, calls, us);
}

GRADED_TEST(FanoutPercentile, MatchesSlowestCall,
            "A page finishes when its slowest call finishes, so a percentile "
            "of the page latency corresponds to a higher percentile of the "
            "call latency.")
{
    HistogramTwin call(t), one(t), days(t);

    for (uint64_t us = 1; us <= 100; us++)
        call.Record(us, /*requests=*/10);
    for (const uint32_t calls : {1, 2, 10, 100, 1000})
        for (const uint32_t share : {1u, 100000u, 500000u, 990000u, 999999u})
            ExpectPagePercentile(call, calls, share);
    one.Record(/*us=*/1000003, /*requests=*/5);
    ExpectPagePercentile(one, /*calls=*/1, /*per_million=*/500000);
    ExpectPagePercentile(one, /*calls=*/1000, /*per_million=*/1);
    days.Record(uint64_t{1} << 38); // more than three days
    ExpectPagePercentile(days, /*calls=*/10, /*per_million=*/999999);
}

GRADED_PROPERTY(Fanout, RandomDistributions, 60,
                "For any call latencies and any number of calls per page, "
                "fanout_over and fanout_percentile return the results that "
                "fanout.h specifies.")
{
    HistogramTwin call(t);
    const uint32_t calls =
        static_cast<uint32_t>(1 + t.Choose(uint64_t{1} << t.Choose(11)));

    for (uint64_t left = t.Between(1, 8); left > 0; left--) {
        const uint64_t requests = t.Between(1, uint64_t{1} << t.Choose(20));

        call.Record(t.Choose(uint64_t{1} << (1 + t.Choose(30))), requests);
    }
    ExpectPagesOver(call, calls, t.Choose(uint64_t{1} << (1 + t.Choose(30))));
    ExpectPagePercentile(call, calls,
                         static_cast<uint32_t>(t.Between(1, 999999)));
}

GRADED_TEST(FanoutBudget, ComputesPerCallBudget,
            "fanout_budget returns the number of slow calls per million "
            "that makes the given fraction of pages slow.")
{
    for (const uint32_t calls : {1, 2, 10, 100, 1000})
        for (const uint32_t share : {1, 100, 1000, 50000, 500000, 999999})
            ExpectBudget(t, calls, share);
}

GRADED_TEST(FanoutInput, RejectsInvalidArguments,
            "NULL pointers, out-of-range arguments and empty histograms "
            "are rejected, but the largest valid values work.")
{
    HistogramTwin call(t);
    StudentHistogram empty(t);
    double share = 0;
    uint64_t us = 0;
    uint32_t slow = 0;

    call.Record(/*us=*/10, /*requests=*/3);
    for (const uint32_t calls : {0u, FANOUT_CALLS_MAX + 1u, UINT32_MAX}) {
        t.ExpectCode(DYN_EINVAL, call.seen.FanoutOver(calls, /*us=*/1, &share),
                     "fanout_over");
        t.ExpectCode(
            DYN_EINVAL,
            call.seen.FanoutPercentile(calls, /*per_million=*/500000, &us),
            "fanout_percentile");
        t.ExpectCode(DYN_EINVAL,
                     StudentBudget(t, calls, /*per_million=*/500000, &slow),
                     "fanout_budget");
    }
    for (const uint32_t per_million : {0u, 1000000u, UINT32_MAX}) {
        t.ExpectCode(DYN_EINVAL,
                     call.seen.FanoutPercentile(/*calls=*/3, per_million, &us),
                     "fanout_percentile");
        t.ExpectCode(DYN_EINVAL,
                     StudentBudget(t, /*calls=*/3, per_million, &slow),
                     "fanout_budget");
    }
    t.ExpectCode(DYN_ENOENT, empty.FanoutOver(/*calls=*/3, /*us=*/1, &share),
                 "fanout_over on an empty histogram");
    t.ExpectCode(
        DYN_ENOENT,
        empty.FanoutPercentile(/*calls=*/3, /*per_million=*/500000, &us),
        "fanout_percentile on an empty histogram");
    call.Record(UINT64_MAX / 4 * 3);
    ExpectPagesOver(call, FANOUT_CALLS_MAX, 10);
    ExpectPagePercentile(call, FANOUT_CALLS_MAX, /*per_million=*/500000);
    ExpectBudget(t, FANOUT_CALLS_MAX, 999999);
    ExpectFanoutNullsRefused(t);
}

} // namespace
} // namespace judge
