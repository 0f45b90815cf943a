/* surroundings.h: the interface between a coordinator and the rest of its node.
 * lib/coordinator_node.h implements it for you. Only a coordinator.c that does
 * without that header must be extended for lab 4. */
#ifndef DYNAMO_SURROUNDINGS_H
#define DYNAMO_SURROUNDINGS_H

#include "dynamo/coordinator.h"
#include "dynamo/env.h"
#include "dynamo/node.h"
#include "dynamo/program.h"
#include "dynamo/slice.h"

/* ---- Targets ---- */

/* A node that the coordinator contacts for one replica of a key. It is either
 * the replica's owner or a fallback node (section 4.6). */
struct target {
    node_id node, owner;
};

/* ---- Callbacks ---- */

/* `of` is the first argument to each callback. Any callback may be NULL, in
 * which case the coordinator behaves as in lab 3. */
struct surroundings {
    void *of;

    /* Fills targets[0 .. N - 1] with the distinct nodes that should currently
     * be contacted for a key. */
    int (*targets)(void *of, struct env *env, struct slice key,
                   struct target *targets);

    /* Reports a request to the failure detector, which `targets` relies on. */
    void (*asked)(void *of, struct env *env, node_id node);

    /* Returns the actor ID for a new version. It can change between puts. */
    node_id (*name)(void *of);

    /* Stores the merge of this node's hints for a key in *set, which may have
     * zero length. The caller must free it. */
    int (*held)(void *of, struct env *env, struct slice key, struct slice *set);

    /* Merges a set into the hint that this node keeps for another node. */
    int (*hold)(void *of, struct env *env, node_id owner, struct slice key,
                struct slice set);

    /* Call this just before replacing the set that this node holds as an owner.
     * `set` must fit in the store. After an error, do not store it. */
    int (*storing)(void *of, struct env *env, struct slice key,
                   struct slice set);

    /* Keeps a hint for an owner that has missed a put. */
    int (*missed)(void *of, struct env *env, node_id owner, struct slice key,
                  struct slice set);
};

/* ---- Changes to the coordinator ----
 *
 * Targets. The targets take the place of the replicas in coordinator.h. They
 * can change during an operation, and a new target must be contacted within
 * 2 * retry_ms. R and W count distinct nodes, which may include former targets.
 * A fallback node may coordinate a client's put.
 *
 * Fallback nodes. A target that is not the owner receives different messages,
 * which carry the owner:
 *     "hint" instead of "merge", to which it replies "hinted";
 *     "stand in" instead of "forward", to which it replies "forwarded".
 * A node coordinates a "stand in" even if it does not suspect the owner.
 * Whatever it stores on behalf of another node, it stores with `hold`.
 *
 * Replicas. A node replies to "versions?" with its own set merged with its
 * hints, and applies a put to the same merged set.
 *
 * Missed owners. Within 2 * retry_ms of replying DYN_OK to a put, the
 * coordinator calls `missed` for each owner for which no node has acknowledged
 * the put, whether or not it keeps retrying. A put that all owners acknowledge
 * promptly leaves no hints.
 *
 * The coordinator's operation numbers are below 2^63. */

/* Copies *around. Called once, right after coordinator_open. */
void coordinator_surround(struct node *node, const struct surroundings *around);

/* Returns the rules that the coordinator was opened with. */
const struct version_rules *coordinator_rules(const struct node *node);

/* ---- New disks, and access to stored keys ----
 *
 * Disks. A node that has lost its local store restarts with a higher `disk`
 * number (program.h). Its operation numbers must be higher than those of all
 * earlier disks, or its forwarded puts would be mistaken for duplicates. You
 * may assume fewer than 2^44 operations per disk.
 *
 * The node has also forgotten which forwarded puts it has applied. Its
 * "versions" replies therefore carry its `disk` number, where 0 means the first
 * disk, and "forward" and "stand in" echo that number. If the number does not
 * match, the node creates no version and replies DYN_EUNAVAILABLE. */

/* Finds the first key greater than `after` for which this node holds a set as
 * an owner. Keys are ordered as in env.h, and an empty `after` finds the first
 * such key. The key and set are borrowed until the handler returns or modifies
 * the store.
 * DYN_ENOENT: there is no such key. */
[[nodiscard]] int coordinator_next(struct node *node, struct env *env,
                                   struct slice after, struct slice *key,
                                   struct slice *set);

/* Merges a set into the set that this node holds as an owner, as "merge" does.
 * Stores the result in *held, which has the same lifetime as the set from
 * coordinator_next. Fails if `set` is corrupt or the result is too large. */
[[nodiscard]] int coordinator_merge(struct node *node, struct env *env,
                                    struct slice key, struct slice set,
                                    struct slice *held);

/* Removes the set that this node holds for a key as an owner, if any. */
[[nodiscard]] int coordinator_drop(struct node *node, struct env *env,
                                   struct slice key);

/* ---- Robustness (full track only) ----
 *
 * Callbacks can fail with DYN_ENOMEM. The node must not then acknowledge a
 * write that it has not stored, or use a set that lacks its hints. */

#endif
