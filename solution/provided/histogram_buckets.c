/* histogram_buckets.c: the bucket arithmetic that dynamo/histogram.h
 * specifies. */
#include "histogram_fields.h"

#include "dynamo/err.h"

/* log2(HISTOGRAM_SINGLE). Latencies below 2^7 each have their own bucket. */
enum { SINGLE_BITS = 7 };

size_t histogram_bucket(uint64_t us)
{
    unsigned bits = SINGLE_BITS;

    if (us < HISTOGRAM_SINGLE)
        return (size_t)us;
    while (bits < 63 && us >> (bits + 1) != 0)
        bits++;
    /* The top seven bits of `us` form a number from 64 to 127, which selects
     * the bucket within this power of two. */
    return HISTOGRAM_SINGLE + (bits - SINGLE_BITS) * HISTOGRAM_HALVES +
           (size_t)(us >> (bits - 6)) - HISTOGRAM_HALVES;
}

int histogram_bounds(size_t bucket, uint64_t *least_us, uint64_t *most_us)
{
    unsigned shift;

    if (least_us == NULL || most_us == NULL || bucket >= HISTOGRAM_BUCKETS)
        return DYN_EINVAL;
    if (bucket < HISTOGRAM_SINGLE) {
        *least_us = *most_us = bucket;
        return DYN_OK;
    }
    shift = (unsigned)((bucket - HISTOGRAM_SINGLE) / HISTOGRAM_HALVES) + 1;
    *least_us = (HISTOGRAM_HALVES + bucket % HISTOGRAM_HALVES) << shift;
    *most_us = *least_us + (((uint64_t)1 << shift) - 1);
    return DYN_OK;
}
