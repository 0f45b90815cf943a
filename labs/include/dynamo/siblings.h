/* siblings.h: the set of concurrent versions that a replica holds for one key
 * (section 4.4). The set contains every version that the replica has received,
 * except those that another received version supersedes. You implement these
 * functions in siblings.c (lab 3, part B).
 *
 * Ownership: the caller must close every set that it opens or decodes. Pointer
 * arguments are borrowed only for the duration of the call. Clocks and values
 * are copied, and must not belong to the set that is being modified. A value
 * has at most VALUE_SIZE_MAX bytes (message.h). The data pointer of an empty
 * value may be NULL.
 *
 * Errors: see err.h. NULL pointers and DYN_ENOMEM are handled as in vclock.h. A
 * value that is too long is also rejected with DYN_EINVAL, before the set or
 * clock is examined. */
#ifndef DYNAMO_SIBLINGS_H
#define DYNAMO_SIBLINGS_H

#include "dynamo/message.h"
#include "dynamo/slice.h"
#include "dynamo/vclock.h"

#include <stddef.h>
#include <stdint.h>

/* ---- A set of siblings ----
 *
 * A version consists of a value and a clock. The clock records the writes that
 * the version descends from, including its own write. If two versions have
 * clocks a <= b, then b supersedes a. All versions in a set are therefore
 * concurrent with each other, and are called siblings.
 *
 * Versions with equal clocks are the same version, because no two nodes
 * generate equal clocks and no node generates the same clock twice. (If two
 * such versions differ anyway, the set keeps the value and timestamps of the
 * version that was added first.) */

struct siblings; /* defined by your implementation */

/* Creates an empty set and stores it in *set. The caller must close it. */
int siblings_open(struct siblings **set);

/* Frees the set and all its versions. NULL is allowed. */
void siblings_close(struct siblings *set);

/* Adds a version and removes the versions that it supersedes.
 * DYN_EEXIST: the set already contains this version or a version that
 * supersedes it. */
int siblings_add(struct siblings *set, const struct vclock *clock,
                 struct slice value);

/* Adds every version of `from` that siblings_add would accept. Versions that
 * are already present or superseded are skipped without an error. The two
 * arguments may be the same set.
 *
 * Two replicas that merge each other's sets end up with the same versions.
 * Merging any number of sets in any order gives the same result, namely all
 * versions that no other version supersedes. */
int siblings_merge(struct siblings *into, const struct siblings *from);

/* Returns the number of versions. */
size_t siblings_count(const struct siblings *set);

/* Finds the version at `index`, counting from 0. The order is up to you, but
 * must stay the same until the set is modified. *clock and *value are borrowed
 * until the set is modified.
 * DYN_ENOENT: `index` is not less than the number of versions. */
int siblings_at(const struct siblings *set, size_t index,
                const struct vclock **clock, struct slice *value);

/* ---- Get and put ---- */

/* Creates the context that a get returns, by merging the clocks of all
 * versions. Stores the context in *context. The caller must close it. A put
 * that carries this context descends from all of these versions. */
int siblings_context(const struct siblings *set, struct vclock **context);

/* Creates the version for a put, as its coordinator does, and adds it to the
 * set. The new version's clock is the context with one entry changed. The
 * counter of `node` becomes one more than the highest counter that this node
 * has in the context or in any version in the set, and the entry's timestamp is
 * set to `time_ms`.
 *
 * If `most` is not 0, the oldest entries are then removed, as in
 * vclock_truncate, until at most `most` remain. However, the new entry is
 * always kept, even if the node's physical clock is far behind. (Without that
 * entry, the version would look as old as the versions that it should
 * supersede, and would be lost.)
 * DYN_ERANGE: the node's highest counter is already UINT64_MAX.
 * DYN_EEXIST (optional): if the clock has too many entries and the new entry is
 * the oldest, you may reject the put instead and leave the set unchanged. */
int siblings_put(struct siblings *set, const struct vclock *context,
                 node_id node, uint64_t time_ms, struct slice value,
                 size_t most);

/* ---- Encoding ----
 *
 * All numbers are big-endian. The encoding consists of the number of versions
 * (4 bytes), followed by the versions. Each version consists of the length of
 * its encoded clock (4), the encoded clock (vclock.h), the length of its value
 * (4) and the value. Versions are sorted by their encoded clocks in ascending
 * memcmp order, with a prefix sorting first. Equal sets therefore have the same
 * encoding. */

/* Serialises the set. Sets *length to the length of the encoding in bytes, even
 * on DYN_ERANGE.
 * DYN_ERANGE: the length exceeds `capacity`; nothing is written to bytes[]. */
int siblings_encode(const struct siblings *set, uint8_t *bytes, size_t capacity,
                    size_t *length);

/* Creates a set from the output of siblings_encode and stores it in *set. The
 * caller must close it. The input comes from the network and must be treated as
 * untrusted.
 * DYN_ECORRUPT: any of the following is true:
 * - the input is too short or too long;
 * - vclock_decode rejects a clock;
 * - a value is longer than VALUE_SIZE_MAX bytes;
 * - the versions are not in ascending order;
 * - one version supersedes another, or two versions have equal clocks. */
int siblings_decode(struct siblings **set, const uint8_t *bytes, size_t length);

#endif
