/* quorum.h: vote counting, and the guarantees that follow from quorum sizes.
 * You implement these functions in quorum.c (lab 2, part A).
 *
 * These functions work on in-memory data only and use no messages or clock. The
 * registers are built on top of them.
 *
 * Ownership: the caller must close every quorum that it opens. Pointer
 * arguments are borrowed only for the duration of the call.
 *
 * Errors: see err.h. NULL pointers are checked first and rejected with
 * DYN_EINVAL, or with 0 if the function returns a count. There are two
 * exceptions: quorum_close accepts NULL, and an array may be NULL if its count
 * or capacity is 0. */
#ifndef DYNAMO_QUORUM_H
#define DYNAMO_QUORUM_H

#include "dynamo/node.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* ---- Votes ----
 *
 * An operation sends a request to a set of nodes, the voters, and proceeds once
 * any `needed` of them have voted yes. The network can lose, duplicate and
 * delay replies, so each voter is counted only once, and a reply that arrives
 * after the decision is harmless. */

struct quorum; /* defined by your implementation */

enum {
    QUORUM_PENDING = 1, /* The quorum is not reached yet, but still can be. */
    QUORUM_REACHED = 2, /* At least `needed` voters have voted yes. */
    /* So many voters have voted no that fewer than `needed` remain. No later
     * vote can change this outcome. */
    QUORUM_IMPOSSIBLE = 3
};

/* Creates a quorum with no votes and stores it in *quorum. The caller must
 * close it. `voters` is an array of `count` nodes and is copied. There is no
 * limit on the number of voters.
 * DYN_EINVAL: `count` or `needed` is 0, `needed` exceeds `count`, or `voters`
 * contains a node twice.
 * DYN_ENOMEM: out of memory. */
int quorum_open(struct quorum **quorum, const node_id *voters, size_t count,
                size_t needed);

/* Frees the quorum. NULL is allowed. */
void quorum_close(struct quorum *quorum);

/* Records a node's vote, whether or not the quorum is already decided.
 * DYN_ENOENT: the node is not one of the voters.
 * DYN_EEXIST: the node has already voted. Its first vote stands, even if this
 * vote differs. */
int quorum_vote(struct quorum *quorum, node_id voter, bool yes);

/* Returns QUORUM_PENDING, QUORUM_REACHED or QUORUM_IMPOSSIBLE. Once the
 * decision is no longer pending, it never changes. */
int quorum_decision(const struct quorum *quorum);

/* Returns the number of yes votes, or the number of no votes if `yes` is
 * false. */
size_t quorum_count(const struct quorum *quorum, bool yes);

/* Returns the number of voters that have not voted yet. Stores the first
 * `capacity` of them (or all, if there are fewer) in nodes[], in the order of
 * `voters`. These are the nodes to retry. */
size_t quorum_silent(const struct quorum *quorum, node_id *nodes,
                     size_t capacity);

/* ---- Sizes ----
 *
 * Some guarantees follow from N, R and W alone, because two subsets of the same
 * N nodes must intersect if they are large enough. */

struct quorum_sizes {
    uint32_t n; /* replicas of each key: at least 1 */
    uint32_t r; /* replies that a read waits for: 1 .. n */
    uint32_t w; /* replies that a write waits for: 1 .. n */
    uint32_t f; /* replicas that may be Byzantine: 0 .. n */
};

struct quorum_facts {
    /* The minimum number of nodes shared by a read quorum and a write quorum,
     * by two read quorums, and by two write quorums, respectively. A read
     * quorum is any R of the N nodes, and a write quorum is any W. 0 means that
     * the quorums can be disjoint. */
    uint32_t read_write_shared, read_read_shared, write_write_shared;

    /* The number of node failures that can be tolerated. The first field
     * requires that R of the N nodes can still reply, the second that W can,
     * and the third that a register (register.h) can still both read and
     * write. */
    uint32_t read_survives, write_survives, register_survives;

    /* Properties of masking quorums (masking.h). The sizes are safe if any R
     * and any W replicas share enough correct replicas to outvote the Byzantine
     * nodes: R + W - N >= 2f + 1. They are live if R replicas and W replicas
     * can reply even when all f Byzantine nodes stay silent. */
    bool masking_safe, masking_live;
};

/* Computes the guarantees that follow from the quorum sizes. Each size may take
 * any value in its range, including values close to 2^32.
 * DYN_EINVAL: a size is out of range. */
int quorum_facts(const struct quorum_sizes *sizes, struct quorum_facts *facts);

#endif
