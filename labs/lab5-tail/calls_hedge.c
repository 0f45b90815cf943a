/* calls_hedge.c: host call handlers for hedge.h. */
#include "calls_histogram.h"
#include "dynamo/hedge.h"
#include "handles.h"
#include "out_parameters.h"

#include <string.h>

DEFINE_HANDLES(static, hedge)

/* hedge_open(hedge, *config, per_million, first_us, budget) -> [code,
 * created] */
static void call_hedge_open(struct reader *in, struct writer *out)
{
    struct place place = read_destination(in);
    struct hedge_config config;
    struct hedge *created = NULL;
    bool null_config = read_null_request(in);
    int code;

    memset(&config, 0, sizeof config);
    config.per_million = (uint32_t)read_uint(in);
    config.first_us = read_uint(in);
    config.budget = (uint32_t)read_uint(in);
    code = hedge_open(place.nowhere ? NULL : &created,
                      null_config ? NULL : &config);
    answer_hedge(out, place, code, created);
}

/* hedge_begin(hedge, now, [replica, ...] or nil, *read)
 *     -> [code, read, untouched] */
static void call_hedge_begin(struct reader *in, struct writer *out)
{
    struct hedge *hedge = read_hedge(in);
    uint64_t now_us = read_uint(in);
    size_t count;
    uint32_t *replicas = read_words(in, &count);
    struct result read = read_result(in, sizeof(uint64_t));
    int code = hedge_begin(hedge, now_us, replicas, count, place_of(read));

    free(replicas);
    answer_one(out, code, read, answer_us);
}

/* hedge_due(hedge, now, *read, *replica)
 *     -> [code, read, replica, number of untouched outputs] */
static void call_hedge_due(struct reader *in, struct writer *out)
{
    struct hedge *hedge = read_hedge(in);
    uint64_t now_us = read_uint(in);
    struct result read = read_result(in, sizeof(uint64_t));
    struct result replica = read_result(in, sizeof(uint32_t));
    int code = hedge_due(hedge, now_us, place_of(read), place_of(replica));

    answer_due(out, code, read, replica);
}

/* hedge_next(hedge, *at) -> [code, at, untouched] */
static void call_hedge_next(struct reader *in, struct writer *out)
{
    struct hedge *hedge = read_hedge(in);
    struct result at = read_result(in, sizeof(uint64_t));
    int code = hedge_next(hedge, place_of(at));

    answer_one(out, code, at, answer_us);
}

/* hedge_answered(hedge, read, replica, now) -> [code] */
static void call_hedge_answered(struct reader *in, struct writer *out)
{
    struct hedge *hedge = read_hedge(in);
    uint64_t read = read_uint(in);
    uint32_t replica = (uint32_t)read_uint(in);

    answer_code(out, hedge_answered(hedge, read, replica, read_uint(in)));
}

/* hedge_give_up(hedge, read, now) -> [code] */
static void call_hedge_give_up(struct reader *in, struct writer *out)
{
    struct hedge *hedge = read_hedge(in);
    uint64_t read = read_uint(in);

    answer_code(out, hedge_give_up(hedge, read, read_uint(in)));
}

/* hedge_coordinator(hedge, *replica) -> [code, replica, untouched] */
static void call_hedge_coordinator(struct reader *in, struct writer *out)
{
    struct hedge *hedge = read_hedge(in);
    struct result replica = read_result(in, sizeof(uint32_t));
    int code = hedge_coordinator(hedge, place_of(replica));

    answer_one(out, code, replica, answer_word);
}

/* hedge_times(hedge, histogram, which) -> see answer_times
 *
 * Copies hedge_latency if `which` is 0, and hedge_first otherwise. */
static void call_hedge_times(struct reader *in, struct writer *out)
{
    struct hedge *hedge = read_hedge(in);
    uint64_t slot = read_slot(in);

    answer_times(out, slot,
                 read_uint(in) == 0 ? hedge_latency(hedge)
                                    : hedge_first(hedge));
}

const struct call hedge_calls[] = {
    {"hedge_open", 5, call_hedge_open},
    {"hedge_close", 1, call_hedge_close},
    {"hedge_begin", 4, call_hedge_begin},
    {"hedge_due", 4, call_hedge_due},
    {"hedge_next", 2, call_hedge_next},
    {"hedge_answered", 4, call_hedge_answered},
    {"hedge_give_up", 3, call_hedge_give_up},
    {"hedge_coordinator", 2, call_hedge_coordinator},
    {"hedge_times", 3, call_hedge_times},
    {NULL, 0, NULL},
};
