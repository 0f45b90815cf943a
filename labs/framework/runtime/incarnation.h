/* incarnation.h: makes an old copy of a "dynamo" node's folder harmless.
 *
 * An old copy does damage only by reusing identifiers. If a peer has seen a
 * version's dot, it discards the version. If it has seen a forwarded put's
 * operation number, it acknowledges the put without executing it.
 *
 * An *incarnation* is one history of the store, with its own actor IDs and
 * operation numbers. A node continues an incarnation only if it can prove that
 * its store has every write of that history. Otherwise it begins a new one, and
 * is merely a stale replica.
 *
 * The proof is a file in /dev/shm with the position (positions.h) of the last
 * sync. It survives a kill, but no backup or disk snapshot includes it. Losing
 * it, as in a reboot, only adds an entry to the clocks of keys written later.
 *
 * The actor ID is random, because a restored node cannot know which IDs it has
 * used. It equals a given earlier ID with a probability of 1 in 29 million.
 *
 * Operation numbers must also increase, and do not depend on the wall clock.
 * They start at the incarnation's first position, and grow more slowly than its
 * positions. A peer therefore knows a position that exceeds all numbers that it
 * has received from this node, and reports it in the handshake. If that
 * position is from another history, and the node has not skipped past it yet,
 * the node begins another incarnation at a higher position.
 *
 * A restored node has also forgotten which forwarded puts it has executed. If
 * their senders are still retrying, such puts may create a second sibling. */
#ifndef RUNTIME_INCARNATION_H
#define RUNTIME_INCARNATION_H

#include "base/identity.h"
#include "runtime/options.h"
#include "runtime/position_store.h"

struct incarnation {
    struct position_store *store; /* NULL if the node has no incarnations */
    struct identity identity;
    int proof; /* a file descriptor, or -1 */
};

/* Returns true for a standalone "dynamo" node with N > 1 whose coordinator uses
 * the library. All other nodes must refuse an old copy. */
bool incarnation_is_supported(const struct node_options *options);

/* Starts a run, either in the store's incarnation or in a new one. The program
 * must receive `identity` before the next incarnation_save_proof. `store` must
 * outlive the incarnation. Returns DYN_OK or the store's error. */
int incarnation_open(struct incarnation *incarnation,
                     const struct node_options *options,
                     struct position_store *store);

/* Returns true if a peer's report requires a new incarnation. */
bool incarnation_is_outdated(const struct incarnation *incarnation);

/* Starts a run in a new incarnation, and otherwise behaves like
 * incarnation_open. */
int incarnation_renew(struct incarnation *incarnation, uint32_t disk);

/* Call this after each sync, and before sending anything that depends on it.
 * Returns false if an outdated proof remains, in which case the node must
 * exit. */
bool incarnation_save_proof(const struct incarnation *incarnation);

#endif
