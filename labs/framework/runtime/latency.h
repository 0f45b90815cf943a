/* latency.h: a latency histogram that supports percentile queries. */
#ifndef RUNTIME_LATENCY_H
#define RUNTIME_LATENCY_H

#include <stdint.h>

/* Buckets are exact to the microsecond below 512 us. Above that, the relative
 * error is at most 1/256. */
enum { LATENCY_BUCKETS = 57 * 256 };

/* A zero-initialized histogram is empty. */
struct latency {
    uint64_t buckets[LATENCY_BUCKETS];
    uint64_t count, max_us;
    double sum_us;
};

void latency_add(struct latency *latency, uint64_t us);

/* Adds all samples of `other` to `latency`. */
void latency_merge(struct latency *latency, const struct latency *other);

/* Returns a percentile in microseconds, or 0 if the histogram is empty.
 * `per_million` is 990000 for p99, for example. The result is the upper bound
 * of a bucket, capped at the largest sample. */
uint64_t latency_percentile(const struct latency *latency,
                            uint32_t per_million);

/* Returns the mean in microseconds, or 0 if the histogram is empty. */
double latency_mean(const struct latency *latency);

/* Returns the inclusive upper bound of a bucket in microseconds. */
uint64_t latency_bucket_end(unsigned bucket);

#endif
