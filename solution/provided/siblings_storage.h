/* siblings_storage.h: the container that holds a set's versions.
 *
 * siblings_open, siblings_close, siblings_count, siblings_at, siblings_encode
 * and siblings_decode are provided along with this header. */
#ifndef SIBLINGS_STORAGE_H
#define SIBLINGS_STORAGE_H

#include "dynamo/siblings.h"

#include <stddef.h>

struct siblings_version {
    struct vclock *clock;
    struct slice value;
    struct slice encoded_clock; /* the sort key */
};

/* A set owns its versions. Read them directly, but modify them only with the
 * functions below, which invalidate pointers into the array. */
struct siblings {
    struct siblings_version *versions; /* `count` used, `capacity` allocated */
    size_t count, capacity;
};

/* Inserts a copy of a version at its sorted position, whether or not it is
 * concurrent with the others. On failure, the set is unchanged and the result
 * is DYN_ENOMEM or an error from vclock_copy or vclock_encode. */
int siblings_insert(struct siblings *set, const struct vclock *clock,
                    struct slice value);

/* Removes and frees the version at `index`, which must be less than `count`.
 * The versions after it move down by one. */
void siblings_remove(struct siblings *set, size_t index);

/* Exchanges the contents of two sets. */
void siblings_swap(struct siblings *a, struct siblings *b);

#endif
