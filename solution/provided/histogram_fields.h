/* histogram_fields.h: the fields of a histogram.
 *
 * histogram.c keeps them up to date. histogram_encode and histogram_decode, in
 * histogram_encoding.c, save and restore them. */
#ifndef HISTOGRAM_FIELDS_H
#define HISTOGRAM_FIELDS_H

#include "dynamo/histogram.h"

/* The number of requests in each bucket, and their total. */
struct histogram {
    uint64_t requests[HISTOGRAM_BUCKETS];
    uint64_t count;
    uint64_t min_us, max_us; /* both 0 if the histogram is empty */
};

#endif
