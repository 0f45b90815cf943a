/* calls_fanout.c: host call handlers for fanout.h. */
#include "calls_histogram.h"
#include "dynamo/fanout.h"
#include "out_parameters.h"

/* fanout_over(histogram, calls, us, *share) -> [code, share, untouched] */
static void call_fanout_over(struct reader *in, struct writer *out)
{
    struct histogram *histogram = read_histogram(in);
    uint32_t calls = (uint32_t)read_uint(in);
    uint64_t us = read_uint(in);
    struct result share = read_result(in, sizeof(double));
    int code = fanout_over(histogram, calls, us, place_of(share));

    answer_one(out, code, share, answer_double);
}

/* fanout_percentile(histogram, calls, per_million, *us)
 *     -> [code, us, untouched] */
static void call_fanout_percentile(struct reader *in, struct writer *out)
{
    struct histogram *histogram = read_histogram(in);
    uint32_t calls = (uint32_t)read_uint(in);
    uint32_t per_million = (uint32_t)read_uint(in);
    struct result us = read_result(in, sizeof(uint64_t));
    int code = fanout_percentile(histogram, calls, per_million, place_of(us));

    answer_one(out, code, us, answer_us);
}

/* fanout_budget(calls, per_million, *slow) -> [code, slow, untouched] */
static void call_fanout_budget(struct reader *in, struct writer *out)
{
    uint32_t calls = (uint32_t)read_uint(in);
    uint32_t per_million = (uint32_t)read_uint(in);
    struct result slow = read_result(in, sizeof(uint32_t));
    int code = fanout_budget(calls, per_million, place_of(slow));

    answer_one(out, code, slow, answer_word);
}

const struct call fanout_calls[] = {
    {"fanout_over", 4, call_fanout_over},
    {"fanout_percentile", 4, call_fanout_percentile},
    {"fanout_budget", 3, call_fanout_budget},
    {NULL, 0, NULL},
};
