#include "runtime/buffer.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    BUFFER_FIRST = 64,
    BUFFER_KEPT = 1 << 20, /* maximum capacity that a drained buffer keeps */
    BUFFER_REUSED = 4096,
};

uint8_t *buffer_reserve(struct buffer *buffer, size_t more)
{
    size_t capacity = buffer->capacity > 0 ? buffer->capacity : BUFFER_FIRST;
    uint8_t *data;

    assert(buffer->size <= buffer->capacity);
    if (more > SIZE_MAX / 4 - buffer->size) {
        buffer->failed = true;
        return NULL;
    }
    /* Unused capacity can be resident too, so add only an eighth. */
    if (capacity < buffer->size + more)
        capacity = buffer->size + more + buffer->size / 8 + BUFFER_FIRST;
    if (capacity > buffer->capacity) {
        data = realloc(buffer->data, capacity);
        if (data == NULL) {
            buffer->failed = true;
            return NULL;
        }
        buffer->data = data;
        buffer->capacity = capacity;
    }
    return buffer->data + buffer->size;
}

bool buffer_add(struct buffer *buffer, const void *bytes, size_t size)
{
    uint8_t *buf = buffer_reserve(buffer, size);

    if (buf == NULL)
        return false;
    if (size > 0)
        memcpy(buf, bytes, size);
    buffer->size += size;
    return true;
}

bool buffer_add_text(struct buffer *buffer, const char *text)
{
    return buffer_add(buffer, text, strlen(text));
}

bool buffer_add_hex(struct buffer *buffer, struct slice bytes)
{
    static const char digits[] = "0123456789abcdef";
    uint8_t *buf;

    if (bytes.size == 0)
        return true;
    buf = buffer_reserve(buffer, 2 * bytes.size);
    if (buf == NULL)
        return false;
    for (size_t i = 0; i < bytes.size; i++) {
        buf[2 * i] = (uint8_t)digits[bytes.data[i] >> 4];
        buf[2 * i + 1] = (uint8_t)digits[bytes.data[i] & 15];
    }
    buffer->size += 2 * bytes.size;
    return true;
}

bool buffer_print(struct buffer *buffer, const char *format, ...)
{
    char text[512];
    va_list arguments;
    int length;

    va_start(arguments, format);
    length = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    if (length < 0)
        return false;
    if ((size_t)length >= sizeof text)
        length = sizeof text - 1;
    return buffer_add(buffer, text, (size_t)length);
}

void buffer_consume(struct buffer *buffer, size_t size)
{
    assert(size <= buffer->size);
    buffer->size -= size;
    if (buffer->size > 0)
        memmove(buffer->data, buffer->data + size, buffer->size);
    else if (buffer->capacity > BUFFER_KEPT)
        buffer_free(buffer);
}

void buffer_shrink(struct buffer *buffer)
{
    const size_t capacity = buffer->size + BUFFER_REUSED;
    uint8_t *const data =
        capacity < buffer->capacity ? realloc(buffer->data, capacity) : NULL;

    if (data == NULL)
        return;
    buffer->data = data;
    buffer->capacity = capacity;
}

void buffer_reuse(struct buffer *buffer)
{
    if (buffer->capacity > BUFFER_REUSED)
        buffer_free(buffer);
    buffer->size = 0;
    buffer->failed = false;
}

void buffer_free(struct buffer *buffer)
{
    free(buffer->data);
    *buffer = (struct buffer){0};
}
