/* fanout.c: an implementation without logarithms. The fraction of slow pages
 * for 2n or n + 1 calls is derived from the fraction for n calls, as in
 * exponentiation by squaring. The inverse functions use binary search. */
#include "dynamo/fanout.h"

#include "dynamo/err.h"

#include <stdbool.h>
#include <stddef.h>

typedef long double share_t;

static bool is_within(uint64_t number, uint64_t most)
{
    return number >= 1 && number <= most;
}

/* Returns the fraction of pages with at least one slow call, given the fraction
 * of slow calls. The result is built up by additions, which avoids cancellation
 * for small fractions. */
static share_t pages(share_t slow, uint32_t calls)
{
    share_t share = 0;

    for (uint32_t bit = (uint32_t)1 << 31; bit > 0; bit /= 2) {
        share += share * (1 - share);
        if ((calls & bit) != 0)
            share += slow * (1 - share);
    }
    return share;
}

/* Returns whether `share` is at most `per_million` millionths, allowing for
 * rounding errors. */
static bool is_no_more(share_t share, uint32_t per_million)
{
    return share <= per_million / (share_t)1e6 * (1 + (share_t)1e-15);
}

int fanout_over(const struct histogram *call, uint32_t calls, uint64_t us,
                double *share)
{
    if (call == NULL || share == NULL || !is_within(calls, FANOUT_CALLS_MAX))
        return DYN_EINVAL;
    if (histogram_count(call) == 0)
        return DYN_ENOENT;
    *share = (double)pages((share_t)histogram_over(call, us) /
                               (share_t)histogram_count(call),
                           calls);
    return DYN_OK;
}

int fanout_percentile(const struct histogram *call, uint32_t calls,
                      uint32_t per_million, uint64_t *us)
{
    const uint64_t count = histogram_count(call);
    uint64_t least, most, slow = 0;
    size_t low = 0, high = HISTOGRAM_BUCKETS - 1;

    if (call == NULL || us == NULL || !is_within(calls, FANOUT_CALLS_MAX) ||
        !is_within(per_million, 999999))
        return DYN_EINVAL;
    if (count == 0)
        return DYN_ENOENT;
    /* Find the largest number of slow calls that keeps the fraction of slow
     * pages within the limit. */
    for (uint64_t bit = (uint64_t)1 << 63; bit > 0; bit /= 2)
        if (slow + bit <= count &&
            is_no_more(pages((share_t)(slow + bit) / (share_t)count, calls),
                       1000000 - per_million))
            slow += bit;
    while (low < high) {
        (void)histogram_bounds((low + high) / 2, &least, &most);
        if (histogram_over(call, least) > slow)
            low = (low + high) / 2 + 1;
        else
            high = (low + high) / 2;
    }
    (void)histogram_bounds(low, &least, &most);
    /* Return the lowest latency in the bucket that is within 1 % of its upper
     * bound. */
    *us = most - most / 100 > least ? most - most / 100 : least;
    return DYN_OK;
}

int fanout_budget(uint32_t calls, uint32_t per_million,
                  uint32_t *calls_per_million)
{
    uint32_t slow = 0;

    if (calls_per_million == NULL || !is_within(calls, FANOUT_CALLS_MAX) ||
        !is_within(per_million, 999999))
        return DYN_EINVAL;
    for (uint32_t bit = (uint32_t)1 << 19; bit > 0; bit /= 2)
        if (slow + bit <= 1000000 &&
            is_no_more(pages((slow + bit) / (share_t)1e6, calls), per_million))
            slow += bit;
    *calls_per_million = slow;
    return DYN_OK;
}
