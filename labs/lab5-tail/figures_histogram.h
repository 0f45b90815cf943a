/* figures_histogram.h: wrappers around your histogram.c for the experiments
 * that use it. They are static for the same reason as those in figures.h. */
#ifndef LAB5_FIGURES_HISTOGRAM_H
#define LAB5_FIGURES_HISTOGRAM_H

#include "dynamo/histogram.h"
#include "figures.h"

static inline struct histogram *histogram_new(void)
{
    struct histogram *histogram = NULL;

    check(histogram_open(&histogram), "histogram_open");
    if (histogram == NULL)
        fail("histogram_open", "returned DYN_OK but no histogram");
    return histogram;
}

static inline struct histogram *histogram_of(const struct times *times)
{
    struct histogram *histogram = histogram_new();

    for (size_t i = 0; i < times->count; i++)
        check(histogram_record(histogram, times->us[i], 1), "histogram_record");
    if (histogram_count(histogram) != times->count)
        fail("histogram_count",
             "did not return the number of recorded requests");
    return histogram;
}

static inline uint64_t percentile(const struct histogram *histogram,
                                  uint32_t per_million)
{
    uint64_t us = 0;

    check(histogram_percentile(histogram, per_million, &us),
          "histogram_percentile");
    return us;
}

static inline void compare(struct error *error,
                           const struct histogram *histogram,
                           const struct times *sorted)
{
    enum { STEP = 500 };

    for (uint32_t share = 0; share <= MILLION; share += STEP) {
        const double expected = (double)exact_percentile(sorted, share);
        const double actual = (double)percentile(histogram, share);

        error->max = fmax(error->max, fabs(actual - expected) / expected);
        error->compared++;
    }
}

#endif
