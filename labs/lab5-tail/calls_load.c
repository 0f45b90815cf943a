/* calls_load.c: host call handlers for load.h. */
#include "calls_histogram.h"
#include "dynamo/load.h"
#include "handles.h"
#include "out_parameters.h"

#include <string.h>

DEFINE_HANDLES(static, load)

/* load_open(load, *config, begin_us, interval_us, requests, connections)
 *     -> [code, created] */
static void call_load_open(struct reader *in, struct writer *out)
{
    struct place place = read_destination(in);
    struct load_config config;
    struct load *created = NULL;
    bool null_config = read_null_request(in);
    int code;

    memset(&config, 0, sizeof config);
    config.begin_us = read_uint(in);
    config.interval_us = read_uint(in);
    config.requests = read_uint(in);
    config.connections = (uint32_t)read_uint(in);
    code = load_open(place.nowhere ? NULL : &created,
                     null_config ? NULL : &config);
    answer_load(out, place, code, created);
}

/* load_due(load, now, *request, *connection)
 *     -> [code, request, connection, number of untouched outputs] */
static void call_load_due(struct reader *in, struct writer *out)
{
    struct load *load = read_load(in);
    uint64_t now_us = read_uint(in);
    struct result request = read_result(in, sizeof(uint64_t));
    struct result connection = read_result(in, sizeof(uint32_t));
    int code = load_due(load, now_us, place_of(request), place_of(connection));

    answer_due(out, code, request, connection);
}

/* load_next(load, *at) -> [code, at, untouched] */
static void call_load_next(struct reader *in, struct writer *out)
{
    struct load *load = read_load(in);
    struct result at = read_result(in, sizeof(uint64_t));
    int code = load_next(load, place_of(at));

    answer_one(out, code, at, answer_us);
}

/* load_answered(load, connection, now) -> [code] */
static void call_load_answered(struct reader *in, struct writer *out)
{
    struct load *load = read_load(in);
    uint32_t connection = (uint32_t)read_uint(in);

    answer_code(out, load_answered(load, connection, read_uint(in)));
}

/* load_late(load, now) -> [requests] */
static void call_load_late(struct reader *in, struct writer *out)
{
    struct load *load = read_load(in);

    answer_uint(out, load_late(load, read_uint(in)));
}

/* load_times(load, histogram, which) -> see answer_times
 *
 * Copies load_latency if `which` is 0, and load_service otherwise. */
static void call_load_times(struct reader *in, struct writer *out)
{
    struct load *load = read_load(in);
    uint64_t slot = read_slot(in);

    answer_times(out, slot,
                 read_uint(in) == 0 ? load_latency(load) : load_service(load));
}

const struct call load_calls[] = {
    {"load_open", 6, call_load_open},
    {"load_close", 1, call_load_close},
    {"load_due", 4, call_load_due},
    {"load_next", 2, call_load_next},
    {"load_answered", 3, call_load_answered},
    {"load_late", 2, call_load_late},
    {"load_times", 3, call_load_times},
    {NULL, 0, NULL},
};
