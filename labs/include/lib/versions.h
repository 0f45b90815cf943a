/* versions.h: sets of versions, in memory and in the node's store.
 *
 * Sets are passed in encoded form, and zero bytes are the empty set. These
 * functions call your siblings.c or dvv.c, whichever the node's program uses,
 * and return its errors. After an error, *owned (slices.h) is unchanged. */
#ifndef LIB_VERSIONS_H
#define LIB_VERSIONS_H

#include "dynamo/env.h"
#include "dynamo/vclock.h"
#include "lib/slices.h"

struct version_store;

/* ---- In memory: these functions store nothing ---- */

/* Adds a new version, created by this node, to the set *owned. It supersedes
 * the versions that `context` covers. */
[[nodiscard]] int versions_put(struct version_store *store, struct env *env,
                               struct slice *owned,
                               const struct vclock *context,
                               struct slice value);

/* Merges `other` into the set *owned. */
[[nodiscard]] int versions_merge(struct version_store *store,
                                 struct slice *owned, struct slice other);

/* Extracts the values and the context clock of a set. The caller frees *values,
 * which is a single allocation, and closes *context. */
[[nodiscard]] int versions_read(struct version_store *store, struct slice set,
                                struct slice **values, size_t *count,
                                struct vclock **context);

/* ---- In the node's store ---- */

/* Replaces *owned with this node's set for the key, which may be empty. */
[[nodiscard]] int versions_load(struct version_store *store, struct env *env,
                                struct slice key, struct slice *owned);

/* Merges `set` into this node's set for the key. The result is durable before
 * any later message or reply leaves the node (env.h).
 * DYN_ERANGE: the result would exceed STORE_VALUE_MAX bytes. */
[[nodiscard]] int versions_store(struct version_store *store, struct env *env,
                                 struct slice key, struct slice set);

#endif
