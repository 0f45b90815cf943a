/* memory.h: crash simulation for the in-memory store. These functions extend
 * store.h, and accept only stores created by store_memory. */
#ifndef STORE_MEMORY_H
#define STORE_MEMORY_H

#include "store/store.h"

#include <stddef.h>

/* Returns the number of writes since the last sync. Removing a key that does
 * not exist does not count as a write. */
size_t store_memory_unsynced(const struct store *store);

/* Simulates a crash by undoing the last `writes` unsynced writes, or all of
 * them if there are fewer. Any earlier unsynced writes remain unsynced. */
void store_memory_rollback(struct store *store, size_t writes);

#endif
