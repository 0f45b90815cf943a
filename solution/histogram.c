/* histogram.c: latency histograms and percentiles.
 *
 * The interface is specified in dynamo/histogram.h. */
/* Package edition 3. Keep this line. */
#include "dynamo/histogram.h"

#include "dynamo/bytes.h"
#include "dynamo/err.h"

/* @provided A */
#include <assert.h>
#include <stdbool.h>
/* @starter
@end */
#include <stdlib.h>

/* @solution */

/* log2(HISTOGRAM_SINGLE). Latencies below 2^7 each have their own bucket. */
enum { SINGLE_BITS = 7 };

/* @provided */

/* The number of requests in each bucket, and their total. */
struct histogram {
    uint64_t requests[HISTOGRAM_BUCKETS];
    uint64_t count;
    uint64_t min_us, max_us; /* both 0 if the histogram is empty */
};

/* @starter
struct histogram {
    uint64_t count;
    // Add fields for the buckets and for anything else that you need.
};
@end */

/* ---- Buckets ---- */

size_t histogram_bucket(uint64_t us)
{
    /* @solution */
    unsigned bits = SINGLE_BITS;

    if (us < HISTOGRAM_SINGLE)
        return (size_t)us;
    while (bits < 63 && us >> (bits + 1) != 0)
        bits++;
    /* The top seven bits of `us` form a number from 64 to 127, which selects
     * the bucket within this power of two. */
    return HISTOGRAM_SINGLE + (bits - SINGLE_BITS) * HISTOGRAM_HALVES +
           (size_t)(us >> (bits - 6)) - HISTOGRAM_HALVES;
    /* @starter
    (void)us;
    return DYN_ETODO;
@end */
}

int histogram_bounds(size_t bucket, uint64_t *least_us, uint64_t *most_us)
{
    /* @solution */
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
    /* @starter
    (void)bucket, (void)least_us, (void)most_us;
    return DYN_ETODO;
@end */
}

/* ---- Recording and queries ---- */

int histogram_open(struct histogram **histogram)
{
    /* @solution */
    struct histogram *created;

    if (histogram == NULL)
        return DYN_EINVAL;
    created = calloc(1, sizeof *created);
    if (created == NULL)
        return DYN_ENOMEM;
    *histogram = created;
    return DYN_OK;
    /* @starter
    (void)histogram;
    return DYN_ETODO;
@end */
}

void histogram_close(struct histogram *histogram)
{
    /* @solution */
    free(histogram);
    /* @starter
    (void)histogram;
@end */
}

/* @solution */

/* Extends the recorded minimum and maximum to cover new requests. Must be
 * called before those requests are added to the count. */
static void update_extremes(struct histogram *histogram, uint64_t min_us,
                            uint64_t max_us)
{
    assert(min_us <= max_us);
    if (histogram->count == 0 || min_us < histogram->min_us)
        histogram->min_us = min_us;
    if (max_us > histogram->max_us)
        histogram->max_us = max_us;
}

/* @starter
@end */

int histogram_record(struct histogram *histogram, uint64_t us,
                     uint64_t requests)
{
    /* @solution */
    if (histogram == NULL || requests == 0)
        return DYN_EINVAL;
    if (requests > UINT64_MAX - histogram->count)
        return DYN_ERANGE;
    update_extremes(histogram, us, us);
    histogram->requests[histogram_bucket(us)] += requests;
    histogram->count += requests;
    return DYN_OK;
    /* @starter
    (void)histogram, (void)us, (void)requests;
    return DYN_ETODO;
@end */
}

uint64_t histogram_count(const struct histogram *histogram)
{
    /* @solution */
    return histogram == NULL ? 0 : histogram->count;
    /* @starter
    (void)histogram;
    return 0;
@end */
}

uint64_t histogram_over(const struct histogram *histogram, uint64_t us)
{
    /* @solution */
    uint64_t over = 0;

    for (size_t i = histogram_bucket(us) + 1;
         histogram != NULL && i < HISTOGRAM_BUCKETS; i++)
        over += histogram->requests[i];
    return over;
    /* @starter
    (void)histogram, (void)us;
    return 0;
@end */
}

