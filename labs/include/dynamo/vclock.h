/* vclock.h: vector clocks, which record the writes that a version descends from
 * (section 4.4). You implement these functions in vclock.c (lab 3).
 *
 * The caller must close every clock that a function creates. */
#ifndef DYNAMO_VCLOCK_H
#define DYNAMO_VCLOCK_H

#include "dynamo/node.h"

#include <stddef.h>
#include <stdint.h>

/* ---- Clocks ----
 *
 * A clock has one entry, a (node, counter) pair, for each node that coordinated
 * a write in the version's causal history. The entry means that this history
 * includes the first `counter` writes coordinated by that node. A node with no
 * entry has counter 0. A clock may have any number of entries. */

struct vclock; /* defined in your file, or in a provided header */

struct vclock_pair {
    node_id node;
    uint64_t counter; /* at least 1 */
    /* The node's physical time at that write. It is used only for
     * truncation. */
    uint64_t time_ms;
};

/* Creates an empty clock. */
[[nodiscard]] int vclock_open(struct vclock **clock);

/* Creates an independent copy of a clock. */
[[nodiscard]] int vclock_copy(struct vclock **copy, const struct vclock *clock);

/* Frees the clock. NULL is allowed. */
void vclock_close(struct vclock *clock);

/* Sets the node's counter and the entry's timestamp. The caller must pass a
 * counter that is strictly higher than the current one. An equal or lower
 * counter is an invalid argument. */
[[nodiscard]] int vclock_raise(struct vclock *clock, node_id node,
                               uint64_t counter, uint64_t time_ms);

/* Increments the node's counter and sets the entry's timestamp. */
[[nodiscard]] int vclock_increment(struct vclock *clock, node_id node,
                                   uint64_t time_ms);

/* Returns the node's counter, or 0 if the node has no entry. */
uint64_t vclock_counter(const struct vclock *clock, node_id node);

/* Returns the number of entries, and copies the first `capacity` of them to
 * pairs[] in ascending order of node. `pairs` may be NULL if `capacity` is
 * 0. */
size_t vclock_pairs(const struct vclock *clock, struct vclock_pair *pairs,
                    size_t capacity);

/* ---- Order ----
 *
 * Vector clocks form a partial order, which represents the happens-before
 * relation: a <= b if no node has a higher counter in a than in b. */

enum vclock_order {
    VCLOCK_EQUAL = 1,     /* a <= b and b <= a */
    VCLOCK_BEFORE = 2,    /* a <= b only: a is an ancestor of b */
    VCLOCK_AFTER = 3,     /* b <= a only */
    VCLOCK_CONCURRENT = 4 /* neither a <= b nor b <= a: a conflict */
};

/* Compares two clocks, ignoring their timestamps. Returns an enum vclock_order
 * value. */
int vclock_compare(const struct vclock *a, const struct vclock *b);

/* Sets *into to the smallest clock that is >= both clocks. For each node, the
 * entry with the higher counter wins. If the counters are equal, the later
 * timestamp wins, so that replicas converge on the same encoding. */
[[nodiscard]] int vclock_merge(struct vclock *into, const struct vclock *from);

/* ---- Encoding ----
 *
 * All numbers are big-endian. The encoding consists of the number of entries (4
 * bytes), followed by the entries in ascending order of node. Each entry
 * consists of the node (4), the counter (8) and the timestamp in ms (8). */

/* Serialises the clock and sets *length to the length of the encoding.
 * DYN_ERANGE: the length exceeds `capacity`. *length is still set, so a caller
 * can pass NULL and 0 to query it. */
[[nodiscard]] int vclock_encode(const struct vclock *clock, uint8_t *bytes,
                                size_t capacity, size_t *length);

/* Creates a clock from the output of vclock_encode. */
[[nodiscard]] int vclock_decode(struct vclock **clock, const uint8_t *bytes,
                                size_t length);

/* ---- Truncation ---- */

enum { VCLOCK_PAIRS_MAX = 10 };

/* Removes the entries with the earliest timestamps until at most `most` remain.
 * You may break ties in any way. */
[[nodiscard]] int vclock_truncate(struct vclock *clock, size_t most);

/* The i-th write in a history, counting from 0. The tests compute its clock in
 * three steps:
 * - Merge the clocks of the versions that the write has read.
 * - Set the node's counter to the number of its writes so far, including this
 *   one.
 * - Truncate the clock to `most` entries. This can remove the new entry too. In
 *   a tie, the smallest node ID is removed first. */
struct vclock_write {
    node_id node;     /* the coordinator of the write */
    uint64_t time_ms; /* the clocks of different nodes need not agree */
    /* Bit k is set if this write has read the version of write k, where
     * k < i. */
    uint32_t read;
};

enum { VCLOCK_WRITES_MAX = 32 };

/* A history of writes, two of which demonstrate an effect of truncation. */
struct vclock_history {
    struct vclock_write writes[VCLOCK_WRITES_MAX];
    size_t count;
    size_t first, second; /* indexes of those two writes */
};

/* Builds a history in which truncation causes a false conflict. `second`
 * descends from `first`, meaning that it has read that version or one of its
 * descendants, and yet their clocks are concurrent. `most` is 1 ..
 * VCLOCK_PAIRS_MAX. */
[[nodiscard]] int vclock_false_conflict(struct vclock_history *history,
                                        size_t most);

/* Builds a history in which truncation causes a lost write. Neither `first` nor
 * `second` descends from the other, and their untruncated clocks are
 * concurrent. With truncation, the clock of `first` precedes the clock of
 * `second`. */
[[nodiscard]] int vclock_lost_write(struct vclock_history *history,
                                    size_t most);

/* ---- Robustness (full track only) ----
 *
 * Counters and timestamps may use all 64 bits. A function fails without any
 * effect (err.h) in these cases:
 * - DYN_EINVAL: a required pointer is NULL, or an argument is outside its
 *   documented range. Functions that return a count return 0 instead.
 * - DYN_ERANGE: a counter would overflow.
 * - DYN_ECORRUPT: the encoder could not have produced the decoder's input.
 * - DYN_ENOMEM: an allocation failed. */

#endif
