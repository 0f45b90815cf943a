/* vclock.h: vector clocks. A clock records which writes a version has seen (section
 * 4.4). You write these functions in vclock.c (lab 3).
 *
 * They are plain functions on plain data: times come in as arguments.
 *
 * Ownership: the caller that opened, copied or decoded a clock closes it. Pointers that
 * a function is given are borrowed until it returns.
 * Errors: see err.h. A NULL pointer is refused before anything else is checked, with
 * DYN_EINVAL, or with 0 where the result is a count. Two exceptions: vclock_close takes
 * NULL, and an array may be NULL where its capacity or length is 0. Every function that
 * returns a code may return DYN_ENOMEM. */
#ifndef DYNAMO_VCLOCK_H
#define DYNAMO_VCLOCK_H

#include "dynamo/node.h"

#include <stddef.h>
#include <stdint.h>

/* ---- Clocks ----
 *
 * A clock has one pair (node, counter) for each node that coordinated a write which the
 * version has seen. The pair says: this version has seen the first `counter` writes of
 * that node. A node without a pair has the counter 0. */

struct vclock; /* yours to define */

struct vclock_pair {
    node_id node;
    uint64_t counter; /* at least 1 */
    uint64_t time_ms; /* of that write, by its node's clock. Only truncation
                         uses it: it says nothing about what was seen */
};

/* Opens a clock without pairs: that of a version that has seen nothing. Stores it in
 * *clock, which the caller closes. */
int vclock_open(struct vclock **clock);

/* Opens a second clock with the same pairs, which the caller closes. */
int vclock_copy(struct vclock **copy, const struct vclock *clock);

/* Frees the clock. NULL is allowed. */
void vclock_close(struct vclock *clock);

/* Raises the node's counter to `counter` and sets its time.
 * DYN_EINVAL: the counter is not higher than the node's present one. */
int vclock_raise(struct vclock *clock, node_id node, uint64_t counter,
                 uint64_t time_ms);

/* Raises the node's counter by 1 and sets its time.
 * DYN_ERANGE: the counter is UINT64_MAX already. */
int vclock_increment(struct vclock *clock, node_id node, uint64_t time_ms);

/* Returns the node's counter: 0 if it has no pair. */
uint64_t vclock_counter(const struct vclock *clock, node_id node);

/* Returns the number of pairs, and stores the first of them: min(capacity, that
 * number), in ascending order of the node. It needs no memory. */
size_t vclock_pairs(const struct vclock *clock, struct vclock_pair *pairs,
                    size_t capacity);

/* ---- Order ----
 *
 * a <= b if no node's counter is higher in a than in b. Then a replica that has the
 * version of b can forget the version of a. */

enum vclock_order {
    VCLOCK_EQUAL = 1,     /* a <= b and b <= a */
    VCLOCK_BEFORE = 2,    /* a <= b only: a is an ancestor of b */
    VCLOCK_AFTER = 3,     /* b <= a only */
    VCLOCK_CONCURRENT = 4 /* neither has seen all of the other: a conflict */
};

/* Compares two clocks: returns one of the four, whatever the times are, or DYN_EINVAL. */
int vclock_compare(const struct vclock *a, const struct vclock *b);

/* Changes *into to the smallest clock that is >= both. For each node it takes the pair
 * with the higher counter; of two pairs with the same counter, the one with the later
 * time. Both arguments may be the same clock. */
int vclock_merge(struct vclock *into, const struct vclock *from);

/* ---- Bytes ----
 *
 * All numbers are big-endian. First comes the number of pairs (4 bytes), then each pair,
 * in ascending order of the node: node (4), counter (8), time in ms (8). So clocks with
 * the same pairs have the same bytes. */

/* Writes the clock as bytes. *length becomes their number, also with DYN_ERANGE.
 * DYN_ERANGE: there are more than `capacity`, and nothing is written to bytes[]. */
int vclock_encode(const struct vclock *clock, uint8_t *bytes, size_t capacity,
                  size_t *length);

/* Opens the clock that vclock_encode wrote. Stores it in *clock, which the caller
 * closes. The bytes come from the network: trust nothing in them.
 * DYN_ECORRUPT: too short, too long, a counter of 0, or nodes that do not
 * ascend. */
int vclock_decode(struct vclock **clock, const uint8_t *bytes, size_t length);

/* ---- Truncation (part D) ----
 *
 * A clock grows with each node that ever coordinated a write of its key. When the number
 * of pairs reaches a threshold, Dynamo drops the oldest pair, and with it information
 * that the comparison needs. Here a clock may have 10 pairs. */

enum { VCLOCK_PAIRS_MAX = 10 };

/* Drops pairs until at most `most` are left. The pair with the earliest time goes first;
 * of several such pairs, that of the smallest node. (So all replicas that truncate the
 * same clock keep the same pairs.) With 0 no pair is left. */
int vclock_truncate(struct vclock *clock, size_t most);

/* Write number i of a history, counted from 0. Its clock is made in three steps:
 * - merge the clocks of the versions that it has read;
 * - raise the counter of its node to one more than any earlier write of the history
 *   through that node has got;
 * - truncate to `most` pairs by vclock_truncate. (That may drop the new pair too, which
 *   siblings_put of siblings.h avoids.) */
struct vclock_write {
    node_id node;     /* its coordinator */
    uint64_t time_ms; /* by the coordinator's clock, which need not agree with
                         any other node's */
    uint32_t read;    /* bit k: it has read the version of write k < i */
};

enum { VCLOCK_WRITES_MAX = 32 };

/* A history, and two of its writes that show what truncation does. */
struct vclock_history {
    struct vclock_write writes[VCLOCK_WRITES_MAX];
    size_t count;
    size_t first, second; /* the indexes of these two writes */
};

/* Stores a history with a false conflict: `second` has seen `first` (it has read its
 * version, or one that had seen it), yet their clocks are concurrent. `most` is
 * 1 .. VCLOCK_PAIRS_MAX.
 * DYN_EINVAL: `most` is out of range. */
int vclock_false_conflict(struct vclock_history *history, size_t most);

/* Stores a history with a lost write: neither of the two has seen the other, yet the
 * clock of `first` is before that of `second`. A replica that gets both drops `first`.
 * Without truncation the two clocks would be concurrent.
 * DYN_EINVAL: `most` is out of range. */
int vclock_lost_write(struct vclock_history *history, size_t most);

#endif
