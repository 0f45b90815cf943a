/* calls_histogram.h: access to the host's histograms from other call
 * handlers. */
#ifndef LAB5_CALLS_HISTOGRAM_H
#define LAB5_CALLS_HISTOGRAM_H

#include "calls.h"
#include "dynamo/histogram.h"

/* Reads a histogram handle and returns its histogram, or NULL for nil. */
struct histogram *read_histogram(struct reader *in);

/* Copies `times`, which may be NULL, into a new histogram with the handle
 * `slot`. Replies with [code, created, times != NULL]. */
void answer_times(struct writer *out, uint64_t slot,
                  const struct histogram *times);

#endif
