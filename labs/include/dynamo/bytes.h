/* bytes.h: helpers for reading and writing big-endian integers. */
#ifndef DYNAMO_BYTES_H
#define DYNAMO_BYTES_H

#include <stddef.h>
#include <stdint.h>

/* Writes the low `size` bytes of `number` in big-endian order. `size` must be
 * 1 .. 8, and `at` must point to at least that many bytes. */
static inline void bytes_write(uint8_t *at, size_t size, uint64_t number)
{
    while (size > 0) {
        at[--size] = (uint8_t)number;
        number >>= 8;
    }
}

/* Reads a big-endian number of `size` bytes, as written by bytes_write. */
static inline uint64_t bytes_read(const uint8_t *at, size_t size)
{
    uint64_t number = 0;

    for (size_t i = 0; i < size; i++)
        number = number << 8 | at[i];
    return number;
}

#endif
