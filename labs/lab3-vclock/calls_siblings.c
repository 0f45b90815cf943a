/* calls_siblings.c: host call handlers for siblings.h. */
#include "calls_vclock.h"
#include "dynamo/siblings.h"
#include "handles.h"

DEFINE_HANDLES(static, siblings)
DEFINE_OPEN_CALL(siblings)
DEFINE_CODEC_CALLS(siblings)

/* siblings_add(set, clock, value) -> [code] */
static void call_siblings_add(struct reader *in, struct writer *out)
{
    struct siblings *set = read_siblings(in);
    const struct vclock *clock = read_vclock(in);
    struct slice value = read_copy(in);

    answer_code(out, siblings_add(set, clock, value));
    free_copy(value);
}

/* siblings_merge(into, from) -> [code] */
static void call_siblings_merge(struct reader *in, struct writer *out)
{
    struct siblings *into = read_siblings(in);

    answer_code(out, siblings_merge(into, read_siblings(in)));
}

/* siblings_count(set) -> [count] */
static void call_siblings_count(struct reader *in, struct writer *out)
{
    answer_uint(out, siblings_count(read_siblings(in)));
}

/* siblings_at(set, index, null_clock, null_value)
 *     -> [code, [node, counter, time, ...], value, untouched] */
static void call_siblings_at(struct reader *in, struct writer *out)
{
    static const uint8_t mark[1];
    const struct siblings *set = read_siblings(in);
    uint64_t index = read_uint(in);
    bool null_clock = read_uint(in) != 0, null_value = read_uint(in) != 0;
    const struct vclock *clock = NULL;
    struct slice value = {mark, 0};
    int code = siblings_at(set, index, null_clock ? NULL : &clock,
                           null_value ? NULL : &value);

    write_array(out, 4);
    write_int(out, code);
    write_pairs(out, clock);
    write_bytes(out, value.data, value.size);
    write_bool(out, clock == NULL && value.data == mark && value.size == 0);
}

/* siblings_context(set, clock) -> [code, created] */
static void call_siblings_context(struct reader *in, struct writer *out)
{
    const struct siblings *set = read_siblings(in);
    struct place place = read_destination(in);
    struct vclock *created = NULL;
    int code = siblings_context(set, place.nowhere ? NULL : &created);

    answer_vclock(out, place, code, created);
}

/* siblings_put(set, context, node, time, value, max_entries) -> [code] */
static void call_siblings_put(struct reader *in, struct writer *out)
{
    struct siblings *set = read_siblings(in);
    const struct vclock *context = read_vclock(in);
    node_id node = read_node(in);
    uint64_t time_ms = read_uint(in);
    struct slice value = read_copy(in);

    answer_code(
        out, siblings_put(set, context, node, time_ms, value, read_uint(in)));
    free_copy(value);
}

const struct call siblings_calls[] = {
    {"siblings_open", 1, call_siblings_open},
    {"siblings_close", 1, call_siblings_close},
    {"siblings_add", 3, call_siblings_add},
    {"siblings_merge", 2, call_siblings_merge},
    {"siblings_count", 1, call_siblings_count},
    {"siblings_at", 4, call_siblings_at},
    {"siblings_context", 2, call_siblings_context},
    {"siblings_put", 6, call_siblings_put},
    {"siblings_encode", 3, call_siblings_encode},
    {"siblings_decode", 2, call_siblings_decode},
    {NULL, 0, NULL},
};
