/* out_parameters.h: helpers for student functions that return results through
 * pointers.
 *
 * For each output parameter, the judge passes 0 to request a valid pointer, or
 * nil to request NULL. In a reply, `untouched` means that the function did not
 * write through the pointer. */
#ifndef HOST_OUT_PARAMETERS_H
#define HOST_OUT_PARAMETERS_H

#include "arguments.h"

/* The storage for one output parameter. */
struct result {
    void *room; /* allocated with alloc_marked */
    size_t size;
    bool null;
};

static inline struct result read_result(struct reader *in, size_t size)
{
    return (struct result){alloc_marked(size), size, read_null_request(in)};
}

static inline void *place_of(struct result result)
{
    return result.null ? NULL : result.room;
}

/* Returns true if the function did not write to the parameter. */
static inline bool is_untouched(struct result result)
{
    return is_still_marked(result.room, result.size);
}

/* Each of the following functions appends the parameter's value to the reply,
 * or a zero value if it is untouched, and frees the storage. */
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
    /* the marker byte is not a valid bool */
    const uint8_t *byte = result.room;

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

/* Appends the parameter's bytes, even if it is untouched, and frees the
 * storage. */
static inline void answer_raw_bytes(struct writer *out, struct result result)
{
    write_bytes(out, result.room, result.size);
    free(result.room);
}

/* Writes [code, result, untouched] for a function with one output parameter. */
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

/* Writes the reply for a function that returns the next due request: [code,
 * request number, node or connection, number of untouched parameters]. */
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
