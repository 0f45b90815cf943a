/* tree_scheduler.h: opens and closes anti-entropy without blocking the node.
 *
 * Building or freeing the Merkle trees of a large store takes seconds, so this
 * module does both in small steps. After a ring change, it empties the old
 * trees, adds every key to the new trees, and then computes their hashes. The
 * node does not compare trees until the last step is done. The trees of a small
 * store are built and freed in a single call. */
#ifndef LAB4_TREE_SCHEDULER_H
#define LAB4_TREE_SCHEDULER_H

#include "dynamo/antientropy.h"

#include <stddef.h>
#include <stdint.h>

enum tree_phase {
    TREES_IDLE,
    TREES_EMPTYING,
    TREES_LOADING,
    TREES_HASHING,
    /* The trees are complete, but many of their cached hashes are stale. They
     * are recomputed in steps, so that no comparison has to do it all. */
    TREES_REHASHING,
};

struct tree_scheduler {
    struct antientropy_config config;
    /* NULL if anti-entropy is disabled or failed to open, and while the old
     * trees are being emptied. */
    struct antientropy *antientropy;
    /* The instance whose trees are being emptied, and the ring that it uses. */
    struct antientropy *retired;
    struct ring *retired_ring;
    struct merkle **trees; /* borrowed from whichever instance is open */
    size_t tree_count;

    enum tree_phase phase;
    size_t updates;   /* keys stored since the last pass over the trees began */
    size_t tree;      /* index of the tree being visited */
    uint32_t subtree; /* index of its next subtree */
    uint8_t cursor[KEY_SIZE_MAX]; /* last key loaded */
    size_t cursor_size;
};

/* Replaces the current instance, if any, with one that uses `config`. Takes
 * ownership of `old_ring`, the ring of the previous call, which may be NULL.
 * Returns DYN_OK or the error from antientropy_open. *scheduler must be zeroed
 * before the first call. */
int lab4_trees_restart(struct tree_scheduler *scheduler, struct env *env,
                       const struct antientropy_config *config,
                       struct ring *old_ring);

/* Calls antientropy_storing, if an instance is open. */
int lab4_trees_storing(struct tree_scheduler *scheduler, struct slice key,
                       struct slice set);

/* Returns true while the trees must not be compared with a peer's. */
bool lab4_trees_are_rebuilding(const struct tree_scheduler *scheduler);

/* Does the next step. Call this until `phase` is TREES_IDLE. */
void lab4_trees_step(struct tree_scheduler *scheduler, struct env *env);

void lab4_trees_close(struct tree_scheduler *scheduler);

#endif
