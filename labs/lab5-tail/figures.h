/* figures.h: helpers shared by lab 5's experiments. They are all static,
 * because student files are linked into the same program and may use the same
 * names. */
#ifndef LAB5_FIGURES_H
#define LAB5_FIGURES_H

#include "dynamo/err.h"
#include "dynamo/prng.h"
#include "histogram_stubs.h"

#include <inttypes.h>
#include <math.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MILLION = 1000000, MS = 1000 /* us */ };

struct options {
    uint32_t pages; /* pages simulated per fan-out */
    uint64_t seed;
    const char *only; /* the experiment to run, or NULL for all */
};

/* ---- Error messages for incomplete code ----
 *
 * The messages name functions rather than lab parts, since a course may omit a
 * part. */

[[noreturn]] static inline void fail(const char *function, const char *problem)
{
    (void)fprintf(stderr,
                  "figures: %s %s, so a figure is skipped "
                  "(make test-lab5 shows what is missing).\n",
                  function, problem);
    exit(1);
}

/* Exits with a status that labs/experiments/program.py treats as "not
 * implemented" rather than as a failure. */
[[noreturn]] static inline void stop_at_stub(const char *function)
{
    (void)fprintf(stderr,
                  "figures: %s is not implemented yet, so a figure is "
                  "omitted.\n",
                  function);
    exit(-DYN_ETODO);
}

static inline bool uses_histograms(const char *function)
{
    return strstr(function, "client_") != function &&
           strstr(function, "buffer_") != function;
}

static inline void check(int rv, const char *function)
{
    char problem[160];

    if (rv == DYN_OK)
        return;
    if (uses_histograms(function)) {
        const char *stub = first_histogram_stub(true);

        if (stub != NULL)
            stop_at_stub(stub);
    }
    if (rv == DYN_ETODO)
        stop_at_stub(function);
    (void)snprintf(problem, sizeof problem, "returned %s (%s)",
                   dyn_error_name(rv), dyn_error_text(rv));
    fail(function, problem);
}

static inline void *allocate(size_t count, size_t size)
{
    void *memory = calloc(count, size);

    if (memory == NULL) {
        (void)fprintf(stderr,
                      "figures: out of memory while allocating %zu elements.\n",
                      count);
        exit(1);
    }
    return memory;
}

/* ---- Raw latency samples ---- */

struct times {
    uint64_t *us;
    size_t count;
};

static inline struct times allocate_times(size_t capacity)
{
    return (struct times){allocate(capacity, sizeof(uint64_t)), 0};
}

static inline int ascending(const void *left, const void *right)
{
    const uint64_t a = *(const uint64_t *)left;
    const uint64_t b = *(const uint64_t *)right;

    return (a > b) - (a < b);
}

static inline void sort(struct times *times)
{
    qsort(times->us, times->count, sizeof *times->us, ascending);
}

/* Returns the exact percentile of sorted samples, as defined in histogram.h. */
static inline uint64_t exact_percentile(const struct times *sorted,
                                        uint32_t per_million)
{
    const uint64_t rank =
        ((uint64_t)sorted->count * per_million + MILLION - 1) / MILLION;

    return sorted->us[rank == 0 ? 0 : rank - 1];
}

/* ---- Random numbers ---- */

/* Returns a uniformly distributed number in (0, 1). */
static inline double uniform(struct prng *prng)
{
    return ((double)(prng_next(prng) >> 12) + 0.5) / 4503599627370496.0;
}

/* Samples a log-normal distribution. A larger sigma gives a wider spread. */
static inline double log_normal(struct prng *prng, double median, double sigma)
{
    const double radius = sqrt(-2 * log(uniform(prng)));

    return median * exp(sigma * radius * cos(2 * acos(-1.0) * uniform(prng)));
}

static inline uint64_t whole_us(double us)
{
    return us < 1 ? 1 : (uint64_t)us;
}

/* ---- Output ---- */

/* Returns the percentile to plot at `step`, in parts per million. The
 * percentiles run from p50 to p99.99 on a logarithmic scale, with 20 steps per
 * additional nine (from p99 to p99.9, for example). */
static inline uint32_t plotted_percentile(int step)
{
    return step == 0 ? MILLION / 2
                     : MILLION - (uint32_t)lround(MILLION *
                                                  pow(10, -(step + 6) / 20.0));
}

enum { PLOTTED_PERCENTILES = 75 };

/* Prints "percentiles":[[per_million, value, ...], ...], with one value for
 * each series. Each series must be sorted. */
static inline void print_percentiles(const struct times *const *series,
                                     size_t count)
{
    printf("\"percentiles\":[");
    for (int i = 0; i < PLOTTED_PERCENTILES; i++) {
        printf("%s[%" PRIu32, i == 0 ? "" : ",", plotted_percentile(i));
        for (size_t j = 0; j < count; j++)
            printf(",%" PRIu64,
                   exact_percentile(series[j], plotted_percentile(i)));
        printf("]");
    }
    printf("]");
}

/* The largest difference between a histogram's percentiles and the exact
 * values. */
struct error {
    double max; /* relative to the exact value */
    size_t compared;
};

/* ---- Experiments: each prints one member of the JSON object ---- */

void figures_stall(const struct options *options, struct error *error);
void figures_averages(const struct options *options, struct error *error);
void figures_fanout(const struct options *options, struct error *error);

void figures_coordination(const struct options *options);
void figures_hedges(const struct options *options);
void figures_writes(const struct options *options);
void figures_repair(const struct options *options);

#endif
