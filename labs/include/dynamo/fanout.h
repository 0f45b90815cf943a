/* fanout.h: the effect of tail latency on a page that fans out to many
 * services. In the paper, one page calls over 150 services (section 2.2). You
 * implement these functions in fanout.c (lab 5, part G).
 *
 * A page issues all of its calls in parallel, and is ready when the slowest
 * call returns. Call latencies are independent of each other and follow the
 * distribution in a given histogram. For example, if one call in a thousand is
 * slow and each page makes a hundred calls, one page in ten is slow.
 *
 * These functions work on in-memory data only. Times are in microseconds, and
 * fractions are in millionths.
 *
 * Ownership: pointer arguments are borrowed only for the duration of the call.
 *
 * Errors: see err.h. NULL pointers are checked first and rejected with
 * DYN_EINVAL. A call that fails writes no output. */
#ifndef DYNAMO_FANOUT_H
#define DYNAMO_FANOUT_H

#include "dynamo/histogram.h"

#include <stdint.h>

enum { FANOUT_CALLS_MAX = 1000000 };

/* Computes the fraction (0 .. 1) of pages that take longer than `us`. Each page
 * makes `calls` calls, 1 .. FANOUT_CALLS_MAX. A page counts as taking longer if
 * at least one of its calls falls in a bucket above the bucket that contains
 * `us` (histogram_over). The relative error of the result must be at most one
 * part in 1,000,000, even if the fraction is very small.
 * DYN_EINVAL: `calls` is out of range.
 * DYN_ENOENT: the histogram is empty. */
int fanout_over(const struct histogram *call, uint32_t calls, uint64_t us,
                double *share);

/* Estimates a percentile of the page latency to within 1 %. `per_million` is a
 * fraction of pages, 1 .. 999,999 millionths. The exact percentile is the
 * smallest call latency within which at least this fraction of pages complete.
 * If the fraction of pages that complete within that latency is exactly
 * `per_million`, the outcome depends on rounding errors, so the next larger
 * call latency is also accepted.
 * DYN_EINVAL: `calls` or `per_million` is out of range.
 * DYN_ENOENT: the histogram is empty. */
int fanout_percentile(const struct histogram *call, uint32_t calls,
                      uint32_t per_million, uint64_t *us);

/* Computes how many calls per million may be slow. A page makes `calls` calls,
 * and is slow if at least one of them is slow. Out of every million pages, at
 * most `per_million` (1 .. 999,999) may be slow. The result is the largest
 * whole number of slow calls per million that stays within this limit.
 * DYN_EINVAL: `calls` or `per_million` is out of range. */
int fanout_budget(uint32_t calls, uint32_t per_million,
                  uint32_t *calls_per_million);

#endif
