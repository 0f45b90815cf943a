/* handles.h: tracks the objects that student code creates, such as clocks,
 * trees and carts. A call refers to an object by a slot number that the judge
 * chooses, and nil represents a NULL pointer.
 *
 * The macros define the calls that all object types have in common. `linkage`
 * is normally static. Use extern if other files need read_TYPE and
 * answer_TYPE. */
#ifndef HOST_HANDLES_H
#define HOST_HANDLES_H

#include "arguments.h"

/* Defines these functions:
 * - read_TYPE, which reads a slot number and returns the object in that slot;
 * - answer_TYPE, which stores a new object and writes [code, created];
 * - the call TYPE_close(object) -> []. */
#define DEFINE_HANDLES(linkage, type)                                          \
    static struct type *all_##type[SLOTS];                                     \
                                                                               \
    linkage struct type *read_##type(struct reader *in)                        \
    {                                                                          \
        return read_nil(in) ? NULL : all_##type[read_slot(in)];                \
    }                                                                          \
                                                                               \
    linkage void answer_##type(struct writer *out, struct place place,         \
                               int code, struct type *created)                 \
    {                                                                          \
        write_array(out, 2);                                                   \
        write_int(out, code);                                                  \
        write_bool(out, created != NULL);                                      \
        if (code == DYN_OK && !place.nowhere)                                  \
            all_##type[place.slot] = created;                                  \
    }                                                                          \
                                                                               \
    static void call_##type##_close(struct reader *in, struct writer *out)     \
    {                                                                          \
        struct place place = read_destination(in);                             \
                                                                               \
        type##_close(place.nowhere ? NULL : all_##type[place.slot]);           \
        if (!place.nowhere)                                                    \
            all_##type[place.slot] = NULL;                                     \
        write_array(out, 0);                                                   \
    }

/* Defines the call TYPE_open(object) -> [code, created]. */
#define DEFINE_OPEN_CALL(type)                                                 \
    static void call_##type##_open(struct reader *in, struct writer *out)      \
    {                                                                          \
        struct place place = read_destination(in);                             \
        struct type *created = NULL;                                           \
        int code = type##_open(place.nowhere ? NULL : &created);               \
                                                                               \
        answer_##type(out, place, code, created);                              \
    }

/* Defines two calls:
 *   TYPE_encode(object, capacity or nil, length is NULL) -> see answer_encoded
 *   TYPE_decode(object, bytes) -> [code, created] */
#define DEFINE_CODEC_CALLS(type)                                               \
    static void call_##type##_encode(struct reader *in, struct writer *out)    \
    {                                                                          \
        const struct type *object = read_##type(in);                           \
        struct encode_buffer room = read_encode_buffer(in);                    \
                                                                               \
        answer_encoded(out, room,                                              \
                       type##_encode(object, room.bytes, room.capacity,        \
                                     room.no_length ? NULL : &room.length));   \
    }                                                                          \
                                                                               \
    static void call_##type##_decode(struct reader *in, struct writer *out)    \
    {                                                                          \
        struct place place = read_destination(in);                             \
        struct slice bytes = read_copy(in);                                    \
        struct type *created = NULL;                                           \
        /* Pass empty input as NULL, which the API allows. */                  \
        int code =                                                             \
            type##_decode(place.nowhere ? NULL : &created,                     \
                          bytes.size > 0 ? bytes.data : NULL, bytes.size);     \
                                                                               \
        free_copy(bytes);                                                      \
        answer_##type(out, place, code, created);                              \
    }

#endif
