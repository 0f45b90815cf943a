/* calls_histogram.c: host call handlers for histogram.h. */
#include "calls_histogram.h"
#include "handles.h"
#include "out_parameters.h"

DEFINE_HANDLES(extern, histogram)
DEFINE_OPEN_CALL(histogram)
DEFINE_CODEC_CALLS(histogram)

void answer_times(struct writer *out, uint64_t slot,
                  const struct histogram *times)
{
    struct histogram *copy = NULL;
    int code = DYN_OK;

    if (times != NULL) {
        code = histogram_open(&copy);
        if (code == DYN_OK)
            code = histogram_merge(copy, times);
    }
    all_histogram[slot] = copy;
    write_array(out, 3);
    write_int(out, code);
    write_bool(out, copy != NULL);
    write_bool(out, times != NULL);
}

/* histogram_bucket(us) -> [bucket] */
static void call_histogram_bucket(struct reader *in, struct writer *out)
{
    answer_uint(out, histogram_bucket(read_uint(in)));
}

/* histogram_bounds(bucket, *min, *max) -> [code, min, max, both untouched] */
static void call_histogram_bounds(struct reader *in, struct writer *out)
{
    uint64_t bucket = read_uint(in);
    struct result min = read_result(in, sizeof(uint64_t));
    struct result max = read_result(in, sizeof(uint64_t));
    int code = histogram_bounds(bucket, place_of(min), place_of(max));
    bool untouched = is_untouched(min) && is_untouched(max);

    write_array(out, 4);
    write_int(out, code);
    answer_us(out, min);
    answer_us(out, max);
    write_bool(out, untouched);
}

/* histogram_record(histogram, us, requests) -> [code] */
static void call_histogram_record(struct reader *in, struct writer *out)
{
    struct histogram *histogram = read_histogram(in);
    uint64_t us = read_uint(in);

    answer_code(out, histogram_record(histogram, us, read_uint(in)));
}

/* histogram_record_all(histogram, [us, requests, ...]) -> [code]
 *
 * Calls histogram_record for each pair, and stops at the first error. */
static void call_histogram_record_all(struct reader *in, struct writer *out)
{
    struct histogram *histogram = read_histogram(in);
    int code = DYN_OK;

    for (uint32_t left = read_array(in) / 2; left > 0; left--) {
        uint64_t us = read_uint(in), requests = read_uint(in);

        if (code == DYN_OK)
            code = histogram_record(histogram, us, requests);
    }
    answer_code(out, code);
}

/* histogram_count(histogram) -> [requests] */
static void call_histogram_count(struct reader *in, struct writer *out)
{
    answer_uint(out, histogram_count(read_histogram(in)));
}

/* histogram_over(histogram, us) -> [requests] */
static void call_histogram_over(struct reader *in, struct writer *out)
{
    struct histogram *histogram = read_histogram(in);

    answer_uint(out, histogram_over(histogram, read_uint(in)));
}

/* histogram_percentile(histogram, per_million, *us) -> [code, us, untouched] */
static void call_histogram_percentile(struct reader *in, struct writer *out)
{
    struct histogram *histogram = read_histogram(in);
    uint32_t per_million = (uint32_t)read_uint(in);
    struct result us = read_result(in, sizeof(uint64_t));
    int code = histogram_percentile(histogram, per_million, place_of(us));

    answer_one(out, code, us, answer_us);
}

/* histogram_mean(histogram, *us) -> [code, us, untouched] */
static void call_histogram_mean(struct reader *in, struct writer *out)
{
    struct histogram *histogram = read_histogram(in);
    struct result us = read_result(in, sizeof(double));
    int code = histogram_mean(histogram, place_of(us));

    answer_one(out, code, us, answer_double);
}

/* histogram_merge(into, from) -> [code] */
static void call_histogram_merge(struct reader *in, struct writer *out)
{
    struct histogram *into = read_histogram(in);

    answer_code(out, histogram_merge(into, read_histogram(in)));
}

const struct call histogram_calls[] = {
    {"histogram_bucket", 1, call_histogram_bucket},
    {"histogram_bounds", 3, call_histogram_bounds},
    {"histogram_open", 1, call_histogram_open},
    {"histogram_decode", 2, call_histogram_decode},
    {"histogram_close", 1, call_histogram_close},
    {"histogram_record", 3, call_histogram_record},
    {"histogram_record_all", 2, call_histogram_record_all},
    {"histogram_count", 1, call_histogram_count},
    {"histogram_over", 2, call_histogram_over},
    {"histogram_percentile", 3, call_histogram_percentile},
    {"histogram_mean", 2, call_histogram_mean},
    {"histogram_merge", 2, call_histogram_merge},
    {"histogram_encode", 3, call_histogram_encode},
    {NULL, 0, NULL},
};
