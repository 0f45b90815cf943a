/* buffer.h: a growable byte queue. Bytes are appended at the end and consumed
 * from the front. */
#ifndef RUNTIME_BUFFER_H
#define RUNTIME_BUFFER_H

#include "dynamo/slice.h"

#include <stddef.h>
#include <stdint.h>

/* A zero-initialized buffer is empty. Release it with buffer_free. */
struct buffer {
    uint8_t *data;
    size_t size, capacity;
    bool failed; /* an allocation failed, so data may be missing */
};

/* Reserves space for `more` bytes and returns a pointer to it. The caller
 * writes the bytes and then increases `size`. Returns NULL if out of memory. */
uint8_t *buffer_reserve(struct buffer *buffer, size_t more);

/* Append to the buffer. These functions return false and leave the contents
 * unchanged if out of memory. */
bool buffer_add(struct buffer *buffer, const void *bytes, size_t size);
bool buffer_add_text(struct buffer *buffer, const char *text);
bool buffer_add_hex(struct buffer *buffer,
                    struct slice bytes); /* two digits per byte */
bool buffer_print(struct buffer *buffer, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Removes the first `size` bytes. Releases the memory if this empties an
 * unusually large buffer. */
void buffer_consume(struct buffer *buffer, size_t size);

/* Releases most of the unused capacity. This may move the data. */
void buffer_shrink(struct buffer *buffer);

/* Clears the buffer for reuse. Keeps the allocation only if it is small. */
void buffer_reuse(struct buffer *buffer);

/* Frees the memory and leaves an empty buffer, which can be used again. */
void buffer_free(struct buffer *buffer);

#endif
