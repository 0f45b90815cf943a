/* fanout.h: the effect of tail latency on a page that fans out to many services
 * (section 2.2). You implement these functions in fanout.c (lab 5).
 *
 * A page makes `calls` parallel calls (1 .. FANOUT_CALLS_MAX), and is ready
 * when the slowest one returns. Call latencies are independent, and follow the
 * distribution in the borrowed histogram `call`. Times are in microseconds.
 * `per_million` is a fraction of pages, 1 .. 999,999 millionths. */
#ifndef DYNAMO_FANOUT_H
#define DYNAMO_FANOUT_H

#include "dynamo/histogram.h"

#include <stdint.h>

enum { FANOUT_CALLS_MAX = 1000000 };

/* Computes the fraction (0 .. 1) of pages that take longer than `us`, with a
 * relative error of at most 0.1 %. Use histogram_over for the number of calls
 * that take longer than `us`. */
[[nodiscard]] int fanout_over(const struct histogram *call, uint32_t calls,
                              uint64_t us, double *share);

/* Estimates a percentile of the page latency to within 1 %. You may round the
 * corresponding fraction of calls to millionths. */
[[nodiscard]] int fanout_percentile(const struct histogram *call,
                                    uint32_t calls, uint32_t per_million,
                                    uint64_t *us);

/* Computes how many calls per million may be slow if `per_million` pages may be
 * slow. A page is slow if any of its calls is. The result may be off by 0.1 %,
 * and may be rounded either way. */
[[nodiscard]] int fanout_budget(uint32_t calls, uint32_t per_million,
                                uint32_t *calls_per_million);

/* ---- Robustness (full track only) ----
 *
 * - NULL pointers and out-of-range arguments return DYN_EINVAL, and an empty
 *   histogram returns DYN_ENOENT.
 * - `calls` may reach its limit, and latencies may use all 64 bits. */

#endif
