#include "lab5-tail/fanout_model.h"

#include <cmath>

namespace judge
{

__extension__ typedef unsigned __int128 Wide;

namespace
{

// The relative tolerance for floating-point comparisons.
constexpr double kRounding = 1e-9;

std::string Pages(uint32_t calls)
{
    return "pages with " + std::to_string(calls) +
           (calls == 1 ? " call" : " calls");
}

// Returns whether `slow` slow calls per million produce exactly `per_million`
// slow pages per million. That is impossible for pages with more than six
// calls.
bool HitsLimitExactly(uint32_t slow, uint32_t calls, uint32_t per_million)
{
    Wide fast = 1000000 - slow, right = 1000000 - per_million;

    if (calls > 6)
        return false;
    for (uint32_t i = 1; i < calls; i++) {
        fast *= 1000000 - slow;
        right *= 1000000;
    }
    return fast == right;
}

} // namespace

void ExpectPagesOver(const HistogramTwin &call, uint32_t calls, uint64_t us)
{
    Trial &t = *call.t;
    const double slow_calls = call.model.ShareOver(us),
                 right = PagesOf(slow_calls, calls);
    double share = 0;

    t.ExpectCode(DYN_OK, call.seen.FanoutOver(calls, us, &share),
                 "fanout_over");
    t.Expect(std::fabs(share - right) <= right * 1e-6,
             "a fraction of " + ShowReal(right, 10) + " of " + Pages(calls) +
                 " take longer than " + std::to_string(us) +
                 " us, because the probability that a single call takes that "
                 "long is " +
                 ShowReal(slow_calls, 6),
             ShowReal(share, 10));
}

void ExpectPagePercentile(const HistogramTwin &call, uint32_t calls,
                          uint32_t per_million)
{
    Trial &t = *call.t;
    const double slower = (1000000 - per_million) / 1e6;
    const uint64_t right = call.model.Page(calls, slower);
    const uint64_t min_us = call.model.Page(calls, slower * (1 + kRounding));
    const uint64_t max_us = call.model.Page(calls, slower * (1 - kRounding));
    uint64_t us = 0;

    t.ExpectCode(DYN_OK, call.seen.FanoutPercentile(calls, per_million, &us),
                 "fanout_percentile");
    t.Expect(us >= min_us - min_us / 100 && us <= max_us + max_us / 100,
             ShowShare(per_million) + " of " + Pages(calls) + " take at most " +
                 std::to_string(right) + " us, to within 1 %",
             std::to_string(us) + " us");
}

void ExpectBudget(Trial &t, uint32_t calls, uint32_t per_million)
{
    const double limit = per_million / 1e6;
    uint32_t slow = 0;

    t.ExpectCode(DYN_OK, StudentBudget(t, calls, per_million, &slow),
                 "fanout_budget");
    const double pages = PagesOf(slow / 1e6, calls);
    const double more = PagesOf((slow + 1.0) / 1e6, calls);
    t.Expect(slow <= 1000000 && pages <= limit * (1 + kRounding),
             "a budget (slow calls per million) that makes at most " +
                 ShowShare(per_million) + " of " + Pages(calls) + " slow",
             std::to_string(slow) + ", which makes " +
                 ShowReal(100 * pages, 6) + " % of the pages slow");
    t.Expect(more >= limit * (1 - kRounding) &&
                 !HitsLimitExactly(slow + 1, calls, per_million),
             "at least " + std::to_string(slow + 1) +
                 " slow calls per million, because that makes " +
                 ShowReal(100 * more, 6) + " % of " + Pages(calls) +
                 " slow, and the limit is " + ShowShare(per_million),
             std::to_string(slow));
}

} // namespace judge
