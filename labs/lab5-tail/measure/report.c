/* report.c: error messages and JSON output of the experiments. */
#define _GNU_SOURCE
#include "measure.h"

#include "dynamo/err.h"

#include <inttypes.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

[[noreturn]] void measure_fail(int status, const char *subject,
                               const char *text)
{
    (void)fprintf(stderr, "%s %s.\n", subject, text);
    _exit(status); /* skips the leak check if a sanitizer is linked in */
}

void measure_expect(bool holds, const char *function, const char *text)
{
    if (!holds)
        measure_fail(EXIT_LAB_CODE, function, text);
}

void measure_need(int code, const char *function)
{
    char text[160];

    if (code == DYN_OK)
        return;
    (void)snprintf(text, sizeof text, "returned %s (%s)", dyn_error_name(code),
                   dyn_error_text(code));
    measure_fail(EXIT_LAB_CODE, function,
                 code == DYN_ETODO ? "is not implemented yet" : text);
}

bool measure_found(int code, const char *function)
{
    if (code != DYN_ENOENT)
        measure_need(code, function);
    return code == DYN_OK;
}

uint64_t measure_now_us(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * US_PER_S + (uint64_t)now.tv_nsec / 1000;
}

void *measure_allocate(size_t count, size_t size)
{
    void *memory = calloc(count, size);

    if (memory == NULL)
        measure_fail(EXIT_STORE, "The experiment", "ran out of memory");
    return memory;
}

struct histogram *measure_histogram(void)
{
    struct histogram *histogram = NULL;

    measure_need(histogram_open(&histogram), "histogram_open");
    return histogram;
}

void measure_print_number(FILE *out, const char *name, uint64_t number)
{
    (void)fprintf(out, "\"%s\": %" PRIu64 ",\n", name, number);
}

void measure_print_histogram(FILE *out, const char *name,
                             const struct histogram *histogram)
{
    static const uint32_t shares[] = {
        500000, 600000, 700000, 750000, 800000, 850000, 880000,
        900000, 920000, 940000, 950000, 960000, 970000, 975000,
        980000, 985000, 988000, 990000, 992000, 994000, 995000,
        996000, 997000, 998000, 998500, 999000, 1000000};
    double mean = 0;

    measure_need(histogram_mean(histogram, &mean), "histogram_mean");
    measure_expect(mean >= 0 && mean < 1e15, "histogram_mean",
                   "returned an impossible time");
    (void)fprintf(out,
                  "\"%s\": {\"count\": %" PRIu64
                  ", \"mean\": %.1f, \"percentiles\": [",
                  name, histogram_count(histogram), mean);
    for (size_t i = 0; i < sizeof shares / sizeof *shares; i++) {
        uint64_t us = 0;

        measure_need(histogram_percentile(histogram, shares[i], &us),
                     "histogram_percentile");
        (void)fprintf(out, "%s[%" PRIu32 ", %" PRIu64 "]", i > 0 ? ", " : "",
                      shares[i], us);
    }
    (void)fprintf(out, "]},\n");
}
