/* handoff.h: the writes that a node keeps for other nodes while they are away, and hands
 * to them when they are back (section 4.6). You write these functions in handoff.c (lab
 * 4, part C).
 *
 * Ownership: the caller that opened a handoff closes it. A function borrows the pointers
 * that it is given until it returns. Only the pointers in the configuration last as long
 * as the handoff.
 * Errors: every function that returns a code may return DYN_ENOMEM, the codes of env_put,
 * and those of the functions in `rules` for a set that cannot be decoded. No pointer is
 * NULL, except for handoff_close. */
#ifndef DYNAMO_HANDOFF_H
#define DYNAMO_HANDOFF_H

#include "dynamo/coordinator.h"
#include "dynamo/detector.h"
#include "dynamo/message.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct handoff; /* yours to define */

struct handoff_config {
    node_id self;                      /* below HANDOFF_NODES */
    uint32_t disk;                     /* program.h: 1 .. HANDOFF_DISKS */
    const struct version_rules *rules; /* of the sets */
    struct detector *detector;
};

/* Opens the handoff of a node. Hints from before a restart are kept.
 * DYN_EINVAL: a number is out of its range. DYN_ECORRUPT: the value that the store has
 * under NAME_KEY, see below, is not 4 bytes long. */
int handoff_open(struct handoff **handoff, const struct handoff_config *config,
                 struct env *env);

/* Frees the handoff. The hints stay in the store. NULL is allowed. */
void handoff_close(struct handoff *handoff);

/* ---- Hints ----
 *
 * A hint is a set of versions of one key, kept for an owner that did not answer. In the
 * store the hint's key is HINT_PREFIX (1 byte), the owner (4, big-endian), and the key
 * itself. Its value is the set, encoded. No hint is ever part of the set that the node
 * holds of a key in its own name. */

enum { HINT_PREFIX = 0xf1 };

/* Merges a set into the hint of that key for that owner. */
int handoff_keep(struct handoff *handoff, struct env *env, node_id owner,
                 struct slice key, struct slice set);

/* Merges the hints of a key for the given owners into *set, which the caller frees.
 * *set has no bytes if there are no such hints. */
int handoff_held(struct handoff *handoff, struct env *env, struct slice key,
                 const node_id *owners, size_t count, struct slice *set);

/* Returns whether the store has any hint. This is called after every event, so it must not
 * go through the rest of the store: env_next finds the first key after HINT_PREFIX at
 * once. */
bool handoff_any(struct env *env);

/* ---- Handing off ----
 *
 * A node sends a hint to its owner by "merge". It drops the hint when the owner has
 * answered "merged" to exactly the set that the hint has then, because the hint may have
 * grown in the meantime. So the operation's number names the set: it is the first 8 bytes
 * (big-endian) of the MD5 of the set, with the highest bit set. An answer may come late,
 * twice, or after a restart of the node. It is valid all the same, and the node does not
 * have to remember anything. */

enum { HANDOFF_MOST = 32 };

/* Sends hints whose owners are not suspected. It begins after the hint that was sent last,
 * or with the first hint of all if no hint after that one can be sent. It ends when
 * HANDOFF_MOST are on their way, or at the last hint. Hints that are still on their way
 * from the call before count as lost. The detector hears of each owner that is asked
 * (detector_asked). */
void handoff_look(struct handoff *handoff, struct env *env);

/* Handles the answer to a hint and returns true, or returns false for any other message.
 * The answer to a hint is a "merged" whose operation has the highest bit set. Operations of
 * coordinators never have it.
 *
 * If the hint still has exactly the set of the answer, it is dropped, and one hint less is
 * on its way. Then the next hint is sent, if there is one: the first after the hint that
 * was sent last whose owner is not suspected. An answer never makes the node begin again
 * with the first hint of all. */
bool handoff_take(struct handoff *handoff, struct env *env, node_id from,
                  const struct message *message);

/* ---- Names ----
 *
 * A node counts the puts that it coordinates, for each key, under its name (the dots of
 * dvv.h). A node that has forgotten how far it counted must not count under the same name
 * again, because then two versions would have one dot. A node forgets in two cases: it
 * loses its disk, or it drops a hint in whose clock its present name has a counter. From
 * then on it has a new name:
 *     disk - 1 (8 bits), forgotten (14), node (10)
 * `forgotten` is how many names the node has given up since it has this disk. The store
 * keeps that number under NAME_KEY (a key of 1 byte), in 4 bytes, big-endian. It is stored
 * before the hint is deleted, because the node may crash between the two. The first name
 * of a node is its own number. */

enum {
    NAME_KEY = 0xf2,
    HANDOFF_NODES = 1 << 10,
    HANDOFF_NAMES = 1 << 14,
    HANDOFF_DISKS = 1 << 8,
};

/* Returns the name that the node has in clocks now. (A node that has used up all
 * HANDOFF_NAMES keeps its hints.) */
node_id handoff_name(const struct handoff *handoff);

#endif
