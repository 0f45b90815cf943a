/* handles.h: what a contract's functions make: clocks, trees, carts. A call names each by a
 * number that the judge chooses, and nil stands for a NULL pointer.
 *
 * The macros define the calls that all kinds of things have. `linkage` is static, or extern
 * where other files use read_TYPE and answer_TYPE, too. */
#ifndef HOST_THINGS_H
#define HOST_THINGS_H

#include "arguments.h"

/* read_TYPE
 * answer_TYPE: keeps a thing that a function has made -> [code, made]
 * TYPE_close(thing) -> [] */
#define THINGS(linkage, type)                                                  \
    static struct type *all_##type[SLOTS];                                     \
                                                                               \
    linkage struct type *read_##type(struct reader *in)                        \
    {                                                                          \
        return read_nil(in) ? NULL : all_##type[read_slot(in)];                \
    }                                                                          \
                                                                               \
    linkage void answer_##type(struct writer *out, struct place place,         \
                               int code, struct type *made)                    \
    {                                                                          \
        write_array(out, 2);                                                   \
        write_int(out, code);                                                  \
        write_bool(out, made != NULL);                                         \
        if (code == DYN_OK && !place.nowhere)                                  \
            all_##type[place.slot] = made;                                     \
    }                                                                          \
                                                                               \
    static void call_##type##_close(struct reader *in, struct writer *out)     \
    {                                                                          \
        struct place place = read_place(in);                                   \
                                                                               \
        type##_close(place.nowhere ? NULL : all_##type[place.slot]);           \
        if (!place.nowhere)                                                    \
            all_##type[place.slot] = NULL;                                     \
        write_array(out, 0);                                                   \
    }

/* TYPE_open(thing) -> [code, made] */
#define OPENED_THINGS(type)                                                    \
    static void call_##type##_open(struct reader *in, struct writer *out)      \
    {                                                                          \
        struct place place = read_place(in);                                   \
        struct type *made = NULL;                                              \
        int code = type##_open(place.nowhere ? NULL : &made);                  \
                                                                               \
        answer_##type(out, place, code, made);                                 \
    }

/* TYPE_encode(thing, capacity or nil, whether length is NULL) -> as answer_room does
 * TYPE_decode(thing, bytes) -> [code, made] */
#define ENCODED_THINGS(type)                                                   \
    static void call_##type##_encode(struct reader *in, struct writer *out)    \
    {                                                                          \
        const struct type *thing = read_##type(in);                            \
        struct room room = read_room(in);                                      \
                                                                               \
        answer_room(out, room,                                                 \
                    type##_encode(thing, room.bytes, room.capacity,            \
                                  room.no_length ? NULL : &room.length));      \
    }                                                                          \
                                                                               \
    static void call_##type##_decode(struct reader *in, struct writer *out)    \
    {                                                                          \
        struct place place = read_place(in);                                   \
        struct slice bytes = read_copy(in);                                    \
        struct type *made = NULL;                                              \
        /* No bytes are at NULL, which is allowed. */                          \
        int code =                                                             \
            type##_decode(place.nowhere ? NULL : &made,                        \
                          bytes.size > 0 ? bytes.data : NULL, bytes.size);     \
                                                                               \
        free_copy(bytes);                                                      \
        answer_##type(out, place, code, made);                                 \
    }

#endif
