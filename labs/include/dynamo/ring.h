/* ring.h: consistent hashing, which decides which nodes store a key (sections
 * 4.2, 4.3 and 6.2 of the Dynamo paper). You implement these functions in
 * ring.c (lab 1).
 *
 * A ring maps each position on the hash circle to the nodes responsible for it.
 * All nodes must agree on placement, so results must be deterministic.
 *
 * Ownership: the caller must close every ring that it opens or decodes. Pointer
 * arguments are borrowed only for the duration of the call.
 *
 * Errors: see err.h. A failed call may overwrite its output arrays.
 *
 * Speed is not tested, but the tests use rings with thousands of tokens. A
 * lookup may take time linear in the number of tokens, but not quadratic. */
#ifndef DYNAMO_RING_H
#define DYNAMO_RING_H

#include "dynamo/node.h"
#include "dynamo/slice.h"

#include <stddef.h>
#include <stdint.h>

/* ---- Positions (section 4.2) ---- */

/* A point on the circle, given by the number hi * 2^64 + lo. Positions increase
 * clockwise and wrap around to 0 after the largest position. */
struct position {
    uint64_t hi, lo;
};

/* Returns the position of a key. The position is the key's MD5 digest, read as
 * a big-endian 128-bit number (byte[0] is the most significant). */
struct position ring_position(struct slice key);

/* Returns the position of a node's token (virtual node). It is the
 * ring_position of 16 bytes: the seed (8 bytes), the node (4) and the index
 * (4), each big-endian. */
struct position ring_token(uint64_t seed, node_id node, uint32_t index);

/* ---- The ring and its members ---- */

enum ring_strategy {
    /* T random tokens per node; the tokens divide the circle into ranges. */
    RING_TOKENS = 1,
    /* T random tokens per node; the circle is divided into Q equal
     * partitions. */
    RING_TOKENS_PARTITIONS = 2,
    /* Q equal partitions; each of the S nodes owns Q/S of them. */
    RING_PARTITIONS = 3
};

/* Limit on the tokens of one node (T * weight, or `count` in ring_join_at). */
#define RING_TOKENS_MAX 65536u
#define RING_PARTITIONS_MAX 1048576u /* limit on Q */
#define RING_WEIGHT_MAX 1024u

struct ring_config {
    enum ring_strategy strategy;
    uint32_t tokens;     /* T, for a node of weight 1; ignored by strategy 3 */
    uint32_t partitions; /* Q; ignored by strategy 1 */
    uint64_t seed;       /* identifies the ring */
};

struct ring; /* defined by your implementation */

/* Creates a ring with no members and stores it in *ring. */
[[nodiscard]] int ring_open(struct ring **ring,
                            const struct ring_config *config);

/* Frees the ring and all of its contents. NULL is allowed. */
void ring_close(struct ring *ring);

/* Adds a node. Under strategies 1 and 2, it gets tokens 0 .. weight*T-1 from
 * ring_token. Under strategy 3, it gets a share of the partitions (see
 * ring_owner).
 * DYN_EEXIST: the node is already a member.
 * DYN_ERANGE (strategy 3): some member's share would fall below one
 * partition. */
[[nodiscard]] int ring_join(struct ring *ring, node_id node, uint32_t weight);

/* Adds a node with the given tokens, as when a restarted node reads them from
 * its disk (section 4.8.1). The tokens are in any order and may repeat.
 * Strategies 1 and 2 only.
 * DYN_EEXIST: the node is already a member. */
[[nodiscard]] int ring_join_at(struct ring *ring, node_id node,
                               const struct position *tokens, size_t count);

/* Removes a node, which may join again later.
 * DYN_ENOENT: the node is not a member. */
[[nodiscard]] int ring_leave(struct ring *ring, node_id node);

/* Returns the number of members, and stores the first `capacity` IDs, in
 * ascending order, in nodes[]. `nodes` may be NULL if `capacity` is 0. */
size_t ring_members(const struct ring *ring, node_id *nodes, size_t capacity);

/* ---- Placement (sections 4.2, 4.3, 6.2) ----
 *
 * The *walk* of a position is the list of physical nodes found by going
 * clockwise from that position, with each node listed only the first time it is
 * encountered. Under strategy 1, the walk starts at the first token at or after
 * the position.
 *
 * The other strategies place whole partitions:
 * - Strategy 2: the walk starts at the first token at or after the end of the
 *   position's partition. The end of a partition is the position at which the
 *   next partition begins.
 * - Strategy 3: the walk visits the owner of the position's partition, then the
 *   owners of the following partitions.
 *
 * If tokens of several nodes have the same position, the node with the smaller
 * node_id comes first. */

/* Finds the first node of the walk, which is the coordinator for a key at this
 * position.
 * DYN_ERANGE: the ring has no members. */
[[nodiscard]] int ring_lookup(const struct ring *ring, struct position position,
                              node_id *node);

/* Stores the first n nodes of the walk in list[0..n-1].
 * DYN_ERANGE: there are fewer than n members. */
[[nodiscard]] int ring_preference_list(const struct ring *ring,
                                       struct position position, size_t n,
                                       node_id *list);

/* Skips the first `skip` nodes of the walk, and stores up to `capacity` of the
 * remaining nodes in list[]. Sets *count to the number stored, which may be 0.
 * A coordinator uses these nodes in place of failed ones (section 4.6). */
