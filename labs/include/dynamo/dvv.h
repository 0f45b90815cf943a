/* dvv.h: dotted version vectors, which preserve concurrent writes made through
 * the same coordinator. You implement these functions in dvv.c (lab 3).
 *
 * Ownership is the same as in siblings.h. */
#ifndef DYNAMO_DVV_H
#define DYNAMO_DVV_H

#include "dynamo/message.h"
#include "dynamo/slice.h"
#include "dynamo/vclock.h"

#include <stddef.h>
#include <stdint.h>

/* ---- Dotted version vector sets ----
 *
 * The dot (node, counter) identifies version number `counter` among the
 * versions of this key that `node` has created. A set consists of a clock and
 * the versions that have not been superseded. The clock records every version
 * in the set's causal history.
 *
 * A clock *covers* a dot if the dot's counter is no higher than the clock's
 * counter for that node. A set's clock covers the dots of all versions in the
 * set. If the clock covers a dot whose version is not in the set, that version
 * has been superseded. */

struct dvv; /* defined in your file, or in a provided header */

struct dot {
    node_id node;
    uint64_t counter; /* at least 1 */
};

/* Creates an empty set with an empty clock. */
[[nodiscard]] int dvv_open(struct dvv **set);

/* Frees the set and all its versions. NULL is allowed. */
void dvv_close(struct dvv *set);

/* Creates the version for a put that `node` coordinates. The put supersedes
 * exactly the versions that the context covers, and the context is merged into
 * the set's clock. The new version's dot is the node's next counter in that
 * clock, with the timestamp `time_ms`. The context may be any clock. */
[[nodiscard]] int dvv_put(struct dvv *set, const struct vclock *context,
                          node_id node, uint64_t time_ms, struct slice value);

/* Merges another replica's set into this set. The result has every version that
 * neither set has superseded, and the merge of the two clocks. A dot always
 * identifies the same value. */
[[nodiscard]] int dvv_merge(struct dvv *into, const struct dvv *from);

/* Returns the number of versions. */
size_t dvv_count(const struct dvv *set);

/* Finds the version at `index`, counting from 0. The order is up to you, but
 * must stay the same until the set is modified. *value is borrowed until the
 * set is modified.
 * DYN_ENOENT: `index` is not less than the number of versions. */
[[nodiscard]] int dvv_at(const struct dvv *set, size_t index, struct dot *dot,
                         struct slice *value);

/* Creates the context that a get returns, which is a copy of the set's
 * clock. */
[[nodiscard]] int dvv_context(const struct dvv *set, struct vclock **context);

/* ---- Encoding ----
 *
 * All numbers are big-endian. The encoding starts with the length of the
 * encoded clock (4 bytes), the encoded clock (vclock.h) and the number of
 * versions (4). The versions follow, in ascending order of node and then of
 * counter. Each version consists of its node (4), its counter (8), the length
 * of its value (4) and the value. */

/* Serialises the set, with the same conventions as vclock_encode. */
[[nodiscard]] int dvv_encode(const struct dvv *set, uint8_t *bytes,
                             size_t capacity, size_t *length);

/* Creates a set from the output of dvv_encode. */
[[nodiscard]] int dvv_decode(struct dvv **set, const uint8_t *bytes,
                             size_t length);

/* ---- Robustness (full track only) ----
 *
 * The rules at the end of vclock.h apply. A value longer than VALUE_SIZE_MAX is
 * invalid, and so is an encoding whose clock does not cover all its dots. */

#endif
