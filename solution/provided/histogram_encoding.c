/* histogram_encoding.c: the wire format of a histogram, as specified in
 * dynamo/histogram.h. */
#include "histogram_fields.h"

#include "dynamo/bytes.h"
#include "dynamo/err.h"

#include <stdbool.h>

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

int histogram_encode(const struct histogram *histogram, uint8_t *bytes,
                     size_t capacity, size_t *length)
{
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
}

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
    if (first >= HISTOGRAM_BUCKETS || last >= HISTOGRAM_BUCKETS)
        return false; /* histogram_bucket may be unfinished */
    if (min_us > max_us || histogram->requests[first] == 0 ||
        histogram->requests[last] == 0 ||
        (histogram->count == 1 && min_us != max_us))
        return false;
    for (size_t i = first; i <= last; i++)
        between += histogram->requests[i];
    return between == histogram->count;
}

int histogram_decode(struct histogram **histogram, const uint8_t *bytes,
                     size_t length)
{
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
}
