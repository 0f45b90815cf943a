/* handoff.h: hinted handoff, which stores writes for unreachable nodes and
 * delivers them when those nodes recover (section 4.6). You implement these
 * functions in handoff.c (lab 4).
 *
 * The pointers in the configuration stay valid until handoff_close. */
#ifndef DYNAMO_HANDOFF_H
#define DYNAMO_HANDOFF_H

#include "dynamo/coordinator.h"
#include "dynamo/detector.h"
#include "dynamo/message.h"

#include <stddef.h>
#include <stdint.h>

struct handoff; /* defined by your implementation */

struct handoff_config {
    node_id self;                      /* less than HANDOFF_NODES */
    uint32_t disk;                     /* 1 .. HANDOFF_DISKS (program.h) */
    const struct version_rules *rules; /* operations on version sets */
    struct detector *detector;
    /* Returns the highest counter of `actor` that this node stores for `key`,
     * not counting its hint for `owner`. Pass `of` as the first argument. */
    uint64_t (*counter_elsewhere)(void *of, struct env *env, node_id owner,
                                  struct slice key, node_id actor);
    void *of;
};

/* Creates a node's handoff object. Hints stored before a restart are kept. */
[[nodiscard]] int handoff_open(struct handoff **handoff,
                               const struct handoff_config *config,
                               struct env *env);

/* Frees the handoff object. The hints remain in the store. NULL is allowed. */
void handoff_close(struct handoff *handoff);

/* ---- Hints ----
 *
 * A hint is a set of versions of one key, kept for an owner that did not reply.
 * Its key in the store consists of HINT_PREFIX (1 byte), the owner (4 bytes,
 * big-endian) and the client's key. Its value is the encoded set. After a
 * membership change, the provided node deletes misplaced hints itself. For any
 * records of your own, use longer keys that start with NAME_KEY. */

enum { HINT_PREFIX = 0xf1 };

/* Merges a set into the hint for the given owner and key. Returns DYN_OK only
 * if the result is stored. */
[[nodiscard]] int handoff_keep(struct handoff *handoff, struct env *env,
                               node_id owner, struct slice key,
                               struct slice set);

/* Merges the hints kept for a key and the given owners, and stores the result
 * in *set. The caller must free set->data. The set is empty if there are no
 * such hints. */
[[nodiscard]] int handoff_held(struct handoff *handoff, struct env *env,
                               struct slice key, const node_id *owners,
                               size_t count, struct slice *set);

/* Returns whether the store contains any hints. Called after every event. */
bool handoff_any(struct env *env);

/* ---- Handing off ----
 *
 * A node sends a hint to its owner in a "merge" whose operation number has the
 * highest bit set. The owner's "merged" echoes the number and the key.
 * - A hint is deleted only after its owner has acknowledged every version in
 *   it. A hint can grow while it is in flight. Replies can arrive twice, or
 *   after a restart, and anti-entropy causes "merged" replies with numbers of
 *   its own.
 * - An owner that replies immediately gets all of its hints within 10 rounds,
 *   however many there are, and the node deletes them. Earlier message loss
 *   or another owner that is down must not prevent this.
 * - A slow owner's hints are eventually deleted too, even if every reply
 *   arrives many rounds late.
 * - No hint starves. Each one is eventually sent, even if another owner is slow
 *   or unresponsive, or other hints keep changing or arriving.
 * - A hint that is never acknowledged stays stored and is retried. A single
 *   such hint must not delay the others beyond those 10 rounds.
 * - At most HANDOFF_MOST hints are in flight to an owner. Those from earlier
 *   rounds do not count towards this limit, but their replies are still valid.
 * - A suspected owner is sent no hints. Report requests with detector_asked.
 *
 * Suggested design (optional): derive the number from the MD5 of the set, so
 * that a reply identifies the set that it acknowledges. Scan each owner's hints
 * in store order with a separate cursor, and send the next hint whenever one is
 * acknowledged. In the next round, resume the scan if HANDOFF_MOST hints were
 * still in flight. Otherwise restart it, even if new hints have arrived. */

enum { HANDOFF_MOST = 32 };

/* Starts a round. Called every handoff_ms while there are hints. */
void handoff_look(struct handoff *handoff, struct env *env);

/* Handles a "merged" whose operation has the highest bit set and returns true,
 * or returns false for any other message. */
bool handoff_take(struct handoff *handoff, struct env *env, node_id from,
                  const struct message *message);

/* ---- Actor IDs ----
 *
 * For each key, a node counts its puts under its actor ID ("name"), which is
 * the node part of a dot (dvv.h):
 *     disk - 1 (8 bits), generation (14 bits), node (10 bits)
 * The generation starts at 0, and is stored under NAME_KEY (a 1-byte key) as 4
 * bytes, big-endian.
 *
 * A node that forgets a counter would give two versions the same dot. Before
 * deleting a hint, look up the current actor ID's counter in the hint's clock.
 * If counter_elsewhere returns a lower value, the hint is the node's only
 * record of that counter. In that case, store a higher generation first, which
 * gives the node a new actor ID.
 *
 * Every new actor ID makes clocks longer, so avoid unnecessary changes. Never
 * change the generation for a hint whose clock lacks the current ID. */

enum {
    NAME_KEY = 0xf2,
    HANDOFF_NODES = 1 << 10,
    HANDOFF_NAMES = 1 << 14,
    HANDOFF_DISKS = 1 << 8,
};

/* Returns the node's current actor ID. */
node_id handoff_name(const struct handoff *handoff);

/* ---- Robustness (full track only) ----
 *
 * handoff_open fails if a setting is out of range, or if the value under
 * NAME_KEY is not 4 bytes long. The rules for deleting a hint also hold when
 * memory or generations run out. handoff_held returns DYN_ENOMEM instead of an
 * incomplete set. handoff_keep fails if the merged set would be corrupt or
 * larger than STORE_VALUE_MAX bytes. */

#endif
