/* calls_buffer.c: host call handlers for buffer.h. */
#include "dynamo/buffer.h"
#include "handles.h"
#include "out_parameters.h"

DEFINE_HANDLES(static, buffer)

/* The write in progress for each buffer, as returned by buffer_next. */
static struct {
    struct slice key, value;
} writes[SLOTS];

/* buffer_open(buffer, capacity) -> [code, created] */
static void call_buffer_open(struct reader *in, struct writer *out)
{
    struct place place = read_destination(in);
    struct buffer *created = NULL;
    int code =
        buffer_open(place.nowhere ? NULL : &created, (uint32_t)read_uint(in));

    answer_buffer(out, place, code, created);
}

/* buffer_put(buffer, key, value, durable, *put) -> [code, put, untouched] */
static void call_buffer_put(struct reader *in, struct writer *out)
{
    struct buffer *buffer = read_buffer(in);
    struct slice key = read_copy(in), value = read_copy(in);
    bool durable = read_uint(in) != 0;
    struct result put = read_result(in, sizeof(uint64_t));
    int code = buffer_put(buffer, key, value, durable, place_of(put));

    free_copy(key);
    free_copy(value);
    answer_one(out, code, put, answer_us);
}

/* buffer_get(buffer, key, *value) -> [code, value, untouched] */
static void call_buffer_get(struct reader *in, struct writer *out)
{
    struct buffer *buffer = read_buffer(in);
    struct slice key = read_copy(in);
    struct result value = read_result(in, sizeof(struct slice));
    int code = buffer_get(buffer, key, place_of(value));

    free_copy(key);
    answer_one(out, code, value, answer_slice);
}

/* buffer_next(buffer, *key, *value)
 *     -> [code, key, value, number of untouched outputs] */
static void call_buffer_next(struct reader *in, struct writer *out)
{
    struct place place = read_destination(in);
    struct result key = read_result(in, sizeof(struct slice));
    struct result value = read_result(in, sizeof(struct slice));
    int code = buffer_next(place.nowhere ? NULL : all_buffer[place.slot],
                           place_of(key), place_of(value));
    const unsigned untouched = is_untouched(key) + is_untouched(value);

    write_array(out, 4);
    write_int(out, code);
    if (untouched == 0 && !place.nowhere) {
        writes[place.slot].key = *(struct slice *)key.room;
        writes[place.slot].value = *(struct slice *)value.room;
        write_bytes(out, writes[place.slot].key.data,
                    writes[place.slot].key.size);
        write_bytes(out, writes[place.slot].value.data,
                    writes[place.slot].value.size);
    } else {
        write_bytes(out, NULL, 0);
        write_bytes(out, NULL, 0);
    }
    write_uint(out, untouched);
    free(key.room);
    free(value.room);
}

/* buffer_written(buffer, write_in_progress) -> [key, value, code]
 *
 * If a write is in progress, reads its key and value again just before the
 * call, as a slow disk would. */
static void call_buffer_written(struct reader *in, struct writer *out)
{
    struct place place = read_destination(in);
    struct slice key = {NULL, 0}, value = {NULL, 0};

    if (read_uint(in) != 0 && !place.nowhere) {
        key = writes[place.slot].key;
        value = writes[place.slot].value;
    }
    write_array(out, 3);
    write_bytes(out, key.data, key.size);
    write_bytes(out, value.data, value.size);
    write_int(out,
              buffer_written(place.nowhere ? NULL : all_buffer[place.slot]));
}

/* buffer_answer(buffer, *put) -> [code, put, untouched] */
static void call_buffer_answer(struct reader *in, struct writer *out)
{
    struct buffer *buffer = read_buffer(in);
    struct result put = read_result(in, sizeof(uint64_t));
    int code = buffer_answer(buffer, place_of(put));

    answer_one(out, code, put, answer_us);
}

/* buffer_at_risk(buffer) -> [objects] */
static void call_buffer_at_risk(struct reader *in, struct writer *out)
{
    struct buffer *buffer = read_buffer(in);

    answer_uint(out, buffer_at_risk(buffer));
}

const struct call buffer_calls[] = {
    {"buffer_open", 2, call_buffer_open},
    {"buffer_close", 1, call_buffer_close},
    {"buffer_put", 5, call_buffer_put},
    {"buffer_get", 3, call_buffer_get},
    {"buffer_next", 3, call_buffer_next},
    {"buffer_written", 2, call_buffer_written},
    {"buffer_answer", 2, call_buffer_answer},
    {"buffer_at_risk", 1, call_buffer_at_risk},
    {NULL, 0, NULL},
};
