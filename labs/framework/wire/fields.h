/* fields.h: helpers to read and write maps from field numbers to values. Every
 * message, request and reply is encoded as such a map.
 *
 * Field 0 comes first and the numbers are strictly ascending, so the field
 * order is canonical and no field can occur twice. */
#ifndef WIRE_FIELDS_H
#define WIRE_FIELDS_H

#include "wire/cursor.h"

#include <stddef.h>

struct fields {
    struct cursor in; /* points to the value of field `number` */
    uint64_t number;
    uint32_t left; /* number of fields after the current one */
    bool malformed;
};

/* Positions the reader at field 0. Returns false and sets `malformed` if the
 * input is not a map that starts with field 0. */
bool fields_begin(struct fields *fields, struct slice bytes);

/* Advances to the next field. The current field's value must have been
 * consumed. Returns false at the end of the map, or on invalid input, in which
 * case it also sets `malformed`. */
bool fields_next(struct fields *fields);

/* Returns true if the map was well-formed and no bytes follow it. Call this
 * after fields_next has returned false. */
bool fields_complete(const struct fields *fields);

/* These functions compute the encoded size of a byte string and encode it. A
 * string longer than `max`, the decoder's limit, is truncated to max + 1 bytes.
 * This bounds the encoded size, and the decoder still rejects the string. */
size_t packed_size(struct slice bytes, size_t max);
char *pack_bytes(char *at, struct slice bytes, size_t max);

/* Size calculation, encoding and decoding for an int, typically an error code
 * from err.h. */
size_t int_size(int value);
char *int_write(char *at, int value);
bool int_read(struct cursor *in, int *value);

#endif
