/* quorum.h: counting votes, and what the sizes of quorums promise. You write
 * these functions in quorum.c (lab 2, part A).
 *
 * Both are plain data: no messages, no clock. The registers are built on them.
 *
 * Ownership: the caller that opened a quorum closes it. A function borrows the
 * pointers that it is given until it returns.
 * Errors: see err.h. A NULL pointer is refused before anything else, with
 * DYN_EINVAL, or with 0 where the result is a count. There are two exceptions:
 * quorum_close accepts NULL, and an array may be NULL if its count or capacity
 * is 0. */
#ifndef DYNAMO_QUORUM_H
#define DYNAMO_QUORUM_H

#include "dynamo/node.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* ---- Votes ----
 *
 * An operation asks some nodes, the voters, and goes on when any `needed` of them
 * have said yes. A network loses, duplicates and delays answers. So each voter
 * counts once, and an answer that comes after the decision does no harm. */

struct quorum; /* yours to define */

enum {
    QUORUM_PENDING = 1,   /* not decided yet: neither of the others */
    QUORUM_REACHED = 2,   /* `needed` voters or more have said yes */
    QUORUM_IMPOSSIBLE = 3 /* so many have said no that fewer than `needed` are
                             left: no later answer can change this */
};

/* Opens a vote in which no node has voted yet. Stores it in *quorum, which the
 * caller closes. `voters` has `count` nodes and is copied. There may be any
 * number of voters.
 * DYN_EINVAL: `count` or `needed` is 0, `needed` is more than `count`, or a node
 * occurs twice in `voters`. DYN_ENOMEM. */
int quorum_open(struct quorum **quorum, const node_id *voters, size_t count,
                size_t needed);

/* Frees the vote. NULL is allowed. */
void quorum_close(struct quorum *quorum);

/* Records a node's vote, before or after the decision.
 * DYN_ENOENT: the node is not one of the voters. DYN_EEXIST: it has voted
 * before. Its first vote stands, whatever this one is. */
int quorum_vote(struct quorum *quorum, node_id voter, bool yes);

/* The decision: QUORUM_PENDING, QUORUM_REACHED or QUORUM_IMPOSSIBLE. Once it is not
 * pending, it never changes. */
int quorum_decision(const struct quorum *quorum);

/* How many voters have said yes, or no. */
size_t quorum_count(const struct quorum *quorum, bool yes);

/* How many voters have not voted. Stores the first min(capacity, that number)
 * of them, in the order of `voters`. These are the nodes to ask again. */
size_t quorum_silent(const struct quorum *quorum, node_id *nodes,
                     size_t capacity);

/* ---- Sizes ----
 *
 * The promises that follow from N, R and W alone: two sets drawn from the same N
 * nodes must overlap if they are large enough. */

struct quorum_sizes {
    uint32_t n; /* replicas of a key: at least 1 */
    uint32_t r; /* answers that a read waits for: 1 .. n */
    uint32_t w; /* answers that a write waits for: 1 .. n */
    uint32_t f; /* replicas that may lie: 0 .. n */
};

struct quorum_facts {
    /* The smallest number of nodes that two sets can have in common: a set of R and
     * a set of W of the N nodes, two sets of R, two sets of W. 0: the sets may miss
     * each other. */
    uint32_t read_write_shared, read_read_shared, write_write_shared;

    /* How many of the N may be down while R still answer, while W still answer, and
     * while a register (register.h) can both read and write. */
    uint32_t read_survives, write_survives, register_survives;

    /* Masking quorums (masking.h). Safe: any R and any W replicas share so many
     * correct ones that the liars are outvoted, R + W - N >= 2f + 1.
     * Live: R and W replicas answer even if all f liars keep silent. */
    bool masking_safe, masking_live;
};

/* Computes the facts that follow from the sizes.
 * DYN_EINVAL: a number is out of its range. All values in range are legal, also
 * those near 2^32. */
int quorum_facts(const struct quorum_sizes *sizes, struct quorum_facts *facts);

#endif
