/* ring.h: consistent hashing, which decides which nodes store a key (sections
 * 4.2, 4.3 and 6.2 of the Dynamo paper). You implement these functions in
 * ring.c (lab 1).
 *
 * A ring holds the membership of a cluster. It maps each of the 2^128 positions
 * on the hash circle to the nodes responsible for that position. A ring is an
 * in-memory data structure: it uses no I/O, no clock and no global variables.
 *
 * Ownership: the caller must close every ring that it opens or decodes. Pointer
 * arguments are borrowed only for the duration of the call.
 *
 * Errors: see err.h. NULL pointers are checked first and rejected with
 * DYN_EINVAL, or with 0 if the function returns a count or a metric. There are
 * two exceptions: ring_close accepts NULL, and an array may be NULL if its
 * count, capacity or length is 0. If several errors apply, a function returns
 * the error that its own comment lists first. DYN_ENOMEM is always possible.
 *
 * Speed is not graded, but the tests use rings with thousands of tokens. A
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

/* Returns the position of one of a node's tokens (virtual nodes). `index`
 * numbers the node's tokens from 0, and `seed` identifies the ring. The
 * position is the MD5 digest of 16 bytes: the seed (8 bytes), the node (4
 * bytes) and the index (4 bytes), each big-endian. The digest is converted to a
 * position as in ring_position. Tokens are therefore 'random' in the paper's
 * sense, but every node in a cluster computes the same tokens. */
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
    /* T, the number of tokens for a node of weight 1: 1..RING_TOKENS_MAX. Used
     * by strategies 1 and 2, and ignored by strategy 3. */
    uint32_t tokens;
    /* Q, the number of partitions: 1..RING_PARTITIONS_MAX. Used by strategies 2
     * and 3, and ignored by strategy 1. */
    uint32_t partitions;
    uint64_t seed; /* identifies the ring; any value is valid */
};

struct ring; /* defined by your implementation */

/* Creates a ring with no members and stores it in *ring. The caller must close
 * it.
 * DYN_EINVAL: the strategy is unknown, or a parameter that the strategy uses is
 * out of range.
 * DYN_ENOMEM: out of memory. */
int ring_open(struct ring **ring, const struct ring_config *config);

/* Frees the ring and all of its contents. NULL is allowed. */
void ring_close(struct ring *ring);

/* Adds a node with the given weight, 1..RING_WEIGHT_MAX. A node of weight w
 * gets w times the share of a node of weight 1. Under strategies 1 and 2, it
 * gets tokens 0 .. w*T-1 from ring_token. Under strategy 3, it gets a share of
 * the Q partitions, as described for ring_owner.
 * DYN_EINVAL: the weight is out of range, or w*T exceeds RING_TOKENS_MAX
 * (strategies 1 and 2).
 * DYN_EEXIST: the node is already a member.
 * DYN_ERANGE (strategy 3): some member's share s, as defined for ring_owner,
 * would fall below 1.
 * DYN_ENOMEM: out of memory. */
int ring_join(struct ring *ring, node_id node, uint32_t weight);

/* Adds a node with the given tokens instead of those from ring_token. This is
 * how a restarted node rejoins with the tokens saved on its disk (section
 * 4.8.1). `count` is 1..RING_TOKENS_MAX. The tokens are copied and may contain
 * duplicate positions.
 * DYN_EINVAL: the ring uses strategy 3, or `count` is out of range.
 * DYN_EEXIST: the node is already a member.
 * DYN_ENOMEM: out of memory. */
int ring_join_at(struct ring *ring, node_id node, const struct position *tokens,
                 size_t count);

/* Removes a node. The same node may join again later.
 * DYN_ENOENT: the node is not currently a member.
 * DYN_ENOMEM: out of memory. */
int ring_leave(struct ring *ring, node_id node);

/* Returns the number of members and stores their IDs in nodes[] in ascending
 * order. If there are more than `capacity` members, only the smallest IDs are
 * stored. `nodes` may be NULL if `capacity` is 0. */
