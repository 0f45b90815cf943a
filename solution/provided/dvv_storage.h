/* dvv_storage.h: the container that holds a set's clock and versions.
 *
 * dvv_program and all functions of dynamo/dvv.h except dvv_put and dvv_merge
 * are provided along with this header. */
#ifndef DVV_STORAGE_H
#define DVV_STORAGE_H

#include "dynamo/dvv.h"

#include <stdbool.h>
#include <stddef.h>

struct dvv_version {
    struct dot dot;
    struct slice value;
};

/* A set owns its clock and its versions. Update the clock with the functions of
 * dynamo/vclock.h. Read the versions directly, but modify them only with the
 * functions below, which invalidate pointers into the array. */
struct dvv {
    struct vclock *clock;
    struct dvv_version *versions; /* `count` used, `capacity` allocated */
    size_t count, capacity;
};

/* Returns true if one of the set's versions has this dot. */
bool dvv_contains(const struct dvv *set, struct dot dot);

/* Inserts a copy of a version, keeping the array sorted by dot. It does not
 * check for duplicates or update the clock.
 * DYN_ENOMEM: an allocation failed, and the set is unchanged. */
int dvv_insert(struct dvv *set, struct dot dot, struct slice value);

/* Removes and frees the version at `index`, which must be less than `count`.
 * The versions after it move down by one. */
void dvv_remove(struct dvv *set, size_t index);

/* Exchanges the contents of two sets, including their clocks. */
void dvv_swap(struct dvv *a, struct dvv *b);

#endif
