/* histogram.c: latency histograms and percentiles.
 * This is part A.
 *
 * The interface is specified in dynamo/histogram.h. */
#include "dynamo/histogram.h"

#include "histogram_fields.h"

#include "dynamo/err.h"

#include <assert.h>
#include <stdbool.h>
#include <stdlib.h>

/* ---- Recording and queries ---- */

int histogram_open(struct histogram **histogram)
{
    (void)histogram;
    return DYN_ETODO;
}

void histogram_close(struct histogram *histogram)
{
    (void)histogram;
}

int histogram_record(struct histogram *histogram, uint64_t us,
                     uint64_t requests)
{
    (void)histogram, (void)us, (void)requests;
    return DYN_ETODO;
}

uint64_t histogram_count(const struct histogram *histogram)
{
    (void)histogram;
    return 0;
}

uint64_t histogram_over(const struct histogram *histogram, uint64_t us)
{
    (void)histogram, (void)us;
    return DYN_ETODO;
}

int histogram_percentile(const struct histogram *histogram,
                         uint32_t per_million, uint64_t *us)
{
    (void)histogram, (void)per_million, (void)us;
    return DYN_ETODO;
}

int histogram_mean(const struct histogram *histogram, double *us)
{
    (void)histogram, (void)us;
    return DYN_ETODO;
}

/* ---- Merging ---- */

int histogram_merge(struct histogram *into, const struct histogram *from)
{
    (void)into, (void)from;
    return DYN_ETODO;
}