size_t ring_members(const struct ring *ring, node_id *nodes, size_t capacity);

/* ---- Placement (sections 4.2, 4.3, 6.2) ----
 *
 * The *walk* of a position is the list of physical nodes found by going
 * clockwise from that position, with each node listed only the first time it is
 * encountered.
 * - Strategy 1: the walk starts at the first token at or after the position.
 *   (Section 4.2 says 'larger than', but the ranges in section 4.3, such as
 *   (A, B], include the token's own position. This header follows section 4.3.)
 * - Strategy 2: the walk starts at the first token at or after the end of the
 *   position's partition. The end of a partition is the position at which the
 *   next partition begins.
 * - Strategy 3: the walk visits the owner of the position's partition, then the
 *   owners of the following partitions.
 *
 * If tokens of several nodes have the same position, the node with the smaller
 * node_id comes first.
 *
 * Under strategies 1 and 2, the walk depends only on the members and their
 * tokens. It must not depend on the order of joins and leaves. */

/* Finds the first node of the walk, which is the coordinator for a key at this
 * position.
 * DYN_ERANGE: the ring has no members. */
int ring_lookup(const struct ring *ring, struct position position,
                node_id *node);

/* Stores the first n nodes of the walk in list[0..n-1]. n must be at least 1.
 * DYN_EINVAL: n is 0.
 * DYN_ERANGE: there are fewer than n members. */
int ring_preference_list(const struct ring *ring, struct position position,
                         size_t n, node_id *list);

/* Lists the nodes that follow the first `skip` nodes of the walk. Stores up to
 * `capacity` nodes in list[], and the number stored in *count. If the ring has
 * `skip` members or fewer, *count is 0, which is not an error. A coordinator
 * uses this function to skip nodes that are down (section 4.6). */
int ring_successors(const struct ring *ring, struct position position,
                    size_t skip, size_t capacity, node_id *list, size_t *count);

/* ---- Multiple data centres (section 4.6) ----
 *
 * This function is optional. It is worth no points, and no graded test calls
 * it. `make figures-lab1` checks it and plots its benefit. */

/* Chooses n replicas for a key, spread across locations such as data centres.
 * places[i] is the location of the i-th member in ascending order of ID, and
 * any number is a valid location ID. Stores the chosen nodes in list[0..n-1].
 *
 * The nodes are chosen one at a time. Among the members not yet in the list,
 * choose the member whose location has the fewest nodes in the list. Break ties
 * in favour of the member that comes first in the position's walk. As a result,
 * the first node is the node that ring_lookup finds, and no location gets a
 * second node while another location with members has none.
 * DYN_EINVAL: n is 0, or `count` (the length of places[]) differs from the
 * number of members.
 * DYN_ERANGE: there are fewer than n members.
 * DYN_ENOMEM: out of memory. */
int ring_list_across_places(const struct ring *ring, struct position position,
                            size_t n, const uint32_t *places, size_t count,
                            node_id *list);

/* ---- Partitions (section 6.2; strategies 2 and 3) ---- */

/* Finds the partition that contains a position. The partition is
 * floor(h * Q / 2^32), where h is the top 32 bits of the position. Partition p
 * therefore begins at the smallest position for which this formula gives p.
 * DYN_EINVAL: the ring uses strategy 1. */
int ring_partition(const struct ring *ring, struct position position,
                   uint32_t *partition);