/* @solution */

/* Returns ceil(count * per_million / 1000000) without overflowing 64 bits. */
static uint64_t rank_of(uint64_t count, uint32_t per_million)
{
    const uint64_t rest = count % 1000000 * per_million;

    assert(per_million <= 1000000);
    return count / 1000000 * per_million + (rest + 999999) / 1000000;
}

/* Clamps a bucket's bounds to the recorded minimum and maximum, and returns the
 * midpoint of the result. */
static uint64_t midpoint(const struct histogram *histogram, size_t bucket)
{
    uint64_t min_us = 0, max_us = 0;

    assert(bucket < HISTOGRAM_BUCKETS && histogram->requests[bucket] > 0);
    (void)histogram_bounds(bucket, &min_us, &max_us);
    if (min_us < histogram->min_us)
        min_us = histogram->min_us;
    if (max_us > histogram->max_us)
        max_us = histogram->max_us;
    assert(min_us <= max_us);
    return min_us + (max_us - min_us) / 2;
}

/* @starter
@end */

int histogram_percentile(const struct histogram *histogram,
                         uint32_t per_million, uint64_t *us)
{
    /* @solution */
    uint64_t wanted, seen = 0;
    size_t bucket = 0;

    if (histogram == NULL || us == NULL || per_million > 1000000)
        return DYN_EINVAL;
    if (histogram->count == 0)
        return DYN_ENOENT;
    if (per_million == 0 || per_million == 1000000) {
        *us = per_million == 0 ? histogram->min_us : histogram->max_us;
        return DYN_OK;
    }
    wanted = rank_of(histogram->count, per_million);
    assert(wanted >= 1 && wanted <= histogram->count);
    while ((seen += histogram->requests[bucket]) < wanted)
        bucket++;
    *us = midpoint(histogram, bucket);
    return DYN_OK;
    /* @starter
    (void)histogram, (void)per_million, (void)us;
    return DYN_ETODO;
@end */
}

int histogram_mean(const struct histogram *histogram, double *us)
{
    /* @solution */
    double sum = 0;

    if (histogram == NULL || us == NULL)
        return DYN_EINVAL;
    if (histogram->count == 0)
        return DYN_ENOENT;
    for (size_t i = 0; i < HISTOGRAM_BUCKETS; i++)
        if (histogram->requests[i] > 0)
            sum +=
                (double)histogram->requests[i] * (double)midpoint(histogram, i);
    *us = sum / (double)histogram->count;
    return DYN_OK;
    /* @starter
    (void)histogram, (void)us;
    return DYN_ETODO;
@end */
}

/* ---- Merging and serialization ---- */

int histogram_merge(struct histogram *into, const struct histogram *from)
{
    /* @solution */
    if (into == NULL || from == NULL)
        return DYN_EINVAL;
    if (from->count > UINT64_MAX - into->count)
        return DYN_ERANGE;
    if (from->count == 0)
        return DYN_OK;
    update_extremes(into, from->min_us, from->max_us);
    into->count += from->count;
    for (size_t i = 0; i < HISTOGRAM_BUCKETS; i++)
        into->requests[i] += from->requests[i];
    return DYN_OK;
    /* @starter
    (void)into, (void)from;
    return DYN_ETODO;
@end */
}

/* @provided */

enum {
    TIME_SIZE = 8, /* size in bytes of the minimum or the maximum */
    NUMBER_SIZE = 4,
    BUCKET_SIZE = 2,
    REQUESTS_SIZE = 8,
    HEADER_SIZE = 2 * TIME_SIZE + NUMBER_SIZE,
    ENTRY_SIZE = BUCKET_SIZE + REQUESTS_SIZE,
};

static size_t count_nonempty(const struct histogram *histogram)
{
    size_t buckets = 0;

    for (size_t i = 0; i < HISTOGRAM_BUCKETS; i++)
        buckets += histogram->requests[i] > 0;
    return buckets;
}

/* @starter
@end */

