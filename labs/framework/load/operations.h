/* operations.h: generates the operations of a workload.
 *
 * Each operation is a pure function of the seed and its sequence number, so
 * sent requests do not need to be stored. A value contains the number of the
 * put that wrote it, and the checker recomputes that put. */
#ifndef LOAD_OPERATIONS_H
#define LOAD_OPERATIONS_H

#include "load/zipf.h"

#include <stddef.h>
#include <stdint.h>

enum { KEY_PREFIX_MAX = 64, KEY_TEXT_MAX = KEY_PREFIX_MAX + 24 };

enum op_kind { OP_GET, OP_PUT, OP_KINDS };

struct op {
    enum op_kind kind;
    uint64_t key; /* in [0, keys) */
    size_t size;  /* value size of a put, in bytes */
};

struct workload {
    uint64_t seed;
    uint64_t keys; /* at least 1 */
    const char *prefix;
    bool zipf; /* Zipf distribution if true, otherwise uniform */
    double theta;
    double reads; /* fraction of gets, from 0 to 1 */
    size_t size_min, size_max;
};

/* Owns no resources, and can be copied. */
struct operations {
    struct workload workload; /* workload.prefix is not owned */
    uint64_t base;
    struct zipf zipf;
};

struct operations operations_open(const struct workload *workload);

struct op operations_at(const struct operations *operations, uint64_t number);

/* Formats a key as a NUL-terminated string, such as "load:42", and returns its
 * length. */
size_t operations_key(const struct operations *operations, uint64_t key,
                      char text[KEY_TEXT_MAX]);

#endif
