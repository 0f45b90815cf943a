/* cursor.h: reads MessagePack from untrusted input.
 *
 * Each function reads one value and advances the cursor. If the value has the
 * wrong type or is truncated, the function returns false and leaves the cursor
 * and the output unchanged.
 *
 * We cannot rely on msgpuck's mp_check. It counts nested elements in an int,
 * which overflows for an array of 2^32 - 1 elements, so it accepts such an
 * array even if all of its elements are missing. */
#ifndef WIRE_CURSOR_H
#define WIRE_CURSOR_H

#include "dynamo/slice.h"

#include <stdint.h>

struct cursor {
    const char *at, *end; /* point into the input */
};

struct cursor cursor_begin(struct slice bytes);
bool cursor_at_end(const struct cursor *cursor);

bool cursor_uint(struct cursor *cursor, uint64_t *value);
bool cursor_int(struct cursor *cursor, int64_t *value);
bool cursor_bytes(struct cursor *cursor, struct slice *bytes); /* no copy */

/* Reads the header of an array or map, and leaves the cursor at the first
 * element or pair. The returned count never exceeds the number of remaining
 * bytes. */
bool cursor_array(struct cursor *cursor, uint32_t *elements);
bool cursor_map(struct cursor *cursor, uint32_t *pairs);

/* Skips a value of any type, including nested values. Runs in linear time and
 * does not recurse. */
bool cursor_skip(struct cursor *cursor);

#endif