[[nodiscard]] int ring_successors(const struct ring *ring,
                                  struct position position, size_t skip,
                                  size_t capacity, node_id *list,
                                  size_t *count);

/* ---- Multiple data centres (section 4.6) ----
 *
 * This function is optional, and no test calls it. `make figures-lab1` checks
 * it and plots its benefit. */

/* Chooses n replicas for a key, spread across locations such as data centres.
 * places[i] is the location of the i-th member in ascending order of ID, and
 * any number is a valid location ID. Stores the chosen nodes in list[0..n-1].
 *
 * The nodes are chosen one at a time. Among the members not yet in the list,
 * choose the member whose location has the fewest nodes in the list. Break ties
 * in favour of the member that comes first in the position's walk.
 * DYN_ERANGE: there are fewer than n members. */
[[nodiscard]] int ring_list_across_places(const struct ring *ring,
                                          struct position position, size_t n,
                                          const uint32_t *places, size_t count,
                                          node_id *list);

/* ---- Partitions (section 6.2; strategies 2 and 3) ---- */

/* Finds the partition that contains a position: floor(h * Q / 2^32), where h is
 * the top 32 bits of the position. If Q is not a power of two, you may round
 * the boundaries between partitions either way. */
[[nodiscard]] int ring_partition(const struct ring *ring,
                                 struct position position, uint32_t *partition);

/* Finds the owner of a partition, which is the first node in the walk of its
 * positions. Under strategy 3, you choose the owners, with these guarantees:
 * - Balance. A member's share is Q * weight / sum of all weights. It owns that
 *   many partitions, rounded up or down. Once nodes of unequal weights have
 *   joined, it may own one more or one fewer, but at least one.
 * - Little movement. A join or leave moves at most S partitions between the
 *   other members, where S is the number of members.
 * - Spread. A failed node's load falls on several nodes. With ten members and
 *   1,000 partitions, no member comes second in the walks of more than half of
 *   another member's partitions.
 * - Agreement. The result of a join or leave depends only on its arguments and
 *   on the state that ring_encode writes.
 * DYN_ERANGE: the ring has no members. */
[[nodiscard]] int ring_owner(const struct ring *ring, uint32_t partition,
                             node_id *node);

/* Serialises a strategy 3 ring so that other nodes can decode it. All numbers
 * are big-endian:
 *     4 bytes   "DYR3"
 *     4         Q
 *     8         seed
 *     4         M, the number of members
 *     M times   node (4), weight (4), in ascending order of node
 *     Q times   the owner of partition 0, 1, ... (4); omitted if M is 0
 *     16        MD5 of all preceding bytes
 * Sets *length to the length of the encoding in bytes, even on DYN_ERANGE.
 * `bytes` may be NULL if `capacity` is 0.
 * DYN_ERANGE: the length exceeds `capacity`. */
[[nodiscard]] int ring_encode(const struct ring *ring, uint8_t *bytes,
                              size_t capacity, size_t *length);

/* Creates a ring from the output of ring_encode and stores it in *ring. */
[[nodiscard]] int ring_decode(struct ring **ring, const uint8_t *bytes,
                              size_t length);

/* ---- Metrics (section 6.2, Figures 6 and 8) ---- */

/* Computes the fraction of the circle that each member stores, to within
 * 0.0001. Every position is stored on the first n nodes of its walk. The result
 * for the i-th member in ascending order of ID goes in shares[i], and
 * `capacity` is the length of shares[]. */
[[nodiscard]] int ring_shares(const struct ring *ring, size_t n, double *shares,
                              size_t capacity);

/* Returns the number of metadata entries that every node must keep: one per
 * token under strategies 1 and 2, and one per partition under strategy 3. */
size_t ring_metadata(const struct ring *ring);

/* The amount of data that a membership change moves. */
struct ring_moved {
    uint64_t keys; /* keys that gain at least one new replica */
    /* The number of (key, node) pairs in which the node is a new replica of the
     * key. */
    uint64_t copies;
};

/* Counts the keys and copies that move between any two rings. A key's replicas
 * are the first n nodes of its walk, in any order. */
[[nodiscard]] int ring_moved(const struct ring *before,
                             const struct ring *after, size_t n,
                             const struct position *keys, size_t count,
                             struct ring_moved *moved);

/* Returns the load-balancing efficiency: the mean load divided by the maximum
 * load. */
double load_efficiency(const double *loads, size_t count);

/* Returns the fraction of nodes whose load differs from the mean by at least
 * threshold * mean (Figure 6). */
double load_imbalance(const double *loads, size_t count, double threshold);

/* ---- Robustness (full track only) ----
 *
 * - Invalid arguments are rejected with DYN_EINVAL or DYN_ERANGE, or with 0 if
 *   the function returns a count or a metric. NULL is invalid, except for an
 *   empty array. So is a strategy that is unknown or that the function does not
 *   apply to, and too short a shares[].
 * - T, Q, weights and token counts must be from 1 to their limit, n from 1 to
 *   the number of members, and a partition below Q.
 * - Every node ID and every value of `skip` is valid.
 * - If an allocation fails, return DYN_ENOMEM and leave the ring unchanged.
 * - ring_decode returns DYN_ECORRUPT for a wrong length, magic string or MD5, a
 *   Q or weight out of range, a duplicate member, a member without a partition,
 *   or an owner that is not a member.
 * - With no nodes or no load, the efficiency is 1 and the imbalance is 0. */

#endif
