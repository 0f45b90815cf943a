/* slice.h: a borrowed byte string. */
#ifndef DYNAMO_SLICE_H
#define DYNAMO_SLICE_H

#include <stddef.h>
#include <stdint.h>

/* A non-owning reference to a byte string. A function may read a slice argument
 * until it returns, and must copy any bytes that it needs to keep. If a
 * function returns a slice, its comment says how long the slice stays valid.
 * `data` may be NULL if `size` is 0. Otherwise the usual rules for NULL
 * pointers apply to `data`. */
struct slice {
    const uint8_t *data;
    size_t size; /* in bytes */
};

#endif