int histogram_encode(const struct histogram *histogram, uint8_t *bytes,
                     size_t capacity, size_t *length)
{
    /* @provided */
    size_t buckets;

    if (histogram == NULL || length == NULL || (bytes == NULL && capacity > 0))
        return DYN_EINVAL;
    buckets = count_nonempty(histogram);
    *length = HEADER_SIZE + buckets * ENTRY_SIZE;
    if (*length > capacity)
        return DYN_ERANGE;
    bytes_write(bytes, TIME_SIZE, histogram->min_us);
    bytes_write(bytes + TIME_SIZE, TIME_SIZE, histogram->max_us);
    bytes_write(bytes + 2 * TIME_SIZE, NUMBER_SIZE, buckets);
    bytes += HEADER_SIZE;
    for (size_t i = 0; i < HISTOGRAM_BUCKETS; i++) {
        if (histogram->requests[i] == 0)
            continue;
        bytes_write(bytes, BUCKET_SIZE, i);
        bytes_write(bytes + BUCKET_SIZE, REQUESTS_SIZE, histogram->requests[i]);
        bytes += ENTRY_SIZE;
    }
    return DYN_OK;
    /* @starter
    (void)histogram, (void)bytes, (void)capacity, (void)length;
    return DYN_ETODO;
@end */
}

/* @provided */

/* Decodes the bucket entries into an empty histogram. Returns false if they are
 * invalid. */
static bool read_buckets(struct histogram *into, const uint8_t *bytes,
                         size_t buckets)
{
    size_t next = 0; /* lowest bucket index that the next entry may have */

    for (size_t i = 0; i < buckets; i++, bytes += ENTRY_SIZE) {
        const size_t bucket = (size_t)bytes_read(bytes, BUCKET_SIZE);
        const uint64_t requests =
            bytes_read(bytes + BUCKET_SIZE, REQUESTS_SIZE);

        if (bucket < next || bucket >= HISTOGRAM_BUCKETS || requests == 0 ||
            requests > UINT64_MAX - into->count)
            return false;
        into->requests[bucket] = requests;
        into->count += requests;
        next = bucket + 1;
    }
    return true;
}

/* Returns true if the minimum and maximum are consistent with the bucket
 * counts. */
static bool extremes_match(const struct histogram *histogram)
{
    const uint64_t min_us = histogram->min_us;
    const uint64_t max_us = histogram->max_us;
    const size_t first = histogram_bucket(min_us);
    const size_t last = histogram_bucket(max_us);
    uint64_t between = 0;

    if (histogram->count == 0)
        return min_us == 0 && max_us == 0;
    if (min_us > max_us || histogram->requests[first] == 0 ||
        histogram->requests[last] == 0 ||
        (histogram->count == 1 && min_us != max_us))
        return false;
    for (size_t i = first; i <= last; i++)
        between += histogram->requests[i];
    return between == histogram->count;
}

/* @starter
@end */

int histogram_decode(struct histogram **histogram, const uint8_t *bytes,
                     size_t length)
{
    /* @provided */
    struct histogram *created;
    size_t buckets;
    int code;

    if (histogram == NULL || (bytes == NULL && length > 0))
        return DYN_EINVAL;
    if (length < HEADER_SIZE)
        return DYN_ECORRUPT;
    buckets = (size_t)bytes_read(bytes + 2 * TIME_SIZE, NUMBER_SIZE);
    if ((length - HEADER_SIZE) % ENTRY_SIZE != 0 ||
        (length - HEADER_SIZE) / ENTRY_SIZE != buckets)
        return DYN_ECORRUPT;
    code = histogram_open(&created);
    if (code != DYN_OK)
        return code;
    created->min_us = bytes_read(bytes, TIME_SIZE);
    created->max_us = bytes_read(bytes + TIME_SIZE, TIME_SIZE);
    if (!read_buckets(created, bytes + HEADER_SIZE, buckets) ||
        !extremes_match(created)) {
        histogram_close(created);
        return DYN_ECORRUPT;
    }
    *histogram = created;
    return DYN_OK;
    /* @starter
    (void)histogram, (void)bytes, (void)length;
    return DYN_ETODO;
@end */
}