/* Finds the owner of a partition. The owner is the first node in the walk of
 * every position in that partition. Strategy 3 keeps a table of owners as its
 * membership data. The table must follow these rules:
 * - Each member owns floor(s) or ceil(s) partitions, where s = Q * weight / sum
 *   of all weights. (With equal weights, s is Q/S, so each member owns Q/S
 *   partitions, give or take one.)
 * - A join or leave reassigns as few partitions as the first rule allows. Each
 *   member ends up with floor(s) or ceil(s) partitions, whichever needs fewer
 *   changes. (With equal weights, only a joining node gains partitions in a
 *   join, and only a leaving node loses them in a leave. With unequal weights,
 *   a partition may have to move between two existing members.)
 * - The partitions to move are chosen at random. As a result, each node's
 *   partitions are scattered around the circle, and the partitions of a leaving
 *   node are spread over the remaining nodes.
 * - The result of a join or leave depends only on its arguments and on the
 *   state that ring_encode writes. A decoded ring therefore behaves like the
 *   original from then on, and all nodes compute the same table.
 * DYN_EINVAL: the ring uses strategy 1, or partition >= Q.
 * DYN_ERANGE: the ring has no members. */
int ring_owner(const struct ring *ring, uint32_t partition, node_id *node);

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
 * DYN_EINVAL: the ring uses strategy 1 or 2.
 * DYN_ERANGE: the length exceeds `capacity`; nothing is written to bytes[]. */
int ring_encode(const struct ring *ring, uint8_t *bytes, size_t capacity,
                size_t *length);

/* Creates a ring from the output of ring_encode and stores it in *ring. The
 * caller must close it. The input comes from the network and must be treated as
 * untrusted.
 * DYN_ECORRUPT: the input is too short or too long, the MD5 does not match, or
 * the contents violate a rule in this header. (Q or a weight is out of range;
 * the nodes are not in strictly ascending order; a share is below 1; an owner
 * is not a member; or a member has too few or too many partitions.)
 * DYN_ENOMEM: out of memory. */
int ring_decode(struct ring **ring, const uint8_t *bytes, size_t length);

/* ---- Metrics (section 6.2, Figures 6 and 8) ---- */

/* Computes each member's share of the circle with n replicas per position.
 * Every position is stored on the first n nodes of its walk. shares[i] is the
 * share of the i-th member in ascending order of ID, and `capacity` is the
 * length of shares[]. The shares add up to n, and each must be within 1e-6 of
 * its exact value. (You may therefore treat partitions as equal in size,
 * although they differ slightly if Q is not a power of two.)
 * DYN_EINVAL: n is 0.
 * DYN_ERANGE: there are fewer than n members, or more than `capacity`.
 * DYN_ENOMEM: out of memory. */
int ring_shares(const struct ring *ring, size_t n, double *shares,
                size_t capacity);

/* Returns the number of membership metadata entries that every node must keep.
 * Strategies 1 and 2 need one entry per token, even if tokens share a position.
 * Strategy 3 needs one entry per partition, even if there are no members. */
size_t ring_metadata(const struct ring *ring);

/* The amount of data that a membership change moves. */
struct ring_moved {
    uint64_t keys; /* keys that gain at least one new replica */
    /* The number of (key, node) pairs in which the node is a new replica of the
     * key. */
    uint64_t copies;
};

/* Counts the keys and copies that a membership change moves. Compares the first
 * n nodes of each key's walk in `before` and `after`, ignoring the order of
 * those nodes. A key that appears twice is counted twice. The two rings may
 * differ in any respect.
 * DYN_EINVAL: n is 0.
 * DYN_ERANGE: either ring has fewer than n members. */
int ring_moved(const struct ring *before, const struct ring *after, size_t n,
               const struct position *keys, size_t count,
               struct ring_moved *moved);

/* Returns the load-balancing efficiency: the mean load divided by the maximum
 * load. See section 6.2. Loads are finite and >= 0. Returns 1 if `count` is 0
 * or all loads are 0. */
double load_efficiency(const double *loads, size_t count);

/* Returns the fraction of nodes that are out of balance (Figure 6). A node is
 * out of balance if its load differs from the mean by at least
 * threshold * mean. The paper uses a threshold of 0.15. The loads and the
 * threshold are finite and >= 0. Returns 0 if `count` is 0 or all loads are
 * 0. */
double load_imbalance(const double *loads, size_t count, double threshold);

#endif
