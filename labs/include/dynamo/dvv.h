/* dvv.h: dotted version vectors, which preserve concurrent writes made through
 * the same coordinator (Preguica, Almeida et al., 2010). This header uses the
 * compact form from 2014, in which a set of siblings has a single clock. You
 * implement these functions in dvv.c (lab 3, part E).
 *
 * With the Dynamo paper's clocks, a version has no identifier separate from its
 * history. <A3> stands for A's third write and all of A's earlier writes, even
 * if the writer has read only <A1>. Here, a dot identifies the version, and a
 * separate clock records the causal history.
 *
 * Ownership: as in siblings.h.
 *
 * Errors: see err.h. NULL pointers are checked first and rejected with
 * DYN_EINVAL, or with 0 if the function returns a count. There are two
 * exceptions: dvv_close accepts NULL, and an array may be NULL if its capacity
 * or length is 0. The value's size is checked next, and a value longer than
 * VALUE_SIZE_MAX is rejected with DYN_EINVAL. Any function that returns an
 * error code may return DYN_ENOMEM. A function that fails has no effect. */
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

struct dvv; /* defined by your implementation */

struct dot {
    node_id node;
    uint64_t counter; /* at least 1 */
};

/* Creates an empty set with an empty clock and stores it in *set. The caller
 * must close it. */
int dvv_open(struct dvv **set);

/* Frees the set and all its versions. NULL is allowed. */
void dvv_close(struct dvv *set);

/* Creates the version for a put, as its coordinator does. This takes four
 * steps:
 * - Remove the versions whose dots the context covers, because the client has
 *   read them. Versions that the client has not read are kept.
 * - Merge the context into the set's clock, as vclock_merge does.
 * - Increment the node's counter, with `time_ms` as its timestamp.
 * - Add the value, using the node and its new counter as the dot.
 * DYN_ERANGE: the counter is already UINT64_MAX. */
int dvv_put(struct dvv *set, const struct vclock *context, node_id node,
            uint64_t time_ms, struct slice value);

/* Merges another replica's set into this set. A version that is in both sets is
 * kept once (a dot always identifies the same value). A version that is in only
 * one set is kept if the other set's clock does not cover its dot. The clocks
 * are merged in the same way as in vclock_merge. The result does not depend on
 * the order in which sets are merged. The two arguments may be the same set. */
int dvv_merge(struct dvv *into, const struct dvv *from);

/* Returns the number of versions. */
size_t dvv_count(const struct dvv *set);

/* Finds the version at `index`, counting from 0. The order is up to you, but
 * must stay the same until the set is modified. *value is borrowed until the
 * set is modified.
 * DYN_ENOENT: `index` is not less than the number of versions. */
int dvv_at(const struct dvv *set, size_t index, struct dot *dot,
           struct slice *value);

/* Creates the context that a get returns, which is a copy of the set's clock.
 * Stores the context in *context. The caller must close it. */
int dvv_context(const struct dvv *set, struct vclock **context);

/* ---- Encoding ----
 *
 * All numbers are big-endian. The encoding starts with the length of the
 * encoded clock (4 bytes), the encoded clock (vclock.h) and the number of
 * versions (4). The versions follow, in ascending order of node and then of
 * counter. Each version consists of its node (4), its counter (8), the length
 * of its value (4) and the value. */

/* Serialises the set. Sets *length to the length of the encoding in bytes, even
 * on DYN_ERANGE.
 * DYN_ERANGE: the length exceeds `capacity`; nothing is written to bytes[]. */
int dvv_encode(const struct dvv *set, uint8_t *bytes, size_t capacity,
               size_t *length);

/* Creates a set from the output of dvv_encode and stores it in *set. The caller
 * must close it. The input comes from the network and must be treated as
 * untrusted.
 * DYN_ECORRUPT: any of the following is true:
 * - the input is too short or too long;
 * - vclock_decode rejects the clock;
 * - a value is longer than VALUE_SIZE_MAX bytes;
 * - the versions are not in strictly ascending order;
 * - a dot is not covered by the clock, or its counter is 0. */
int dvv_decode(struct dvv **set, const uint8_t *bytes, size_t length);

#endif
