/* wal.h: a write-ahead log in front of another store.
 *
 * An LMDB commit writes every modified page and waits for the disk twice. With
 * the log, a sync appends one record and waits once. The underlying store is
 * committed only at checkpoints. wal_format.h describes the files.
 *
 * A store is opened in two steps, so that the caller can reject it before
 * anything is written: wal_recover, and then wal_start. */
#ifndef STORE_WAL_H
#define STORE_WAL_H

#include "store/store.h"
#include "store/wal_format.h"

enum { WAL_SIZE = 8 << 20 }; /* the default log size, in bytes */

/* Creates a store on top of `base`, and replays the log in `folder`. Takes
 * ownership of `base`, even on failure. `base` must not make any write durable
 * before its next sync.
 *
 * On failure, sets `*cause` to an error from errors.h. Returns DYN_ECORRUPT if
 * the store is damaged. Other error codes are the same as for store_lmdb. */
int wal_recover(struct store **store, struct store *base, const char *folder,
                int *cause);

/* Returns the store's ID and owner, and the sequence number of its last sync.
 * Until wal_start is called, all fields are zero for a store that is new or was
 * written in format 1. */
const struct wal_checkpoint *wal_state(const struct store *store);

/* Records the owner and prepares a log of `log_size` bytes, which must be a
 * multiple of WAL_ALIGNMENT. On failure, the store can only be closed, and
 * store->error has the reason. */
int wal_start(struct store *store, const struct store_owner *owner,
              uint32_t log_size);

/* Commits all writes and deletes the log. Afterwards, the store can only be
 * closed. On failure, the log is kept for the next recovery, and store->error
 * has the reason. Closing a store also stops it, but cannot report a
 * failure. */
int wal_stop(struct store *store);

#endif
