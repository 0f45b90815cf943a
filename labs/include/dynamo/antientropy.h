/* antientropy.h: anti-entropy, which lets replicas recover versions that they
 * missed, even for keys that no client reads (section 4.7). You implement these
 * functions in antientropy.c (lab 4).
 *
 * The pointers in the configuration stay valid until antientropy_close. */
#ifndef DYNAMO_ANTIENTROPY_H
#define DYNAMO_ANTIENTROPY_H

#include "dynamo/detector.h"
#include "dynamo/env.h"
#include "dynamo/merkle.h"
#include "dynamo/message.h"
#include "dynamo/ring.h"
#include "dynamo/surroundings.h"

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
     * hashes that tree in small batches, and likewise empties it before calling
     * antientropy_close. The tree must stay open until then. */
    void (*tree_opened)(void *context, struct merkle *tree);
    void *context;
};

/* ---- Guarantees ----
 *
 * You design the protocol. A range consists of all keys that have the same set
 * of owners (the first N nodes of their preference lists). A round lasts
 * sync_ms, which is at least ten round trips.
 *
 * Convergence. Owners that can reach each other end up with the merge of their
 * sets for a key, even while other nodes are down and other keys keep changing.
 * This includes an owner that has restarted with an empty disk. Keys are copied
 * only to their owners. After a membership change, the node reopens this module
 * with a new ring. It may then hold keys that it does not own, or not be a
 * member at all.
 *
 * Time. Convergence takes at most 40 rounds per node in the cluster, plus 10
 * round trips per differing key. This time starts once the key has stopped
 * changing, no more messages are lost between these owners, and the detectors
 * have caught up.
 *
 * Bytes. Without faults, a node sends each other owner of a range, on average,
 * at most 1 KiB per round, plus 8 KiB in total for each key of the range that
 * differs. This budget is for up to 100,000 keys, with short keys and values,
 * and is measured over ten rounds or more.
 *
 * You need not wait for replies before sending more, but the tests fail a
 * cluster that has over 50,000 messages in flight, or that sends over 100,000
 * to converge. */

/* ---- Interface ----
 *
 * You may send "tree?", "tree" and "sync" (message.def). The payload of "sync"
 * is yours to define. To name a message in traces, start its payload with a C
 * string of up to 20 letters, such as "root". The default is its first byte.
 *
 * You may also send "versions?" and "merge", which the peer's coordinator
 * answers. Their operation numbers must have the highest bit set, so that no
 * reply counts towards a client's quorum.
 *
 * Write to the store only with coordinator_merge, which calls
 * antientropy_storing. To read a key's set, call coordinator_merge with zero
 * bytes. If the node does not hold the key, that call succeeds and yields an
 * empty set. Do not set timers, because the coordinator would receive them.
 * Call detector_asked only if the peer will reply, or it will be suspected. */

/* Creates a node's anti-entropy object for the keys that are already stored
 * (coordinator_next). The caller must close it. */
[[nodiscard]] int antientropy_open(struct antientropy **antientropy,
                                   const struct antientropy_config *config,
                                   struct env *env);

/* Frees the anti-entropy object. NULL is allowed. */
void antientropy_close(struct antientropy *antientropy);

/* Called just before the node stores `set` for a key, except as a hint. Returns
 * DYN_OK, even if the node does not own the key. */
[[nodiscard]] int antientropy_storing(struct antientropy *antientropy,
                                      struct slice key, struct slice set);

/* Called once per round. */
void antientropy_look(struct antientropy *antientropy, struct env *env);

/* Called for incoming messages. Returns true for "tree?" and "tree", even if
 * you ignore them, and for your own "sync" and "versions" messages. Returns
 * false for all others, including "merged", which hinted handoff needs. */
bool antientropy_take(struct antientropy *antientropy, struct env *env,
                      node_id from, const struct message *message);

/* ---- Suggested design ----
 *
 * This design is optional. Nodes that use its messages can share a cluster.
 *
 * Keep one Merkle tree per range, with each key's encoded set as the value. In
 * each round, compare each range with its next owner in round-robin order, and
 * request all subtrees and keys that differ:
 *     "tree?"      Carries the range's name (its owners' IDs in ascending
 *                  order, 4 big-endian bytes each), the subtree's path (one
 *                  byte per hex digit) and your hash of the subtree.
 *     "tree"       Echoes the operation, range and path. Carries the result of
 *                  merkle_describe, or zero bytes if the hashes match.
 *     "versions?"  Requests a key that merkle_compare has reported.
 *     "merge"      Sends your merged set back if it differs from the reply.
 * Nothing needs to be retransmitted, because a later round finds any difference
 * that remains. */

/* If your design does retransmit, this is a suitable number of retries before
 * it moves on to another peer. */
enum { ANTIENTROPY_AGAIN = 2 };

/* ---- Robustness (full track only) ----
 *
 * Replicas still converge after a malformed message, a set that is too large to
 * store, or a failed allocation. A key whose sets cannot be merged does not
 * hold up the other keys. antientropy_open and antientropy_storing may return
 * DYN_ENOMEM. */

#endif
