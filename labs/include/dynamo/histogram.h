/* histogram.h: a compact latency histogram with percentile queries (section 6).
 * You implement these functions in histogram.c (lab 5).
 *
 * A histogram counts latencies in buckets, so its size does not grow with the
 * number of requests. Latencies are in microseconds. Latencies and counts are
 * below 2^40. Fractions are in millionths, so the 99.9th percentile is 999,000.
 * Arguments are borrowed for the duration of the call. */
#ifndef DYNAMO_HISTOGRAM_H
#define DYNAMO_HISTOGRAM_H

#include <stddef.h>
#include <stdint.h>

/* ---- Buckets ----
 *
 * Each latency below 128 us has its own bucket, whose number equals the
 * latency. From 128 us up, each range from one power of two to the next is
 * divided into 64 buckets of equal width. Buckets are numbered consecutively in
 * order of increasing latency. */

enum {
    HISTOGRAM_SINGLE = 128,            /* buckets that hold a single value */
    HISTOGRAM_HALVES = 64,             /* buckets from 2^k to 2^(k+1), k >= 7 */
    HISTOGRAM_BUCKETS = 128 + 57 * 64, /* total number of buckets: 3,776 */
};

/* Returns the number of the bucket that contains a latency. */
size_t histogram_bucket(uint64_t us);

/* Finds the smallest and the largest latency that belong to a bucket. */
[[nodiscard]] int histogram_bounds(size_t bucket, uint64_t *least_us,
                                   uint64_t *most_us);

/* ---- Recording and queries ---- */

struct histogram; /* defined in your file, or in a provided header */

/* Creates an empty histogram, which the caller must close. */
[[nodiscard]] int histogram_open(struct histogram **histogram);

/* Frees the histogram. */
void histogram_close(struct histogram *histogram);

/* Records the latency `us` for one or more requests. The running time must not
 * depend on `requests`. */
[[nodiscard]] int histogram_record(struct histogram *histogram, uint64_t us,
                                   uint64_t requests);

/* Returns the number of recorded requests. */
uint64_t histogram_count(const struct histogram *histogram);

/* Returns the number of requests in buckets above the bucket that contains
 * `us`. */
uint64_t histogram_over(const struct histogram *histogram, uint64_t us);

/* Estimates a percentile to within 1 %. The exact percentile is the smallest
 * recorded latency within which at least the given fraction (0 .. 1,000,000) of
 * all requests completed. The fractions 0 and 1,000,000 give exactly the
 * minimum and the maximum.
 * DYN_ENOENT: the histogram is empty. */
[[nodiscard]] int histogram_percentile(const struct histogram *histogram,
                                       uint32_t per_million, uint64_t *us);

/* Estimates the mean latency to within 1 % of the exact mean.
 * DYN_ENOENT: the histogram is empty. */
[[nodiscard]] int histogram_mean(const struct histogram *histogram, double *us);

/* ---- Merging and encoding ----
 *
 * Percentiles cannot be averaged, so nodes exchange whole histograms. */

/* Adds everything recorded in `from` to a different histogram, `into`. */
[[nodiscard]] int histogram_merge(struct histogram *into,
                                  const struct histogram *from);

/* Serialises a histogram. All numbers are big-endian:
 *     8 bytes   the minimum latency, or 0 if the histogram is empty
 *     8         the maximum latency, or 0 if the histogram is empty
 *     4         the number of non-empty buckets
 *     then, for each non-empty bucket in ascending order:
 *     2         the bucket number
 *     8         the number of requests in the bucket
 * Always sets *length, so a caller can query it with NULL and a capacity of 0.
 * DYN_ERANGE: the length exceeds `capacity`; nothing is written to bytes[]. */
[[nodiscard]] int histogram_encode(const struct histogram *histogram,
                                   uint8_t *bytes, size_t capacity,
                                   size_t *length);

/* Creates a histogram from the output of histogram_encode. The caller must
 * close it. */
[[nodiscard]] int histogram_decode(struct histogram **histogram,
                                   const uint8_t *bytes, size_t length);

/* ---- Robustness (full track only) ----
 *
 * - NULL pointers and out-of-range arguments return DYN_EINVAL, or 0 for a
 *   count. histogram_close accepts NULL, as do empty `bytes`.
 * - A failed allocation returns DYN_ENOMEM and has no effect.
 * - Latencies and counts may reach 2^64 - 1. A call that would overflow the
 *   count returns DYN_ERANGE and has no effect.
 * - histogram_decode returns DYN_ECORRUPT if the length is wrong, bucket
 *   numbers are out of range or not strictly ascending, the count overflows,
 *   the minimum exceeds the maximum, or they are not in the first and last
 *   bucket. */

#endif
