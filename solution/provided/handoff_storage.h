/* handoff_storage.h: the layout of hints and of the actor ID's generation in a
 * node's store.
 *
 * handoff_any is provided along with this header. */
#ifndef HANDOFF_STORAGE_H
#define HANDOFF_STORAGE_H

#include "dynamo/handoff.h"

#include <stdbool.h>
#include <stdint.h>

/* The slices are borrowed from the store, like the results of env_next. */
struct handoff_hint {
    node_id owner;
    struct slice key; /* the client's key */
    struct slice set; /* the encoded versions */
    struct slice store_key;
};

/* Builds the store key of a hint in `buffer`, which must hold STORE_KEY_MAX
 * bytes. Store keys sort by owner, then by key. If `key` is empty, the result
 * sorts just before the owner's first hint. */
struct slice handoff_hint_key(node_id owner, struct slice key, uint8_t *buffer);

/* Finds the first hint whose store key is greater than `after`, which is a
 * hint's store key or empty. Returns false if there is none. */
bool handoff_next_hint(struct env *env, struct slice after,
                       struct handoff_hint *hint);

/* Hashes a set into an operation number that has the highest bit set. */
uint64_t handoff_hint_id(struct slice set);

/* Reads the generation, which is 0 if none is stored.
 * DYN_ECORRUPT: the stored value has the wrong size. */
int handoff_load_generation(struct env *env, uint32_t *generation);

/* Stores the generation, and returns the result of env_put. */
int handoff_store_generation(struct env *env, uint32_t generation);

#endif
