/* antientropy.h: anti-entropy, which lets replicas recover versions that they
 * missed, even for keys that no client reads (section 4.7). You implement these
 * functions in antientropy.c (lab 4, part E).
 *
 * Ownership: the caller must close every anti-entropy object that it opens.
 * Pointer arguments are borrowed only for the duration of the call, except that
 * the pointers in the configuration stay valid for the lifetime of the object.
 *
 * Errors: any function that returns an error code may return DYN_ENOMEM.
 * Pointers are never NULL, except in calls to antientropy_close. */
#ifndef DYNAMO_ANTIENTROPY_H
#define DYNAMO_ANTIENTROPY_H

#include "dynamo/detector.h"
#include "dynamo/env.h"
#include "dynamo/merkle.h"
#include "dynamo/message.h"
#include "dynamo/ring.h"
#include "dynamo/surroundings.h"

#include <stdbool.h>
#include <stdint.h>

struct antientropy; /* defined by your implementation */

struct antientropy_config {
    node_id self;
    uint32_t n; /* number of owners of each key */
    const struct ring *ring;
    struct node *store; /* the coordinator (see surroundings.h) */
    struct detector *detector;

    /* The remaining fields keep a node responsive if its store is large. You
     * may ignore them. */

    /* If true, antientropy_open may skip the stored keys. The node then passes
     * them to antientropy_storing over many events, and starts comparing only
     * afterwards. */
    bool load_later;
    /* If you call this function with `context` and a range's new tree, the node
     * also hashes and empties that tree over many events. The tree must then
     * stay open until antientropy_close. */
    void (*tree_opened)(void *context, struct merkle *tree);
    void *context;
};

/* ---- Ranges ----
 *
 * A range consists of all keys that have the same set of owners (the first N
 * nodes of their preference lists, in any order). The name of a range consists
 * of its owners' IDs in ascending order, each encoded as 4 big-endian bytes.
 * Names are sorted in memcmp order.
 *
 * A node owns a range if it is one of the range's owners. For each range that
 * it owns, a node keeps a Merkle tree (merkle.h) of the keys that it holds as
 * an owner, with each key's encoded set as the value. Hints are not part of any
 * tree. */

/* Creates a node's anti-entropy object and builds the trees for all keys in its
 * store. */
int antientropy_open(struct antientropy **antientropy,
                     const struct antientropy_config *config, struct env *env);

/* Frees the anti-entropy object. NULL is allowed. */
void antientropy_close(struct antientropy *antientropy);

/* Updates the trees with a set that the node is about to store as an owner of
 * the key (surroundings.h). If the key is not in a range that the node owns,
 * does nothing and returns DYN_OK. On DYN_ENOMEM, all trees are unchanged. */
int antientropy_storing(struct antientropy *antientropy, struct slice key,
                        struct slice set);

/* ---- Comparing ----
 *
 * A node compares its ranges with one other owner at a time, called its peer.
 * It works through the ranges one by one, and through each range subtree by
 * subtree, using these messages:
 *     "tree?"      Carries the range's name, the subtree's path (one byte
 *                  per hex digit, 0 .. 15), and the sender's hash of the
 *                  subtree.
 *     "tree"       The peer's immediate reply, which echoes the operation,
 *                  range and path. It carries the peer's description of the
 *                  subtree (merkle_describe), or zero bytes if the two
 *                  hashes match. A hash of the wrong size never matches. A
 *                  node with no keys in the range describes an empty tree.
 * A node does not reply to a "tree?" unless both nodes own the range and both
 * the name and the path are valid.
 *
 * merkle_compare turns the reply into either subtrees or keys. Subtrees are
 * requested next, one request at a time. Keys are synchronised with these
 * messages:
 *     "versions?"  One is sent for each key, all at once. The node merges each
 *                  reply into its own set (coordinator_merge, which calls
 *                  antientropy_storing).
 *     "merge"      Sent with the node's set if, after merging, that set
 *                  differs from the peer's reply. The node does not wait for
 *                  a reply to this message.
 * The comparison continues once every "versions?" has been answered. Keys
 * outside the range are skipped.
 *
 * A reply is ignored unless it matches an outstanding request. To match, it
 * must have the request's operation, range and path, and must come from the
 * node that the request was sent to. A "tree" without a valid description and a
 * "versions" without a valid set are also ignored, and their requests remain
 * outstanding.
 *
 * Both nodes keep accepting puts during a comparison. It is harmless if a tree
 * changes between two replies. The nodes merge the sets that they hold at that
 * moment, and the next comparison finds any keys that this comparison missed.
 *
 * Anti-entropy operation numbers have the highest bit set, as do all operation
 * numbers used outside the coordinator. Every request is reported to the
 * detector (detector_asked), but "merge" is not. */

enum { ANTIENTROPY_AGAIN = 2 };

/* Continues the current comparison or starts a new one. This function is called
 * every sync_ms.
 *
 * If a comparison is in progress, its outstanding requests are retransmitted,
 * because a reply may have been lost. They keep their operation number and
 * carry the subtree's current hash. However, the comparison is abandoned if the
 * peer is suspected, or if there have been ANTIENTROPY_AGAIN retries without a
 * reply to any outstanding request.
 *
 * If no comparison is in progress after that step, a new one starts. The
 * candidate peers are the other owners of the ranges that this node owns and in
 * which it holds a key. The peer is chosen round-robin: it is the next
 * candidate after the previous peer in ascending order of ID, wrapping around
 * to the lowest. The very first peer is the lowest candidate. Suspected nodes
 * are skipped. If no candidate remains, no comparison starts, and the next
 * comparison may start with any candidate.
 *
 * The comparison covers the ranges that both nodes own and in which this node
 * holds a key, in ascending order of name. (Ranges in which only the peer holds
 * keys are covered by the peer's own comparisons.) */
void antientropy_look(struct antientropy *antientropy, struct env *env);

/* Handles an anti-entropy message and returns true, or returns false for any
 * other message. The anti-entropy messages are every "tree?", every "tree", and
 * any "versions" whose operation has the highest bit set. */
bool antientropy_take(struct antientropy *antientropy, struct env *env,
                      node_id from, const struct message *message);

#endif
