/* quorum.h: vote counting, and the guarantees that follow from quorum sizes.
 * You implement these functions in quorum.c (lab 2).
 *
 * Pointer arguments are borrowed only for the duration of the call. */
#ifndef DYNAMO_QUORUM_H
#define DYNAMO_QUORUM_H

#include "dynamo/node.h"

#include <stddef.h>
#include <stdint.h>

/* ---- Votes ----
 *
 * An operation sends a request to a set of nodes, the voters, and proceeds once
 * any `needed` of them have voted yes. */

struct quorum; /* defined by your implementation */

enum {
    QUORUM_PENDING = 1,   /* The quorum is not reached yet, but still can be. */
    QUORUM_REACHED = 2,   /* At least `needed` voters have voted yes. */
    QUORUM_IMPOSSIBLE = 3 /* Too many voters have voted no. */
};

/* Creates a quorum with no votes and stores it in *quorum. The caller must
 * close it. `voters` is an array of `count` distinct nodes and is copied.
 * `needed` is in 1 .. count. */
[[nodiscard]] int quorum_open(struct quorum **quorum, const node_id *voters,
                              size_t count, size_t needed);

/* Frees the quorum. Like free(), it does nothing if `quorum` is NULL. */
void quorum_close(struct quorum *quorum);

/* Records a node's vote, whether or not the quorum is already decided.
 * Returns an error if the node is not a voter (such as DYN_ENOENT) or has
 * already voted (such as DYN_EEXIST). */
[[nodiscard]] int quorum_vote(struct quorum *quorum, node_id voter, bool yes);

/* Returns QUORUM_PENDING, QUORUM_REACHED or QUORUM_IMPOSSIBLE. */
int quorum_decision(const struct quorum *quorum);

/* Returns the number of yes votes, or the number of no votes if `yes` is
 * false. */
size_t quorum_count(const struct quorum *quorum, bool yes);

/* Returns the number of voters that have not voted yet. Stores up to `capacity`
 * of them in nodes[], in any order. */
size_t quorum_silent(const struct quorum *quorum, node_id *nodes,
                     size_t capacity);

/* ---- Sizes ---- */

struct quorum_sizes {
    uint32_t n; /* replicas of each key: at least 1 */
    uint32_t r; /* replies that a read waits for: 1 .. n */
    uint32_t w; /* replies that a write waits for: 1 .. n */
    uint32_t f; /* replicas that may be Byzantine: 0 .. n */
};

struct quorum_facts {
    /* The minimum number of nodes shared by a read quorum and a write quorum,
     * by two read quorums, and by two write quorums, respectively. A read
     * quorum is any R of the N nodes, and a write quorum is any W. */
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

/* Computes the guarantees that follow from the quorum sizes. */
[[nodiscard]] int quorum_facts(const struct quorum_sizes *sizes,
                               struct quorum_facts *facts);

/* ---- Robustness (full track only) ----
 *
 * NULL pointers, duplicate voters and numbers that are out of range are invalid
 * arguments (err.h). There is no limit on the number of voters, and sizes may
 * be close to 2^32. */

#endif
