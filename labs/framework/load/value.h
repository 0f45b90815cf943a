/* value.h: self-verifying values that identify the put that wrote them.
 *
 * A value starts with the run ID (3 bytes) and the operation number (5 bytes),
 * both big-endian. The remaining bytes are pseudorandom, seeded by that header,
 * the key and the size. The key is therefore all that is needed to verify a
 * value, even if another run wrote it. */
#ifndef LOAD_VALUE_H
#define LOAD_VALUE_H

#include "dynamo/slice.h"
#include "load/operations.h"

#include <stddef.h>
#include <stdint.h>

enum {
    VALUE_SIZE_MIN = 10, /* the header plus two bytes to verify */
    VALUE_SIZE_LIMIT = 16 << 20,
    VALUE_WHY_MAX = 160,
};

#define VALUE_RUN_MAX 0xffffffu

/* The state needed to generate and verify a run's values. The run ID
 * distinguishes runs that use the same seed, and `count` is the number of
 * operations sent so far. */
struct writer {
    struct operations operations;
    uint32_t run; /* at most VALUE_RUN_MAX */
    uint64_t count;
};

/* Generates the value that operation `number` of `run` writes to `key`. */
void value_write(uint8_t *bytes, size_t size, struct slice key, uint32_t run,
                 uint64_t number);

enum value_verdict {
    VALUE_OURS,  /* written to this key by this run */
    VALUE_OLD,   /* written to this key by another run */
    VALUE_WRONG, /* not written to this key by any run */
};

/* Verifies the value that a get of `key` returned. For VALUE_WRONG, writes an
 * explanation to `why`. */
enum value_verdict value_check(const struct writer *writer, uint64_t key,
                               struct slice value, char why[VALUE_WHY_MAX]);

#endif
