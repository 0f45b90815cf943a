/* siblings.h: the set of concurrent versions that a replica holds for one key
 * (section 4.4). You implement these functions in siblings.c (lab 3).
 *
 * The caller must close every set and context that a function creates. A set
 * keeps its own copies of clocks and values. The data pointer of an empty value
 * may be NULL. */
#ifndef DYNAMO_SIBLINGS_H
#define DYNAMO_SIBLINGS_H

#include "dynamo/message.h"
#include "dynamo/slice.h"
#include "dynamo/vclock.h"

#include <stddef.h>
#include <stdint.h>

/* ---- A set of siblings ----
 *
 * A version consists of a value and a clock. Versions whose clocks compare
 * equal are the same version. If clock a is before clock b, then b's version
 * supersedes a's. A set keeps all versions that are not superseded, however
 * many there are. These versions are concurrent, and are called siblings.
 * Truncation can remove any entry, so these functions accept any clocks. */

struct siblings; /* defined in your file, or in a provided header */

/* Creates an empty set. */
[[nodiscard]] int siblings_open(struct siblings **set);

/* Frees the set and all its versions. NULL is allowed. */
void siblings_close(struct siblings *set);

/* Adds a version and removes the versions that it supersedes.
 * DYN_EEXIST: the set already contains this version or a version that
 * supersedes it. */
[[nodiscard]] int siblings_add(struct siblings *set, const struct vclock *clock,
                               struct slice value);

/* Adds every version of `from`, as siblings_add does. Versions that are already
 * present or superseded are skipped without an error. */
[[nodiscard]] int siblings_merge(struct siblings *into,
                                 const struct siblings *from);

/* Returns the number of versions. */
size_t siblings_count(const struct siblings *set);

/* Finds the version at `index`, counting from 0. The order is up to you, but
 * must stay the same until the set is modified. *clock and *value are borrowed
 * until the set is modified.
 * DYN_ENOENT: `index` is not less than the number of versions. */
[[nodiscard]] int siblings_at(const struct siblings *set, size_t index,
                              const struct vclock **clock, struct slice *value);

/* ---- Get and put ---- */

/* Creates the context that a get returns, by merging the clocks of all
 * versions. */
[[nodiscard]] int siblings_context(const struct siblings *set,
                                   struct vclock **context);

/* Creates the version for a put that `node` coordinates, and adds it to the
 * set. The version's clock is the context with a new entry for `node`, whose
 * timestamp is `time_ms`. Its counter is one more than the node's highest
 * counter in the context and in the set.
 *
 * If `most` is not 0, the oldest *other* entries are removed until the clock
 * has at most `most` entries. Without its new entry, the version would look
 * obsolete and be lost.
 * If truncation is needed and the new entry is the oldest, you may instead
 * return DYN_EEXIST and leave the set unchanged. */
[[nodiscard]] int siblings_put(struct siblings *set,
                               const struct vclock *context, node_id node,
                               uint64_t time_ms, struct slice value,
                               size_t most);

/* ---- Encoding ----
 *
 * All numbers are big-endian. The encoding consists of the number of versions
 * (4 bytes), followed by the versions. Each version consists of the length of
 * its encoded clock (4), the encoded clock (vclock.h), the length of its value
 * (4) and the value. Versions are sorted by their encoded clocks in ascending
 * memcmp order, with a prefix sorting first. */

/* Serialises the set, with the same conventions as vclock_encode. */
[[nodiscard]] int siblings_encode(const struct siblings *set, uint8_t *bytes,
                                  size_t capacity, size_t *length);

/* Creates a set from the output of siblings_encode. */
[[nodiscard]] int siblings_decode(struct siblings **set, const uint8_t *bytes,
                                  size_t length);

/* ---- Robustness (full track only) ----
 *
 * The rules at the end of vclock.h apply. A value longer than VALUE_SIZE_MAX is
 * invalid, and so is an encoding whose versions are not all concurrent. */

#endif
