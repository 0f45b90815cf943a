/* borrowed.h: tracks the keys and values that env_get and env_next return to a
 * handler.
 *
 * env.h specifies how long they stay valid. Each key or value is copied into an
 * exactly sized allocation, which is freed as soon as it becomes invalid. As a
 * result, all storage engines behave the same, and AddressSanitizer can catch a
 * use after free or an out-of-bounds read in a handler.
 *
 * Repeated reads of a key share one copy. An infinite loop over the store
 * therefore uses bounded memory, and is reported as a hang. */
#ifndef ENV_BORROWED_H
#define ENV_BORROWED_H

#include "dynamo/slice.h"

struct borrowed_value;

/* Two hash tables, which are empty if zero-initialized. */
struct borrowed {
    struct borrowed_value *looked_up; /* the results of env_get */
    struct borrowed_value *scanned;   /* the results of env_next */
};

/* Replaces *value, the value of `key`, with a tracked copy. If `key_copy` is
 * not NULL, it receives a copy of the key, and both copies are valid until the
 * next write to the store. Returns DYN_ENOMEM, with the outputs unchanged, if
 * out of memory. */
int borrowed_add(struct borrowed *borrowed, struct slice key,
                 struct slice *value, struct slice *key_copy);

/* Frees the copies that a write to `key` invalidates. */
void borrowed_invalidate(struct borrowed *borrowed, struct slice key);

/* Frees all copies. Call this after the handler has returned. */
void borrowed_free(struct borrowed *borrowed);

#endif
