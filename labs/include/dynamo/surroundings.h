/* surroundings.h: the questions that a coordinator asks the rest of its node: which nodes
 * stand in for others, and what this node keeps for others. Lab 4 adds them to your
 * coordinator.c of lab 3. */
#ifndef DYNAMO_SURROUNDINGS_H
#define DYNAMO_SURROUNDINGS_H

#include "dynamo/coordinator.h"
#include "dynamo/env.h"
#include "dynamo/node.h"
#include "dynamo/program.h"
#include "dynamo/slice.h"

/* ---- Which nodes to ask ---- */

/* A node that the coordinator asks for a replica of a key, and the replica's owner. The owner
 * is one of the first N nodes of the preference list. The node is the owner itself, or a
 * stand-in (section 4.6). */
struct target {
    node_id node, owner;
};

/* ---- What a coordinator asks ---- */

/* Functions of the rest of the node; `of` is the first argument of each. The coordinator does
 * not call a function that is NULL, as all are in lab 3; the comment says what it does
 * instead. Functions with a code return DYN_OK, DYN_ENOMEM, or a code of env_put. */
struct surroundings {
    void *of;

    /* Stores in targets[0 .. N - 1] the nodes to ask for the N replicas of a key now. They are
     * different. NULL: the owners themselves. */
    int (*targets)(void *of, struct env *env, struct slice key,
                   struct target *targets);

    /* The coordinator is about to send a question to this node. */
    void (*asked)(void *of, struct env *env, node_id node);

    /* This node's name in clocks. NULL: its own number. */
    node_id (*name)(void *of);

    /* *set: everything that this node keeps of a key for other nodes, merged, as an encoded
     * set that the caller frees. No bytes, or a NULL function: nothing. */
    int (*held)(void *of, struct env *env, struct slice key, struct slice *set);

    /* Merges a set into what this node keeps for another node, the owner. */
    int (*hold)(void *of, struct env *env, node_id owner, struct slice key,
                struct slice set);

    /* The coordinator is about to replace the set that this node holds as an owner by this
     * one, which has room there. If the function returns an error, the coordinator does not
     * store the set. NULL: it stores every set. */
    int (*storing)(void *of, struct env *env, struct slice key,
                   struct slice set);

    /* A put was answered DYN_OK retry_ms ago, and no node has confirmed that it holds the set
     * for this owner. NULL: a put is over when it is answered. */
    int (*missed)(void *of, struct env *env, node_id owner, struct slice key,
                  struct slice set);
};

/* ---- How a coordinator grows ----
 *
 * Targets. The coordinator calls `targets` for the nodes to ask for the N replicas, and again
 * whenever it repeats its questions. It then asks the present stand-in of an owner, and no
 * node that is no target any more. R and W count different nodes that have answered,
 * whichever owners they stand for. The coordinator does not ask a node again, for another
 * owner, once it has answered. A node that is among the targets of a key coordinates its puts,
 * for the owner of that target. After the answer to a put, the coordinator asks no node again;
 * late confirmations still count for `missed`.
 *
 * Stand-ins. A target that is not the owner gets
 *     "hint", with the owner, instead of "merge"; it answers "hinted";
 *     "stand in", with the owner, instead of "forward"; it answers "forwarded".
 * "versions?" is the same for all targets. The coordinator calls `asked` for each of these
 * messages, and for read repair, which goes to stand-ins too.
 *
 * Replicas. A node answers "versions?" with what it holds of the key and what it keeps for
 * others, merged, and makes a put on the same set. It merges a "hint" into what it keeps for
 * the owner, or into what it holds if it is the owner. After "stand in", it coordinates a put
 * for the owner, even if it does not suspect that owner itself. It keeps its own copy for the
 * owner, and asks the other targets as for any put.
 *
 * Operations have numbers below 2^63. Higher numbers belong to other parts of the node. */

/* Call it once, right after coordinator_open. It copies what `around` points to. */
void coordinator_surround(struct node *node, const struct surroundings *around);

/* The rules with which the coordinator was opened. */
const struct version_rules *coordinator_rules(const struct node *node);

/* ---- New disks, and access to stored keys ----
 *
 * Disks. A node that has lost its store runs with a higher `disk` (program.h), and has
 * forgotten which operations it has begun. Their numbers must not come again: a node that
 * knows the number of a forwarded put takes the put for one that it has made. So all
 * operations of a disk have higher numbers than all of the disks before it. (No disk lasts for
 * 2^44 operations.)
 *     The node has also forgotten which puts it has made for others. So its "versions" carries
 * its `disk`, and "forward" and "stand in" to this node repeat that number; 0 stands for the
 * first disk. If the number is not that of the node's present disk, an earlier disk may have
 * made the put: the node makes no version, and answers DYN_EUNAVAILABLE. */

/* Finds the first key after `after` (no bytes: the first of all), in the order of env.h, of
 * which this node holds a set as an owner. Key and set are borrowed until the handler returns
 * or changes the store. DYN_ENOENT: there is none. */
int coordinator_next(struct node *node, struct env *env, struct slice after,
                     struct slice *key, struct slice *set);

/* Merges a set into the one that this node holds as an owner, as "merge" does. *held: the
 * result, borrowed likewise. DYN_ENOMEM; DYN_ECORRUPT: the bytes are no set; DYN_EINVAL: the
 * result is too large. */
int coordinator_merge(struct node *node, struct env *env, struct slice key,
                      struct slice set, struct slice *held);

/* Removes the set that this node holds of a key as an owner; DYN_OK also if there is none.
 * (After a change of membership, a former owner keeps the set as hints for the new ones.) */
int coordinator_drop(struct node *node, struct env *env, struct slice key);

#endif
