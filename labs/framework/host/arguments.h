/* arguments.h: helpers for the argument and reply types that most calls share.
 *
 * A nil argument represents a NULL pointer. */
#ifndef HOST_ARGUMENTS_H
#define HOST_ARGUMENTS_H

#include "calls.h"
#include "dynamo/err.h"
#include "dynamo/node.h"

#include <stdlib.h>
#include <string.h>

enum { SLOTS = 1024 }; /* maximum live objects of each type */

/* Reads the slot number that identifies an object. */
static inline uint64_t read_slot(struct reader *in)
{
    uint64_t slot = read_uint(in);

    if (slot >= SLOTS)
        host_fail("malformed call: the slot number is out of range");
    return slot;
}

/* The destination of a newly created object. If the argument was nil, `nowhere`
 * is set and the student's function is passed a NULL pointer. */
struct place {
    bool nowhere;
    uint64_t slot;
};

static inline struct place read_destination(struct reader *in)
{
    struct place place = {.nowhere = read_nil(in)};

    if (!place.nowhere)
        place.slot = read_slot(in);
    return place;
}

/* Writes the reply [code]. */
static inline void answer_code(struct writer *out, int code)
{
    write_array(out, 1);
    write_int(out, code);
}

/* Writes the reply [number]. */
static inline void answer_uint(struct writer *out, uint64_t number)
{
    write_array(out, 1);
    write_uint(out, number);
}

/* Reads the placeholder for a pointer argument: nil for NULL, or 0 for a valid
 * pointer. Returns true for NULL. */
static inline bool read_null_request(struct reader *in)
{
    if (read_nil(in))
        return true;
    (void)read_uint(in);
    return false;
}

/* Reads a capacity and allocates an output array of `size`-byte elements, which
 * the caller must free. Returns NULL for a capacity of 0. For nil, returns NULL
 * with a capacity of 1, to test that the student's function checks the
 * pointer. */
static inline void *read_output_array(struct reader *in, size_t size,
                                      size_t *capacity)
{
    *capacity = 1;
    if (read_nil(in))
        return NULL;
    *capacity = read_uint(in);
    return *capacity > 0 ? alloc_marked(*capacity * size) : NULL;
}

static inline node_id read_node(struct reader *in)
{
    return (node_id)read_uint(in);
}

/* Reads [number, ...] into a block of exactly the required size, which the
 * caller must free. For nil, returns NULL with a count of 1, to test that the
 * student's function checks the pointer. */
static inline uint32_t *read_words(struct reader *in, size_t *count)
{
    uint32_t *words;

    *count = 1;
    if (read_nil(in))
        return NULL;
    *count = read_array(in);
    words = alloc_marked(*count * sizeof *words);
    for (size_t i = 0; i < *count; i++)
        words[i] = (uint32_t)read_uint(in);
    return words;
}

/* Reads a byte string into a block of exactly the required size, which the
 * caller must release with free_copy. For nil, returns NULL with a size of 1,
 * to test that the student's function checks the pointer. */
static inline struct slice read_copy(struct reader *in)
{
    struct slice bytes;
    uint8_t *copy;

    if (read_nil(in))
        return (struct slice){NULL, 1};
    bytes = read_bytes(in);
    copy = alloc_marked(bytes.size);
    if (bytes.size > 0)
        memcpy(copy, bytes.data, bytes.size);
    return (struct slice){copy, bytes.size};
}

static inline void free_copy(struct slice bytes)
{
    free((uint8_t *)(uintptr_t)bytes.data);
}

/* Writes [node, ...]. */
static inline void write_nodes(struct writer *out, const node_id *nodes,
                               size_t count)
{
    write_array(out, (uint32_t)count);
    for (size_t i = 0; i < count; i++)
        write_uint(out, nodes[i]);
}

/* Writes the reply [count, [node, ...]] for a function that returned `count`
 * and filled an array from read_output_array. Frees the array. */
static inline void answer_node_list(struct writer *out, size_t count,
                                    node_id *nodes, size_t capacity)
{
    size_t listed = count < capacity ? count : capacity;

    write_array(out, 2);
    write_uint(out, count);
    write_nodes(out, nodes, nodes != NULL ? listed : 0);
    free(nodes);
}

/* An output buffer for an encode function. `bytes` is NULL if the capacity
 * argument is nil or 0. */
struct encode_buffer {
    uint8_t *bytes;
    size_t capacity, length;
    bool no_length; /* pass NULL as the length pointer */
};

static inline struct encode_buffer read_encode_buffer(struct reader *in)
{
    struct encode_buffer room = {NULL, 1, 0, false};

    if (!read_nil(in)) {
        room.capacity = read_uint(in);
        room.bytes = room.capacity > 0 ? alloc_marked(room.capacity) : NULL;
    }
    room.no_length = read_uint(in) != 0;
    return room;
}

/* Writes the reply [code, length, bytes, untouched] and frees the buffer.
 * `untouched` is true if the encode function wrote nothing past the reported
 * length. If the function failed, it must have written nothing at all. */
static inline void answer_encoded(struct writer *out, struct encode_buffer room,
                                  int code)
{
    size_t written = 0;

    if (code == DYN_OK && room.length <= room.capacity)
        written = room.length;
    write_array(out, 4);
    write_int(out, code);
    write_uint(out, room.length);
    write_bytes(out, room.bytes, room.bytes != NULL ? written : 0);
    write_bool(out,
               room.bytes == NULL || is_still_marked(room.bytes + written,
                                                     room.capacity - written));
    free(room.bytes);
}

#endif
