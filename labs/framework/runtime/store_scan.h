/* store_scan.h: the passes over a whole LMDB store that precede a node's start.
 *
 * A pass logs its progress if it takes more than a second. It returns 0 or an
 * error from store/errors.h. */
#ifndef RUNTIME_STORE_SCAN_H
#define RUNTIME_STORE_SCAN_H

#include "runtime/options.h"
#include "store/store.h"
#include "store/wal_format.h"

/* Reads every entry, and checks that none is damaged or missing. */
int store_scan_verify(struct store *lmdb, const struct node_options *options);

/* Upgrades a store in format 1 or 2, by writing a copy with checksums and
 * renaming it to data.mdb. A failure or a crash before that rename leaves the
 * original unchanged.
 *
 * `lmdb` must include the writes from the log, and `state` must be the result
 * of that replay. Afterwards, `lmdb` can only be closed. */
int store_scan_upgrade(struct store *lmdb, const struct wal_checkpoint *state,
                       const struct node_options *options);

/* Deletes any files that an interrupted upgrade has left. The caller must have
 * the store open, which excludes other processes. */
void store_scan_clean_up(const struct node_options *options);

#endif
