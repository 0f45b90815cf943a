/* position_store.h: keeps the positions (positions.h) in a node's store.
 *
 * They are synced together with the program's writes, so they match the data
 * after a crash, and in any copy of the store. They occupy two entries, which
 * the program cannot see. Each key is padded with zeros to STORE_KEY_MAX bytes:
 *
 *   "\xff\xffdynamo-labs positions"  a struct known_positions for each node
 *   "\xff\xffdynamo-labs runs"       a struct sync_position per earlier run
 *
 * Stores from before version 3.0 have neither entry. */
#ifndef RUNTIME_POSITION_STORE_H
#define RUNTIME_POSITION_STORE_H

#include "runtime/positions.h"
#include "store/store.h"

/* A store that forwards every call except close to `base`. */
struct position_store {
    struct store store;
    struct store *base;
    struct positions positions;
    uint64_t saved_changes; /* positions.changes at the last sync */
    bool has_writes;        /* the program has written since the last sync */
};

/* Initializes *store, and loads the positions from `base`, which the caller
 * still owns. Returns DYN_OK or the store's error. */
int position_store_open(struct position_store *store, struct store *base,
                        node_id self, size_t node_count);

/* Durably starts a new run, whose ID is `prefix` followed by 32 random bits.
 * Returns DYN_OK or the store's error. */
int position_store_begin_run(struct position_store *store, uint32_t disk,
                             uint32_t prefix);

/* Returns true if a sync would save changed positions. */
bool position_store_is_dirty(const struct position_store *store);

#endif
