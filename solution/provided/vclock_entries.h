/* vclock_entries.h: the representation of a vector clock.
 *
 * vclock_encode and vclock_decode are provided along with this header. */
#ifndef VCLOCK_ENTRIES_H
#define VCLOCK_ENTRIES_H

#include "dynamo/vclock.h"

#include <stddef.h>

/* The entries must be sorted by node ID, because vclock_encode writes them in
 * array order. A zeroed struct is an empty clock. */
struct vclock {
    struct vclock_pair *pairs; /* from malloc, and owned by the clock */
    size_t count;              /* entries in use */
    size_t capacity;           /* entries allocated */
};

/* Grows `pairs` to hold at least `capacity` entries, which may move the array.
 * `count` does not change.
 * DYN_ENOMEM: the allocation failed, and the clock is unchanged. */
int vclock_reserve(struct vclock *clock, size_t capacity);

#endif
