/* vclock.h: vector clocks, which record the writes that a version descends from
 * (section 4.4). You implement these functions in vclock.c (lab 3).
 *
 * These functions work on in-memory data only. Timestamps are passed in as
 * arguments.
 *
 * Ownership: the caller must close every clock that it opens, copies or
 * decodes. Pointer arguments are borrowed only for the duration of the call.
 *
 * Errors: see err.h. NULL pointers are checked first and rejected with
 * DYN_EINVAL, or with 0 if the function returns a count. There are two
 * exceptions: vclock_close accepts NULL, and an array may be NULL if its
 * capacity or length is 0. Any function that returns an error code may return
 * DYN_ENOMEM. */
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
 * entry has counter 0. */

struct vclock; /* defined by your implementation */

struct vclock_pair {
    node_id node;
    uint64_t counter; /* at least 1 */
    /* The time of the write with this counter, according to the node's physical
     * clock. The timestamp is used only for truncation, and carries no
     * information about causality. */
    uint64_t time_ms;
};

/* Creates an empty clock and stores it in *clock. An empty clock represents an
 * empty causal history. The caller must close it. */
int vclock_open(struct vclock **clock);

/* Creates a copy of a clock, with the same entries. The caller must close the
 * copy. */
int vclock_copy(struct vclock **copy, const struct vclock *clock);

/* Frees the clock. NULL is allowed. */
void vclock_close(struct vclock *clock);

/* Raises the node's counter to `counter` and sets the entry's timestamp.
 * DYN_EINVAL: `counter` is not higher than the node's current counter. */
int vclock_raise(struct vclock *clock, node_id node, uint64_t counter,
                 uint64_t time_ms);

/* Increments the node's counter and sets the entry's timestamp.
 * DYN_ERANGE: the counter is already UINT64_MAX. */
int vclock_increment(struct vclock *clock, node_id node, uint64_t time_ms);

/* Returns the node's counter, or 0 if the node has no entry. */
uint64_t vclock_counter(const struct vclock *clock, node_id node);

/* Returns the number of entries and copies them to pairs[] in ascending order
 * of node. If there are more than `capacity` entries, only the first `capacity`
 * are copied. This function does not allocate memory. */
size_t vclock_pairs(const struct vclock *clock, struct vclock_pair *pairs,
                    size_t capacity);

/* ---- Order ----
 *
 * Vector clocks form a partial order, which represents the happens-before
 * relation: a <= b if no node has a higher counter in a than in b. In that
 * case, a replica that has the version with clock b can discard the version
 * with clock a. */

enum vclock_order {
    VCLOCK_EQUAL = 1,     /* a <= b and b <= a */
    VCLOCK_BEFORE = 2,    /* a <= b only: a is an ancestor of b */
    VCLOCK_AFTER = 3,     /* b <= a only */
    VCLOCK_CONCURRENT = 4 /* neither a <= b nor b <= a: a conflict */
};

/* Compares two clocks, ignoring their timestamps. Returns an enum vclock_order
 * value, or DYN_EINVAL. */
int vclock_compare(const struct vclock *a, const struct vclock *b);

/* Sets *into to the smallest clock that is >= both clocks. For each node, the
 * entry with the higher counter wins. If the counters are equal, the entry with
 * the later timestamp wins. The two arguments may be the same clock. */
int vclock_merge(struct vclock *into, const struct vclock *from);

/* ---- Encoding ----
 *
 * All numbers are big-endian. The encoding consists of the number of entries (4
 * bytes), followed by the entries in ascending order of node. Each entry
 * consists of the node (4), the counter (8) and the timestamp in ms (8). Clocks
 * with the same entries therefore have the same encoding. */

/* Serialises the clock. Sets *length to the length of the encoding in bytes,
 * even on DYN_ERANGE.
 * DYN_ERANGE: the length exceeds `capacity`; nothing is written to bytes[]. */
int vclock_encode(const struct vclock *clock, uint8_t *bytes, size_t capacity,
                  size_t *length);

/* Creates a clock from the output of vclock_encode and stores it in *clock. The
 * caller must close it. The input comes from the network and must be treated as
 * untrusted.
 * DYN_ECORRUPT: the input is too short or too long, a counter is 0, or the
 * nodes are not in strictly ascending order. */
int vclock_decode(struct vclock **clock, const uint8_t *bytes, size_t length);

/* ---- Truncation (part D) ----
 *
 * A clock gains an entry for every node that ever coordinates a write of its
 * key. When the number of entries reaches a threshold, Dynamo drops the oldest
 * entry, and so loses information that comparisons need. In this lab, a clock
 * may have up to 10 entries. */

enum { VCLOCK_PAIRS_MAX = 10 };

/* Removes the oldest entries until at most `most` remain. The entry with the
 * earliest timestamp is removed first. Among entries with equal timestamps, the
 * entry with the smallest node ID is removed first, so all replicas that
 * truncate the same clock keep the same entries. If `most` is 0, all entries
 * are removed. */
int vclock_truncate(struct vclock *clock, size_t most);

/* The i-th write in a history, counting from 0. Its clock is built in three
 * steps:
 * - Merge the clocks of the versions that the write has read.
 * - Raise the counter of the write's node to one more than the highest counter
 *   that this node assigned to any earlier write in the history.
 * - Truncate the clock to `most` entries with vclock_truncate. (Unlike
 *   siblings_put in siblings.h, this step can remove the new entry too.) */
struct vclock_write {
    node_id node; /* the coordinator of the write */
    /* The time on the coordinator's clock, which need not agree with the clock
     * of any other node. */
    uint64_t time_ms;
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
 * descends from `first`, meaning that it has read the version of `first` or a
 * descendant of that version, and yet their clocks are concurrent. `most` is
 * 1 .. VCLOCK_PAIRS_MAX.
 * DYN_EINVAL: `most` is out of range. */
int vclock_false_conflict(struct vclock_history *history, size_t most);

/* Builds a history in which truncation causes a lost write. Neither `first` nor
 * `second` descends from the other, and yet the clock of `first` precedes the
 * clock of `second`. A replica that receives both versions therefore discards
 * `first`. Without truncation, the two clocks would be concurrent.
 * DYN_EINVAL: `most` is out of range. */
int vclock_lost_write(struct vclock_history *history, size_t most);

#endif
