/* histogram.h: a compact latency histogram with percentile queries. Dynamo's
 * SLAs are stated at the 99.9th percentile (section 6). You implement these
 * functions in histogram.c (lab 5, part A).
 *
 * Storing every latency needs more memory with each request, while an average
 * hides the slowest 0.1 % of requests. A histogram instead counts latencies in
 * buckets. The buckets are narrow for short latencies and wide for long ones,
 * so every result has the same small bound on its relative error.
 *
 * These functions work on in-memory data only. Latencies are in microseconds
 * and use the full 64-bit range. Fractions are in millionths, so the 99.9th
 * percentile is 999,000.
 *
 * Ownership: the caller must close every histogram that it opens. Pointer
 * arguments are borrowed only for the duration of the call.
 *
 * Errors: see err.h. NULL pointers are checked first and rejected with
 * DYN_EINVAL, or with 0 if the function returns a count. There are two
 * exceptions: histogram_close accepts NULL, and `bytes` may be NULL if its
 * length or capacity is 0. Any function that returns an error code may return
 * DYN_ENOMEM. A call that fails has no effect. */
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

/* Finds the smallest and the largest latency that belong to a bucket.
 * DYN_EINVAL: there is no such bucket. */
int histogram_bounds(size_t bucket, uint64_t *least_us, uint64_t *most_us);

/* ---- Recording and queries ---- */

struct histogram; /* defined by your implementation */

/* Creates an empty histogram and stores it in *histogram. The caller must close
 * it. */
int histogram_open(struct histogram **histogram);

/* Frees the histogram. NULL is allowed. */
void histogram_close(struct histogram *histogram);

/* Records the latency `us` for the given number of requests. The running time
 * must not depend on either argument.
 * DYN_EINVAL: `requests` is 0.
 * DYN_ERANGE: the histogram would hold more than 2^64 - 1 requests. */
int histogram_record(struct histogram *histogram, uint64_t us,
                     uint64_t requests);

/* Returns the number of recorded requests. */
uint64_t histogram_count(const struct histogram *histogram);

/* Returns the number of requests in buckets above the bucket that contains
 * `us`. */
uint64_t histogram_over(const struct histogram *histogram, uint64_t us);

/* Estimates a percentile to within 1 %. The exact percentile is the smallest
 * recorded latency within which at least the given fraction of all requests
 * completed. For a fraction of 0, it is the minimum recorded latency.
 *
 * The result *us differs from the exact percentile by at most 1 % of the exact
 * value, and is never below the minimum or above the maximum recorded latency.
 * For the fractions 0 and 1,000,000, the result is exactly the minimum and the
 * maximum, respectively.
 * DYN_EINVAL: `per_million` exceeds 1,000,000.
 * DYN_ENOENT: the histogram is empty. */
int histogram_percentile(const struct histogram *histogram,
                         uint32_t per_million, uint64_t *us);

/* Estimates the mean latency to within 1 % of the exact mean.
 * DYN_ENOENT: the histogram is empty. */
int histogram_mean(const struct histogram *histogram, double *us);

/* ---- Merging and encoding ----
 *
 * A percentile for the whole cluster lies somewhere between the smallest and
 * the largest value of that percentile on its nodes. The cluster-wide value
 * cannot be computed from the per-node percentiles, by averaging or otherwise.
 * Nodes therefore send whole histograms, and the percentile is computed from
 * the merged histogram. */

/* Adds everything recorded in `from` to `into`. The two arguments may be the
 * same histogram.
 * DYN_ERANGE: as for histogram_record. */
int histogram_merge(struct histogram *into, const struct histogram *from);

/* Serialises a histogram. All numbers are big-endian:
 *     8 bytes   the minimum latency, or 0 if the histogram is empty
 *     8         the maximum latency, or 0 if the histogram is empty
 *     4         the number of non-empty buckets
 *     then, for each non-empty bucket in ascending order:
 *     2         the bucket number
 *     8         the number of requests in the bucket
 * Two histograms that recorded the same latencies therefore have the same
 * encoding. Sets *length to the length of the encoding in bytes, even on
 * DYN_ERANGE.
 * DYN_ERANGE: the length exceeds `capacity`; nothing is written to bytes[]. */
int histogram_encode(const struct histogram *histogram, uint8_t *bytes,
                     size_t capacity, size_t *length);

/* Creates a histogram from the output of histogram_encode. Stores the result in
 * *histogram. The caller must close it. The input comes from the network, so
 * every number in it must be validated.
 * DYN_ECORRUPT: the input is not the encoding of any histogram, for one of
 * these reasons:
 * - it is too short or too long;
 * - the buckets are not in ascending order, a bucket number is
 *   HISTOGRAM_BUCKETS or higher, or a listed bucket is empty;
 * - there are more than 2^64 - 1 requests;
 * - the minimum is not in the first listed bucket, or the maximum is not in the
 *   last;
 * - the minimum is greater than the maximum;
 * - there is exactly one request, but the minimum and maximum differ;
 * - there are no requests, but the minimum or maximum is not 0. */
int histogram_decode(struct histogram **histogram, const uint8_t *bytes,
                     size_t length);

#endif
