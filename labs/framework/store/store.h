/* store.h: the interface between a runtime and a node's local store.
 *
 * Simulations use the in-memory engine. Real nodes use LMDB behind a
 * write-ahead log (wal.h).
 *
 * A write is visible immediately and becomes durable at the next sync. A crash
 * before that sync loses the most recent writes. Callers must ensure that keys
 * are 1 to STORE_KEY_MAX bytes long, and values at most STORE_VALUE_MAX
 * bytes. */
#ifndef STORE_STORE_H
#define STORE_STORE_H

#include "dynamo/env.h"
#include "dynamo/err.h"
#include "dynamo/slice.h"

struct store;

/* All functions return DYN_OK on success and may fail with DYN_EIO. Writes may
 * also fail with DYN_ENOMEM, and lookups with DYN_ENOENT. Returned slices are
 * valid until the next write or sync. */
struct store_engine {
    int (*get)(struct store *store, struct slice key, struct slice *value);
    int (*put)(struct store *store, struct slice key, struct slice value);
    int (*remove)(struct store *store, struct slice key);
    /* Finds the smallest key greater than `after`, or the first key if `after`
     * is empty. Returns DYN_ENOENT if there is no such key. */
    int (*next)(struct store *store, struct slice after, struct slice *key,
                struct slice *value);
    int (*sync)(struct store *store);
    void (*close)(struct store *store);
    /* Estimates the number of pages that the next sync will write. Only an
     * engine that is used behind a write-ahead log needs this function. */
    size_t (*unsynced_pages)(struct store *store);
};

/* Engines embed this as their first member. */
struct store {
    const struct store_engine *engine;
    int error; /* the last error of an on-disk store (see errors.h), or 0 */
};

/* Creates an empty in-memory store. Returns NULL if out of memory. */
struct store *store_memory(void);

/* Opens the LMDB environment in an existing folder. The process gets exclusive
 * access through a lock on the file owner.lock, which is released when the
 * process exits. `size_bytes` limits the size of the database, including LMDB's
 * overhead.
 *
 * Every entry has a checksum, which each read verifies, so no read returns a
 * damaged key or value. A store in format 1 or 2 is the exception.
 *
 * If a write or sync fails, all unsynced writes are lost and every later call
 * except close returns DYN_EIO. The node must then exit.
 *
 * On failure, sets `*cause` to an error from errors.h and returns:
 * - DYN_EINVAL if the folder does not exist or the size is invalid;
 * - DYN_EEXIST if another process holds the lock;
 * - DYN_ECORRUPT if the folder's files are not a valid LMDB database;
 * - DYN_EIO or DYN_ENOMEM otherwise. */
int store_lmdb(struct store **store, const char *folder, size_t size_bytes,
               int *cause);

/* Returns false if the LMDB store is in format 1 or 2 (see wal_format.h). */
bool store_lmdb_has_checksums(const struct store *store);

/* Returns the number of entries according to the LMDB store's metadata. A scan
 * finds a different number if a damaged page has lost entries. */
size_t store_lmdb_count(struct store *store);

/* Returns true if this process is inside a call to LMDB. LMDB trusts its pages,
 * so a crash during a call means that the data file is damaged. This function
 * is safe to call from a signal handler. */
bool store_lmdb_is_running(void);

#endif
