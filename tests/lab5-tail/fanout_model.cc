#include "lab5-tail/fanout_model.h"

#include <cmath>

namespace judge
{

namespace
{

std::string Pages(uint32_t calls)
{
    return Format("pages with {} {}", calls, calls == 1 ? "call" : "calls");
}

} // namespace

void ExpectPagesOver(const HistogramTwin &call, uint32_t calls, uint64_t us)
{
    Trial &t = *call.t;
    const double slow_calls = call.model.ShareOver(us),
                 right = 1 - std::pow(1 - slow_calls, calls);
    double share = 0;

    t.ExpectCode(DYN_OK, call.seen.FanoutOver(calls, us, &share),
                 "fanout_over");
    t.Expect(std::fabs(share - right) <= right * 1e-3,
             Format("a fraction of {} of {} take longer than {} us, because "
                    "the probability that a single call takes that long is {}",
                    ShowReal(right, 10), Pages(calls), us,
                    ShowReal(slow_calls, 6)),
             ShowReal(share, 10));
}

void ExpectPagePercentile(const HistogramTwin &call, uint32_t calls,
                          uint32_t per_million)
{
    Trial &t = *call.t;
    const double share = 1e6 * std::pow(per_million / 1e6, 1.0 / calls);
    // Allow for rounding to millionths, and for floating-point error.
    const uint64_t min_us =
        call.model.Percentile(static_cast<uint32_t>(share - 0.5));
    const uint64_t max_us =
        call.model.Percentile(static_cast<uint32_t>(share + 1.5));
    uint64_t us = 0;

    t.ExpectCode(DYN_OK, call.seen.FanoutPercentile(calls, per_million, &us),
                 "fanout_percentile");
    t.Expect(us >= min_us - min_us / 100 && us <= max_us + max_us / 100,
             ShowShare(per_million) + " of " + Pages(calls) + " take at most " +
                 (min_us == max_us ? "" : ShowUs(min_us) + " .. ") +
                 ShowUs(max_us) + ", to within 1 %",
             Format("{} us", us));
}

void ExpectBudget(Trial &t, uint32_t calls, uint32_t per_million)
{
    const double right =
        1e6 * (1 - std::pow(1 - per_million / 1e6, 1.0 / calls));
    uint32_t slow = 0;

    t.ExpectCode(DYN_OK, StudentBudget(t, calls, per_million, &slow),
                 "fanout_budget");
    t.Expect(std::fabs(slow - right) <= 1 + right * 1e-3,
             Format("about {} slow calls per million, which make {} of {} slow",
                    ShowReal(right, 6), ShowShare(per_million), Pages(calls)),
             std::to_string(slow));
}

} // namespace judge
