/* out_parameters.h: results that a function of a contract stores where a pointer says.
 *
 * A caller passes 0 for each of them, or nil for a NULL pointer. `untouched` in an answer
 * says that the function stored nothing there. */
#ifndef HOST_RESULTS_H
#define HOST_RESULTS_H

#include "arguments.h"

/* Where a call puts a number: nil is a NULL pointer. */
struct result {
    void *room; /* marked */
    size_t size;
    bool null;
};

static inline struct result read_result(struct reader *in, size_t size)
{
    struct result result = {marked_room(size), size, read_nil(in)};

    if (!result.null)
        (void)read_uint(in);
    return result;
}

static inline void *place_of(struct result result)
{
    return result.null ? NULL : result.room;
}

/* Whether nothing was written. */
static inline bool is_untouched(struct result result)
{
    return room_is_marked(result.room, result.size);
}

/* number, or 0 if none was written. Frees the room. */
static inline void answer_us(struct writer *out, struct result result)
{
    const uint64_t *us = result.room;

    write_uint(out, is_untouched(result) ? 0 : *us);
    free(result.room);
}

static inline void answer_word(struct writer *out, struct result result)
{
    const uint32_t *word = result.room;

    write_uint(out, is_untouched(result) ? 0 : *word);
    free(result.room);
}

static inline void answer_double(struct writer *out, struct result result)
{
    const double *number = result.room;

    write_double(out, is_untouched(result) ? 0 : *number);
    free(result.room);
}

static inline void answer_bool(struct writer *out, struct result result)
{
    const uint8_t *byte = result.room; /* marked, it is no bool */

    write_bool(out, !is_untouched(result) && *byte != 0);
    free(result.room);
}

static inline void answer_slice(struct writer *out, struct result result)
{
    const struct slice none = {NULL, 0};
    const struct slice *slice = is_untouched(result) ? &none : result.room;

    write_bytes(out, slice->data, slice->size);
    free(result.room);
}

/* Functions with one result -> [code, result, untouched] */
static inline void answer_one(struct writer *out, int code,
                              struct result result,
                              void (*answer)(struct writer *, struct result))
{
    const bool untouched = is_untouched(result);

    write_array(out, 3);
    write_int(out, code);
    answer(out, result);
    write_bool(out, untouched);
}

/* Something is due -> [code, its number, a node or connection, how many of both are
 *     untouched] */
static inline void answer_due(struct writer *out, int code,
                              struct result number, struct result target)
{
    const unsigned untouched = is_untouched(number) + is_untouched(target);

    write_array(out, 4);
    write_int(out, code);
    answer_us(out, number);
    answer_word(out, target);
    write_uint(out, untouched);
}

#endif
