/* calls_dvv.c: host call handlers for dvv.h. */
#include "calls_vclock.h"
#include "dynamo/dvv.h"
#include "handles.h"

DEFINE_HANDLES(static, dvv)
DEFINE_OPEN_CALL(dvv)
DEFINE_CODEC_CALLS(dvv)

/* dvv_put(set, context, node, time, value) -> [code] */
static void call_dvv_put(struct reader *in, struct writer *out)
{
    struct dvv *set = read_dvv(in);
    const struct vclock *context = read_vclock(in);
    node_id node = read_node(in);
    uint64_t time_ms = read_uint(in);
    struct slice value = read_copy(in);

    answer_code(out, dvv_put(set, context, node, time_ms, value));
    free_copy(value);
}

/* dvv_merge(into, from) -> [code] */
static void call_dvv_merge(struct reader *in, struct writer *out)
{
    struct dvv *into = read_dvv(in);

    answer_code(out, dvv_merge(into, read_dvv(in)));
}

/* dvv_count(set) -> [count] */
static void call_dvv_count(struct reader *in, struct writer *out)
{
    answer_uint(out, dvv_count(read_dvv(in)));
}

/* dvv_at(set, index, null_dot, null_value)
 *     -> [code, node, counter, value, untouched] */
static void call_dvv_at(struct reader *in, struct writer *out)
{
    static const uint8_t mark[1];
    const struct dvv *set = read_dvv(in);
    uint64_t index = read_uint(in);
    bool null_dot = read_uint(in) != 0, null_value = read_uint(in) != 0;
    struct dot dot = {0, 0};
    struct slice value = {mark, 0};
    int code =
        dvv_at(set, index, null_dot ? NULL : &dot, null_value ? NULL : &value);

    write_array(out, 5);
    write_int(out, code);
    write_uint(out, dot.node);
    write_uint(out, dot.counter);
    write_bytes(out, value.data, value.size);
    write_bool(out, dot.node == 0 && dot.counter == 0 && value.data == mark &&
                        value.size == 0);
}

/* dvv_context(set, clock) -> [code, created] */
static void call_dvv_context(struct reader *in, struct writer *out)
{
    const struct dvv *set = read_dvv(in);
    struct place place = read_destination(in);
    struct vclock *created = NULL;
    int code = dvv_context(set, place.nowhere ? NULL : &created);

    answer_vclock(out, place, code, created);
}

const struct call dvv_calls[] = {
    {"dvv_open", 1, call_dvv_open},       {"dvv_close", 1, call_dvv_close},
    {"dvv_put", 5, call_dvv_put},         {"dvv_merge", 2, call_dvv_merge},
    {"dvv_count", 1, call_dvv_count},     {"dvv_at", 4, call_dvv_at},
    {"dvv_context", 2, call_dvv_context}, {"dvv_encode", 3, call_dvv_encode},
    {"dvv_decode", 2, call_dvv_decode},   {NULL, 0, NULL},
};
