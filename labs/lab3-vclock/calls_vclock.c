/* calls_vclock.c: host call handlers for vclock.h. */
#include "calls_vclock.h"
#include "handles.h"

DEFINE_HANDLES(extern, vclock)
DEFINE_OPEN_CALL(vclock)
DEFINE_CODEC_CALLS(vclock)

/* Writes clock entries as a flat array: [node, counter, time, ...]. */
static void write_triples(struct writer *out, const struct vclock_pair *pairs,
                          size_t count)
{
    write_array(out, (uint32_t)(3 * count));
    for (size_t i = 0; i < count; i++) {
        write_uint(out, pairs[i].node);
        write_uint(out, pairs[i].counter);
        write_uint(out, pairs[i].time_ms);
    }
}

void write_pairs(struct writer *out, const struct vclock *clock)
{
    size_t count = vclock_pairs(clock, NULL, 0);
    struct vclock_pair *pairs;

    if (count > 1 << 20)
        host_fail(
            "vclock_pairs returned an impossibly large number of entries");
    pairs = alloc_marked(count * sizeof *pairs);
    if (count > 0 && vclock_pairs(clock, pairs, count) != count)
        host_fail(
            "vclock_pairs returned two different counts for the same clock");
    write_triples(out, pairs, count);
    free(pairs);
}

/* vclock_copy(copy, clock) -> [code, created] */
static void call_clock_copy(struct reader *in, struct writer *out)
{
    struct place place = read_destination(in);
    struct vclock *created = NULL;
    int code = vclock_copy(place.nowhere ? NULL : &created, read_vclock(in));

    answer_vclock(out, place, code, created);
}

/* vclock_raise(clock, node, counter, time) -> [code] */
static void call_clock_raise(struct reader *in, struct writer *out)
{
    struct vclock *clock = read_vclock(in);
    node_id node = read_node(in);
    uint64_t counter = read_uint(in);

    answer_code(out, vclock_raise(clock, node, counter, read_uint(in)));
}

/* vclock_increment(clock, node, time) -> [code] */
static void call_clock_increment(struct reader *in, struct writer *out)
{
    struct vclock *clock = read_vclock(in);
    node_id node = read_node(in);

    answer_code(out, vclock_increment(clock, node, read_uint(in)));
}

/* vclock_counter(clock, node) -> [counter] */
static void call_clock_counter(struct reader *in, struct writer *out)
{
    struct vclock *clock = read_vclock(in);

    answer_uint(out, vclock_counter(clock, read_node(in)));
}

/* vclock_pairs(clock, capacity)
 *     -> [count, [node, counter, time, ...]]
 *
 * A capacity of 0 passes a NULL array. A nil capacity passes a NULL array with
 * a capacity of 1. */
static void call_clock_pairs(struct reader *in, struct writer *out)
{
    const struct vclock *clock = read_vclock(in);
    size_t capacity, listed = 0;
    struct vclock_pair *pairs = read_output_array(in, sizeof *pairs, &capacity);
    size_t count = vclock_pairs(clock, pairs, capacity);

    if (pairs != NULL)
        listed = count < capacity ? count : capacity;
    write_array(out, 2);
    write_uint(out, count);
    write_triples(out, pairs, listed);
    free(pairs);
}

/* vclock_compare(a, b) -> [order or error code] */
static void call_clock_compare(struct reader *in, struct writer *out)
{
    const struct vclock *a = read_vclock(in);

    answer_code(out, vclock_compare(a, read_vclock(in)));
}

/* vclock_merge(into, from) -> [code] */
static void call_clock_merge(struct reader *in, struct writer *out)
{
    struct vclock *into = read_vclock(in);

    answer_code(out, vclock_merge(into, read_vclock(in)));
}

/* vclock_truncate(clock, max_entries) -> [code] */
static void call_clock_truncate(struct reader *in, struct writer *out)
{
    struct vclock *clock = read_vclock(in);

    answer_code(out, vclock_truncate(clock, read_uint(in)));
}

typedef int history_fn(struct vclock_history *history, size_t max_entries);

/* Calls a function that builds a history, and replies with
 *     [code, untouched, count, first, second, [node, time, read, ...]] */
static void answer_history(struct reader *in, struct writer *out,
                           history_fn *build)
{
    struct vclock_history *history = NULL;
    size_t listed = 0;
    int code;

    if (!read_null_request(in))
        history = alloc_marked(sizeof *history);
    code = build(history, read_uint(in));
    if (code == DYN_OK && history != NULL)
        listed = history->count < VCLOCK_WRITES_MAX ? history->count
                                                    : VCLOCK_WRITES_MAX;
    write_array(out, 6);
    write_int(out, code);
    write_bool(out,
               history == NULL || is_still_marked(history, sizeof *history));
    write_uint(out, history != NULL ? history->count : 0);
    write_uint(out, history != NULL ? history->first : 0);
    write_uint(out, history != NULL ? history->second : 0);
    write_array(out, (uint32_t)(3 * listed));
    for (size_t i = 0; i < listed; i++) {
        write_uint(out, history->writes[i].node);
        write_uint(out, history->writes[i].time_ms);
        write_uint(out, history->writes[i].read);
    }
    free(history);
}

/* vclock_false_conflict(history: nil or 0, max_entries) -> see
 * answer_history */
static void call_false_conflict(struct reader *in, struct writer *out)
{
    answer_history(in, out, vclock_false_conflict);
}

/* vclock_lost_write(history: nil or 0, max_entries) -> see answer_history */
static void call_lost_write(struct reader *in, struct writer *out)
{
    answer_history(in, out, vclock_lost_write);
}

const struct call vclock_calls[] = {
    {"vclock_open", 1, call_vclock_open},
    {"vclock_copy", 2, call_clock_copy},
    {"vclock_close", 1, call_vclock_close},
    {"vclock_raise", 4, call_clock_raise},
    {"vclock_increment", 3, call_clock_increment},
    {"vclock_counter", 2, call_clock_counter},
    {"vclock_pairs", 2, call_clock_pairs},
    {"vclock_compare", 2, call_clock_compare},
    {"vclock_merge", 2, call_clock_merge},
    {"vclock_encode", 3, call_vclock_encode},
    {"vclock_decode", 2, call_vclock_decode},
    {"vclock_truncate", 2, call_clock_truncate},
    {"vclock_false_conflict", 2, call_false_conflict},
    {"vclock_lost_write", 2, call_lost_write},
    {NULL, 0, NULL},
};
