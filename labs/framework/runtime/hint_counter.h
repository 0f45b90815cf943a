/* hint_counter.h: counts the hints (handoff.h) in a store as they are written
 * and deleted, so that INFO does not have to scan them. */
#ifndef RUNTIME_HINT_COUNTER_H
#define RUNTIME_HINT_COUNTER_H

#include "store/store.h"

#include <stdint.h>

/* A store that forwards every call except close to `base`. */
struct hint_counter {
    struct store store;
    struct store *base;
    uint64_t count;
    uint64_t created; /* the number of hints added since the store was opened */
};

/* Initializes *counter, and counts the hints that `base` already contains. The
 * caller keeps ownership of `base`. Returns DYN_OK or the store's error. */
int hint_counter_open(struct hint_counter *counter, struct store *base);

#endif
