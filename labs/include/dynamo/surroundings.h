/* surroundings.h: the interface between a coordinator and the rest of its node.
 * The coordinator uses it to find fallback nodes (stand-ins) and to access the
 * hints that this node keeps for other nodes. In lab 4, you add this interface
 * to your coordinator.c from lab 3. */
#ifndef DYNAMO_SURROUNDINGS_H
#define DYNAMO_SURROUNDINGS_H

#include "dynamo/coordinator.h"
#include "dynamo/env.h"
#include "dynamo/node.h"
#include "dynamo/program.h"
#include "dynamo/slice.h"

/* ---- Targets ---- */

/* A node that the coordinator contacts for one replica of a key, and the owner
 * of that replica. The owner is one of the first N nodes of the preference
 * list. The node is either the owner itself or a fallback node (section
 * 4.6). */
struct target {
    node_id node, owner;
};

/* ---- Callbacks ---- */

/* Callbacks into the rest of the node. `of` is passed as the first argument to
 * each callback. Any callback may be NULL, and in lab 3 they all are. The
 * coordinator then skips the call and behaves as described below. Callbacks
 * that return an error code return DYN_OK, DYN_ENOMEM or an error from
 * env_put. */
struct surroundings {
    void *of;

    /* Fills targets[0 .. N - 1] with the distinct nodes that should currently
     * be contacted for the N replicas of a key. If this callback is NULL, the
     * targets are the owners themselves. */
    int (*targets)(void *of, struct env *env, struct slice key,
                   struct target *targets);

    /* Called just before the coordinator sends a request to `node`. */
    void (*asked)(void *of, struct env *env, node_id node);

    /* Returns the actor ID that identifies this node in clocks. If this
     * callback is NULL, the actor ID is the node ID. */
    node_id (*name)(void *of);

    /* Merges all hints that this node keeps for a key, and stores the encoded
     * set in *set. The caller must free it. A zero-length result or a NULL
     * callback means that there are no hints. */
    int (*held)(void *of, struct env *env, struct slice key, struct slice *set);

    /* Merges a set into the hint that this node keeps for `owner`. The owner is
     * always another node. */
    int (*hold)(void *of, struct env *env, node_id owner, struct slice key,
                struct slice set);

    /* Called just before the coordinator stores `set` in place of the set that
     * this node holds as an owner of the key. The new set is known to fit in
     * the store. If the callback returns an error, the coordinator does not
     * store the set. If the callback is NULL, every set is stored. */
    int (*storing)(void *of, struct env *env, struct slice key,
                   struct slice set);

    /* Called retry_ms after a put returned DYN_OK, if no node has acknowledged
     * storing the set for `owner`. If this callback is NULL, a put is finished
     * as soon as the client gets its reply. */
    int (*missed)(void *of, struct env *env, node_id owner, struct slice key,
                  struct slice set);
};

/* ---- Changes to the coordinator ----
 *
 * Targets. The coordinator calls `targets` to find the nodes to contact for the
 * N replicas, and calls it again on every retry. It then contacts each owner's
 * current fallback node, and stops contacting nodes that are no longer targets.
 * R and W count the distinct nodes that have replied, regardless of which
 * owners they represent. Once a node has replied, the coordinator does not
 * contact it again on behalf of another owner.
 *
 * If a node is one of a key's targets, it does not forward puts of that key. It
 * coordinates them on behalf of the owner that it represents. After replying to
 * a put, the coordinator sends no more retries, but late acknowledgements still
 * count for `missed`.
 *
 * Fallback nodes. A target that is not the owner receives different messages,
 * both of which carry the owner:
 *     "hint" instead of "merge", to which it replies "hinted";
 *     "stand in" instead of "forward", to which it replies "forwarded".
 * "versions?" is the same for all targets. The coordinator calls `asked` for
 * each of these messages. It also calls `asked` for read repair, which is sent
 * to fallback nodes too.
 *
 * Replicas. A node replies to "versions?" with its own set for the key merged
 * with its hints for the key, and applies a put to the same merged set. It
 * merges a "hint" into its hint for the owner, or into its own set if it is the
 * owner. On receiving "stand in", it coordinates the put on behalf of the
 * owner, even if its own failure detector does not suspect that owner. It keeps
 * its own copy as a hint for the owner, and contacts the other targets as for
 * any other put.
 *
 * The coordinator's operation numbers are below 2^63. Higher numbers are
 * reserved for other parts of the node. */

/* Installs the coordinator's callbacks. Call this function once, right after
 * coordinator_open. It copies *around. */
void coordinator_surround(struct node *node, const struct surroundings *around);

/* Returns the rules that the coordinator was opened with. */
const struct version_rules *coordinator_rules(const struct node *node);

/* ---- New disks, and access to stored keys ----
 *
 * Disks. A node that has lost its local store restarts with a higher `disk`
 * number (program.h) and has no record of the operations that it started. It
 * must not reuse their numbers, because a node that recognises the number of a
 * forwarded put treats the put as a duplicate. All operation numbers used with
 * one disk must therefore be higher than all numbers used with earlier disks.
 * (You may assume fewer than 2^44 operations per disk.)
 *
 * The node also has no record of the puts that other nodes forwarded to it. Its
 * "versions" replies therefore carry its `disk` number, and any "forward" or
 * "stand in" sent to it echoes that number, where 0 means the first disk. If
 * the number does not match the node's current disk, the put may have been
 * applied on an earlier disk. In that case the node creates no version and
 * replies DYN_EUNAVAILABLE. */

/* Finds the first key greater than `after` for which this node holds a set as
 * an owner. Keys are ordered as in env.h, and an empty `after` finds the first
 * such key. The key and set are borrowed until the handler returns or modifies
 * the store.
 * DYN_ENOENT: there is no such key. */
int coordinator_next(struct node *node, struct env *env, struct slice after,
                     struct slice *key, struct slice *set);

/* Merges a set into the set that this node holds as an owner, as "merge" does.
 * Stores the result in *held, which has the same lifetime as the set from
 * coordinator_next.
 * DYN_ENOMEM: out of memory.
 * DYN_ECORRUPT: `set` is not a valid encoded set.
 * DYN_EINVAL: the result is too large. */
int coordinator_merge(struct node *node, struct env *env, struct slice key,
                      struct slice set, struct slice *held);

/* Removes the set that this node holds for a key as an owner. Returns DYN_OK
 * even if there is no such set. (After a membership change, a former owner
 * keeps the set as hints for the new owners.) */
int coordinator_drop(struct node *node, struct env *env, struct slice key);

#endif
