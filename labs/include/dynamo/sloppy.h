/* sloppy.h: sloppy quorums, which place a key's replicas on other nodes while
 * its owners are unreachable (section 4.6). You implement this function in
 * sloppy.c (lab 4, part B). */
#ifndef DYNAMO_SLOPPY_H
#define DYNAMO_SLOPPY_H

#include "dynamo/surroundings.h"

#include <stdbool.h>
#include <stddef.h>

/* Chooses the nodes to contact for the n replicas of a key.
 *
 * The key's full preference list is list[0 .. count - 1], with no duplicates.
 * Its first `n` nodes are the key's owners. The remaining nodes can act as
 * fallback nodes (stand-ins) for owners that have failed. suspected[i] says
 * whether list[i] is suspected.
 *
 * Sets targets[i] to the target for the owner list[i]. An owner that is not
 * suspected is its own target. A suspected owner is replaced by the first
 * available non-owner in the list. A node is available if it is neither
 * suspected nor already the fallback node for an earlier owner. If no node is
 * available, the owner remains its own target, because some node has to be
 * contacted and the suspicion may be wrong.
 *
 * DYN_EINVAL: a pointer is NULL, or n is 0 or greater than `count`. Nothing is
 * written in that case. */
int sloppy_targets(const node_id *list, const bool *suspected, size_t count,
                   size_t n, struct target *targets);

#endif
