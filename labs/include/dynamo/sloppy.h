/* sloppy.h: sloppy quorums, which place a key's replicas on other nodes while
 * its owners are unreachable (section 4.6). You implement this function in
 * sloppy.c (lab 4). */
#ifndef DYNAMO_SLOPPY_H
#define DYNAMO_SLOPPY_H

#include "dynamo/surroundings.h"

#include <stddef.h>

/* Chooses the nodes to contact for the n replicas of a key.
 *
 * The key's full preference list is list[0 .. count - 1], and its first `n`
 * nodes are the key's owners. suspected[i] says whether list[i] is suspected.
 *
 * Sets targets[i] to the target for the owner list[i]. All nodes must choose in
 * the same way, so that gets find earlier puts. A suspected owner is replaced
 * by a fallback node: the first non-owner that is neither suspected nor taken
 * by an earlier owner. If there is no such node, or the owner is not suspected,
 * the owner is its own target. */
[[nodiscard]] int sloppy_targets(const node_id *list, const bool *suspected,
                                 size_t count, size_t n,
                                 struct target *targets);

/* ---- Robustness (full track only) ----
 *
 * Returns DYN_EINVAL if a pointer is NULL, or if n is not in 1 .. count. The
 * list may have hundreds of nodes. */

#endif
