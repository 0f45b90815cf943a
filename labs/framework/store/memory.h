/* memory.h: inspects a store that was created by store_memory (store.h). */
#ifndef STORE_MEMORY_H
#define STORE_MEMORY_H

#include "store/store.h"

#include <stddef.h>

/* Returns the number of writes since the last sync. Removing a key that does
 * not exist does not count as a write. */
size_t store_memory_unsynced(const struct store *store);

#endif
