/* histogram_stubs.h: detects unimplemented functions in histogram.c.
 *
 * The lab's other files fail if a histogram function is a stub. Without this
 * check, the error message would blame the caller, which may even be provided
 * code. */
#ifndef LAB5_HISTOGRAM_STUBS_H
#define LAB5_HISTOGRAM_STUBS_H

#include "dynamo/err.h"
#include "dynamo/histogram.h"

#include <stddef.h>
#include <stdint.h>

/* Returns the name of the first function that is still a stub, or NULL.
 * histogram_over and histogram_merge are only checked if `all` is set. */
static inline const char *first_histogram_stub(bool all)
{
    struct histogram *histogram = NULL;
    const char *stub = NULL;
    uint64_t us, longest_us;
    double mean;

    if (histogram_bucket(1) == (size_t)DYN_ETODO)
        return "histogram_bucket";
    if (histogram_bounds(1, &us, &longest_us) == DYN_ETODO)
        return "histogram_bounds";
    if (histogram_open(&histogram) == DYN_ETODO)
        return "histogram_open";
    if (histogram_record(histogram, 2, 1) == DYN_ETODO)
        stub = "histogram_record";
    else if (histogram_count(histogram) == 0)
        stub = "histogram_count";
    else if (histogram_percentile(histogram, 0, &us) == DYN_ETODO)
        stub = "histogram_percentile";
    else if (histogram_mean(histogram, &mean) == DYN_ETODO)
        stub = "histogram_mean";
    else if (all && histogram_over(histogram, 1) == 0)
        stub = "histogram_over";
    else if (all && histogram_merge(histogram, histogram) == DYN_ETODO)
        stub = "histogram_merge";
    histogram_close(histogram);
    return stub;
}

#endif
