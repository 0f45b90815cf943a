/* report.h: writes the results as a table, as JSON or as a histogram.
 *
 * The caller owns the output file, and must check it for write errors. */
#ifndef LOAD_REPORT_H
#define LOAD_REPORT_H

#include "load/options.h"
#include "load/run.h"

#include <stdio.h>

/* A percentile that appears in the reports. */
struct percentile {
    const char *name;  /* JSON key */
    const char *title; /* column heading in the table */
    uint32_t millionths;
};

enum { PERCENTILES = 5 };
extern const struct percentile report_percentiles[PERCENTILES];

extern const char *const report_kinds[OP_KINDS];

/* Merges the histograms of all operation kinds into *all. */
void report_sum(struct latency *all, const struct latency kinds[OP_KINDS]);

/* Returns the number of successful requests. */
uint64_t report_succeeded(const struct result *result);

/* Returns the number of successful requests per second. */
double report_throughput(const struct result *result);

void report_table(FILE *file, const struct load_options *options,
                  const struct result *result);

/* Writes the results as one JSON object. All latencies are in microseconds, and
 * exclude failed requests.
 * - latency_us, service_us: statistics per operation kind.
 * - latency_histogram, service_histogram: [upper bound, count] for each
 *   non-empty bucket, over all operation kinds.
 * - seconds: one row of statistics per second.
 * - counts.old: values that were written by other runs.
 * - counts.late: requests sent more than 1 ms after their scheduled time.
 * - counts.dawdled: requests that were late even though a connection was free.
 * - counts.never_sent: requests scheduled before the end of the run, but not
 *   sent. */
void report_json(FILE *file, const struct load_options *options,
                 const struct result *result);

/* Writes one line per non-empty bucket, after a header whose lines start with
 * #. The six columns are the bucket's upper bound in microseconds, the counts
 * of gets and puts by latency, the counts of gets and puts by service time, and
 * the cumulative fraction of requests by latency. */
void report_histogram(FILE *file, const struct result *result);

#endif
