/* fanout.c: the tail latency of a page that fans out to many calls.
 *
 * The interface is specified in dynamo/fanout.h. */
#include "dynamo/fanout.h"

#include "dynamo/err.h"

#include <assert.h>
#include <math.h>
#include <stddef.h>

static bool is_call_count(uint32_t calls)
{
    return calls >= 1 && calls <= FANOUT_CALLS_MAX;
}

static bool is_share(uint32_t per_million)
{
    return per_million >= 1 && per_million <= 999'999;
}

/* Returns the probability that at least one of `times` independent events
 * occurs, if each has probability p. This is 1 - (1 - p)^times, computed so as
 * to avoid catastrophic cancellation when p is small. */
static double any_of(double p, uint32_t times)
{
    assert(is_call_count(times));
    return -expm1(times * log1p(-p));
}

/* Returns true if `share` is at most per_million / 1e6, allowing for
 * floating-point rounding. */
static bool is_at_most(double share, uint32_t per_million)
{
    assert(is_share(per_million));
    return share <= per_million / 1e6 * (1 + 1e-14);
}

int fanout_over(const struct histogram *call, uint32_t calls, uint64_t us,
                double *share)
{
    if (call == NULL || share == NULL || !is_call_count(calls))
        return DYN_EINVAL;
    if (histogram_count(call) == 0)
        return DYN_ENOENT;
    *share =
        any_of((double)histogram_over(call, us) / (double)histogram_count(call),
               calls);
    return DYN_OK;
}

int fanout_percentile(const struct histogram *call, uint32_t calls,
                      uint32_t per_million, uint64_t *us)
{
    size_t low = 0, high = HISTOGRAM_BUCKETS - 1;
    uint64_t min_us = 0, max_us = 0, shortest_us, longest_us;

    if (call == NULL || us == NULL || !is_call_count(calls) ||
        !is_share(per_million))
        return DYN_EINVAL;
    if (histogram_count(call) == 0)
        return DYN_ENOENT;
    /* Use binary search to find the first bucket such that at most the allowed
     * fraction of pages take longer than its upper bound. */
    while (low < high) {
        const size_t bucket = low + (high - low) / 2;
        double share = 0;

        (void)histogram_bounds(bucket, &min_us, &max_us);
        (void)fanout_over(call, calls, max_us, &share);
        if (is_at_most(share, 1'000'000 - per_million))
            high = bucket;
        else
            low = bucket + 1;
    }
    (void)histogram_bounds(low, &min_us, &max_us);
    (void)histogram_percentile(call, 0, &shortest_us);
    (void)histogram_percentile(call, 1'000'000, &longest_us);
    if (min_us < shortest_us)
        min_us = shortest_us;
    if (max_us > longest_us)
        max_us = longest_us;
    *us = min_us + (max_us - min_us) / 2;
    return DYN_OK;
}

int fanout_budget(uint32_t calls, uint32_t per_million,
                  uint32_t *calls_per_million)
{
    uint32_t budget;

    if (calls_per_million == NULL || !is_call_count(calls) ||
        !is_share(per_million))
        return DYN_EINVAL;
    /* A page is slow with probability any_of(p, calls). Solve for p. */
    budget = (uint32_t)(1e6 * -expm1(log1p(-(per_million / 1e6)) / calls));
    /* Rounding errors may have left the result just below a whole number. */
    if (is_at_most(any_of((budget + 1) / 1e6, calls), per_million))
        budget++;
    assert(budget <= per_million); /* a page is never faster than one call */
    *calls_per_million = budget;
    return DYN_OK;
}
